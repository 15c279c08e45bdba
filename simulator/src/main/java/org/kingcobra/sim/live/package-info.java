/**
 * Injects Byzantine faults into a real embedded group, for integration tests of an application.
 *
 * <p>Start with {@link FaultyReplicas}, which starts a group in the current JVM and makes selected replicas misbehave
 * on demand. The group uses real threads and clocks, so unlike a simulation, a run cannot be replayed exactly.
 */
@NullMarked
package org.kingcobra.sim.live;

import org.jspecify.annotations.NullMarked;
