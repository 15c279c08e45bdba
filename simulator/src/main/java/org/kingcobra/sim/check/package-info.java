/**
 * The events of a run, and the types with which a workload checks its own invariants. Start with
 * {@link org.kingcobra.sim.check.SimEvent}.
 */
@NullMarked
package org.kingcobra.sim.check;

import org.jspecify.annotations.NullMarked;
