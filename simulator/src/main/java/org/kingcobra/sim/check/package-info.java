/**
 * Lets a simulation workload observe a run and check its own invariants.
 *
 * <p>Start with {@link SimEvent}, which lists what can be observed. A {@link Check} receives these events, and reports
 * each {@link Violation} under an {@link InvariantId}. A {@link Model} is a sequential reference implementation that
 * predicts the services' replies.
 *
 * <p>Observers are called synchronously on the simulation's thread, and must not influence the run.
 */
@NullMarked
package org.kingcobra.sim.check;

import org.jspecify.annotations.NullMarked;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.Model;
import org.kingcobra.sim.internal.event.SimEvent;
