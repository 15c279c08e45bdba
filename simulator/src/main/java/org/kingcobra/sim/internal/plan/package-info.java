/**
 * Generates the random faults of a simulated run, and simplifies them when a failure is shrunk.
 *
 * <p>Start reading at {@link PlanGenerator}. Its probabilities come from {@link SwarmParameters}, which differ from
 * run to run (swarm testing). {@link FaultSimplifier} proposes milder variants of a fault.
 *
 * <p>The same seed always produces the same plan. This package is internal and may change in any release.
 */
@NullMarked
package org.kingcobra.sim.internal.plan;

import org.jspecify.annotations.NullMarked;
