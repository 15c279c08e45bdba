/**
 * The built-in benchmarks of {@code kingcobra bench}, which measure throughput, latency and recovery from faults.
 *
 * <p>Start reading at {@link Section}, which lists the benchmarks. {@link BenchRun} collects their
 * results. The main subpackages are:
 *
 * <ul>
 *   <li>{@code measure} for load generators and statistics, and {@code report} for the results.
 *   <li>{@code compare} for comparisons between systems, and {@code peer} for the unmodified BFT-SMaRt library.
 *   <li>{@code kill} for crash tests with real processes.
 * </ul>
 *
 * <p>Benchmarks may use threads, clocks and the internals of any module. No library module depends on them.
 */
@NullMarked
package org.kingcobra.bench;

import org.jspecify.annotations.NullMarked;
