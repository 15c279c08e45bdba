/**
 * Brooks-Iyengar sensor fusion, which computes a reliable value from redundant sensors of which some may be faulty.
 *
 * <p>Each of N sensors reports an {@link Interval} that should contain the true value. If at most tau sensors are
 * faulty, the true value lies where at least N - tau intervals overlap. Start with {@link BrooksIyengar}, whose
 * {@link FusionResult} contains guaranteed bounds on the true value, a point estimate and evidence against faulty
 * sensors. {@link FusionParameters} specifies N and tau, and {@link BoxFusion} handles several dimensions.
 * {@code docs/internals/fusion-derivations.md} derives the guarantees.
 *
 * <p>Values are fixed-point {@code long}s, so every machine computes the same result. The package requires only
 * {@code java.base} and {@link org.kingcobra.bft.math.Rational}, and uses no clocks, threads, randomness or files. Its
 * public types are immutable, except for the reusable {@link FusionWorkspace}. To fuse readings in a
 * replicated group, use {@link org.kingcobra.fusion.service}.
 */
@NullMarked
package org.kingcobra.fusion;

import org.jspecify.annotations.NullMarked;
