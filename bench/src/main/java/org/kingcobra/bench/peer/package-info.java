/**
 * Runs the unmodified BFT-SMaRt library with its own clients, as a baseline for KingCobra's benchmarks.
 *
 * <p>Start reading at {@link BareGroup}, which starts four BFT-SMaRt replicas of a given service in the current JVM.
 * The code uses threads, clocks and sockets. Apart from the engine adapter, this is the only package that may import
 * BFT-SMaRt's classes (decision 8 in {@code docs/internals/decisions}).
 */
@NullMarked
package org.kingcobra.bench.peer;

import org.jspecify.annotations.NullMarked;
