/**
 * The published BFT-SMaRt artifact as an ordering engine. It supplies consensus and leader change. We add a guard
 * before them, a request pool, a timer and checks before execution. Its client, its state transfer and its open ports
 * are not used.
 *
 * <p>Only this package and the benchmarks' peers import {@code bftsmart..}. The package may use threads, clocks and
 * sockets. It is found through {@link java.util.ServiceLoader}, and only the benchmarks import {@code QuietOutput} from
 * it. Start with {@link org.kingcobra.bft.internal.bftsmart.BftSmartEngine}, then read {@code Guard}.
 */
@NullMarked
package org.kingcobra.bft.internal.bftsmart;

import org.jspecify.annotations.NullMarked;
