/**
 * Acts on a simulated group: injects faults, plays its operators, and arranges the special runs.
 *
 * <p>Start reading at {@link SimRun}, which injects a scenario's faults, heals them, and then requires the group to
 * recover. {@link FaultInjector} applies the faults, and {@link RunChecks} connects the group to its invariants. A new
 * fault or operator belongs here, and adds no field to the group.
 *
 * <p>The code runs on the single thread of a simulation, and takes all randomness from its seed. This package is
 * internal and may change in any release.
 */
@NullMarked
package org.kingcobra.sim.internal.script;

import org.jspecify.annotations.NullMarked;
