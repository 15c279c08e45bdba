package org.kingcobra.bft.internal.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Digest;

class SubscriptionQuotasTest {
    private static final ClientId PARTY = ClientId.keyless(Digest.ZERO);

    private final SubscriptionQuotas quotas = new SubscriptionQuotas();

    private static ClientInstance instance(int key, int id) {
        return new ClientInstance(new ClientId(Digest.hasher().add(key).digest().bytes()), id);
    }

    /** Returns the instances that are disconnected. Each of them has the most topics that an instance may have. */
    private List<ClientInstance> subscribe(ClientId account, ClientInstance subscriber, int topics) {
        List<ClientInstance> losers = new ArrayList<>();
        for (int held = 0; held < topics && !losers.contains(subscriber); held++) {
            ClientInstance loser = quotas.add(account, subscriber).orElse(null);
            if (loser != null) {
                losers.add(loser);
                quotas.remove(account, loser, loser.equals(subscriber) ? held : SubscriptionQuotas.TOPICS_MAX);
            }
        }
        return losers;
    }

    @Test
    void aKeyThatTakesAllSubscriptionsOfItsPartyGivesWayToAnother() {
        for (int id = 0; id < 8; id++) {
            assertEquals(List.of(), subscribe(PARTY, instance(0, id), 256));
        }
        assertEquals(List.of(instance(0, 8)), subscribe(PARTY, instance(0, 8), 9));
        assertEquals(List.of(), subscribe(ClientId.AUTHORITY, instance(2, 0), 256), "another account");

        assertEquals(List.of(instance(0, 0)), subscribe(PARTY, instance(1, 0), 256));

        assertEquals(List.of(instance(0, 0)), subscribe(PARTY, instance(0, 0), 9), "it cannot take them back");
    }

    @Test
    void anInstanceHasALimitOfItsOwn() {
        assertEquals(List.of(instance(0, 0)), subscribe(PARTY, instance(0, 0), 257));
    }
}
