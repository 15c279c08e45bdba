/**
 * Runs the Yahoo! Cloud Serving Benchmark (YCSB) against KingCobra.
 *
 * <p>Start with {@link KingCobraBinding}, the YCSB database binding, whose reads and scans are linearizable. It calls
 * {@link RecordStore}, a replicated service with YCSB's data model. {@link YcsbJvmMain} runs each system in a
 * separate JVM. See {@code docs/internals/ycsb.md}.
 */
@NullMarked
package org.kingcobra.bench.ycsb;

import org.jspecify.annotations.NullMarked;
