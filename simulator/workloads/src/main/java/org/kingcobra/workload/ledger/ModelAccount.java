package org.kingcobra.workload.ledger;

import java.util.Comparator;
import org.kingcobra.bft.model.ClientId;

/** One holder's account in one asset. */
record ModelAccount(ClientId holder, String asset) implements Comparable<ModelAccount> {
    private static final Comparator<ModelAccount> ORDER =
            Comparator.comparing(ModelAccount::holder).thenComparing(ModelAccount::asset);

    /** Another holder's account in the same asset. */
    ModelAccount of(ClientId other) {
        return new ModelAccount(other, asset);
    }

    @Override
    public int compareTo(ModelAccount other) {
        return ORDER.compare(this, other);
    }
}
