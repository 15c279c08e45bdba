/**
 * The {@code kingcobra bench} command: its options, its subcommands and its output.
 *
 * <p>Start reading at {@link BenchCommand}. It hands {@code --operation} to {@code LoadRun}, and the built-in benchmarks
 * to {@link org.kingcobra.bench.BenchRun}. This package is not a library API.
 */
@NullMarked
package org.kingcobra.cli.bench;

import org.jspecify.annotations.NullMarked;
