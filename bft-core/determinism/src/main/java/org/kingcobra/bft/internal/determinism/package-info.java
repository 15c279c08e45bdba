/**
 * A static bytecode analysis that finds nondeterministic code in a service before it can make replicas diverge.
 *
 * <p>Start reading at {@link DeterminismCheck}. {@link ReachedCode} computes which methods the service can reach.
 * {@link Hazard} lists unsafe library calls, such as reading the clock, and {@link HashOrderAnalysis} finds code that
 * depends on a hash table's iteration order. {@link PlainState} finds state outside a service's maps and cells,
 * and {@link CapturedValues} hashes the arguments that replicas must compare.
 *
 * <p>The analysis runs when replicas start, and {@code docs/reference/determinism.md} describes its limits. This
 * package is internal and may change in any release.
 */
@NullMarked
package org.kingcobra.bft.internal.determinism;

import org.jspecify.annotations.NullMarked;
