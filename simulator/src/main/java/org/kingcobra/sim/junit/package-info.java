/**
 * Simulation in JUnit tests: a group of the user's own services under drawn faults, thousands of schedules a test. It
 * writes a page about each failure. Start with {@link org.kingcobra.sim.junit.SimTest}.
 */
@NullMarked
package org.kingcobra.sim.junit;

import org.jspecify.annotations.NullMarked;
