/**
 * Simulates Byzantine replicas, by dropping, altering or forging the outgoing messages of a correct replica.
 *
 * <p>Start reading at {@link ByzantineReplica}, which passes each message through a chain of {@link Misbehavior}s.
 * {@link Collusion} coordinates several faulty replicas. {@link TwinScenario} causes equivocation by running two
 * replicas with the same key.
 *
 * <p>The attacks take all randomness from the run's seed. This package is internal and may change in any release.
 */
@NullMarked
package org.kingcobra.sim.internal.byzantine;

import org.jspecify.annotations.NullMarked;
