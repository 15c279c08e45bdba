/**
 * Draws fault plans, and simplifies faults for the shrinker.
 */
@NullMarked
package org.kingcobra.sim.internal.plan;

import org.jspecify.annotations.NullMarked;
