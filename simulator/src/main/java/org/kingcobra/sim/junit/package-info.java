/**
 * Property-based tests with fault injection for JUnit: the user's own services under random requests and faults.
 * Start with {@link org.kingcobra.sim.junit.SimTest}.
 */
@NullMarked
package org.kingcobra.sim.junit;

import org.jspecify.annotations.NullMarked;
