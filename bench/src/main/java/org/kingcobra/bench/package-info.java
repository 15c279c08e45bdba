/**
 * The measurements and their output: the subcommand {@code bench}. Load generators are in {@code measure}, the bare artifact in
 * {@code peer}, systems in JVMs of their own in {@code compare}, the crash harness in {@code kill}, microbenchmarks in {@code jmh}, output in {@code report}. May use everything; no
 * code imports it. Open {@link org.kingcobra.bench.BenchCommand} first.
 */
@NullMarked
package org.kingcobra.bench;

import org.jspecify.annotations.NullMarked;
