/**
 * Brooks-Iyengar sensor fusion on closed intervals of scaled longs. It gives guaranteed bounds, a point estimate, and
 * evidence against faulty sensors. All types are immutable, except the workspace
 * {@link org.kingcobra.fusion.FusionScratch}. The package uses only
 * {@code java.base}, and no clock, thread, random source or file.
 *
 * <p>Start with {@link org.kingcobra.fusion.BrooksIyengar}. {@code docs/explanation/fusion.md} states and derives the guarantees.
 */
@NullMarked
package org.kingcobra.fusion;

import org.jspecify.annotations.NullMarked;
