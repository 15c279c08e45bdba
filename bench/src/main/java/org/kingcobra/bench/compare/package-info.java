/**
 * Compares KingCobra with other replication libraries, and with other builds of itself.
 *
 * <p>Each system runs in a separate JVM, so that dependencies, garbage collection and JIT compilation cannot affect
 * another system's results. Start reading at {@link BenchJvm}, which launches such a JVM and controls the
 * {@link BenchJvmMain} inside it. {@link GroupSpec} describes the group to measure.
 *
 * <p>These classes must also link against other builds of KingCobra, so they use only its public API where possible.
 */
@NullMarked
package org.kingcobra.bench.compare;

import org.jspecify.annotations.NullMarked;
