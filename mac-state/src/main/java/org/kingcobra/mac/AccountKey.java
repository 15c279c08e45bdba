package org.kingcobra.mac;

import org.kingcobra.bft.model.ClientId;

/** Identifies an account: a holder has a separate one in each asset, so no other asset adds to the cost of a payment. */
record AccountKey(ClientId holder, String asset) implements Comparable<AccountKey> {
    @Override
    public int compareTo(AccountKey other) {
        int byHolder = holder.compareTo(other.holder);
        return byHolder != 0 ? byHolder : asset.compareTo(other.asset);
    }
}
