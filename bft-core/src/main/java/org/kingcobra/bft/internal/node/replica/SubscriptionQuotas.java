package org.kingcobra.bft.internal.node.replica;

import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.internal.util.RoundRobinQueues;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;

/**
 * Decides which subscriptions to topics a replica keeps. Each instance of a client may always have a few. Where a party has
 * no room for more, its key with the most loses an instance. This class is not thread-safe.
 */
public final class SubscriptionQuotas {
    /** Subscriptions of one instance. */
    public static final int TOPICS_MAX = 256;

    private static final int TOPICS_GUARANTEED = 8;

    /** Subscriptions of all clients together, beyond the first few of each. */
    private static final int SUBSCRIPTIONS_MAX = 1 << 15;

    /** Subscriptions of one account's instances together, beyond the first few of each. */
    private static final int SUBSCRIPTIONS_PER_ACCOUNT_MAX = 1 << 11;

    private final Map<ClientId, Multiset<ClientInstance>> byAccount = new LinkedHashMap<>();
    private int size;

    /**
     * Counts a further subscription. Returns the instance that must be disconnected for it. If that is the subscriber itself,
     * the subscription is not counted.
     */
    public Optional<ClientInstance> add(ClientId account, ClientInstance subscriber) {
        Multiset<ClientInstance> held = byAccount.computeIfAbsent(account, _ -> LinkedHashMultiset.create());
        boolean hasRoom =
                (account.isKeyless() || size < SUBSCRIPTIONS_MAX) && held.size() < SUBSCRIPTIONS_PER_ACCOUNT_MAX;
        int own = held.count(subscriber);
        if (own >= TOPICS_MAX) {
            return Optional.of(subscriber);
        }
        Optional<ClientInstance> loser =
                hasRoom || own < TOPICS_GUARANTEED ? Optional.empty() : Optional.of(loser(held, subscriber));
        if (!loser.equals(Optional.of(subscriber))) {
            held.add(subscriber);
            size++;
        }
        return loser;
    }

    private static ClientInstance loser(Multiset<ClientInstance> held, ClientInstance subscriber) {
        RoundRobinQueues<ClientId, ClientInstance> byKey = RoundRobinQueues.of(
                held.elementSet(), ClientInstance::client, each -> Math.max(0, held.count(each) - TOPICS_GUARANTEED));
        ClientId largest = byKey.longest();
        return byKey.length(largest) > byKey.length(subscriber.client()) + 1
                ? Collections.max(byKey.itemsOf(largest), Comparator.comparingInt(held::count))
                : subscriber;
    }

    /** Ends this many subscriptions that were counted. */
    public void remove(ClientId account, ClientInstance subscriber, int count) {
        size -= count;
        byAccount.computeIfPresent(account, (_, held) -> {
            held.remove(subscriber, count);
            return held.isEmpty() ? null : held;
        });
    }
}
