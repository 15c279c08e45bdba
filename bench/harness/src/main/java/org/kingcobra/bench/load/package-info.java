/**
 * Load tests for your own service: latency at a fixed arrival rate, and the search for the maximum throughput.
 *
 * <p>Start reading at {@link LoadGenerator}, which returns a {@link LoadResult} for each rate. These two types and
 * {@link RequestStatistics} are the stable API. The code uses real clocks, and calls your operation from many threads.
 */
@NullMarked
package org.kingcobra.bench.load;

import org.jspecify.annotations.NullMarked;
