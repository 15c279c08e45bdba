/**
 * Assembles a simulated group from replicas, clients and operators, and injects faults into it.
 *
 * <p>Start reading at {@link SimRun}, which injects a scenario's faults, heals them, and then requires the group to
 * recover. {@link SimReplica} and {@link SimClient} host the production state machines within a {@link SimGroup}.
 * {@link FaultInjector} applies the faults, and {@link FaultBudget} tracks which replicas count against the fault bound
 * f.
 *
 * <p>The code runs on the single thread of a simulation, and takes all randomness from its seed. This package is
 * internal and may change in any release.
 */
@NullMarked
package org.kingcobra.sim.internal.group;

import org.jspecify.annotations.NullMarked;
