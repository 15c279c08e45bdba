/** A stock exchange on the ordered log, mounted above the ledger. Open {@link org.kingcobra.mac.exchange.OrderBook}
 * first. See docs/exchange.md. */
@NullMarked
package org.kingcobra.mac.exchange;

import org.jspecify.annotations.NullMarked;
