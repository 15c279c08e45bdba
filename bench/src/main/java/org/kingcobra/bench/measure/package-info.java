/**
 * Load generators and statistics for benchmarks, independent of the system under test.
 *
 * <p>{@link ClosedLoop} clients wait for each answer, and {@link Pipeline} clients keep a fixed number of requests in
 * flight. {@link PacedLoad} sends at a fixed arrival rate, which avoids coordinated omission. Start reading at
 * {@link InterleavedRuns}, which measures several systems in alternating time windows, so that background noise affects
 * them alike.
 *
 * <p>The code uses threads and real clocks. This package is not a library API.
 */
@NullMarked
package org.kingcobra.bench.measure;

import org.jspecify.annotations.NullMarked;
