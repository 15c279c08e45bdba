package org.kingcobra.mac;

import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.ledger.HopKind;

/**
 * One hop with its payer and its value.
 *
 * @param hop its number in the ledger, from 1
 * @param sequence the batch that made it
 * @param position its place in the coin's trail, 0 for the coin's issue
 * @param payer the previous holder; the mint for a minted coin, and the payee for change
 * @param value the coin's denomination
 */
public record CoinMove(
        long hop, long sequence, CoinId coin, int position, HopKind kind, ClientId payer, ClientId payee, long value) {}
