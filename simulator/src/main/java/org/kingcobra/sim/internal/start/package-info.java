/**
 * Simulates how the replicas of a distributed group bootstrap and restart.
 *
 * <p>Start reading at {@link SimBoots}, which runs the production startup protocol on simulated machines.
 * {@link ByzantineStartup} plays the Byzantine replicas, and {@link StartCheck} verifies each decision.
 *
 * <p>The code runs on the single thread of a simulation, and takes all randomness from its seed. This package is
 * internal and may change in any release.
 */
@NullMarked
package org.kingcobra.sim.internal.start;

import org.jspecify.annotations.NullMarked;
