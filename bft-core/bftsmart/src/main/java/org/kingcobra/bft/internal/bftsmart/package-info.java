/**
 * Adapts the published BFT-SMaRt library as an alternative ordering engine, for comparison with the default engine.
 *
 * <p>The BFT-SMaRt library, which comments call the <i>artifact</i>, supplies consensus and leader change. The adapter
 * adds a filter for incoming messages, a request pool, a leader timeout, and a check of each decision before execution.
 * It does not use the library's client, state transfer or open ports. Start reading at {@link BftSmartEngine}, and
 * continue with the filter, {@link MessageGuard}.
 *
 * <p>{@link BftSmartProvider} is discovered through {@link java.util.ServiceLoader}, and only the benchmarks import a
 * class from here ({@link QuietOutput}). Only this package and the benchmarks may import BFT-SMaRt's classes. The code
 * uses threads, clocks and sockets. This package is internal and may change in any release.
 */
@NullMarked
package org.kingcobra.bft.internal.bftsmart;

import org.jspecify.annotations.NullMarked;
