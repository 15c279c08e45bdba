package org.kingcobra.bft.internal.replica;

import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.Multimaps;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.model.ClientId;

/**
 * Selects the subscribers that receive a batch's events, and limits the cost of delivering them.
 *
 * <p>A command is charged once for an event, but one party (organization) could open thousands of subscriptions to it.
 * The first copy for each party is therefore exempt, and all further copies share about an eighth of the replica
 * thread's time. Copies beyond that rate are dropped, and their subscribers see a gap. This class is not thread-safe.
 *
 * @param <S> a subscriber
 */
public final class EventFanOut<S> {
    /** A step is about 20 ns. */
    private static final long STEPS_PER_SECOND = 6_000_000;

    private static final long COPY_STEPS = 512;
    private static final int BYTES_PER_STEP = 4;

    private final Function<S, ClientId> keyOf;
    private final Map<ClientId, Long> spentSteps = new TreeMap<>();
    private long sinceMicros;

    // A key may have many instances, and a topic many events. These answers hold for one batch.
    private final Map<String, ImmutableListMultimap<ClientId, S>> byTopic = new TreeMap<>();
    private final Map<Map.Entry<ClientId, String>, Boolean> mayRead = new LinkedHashMap<>();

    public EventFanOut(Function<S, ClientId> keyOf) {
        this.keyOf = keyOf;
    }

    /** Must be called before the events of each batch. */
    public void beginBatch(long nowMicros) {
        byTopic.clear();
        mayRead.clear();
        if (nowMicros - sinceMicros >= TimeUnit.SECONDS.toMicros(1)) {
            sinceMicros = nowMicros;
            spentSteps.clear();
        }
    }

    /** Those subscribers of a topic that get an event of this size, in the state after its batch. */
    public List<S> receivers(String topic, int bytes, Collection<S> subscribers, BatchExecutor state) {
        List<S> chosen = new ArrayList<>();
        Multimaps.asMap(byTopic.computeIfAbsent(
                        topic,
                        unused -> Multimaps.index(
                                subscribers, each -> state.storage().accounts().of(keyOf.apply(each)))))
                .forEach((account, own) -> {
                    for (int i = 0; i < own.size() && (i == 0 || hasCredit(account)); i++) {
                        ClientId key = keyOf.apply(own.get(i));
                        charge(account, i == 0 ? 0 : COPY_STEPS + bytes / BYTES_PER_STEP);
                        if (mayRead.computeIfAbsent(Map.entry(key, topic), unused -> state.mayRead(key, topic))) {
                            chosen.add(own.get(i));
                        }
                    }
                });
        return chosen;
    }

    private boolean hasCredit(ClientId account) {
        return spentSteps.getOrDefault(account, 0L) < STEPS_PER_SECOND;
    }

    /** A key without a party could make further keys, so a limit would only hurt honest subscribers. */
    private void charge(ClientId account, long steps) {
        if (account.isKeyless()) {
            spentSteps.merge(account, steps, Long::sum);
        }
    }
}
