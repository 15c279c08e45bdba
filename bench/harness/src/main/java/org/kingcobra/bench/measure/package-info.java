/**
 * Load generators and their statistics: windows, latencies, spreads, and ratios of adjacent windows. The package may
 * use threads and clocks, and does not know the measured systems. Open {@link
 * org.kingcobra.bench.measure.InterleavedRuns} first.
 */
@NullMarked
package org.kingcobra.bench.measure;

import org.jspecify.annotations.NullMarked;
