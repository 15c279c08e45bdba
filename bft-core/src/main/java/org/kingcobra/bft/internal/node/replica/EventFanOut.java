package org.kingcobra.bft.internal.node.replica;

import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Multiset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.model.ClientId;

/**
 * Selects the subscribers that receive a hint at a batch's events, and limits the cost of sending the hints.
 *
 * <p>A command is charged once for an event, but one party (organization) could open thousands of subscriptions to it.
 * The first hint for each party is therefore exempt, and all further ones share about an eighth of the replica
 * thread's time. In each second, a key gets only as many of them as its party has left. Other hints are dropped, so
 * their subscribers read later. This class is not thread-safe.
 *
 * @param <S> a subscriber
 */
public final class EventFanOut<S> {
    /** A hint takes about 10 microseconds. */
    private static final int HINTS_PER_SECOND = 11_700;

    private final Function<S, ClientId> keyOf;

    /** The further hints of this second, by account and by key. */
    private final Multiset<ClientId> sent = LinkedHashMultiset.create();

    private long sinceMicros;

    public EventFanOut(Function<S, ClientId> keyOf) {
        this.keyOf = keyOf;
    }

    /** Those subscribers of a topic that get a hint, in the state after the batch. */
    public List<S> receivers(String topic, Collection<S> subscribers, GroupState state, long nowMicros) {
        if (nowMicros - sinceMicros >= TimeUnit.SECONDS.toMicros(1)) {
            sinceMicros = nowMicros;
            sent.clear();
        }
        List<S> chosen = new ArrayList<>();
        Map<ClientId, Boolean> mayRead = new TreeMap<>(); // A key may have many instances.
        Multimaps.asMap(Multimaps.index(
                        subscribers, each -> state.storage().accounts().of(keyOf.apply(each))))
                .forEach((account, own) -> {
                    for (int i = 0; i < own.size(); i++) {
                        ClientId reader = keyOf.apply(own.get(i));
                        if ((i == 0 || charge(account, reader))
                                && mayRead.computeIfAbsent(reader, key -> state.mayRead(key, topic))) {
                            chosen.add(own.get(i));
                        }
                    }
                });
        return chosen;
    }

    /** Returns whether a further hint is allowed. A key without a party could make more keys, so it has no limit. */
    private boolean charge(ClientId account, ClientId key) {
        if (!account.isKeyless()) {
            return true;
        } else if (sent.count(key) >= HINTS_PER_SECOND - sent.count(account)) {
            return false;
        }
        sent.add(account);
        sent.add(key);
        return true;
    }
}
