package org.kingcobra.bft.internal.execution.breaker;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.storage.state.ReplicatedCell;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.status.Breaker;

/**
 * The open circuit breakers, as replicated state. A breaker enters at the start of its batch. From then on, checkpoints, state
 * transfers and recoveries carry it, and only a replay of that one batch needs its {@link Ruling}.
 *
 * <p>A handler's breakers {@linkplain #escalated escalate}, so the table holds only a few for each handler.
 */
public final class OpenBreakers {
    public static final RecordCodec<Breaker> CODEC = RecordCodec.of(Breaker.class);

    /** The last of these covers all clients. */
    private static final int BREAKERS_OF_HANDLER_MAX = 3;

    /** A database machine has one handler, so its breaker for all clients closes the whole service. A few clients must not cause that. */
    private static final int BREAKERS_OF_DATABASE_MAX = 64;

    /** @param version that of the service when the breaker opened */
    private record Entry(Breaker breaker, int version) {}

    private final ReplicatedMap<String, Entry> entries;
    private final ReplicatedCell<Long> lastOpenedAt;
    private final ReplicatedCell<Long> liftedUpTo;
    private final long logBatches;

    public OpenBreakers(StateSpace space, ExecutionLimits rules) {
        entries = space.map("breakers", Codec.STRING, RecordCodec.of(Entry.class));
        lastOpenedAt = space.cell("breakers-opened-at", Codec.LONG, 0L);
        liftedUpTo = space.cell("breakers-lifted", Codec.LONG, 0L);
        // A replica that does not know of the breaker may also defer its checkpoints, which lengthens its log.
        logBatches = 3L * rules.checkpointInterval()
                + rules.window()
                + rules.deferralBytesMax() / OrderSettings.BATCH_OVERHEAD_BYTES;
    }

    /** A digest that also covers the breakers of a batch. Without breakers it is the given one. */
    public static Digest chain(Digest head, List<Breaker> breakers) {
        Digest chained = head;
        for (Breaker each : breakers) {
            chained = Digest.hasher()
                    .add(chained)
                    .add(Digest.of(CODEC.encode(each)))
                    .digest();
        }
        return chained;
    }

    /** A recovery keeps the breakers, because a timer that hangs is still set. */
    public void inherit(OpenBreakers old) {
        old.entries.view().forEach(entries::put);
        lastOpenedAt.set(old.lastOpenedAt.get());
        liftedUpTo.set(old.liftedUpTo.get());
    }

    /** Opens a breaker, which lasts while this version of its service is active. */
    public void open(Breaker breaker, int version) {
        entries.put(keyOf(breaker), new Entry(breaker, version));
        lastOpenedAt.set(breaker.batch());
    }

    /** The open breaker that covers this run of a handler. It counts no work. */
    public Optional<Breaker> covering(Breaker run) {
        return entries.isEmpty()
                ? Optional.empty()
                : entries.get(keyOf(run.forAllClients()))
                        .or(() -> entries.get(keyOf(run.forAllRequests())))
                        .or(() -> entries.get(keyOf(run)))
                        .map(Entry::breaker);
    }

    /**
     * The breaker to open if this run does not end. A handler's first covers that request, because all callers of a gateway are one
     * client. A client's second covers that client. The handler's third covers everybody, because the cause may be a stored value.
     *
     * @param isDatabase whether the service of a name is a database machine, which gets more breakers before the one for everybody
     */
    public Breaker escalated(Breaker run, Predicate<String> isDatabase) {
        if (entries.isEmpty()) {
            return run;
        }
        int breakersMax = isDatabase.test(run.service()) ? BREAKERS_OF_DATABASE_MAX : BREAKERS_OF_HANDLER_MAX;
        String handler = keyOf(run.forAllClients());
        List<Breaker> earlier = entries.view().subMap(handler, handler + Character.MAX_VALUE).values().stream()
                .limit(breakersMax)
                .map(Entry::breaker)
                .toList();
        if (earlier.size() + 1 >= breakersMax) {
            return run.forAllClients();
        }
        return earlier.stream().anyMatch(each -> each.client().equals(run.client())) ? run.forAllRequests() : run;
    }

    private static String keyOf(Breaker breaker) {
        return breaker.service() + "\n" + breaker.handler() + "\n"
                + breaker.client().map(ClientId::toHex).orElse("")
                + breaker.request().map(checksum -> "\n" + checksum).orElse("");
    }

    /** Lifts the breakers of this batch and of all earlier ones. */
    public void liftUpTo(long batch) {
        liftedUpTo.set(batch);
        list().stream().filter(each -> each.batch() <= batch).forEach(each -> entries.remove(keyOf(each)));
    }

    /** Lifts the breakers of each service whose active version has changed. */
    public void liftOutdated(ToIntFunction<String> versionOfService) {
        List.copyOf(entries.view().values()).stream()
                .filter(each -> each.version != versionOfService.applyAsInt(each.breaker.service()))
                .forEach(each -> entries.remove(keyOf(each.breaker)));
    }

    /** The batch of the last {@link #liftUpTo}, or 0. */
    public long liftedUpTo() {
        return liftedUpTo.get();
    }

    /** The last batch that has opened a breaker, or 0. */
    public long lastOpenedAt() {
        return lastOpenedAt.get();
    }

    /**
     * Whether a correct replica may have executed this batch without a breaker of which it had not heard yet. It finds that out
     * within the length of its log, and its answers until then prove no fault.
     */
    public boolean excusesAnswers(long sequence) {
        return lastOpenedAt.get() > 0 && sequence < lastOpenedAt.get() + logBatches;
    }

    /** The open breakers, oldest first. */
    public List<Breaker> list() {
        return entries.view().values().stream()
                .map(Entry::breaker)
                .sorted(Comparator.comparingLong(Breaker::batch))
                .toList();
    }
}
