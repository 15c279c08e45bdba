/**
 * Specifies the inputs of a simulated run, so that the run can be reproduced and minimized.
 *
 * <p>Start with {@link Scenario}, an immutable description of the group, its load and its faults. Its text form, the
 * <i>replay string</i>, reproduces the same run on any machine. {@link ClientLoad} configures the clients, and
 * {@link Geography} sets network latency and bandwidth. {@link Shrinker} reduces a failing scenario to a smaller one
 * that still fails.
 */
@NullMarked
package org.kingcobra.sim.scenario;

import org.jspecify.annotations.NullMarked;
import org.kingcobra.sim.internal.shrink.Shrinker;
