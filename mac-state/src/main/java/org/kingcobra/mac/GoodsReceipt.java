package org.kingcobra.mac;

import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/**
 * A transferable claim to goods, as the ledger last reported it. Like a coin, it has exactly one holder.
 * It ends when it expires, or when its holder hands it back to the issuer.
 *
 * @param id derived from the transaction that issued it; never used again
 * @param hop how often it has been handed over since it was issued
 */
public record GoodsReceipt(Digest id, Goods goods, ClientId holder, long hop) {}
