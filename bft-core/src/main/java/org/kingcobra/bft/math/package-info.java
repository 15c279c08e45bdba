/**
 * Exact arithmetic that the standard services share.
 *
 * <p>{@link Rational} is a fraction, for decisions that must not depend on rounding. {@link Cusum} is a sequential test
 * that notices when bad observations become too frequent. Both are immutable and deterministic.
 */
@NullMarked
package org.kingcobra.bft.math;

import org.jspecify.annotations.NullMarked;
