/**
 * Deterministic simulation testing, which runs a whole group under injected faults and checks its safety and liveness.
 *
 * <p>The simulator runs the production replica and client code on a simulated network, disks and clocks, in one thread
 * and in virtual time. A run depends only on its {@link org.kingcobra.sim.scenario.Scenario}, so every failure can be
 * replayed exactly.
 *
 * <p>To test your own service with JUnit, start with {@link org.kingcobra.sim.junit.SimTest}. To generate and run
 * scenarios directly, use {@link Simulation}, which returns a {@link org.kingcobra.sim.report.SimReport}.
 */
@NullMarked
package org.kingcobra.sim;

import org.jspecify.annotations.NullMarked;
