/**
 * Seeded random numbers that are equal on every machine.
 */
@NullMarked
package org.kingcobra.sim.random;

import org.jspecify.annotations.NullMarked;
