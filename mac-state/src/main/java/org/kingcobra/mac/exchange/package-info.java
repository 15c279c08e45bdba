/** A stock exchange on the ordered log, mounted above the ledger. Open {@link org.kingcobra.mac.exchange.OrderBook}
 * first. See docs/reference/exchange.md.
 */
@NullMarked
@Namespace("exchange")
package org.kingcobra.mac.exchange;

import org.jspecify.annotations.NullMarked;
import org.kingcobra.bft.schema.Namespace;
