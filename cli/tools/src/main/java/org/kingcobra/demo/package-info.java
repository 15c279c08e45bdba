/**
 * The scenario behind {@code kingcobra demo}, in which members trade on a replicated market and some of them cheat.
 *
 * <p>Start reading at {@link Cloud}, which runs the ledger, sensor fusion, the market and the court in one JVM. A
 * {@link Population} assigns each member's behavior from a seed, and the classes named {@code ...Act} play those
 * members through the public API.
 *
 * <p>The group is never told who cheats, and must detect the offenders itself. The {@link Scorecard} then compares the
 * offenders found with the truth. The same population always produces the same report. This package is not a library
 * API.
 */
@NullMarked
package org.kingcobra.demo;

import org.jspecify.annotations.NullMarked;
