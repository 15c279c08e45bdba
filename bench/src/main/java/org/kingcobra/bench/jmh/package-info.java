/**
 * JMH microbenchmarks that measure algorithms without consensus or networking.
 *
 * <p>{@link FuseBenchmark} measures one round of sensor fusion, and {@link TransferBenchmark} measures the ledger's
 * coin transfers. Start reading at {@link Microbenchmarks}, which runs them on a separate thread of the current JVM
 * instead of forking. This package is not a library API.
 */
@NullMarked
package org.kingcobra.bench.jmh;

import org.jspecify.annotations.NullMarked;
