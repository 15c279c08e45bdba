/**
 * The {@code kingcobra sim} command, which runs the deterministic simulator from the command line.
 *
 * <p>Start reading at {@link SimCommand}. Its subcommands run random fault schedules, replay or explain one schedule,
 * and search for planted bugs (mutation testing).
 *
 * <p>Schedules, which are simulated runs with faults, execute in parallel. Each depends only on the seed and its own
 * number, so the number of threads does not change its result. This package is not a library API.
 */
@NullMarked
package org.kingcobra.cli.sim;

import org.jspecify.annotations.NullMarked;
