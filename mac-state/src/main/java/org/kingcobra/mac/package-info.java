/**
 * Message as currency (MAC): a replicated ledger of unique coins, with a mint, trails, escrows and payment slips.
 *
 * <p>Clients start with {@link org.kingcobra.mac.MacClient}, and services with {@link org.kingcobra.mac.Money}.
 * {@link org.kingcobra.mac.Ledger} is the service itself.
 */
@NullMarked
@Namespace("mac")
package org.kingcobra.mac;

import org.jspecify.annotations.NullMarked;
import org.kingcobra.bft.schema.Namespace;
