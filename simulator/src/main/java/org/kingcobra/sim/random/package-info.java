/**
 * Seeded random numbers that make a simulation reproducible on every machine and JDK.
 *
 * <p>A {@link RandomStream} depends only on its seed and its name, so consuming numbers from one stream does not affect
 * another. Generators and workloads must take all their randomness from these streams. A stream is not thread-safe.
 */
@NullMarked
package org.kingcobra.sim.random;

import org.jspecify.annotations.NullMarked;
