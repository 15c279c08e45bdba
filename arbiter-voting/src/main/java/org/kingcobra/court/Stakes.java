package org.kingcobra.court;

import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceMap;

/**
 * The unsettled trades of each seller. Its bond must cover the penalties for all of them. So a new key, a high price or many
 * sales at once escape no penalty.
 */
final class Stakes {
    private record Unsettled(int trades, long prices) {
        static final Unsettled NONE = new Unsettled(0, 0);
    }

    private final Members members;
    private final ServiceMap<ClientId, Unsettled> unsettled;

    Stakes(Definition service, Members members) {
        this.members = members;
        unsettled = service.map("stakes", ClientId.class, Unsettled.class);
    }

    void add(ClientId seller, long price) {
        unsettled.update(seller, Unsettled.NONE, old -> new Unsettled(old.trades + 1, old.prices + price));
    }

    void remove(ClientId seller, long price) {
        if (unsettled.update(seller, Unsettled.NONE, old -> new Unsettled(old.trades - 1, old.prices - price)).trades
                == 0) {
            unsettled.remove(seller);
        }
    }

    int trades(ClientId seller) {
        return unsettled.getOrDefault(seller, Unsettled.NONE).trades;
    }

    /** The part of the bond that stands for penalties. */
    long staked(ClientId seller) {
        return Math.min(
                members.bond(seller),
                CourtRules.PENALTY_FACTOR * unsettled.getOrDefault(seller, Unsettled.NONE).prices);
    }

    boolean coversAnother(ClientId seller, long price) {
        return staked(seller) + CourtRules.PENALTY_FACTOR * price <= members.bond(seller);
    }
}
