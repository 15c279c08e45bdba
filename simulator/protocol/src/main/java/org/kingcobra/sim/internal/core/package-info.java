/**
 * The {@code core} workload, which tests the executor's built-in commands without a network or consensus.
 *
 * <p>Any key may sign any command, and the commands run in a random order, as a faulty leader might choose it. Start
 * reading at {@link CoreRun}, which performs one run of the {@link CoreWorkload}. {@link CoreActors} generates the
 * commands.
 *
 * <p>The code runs on the single thread of a simulation, and takes all randomness from its seed. This package is
 * internal and may change in any release.
 */
@NullMarked
package org.kingcobra.sim.internal.core;

import org.jspecify.annotations.NullMarked;
