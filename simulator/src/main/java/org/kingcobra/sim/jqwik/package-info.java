/**
 * Integrates the simulator with the property-based testing library jqwik.
 *
 * <p>Start with {@link CommandSequence}, which generates random sequences of commands for a service. {@link FaultPlans}
 * generates faults for a whole simulated group. Both support shrinking, so jqwik reports a simplified failing case.
 *
 * <p>Only this package requires jqwik. To write property-based tests with JUnit alone, use
 * {@link org.kingcobra.sim.junit.SimTest}.
 */
@NullMarked
package org.kingcobra.sim.jqwik;

import org.jspecify.annotations.NullMarked;
