/**
 * Seeded random numbers that are equal on every machine.
 *
 * <p>Stability: <b>stable</b>.
 */
@NullMarked
package org.kingcobra.sim.random;

import org.jspecify.annotations.NullMarked;
