/**
 * Brooks-Iyengar sensor fusion on closed intervals of scaled longs: guaranteed bounds, a named point estimate, and
 * classed evidence against faulty sensors. Pure functions and immutable values; the two caller-owned workspaces
 * ({@link org.kingcobra.fusion.FusionScratch} and {@link org.kingcobra.fusion.FusionWindow}) are the only mutable
 * types. Imports {@code java.base} only, and of that no clock, thread, random source or file.
 *
 * <p>Open {@link org.kingcobra.fusion.BrooksIyengar} first. What the results promise, and why, is in {@code docs/FUSION.md};
 * "FUSION 4" in a comment is its section 4.
 */
@NullMarked
package org.kingcobra.fusion;

import org.jspecify.annotations.NullMarked;
