package org.kingcobra.bft.internal.order;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.order.PendingPool.Origin;
import org.kingcobra.bft.internal.order.PendingPool.Pending;
import org.kingcobra.bft.model.Digest;

/**
 * The pending envelopes that run the leader timer. Only those that came from their clients do. A faulty replica could
 * otherwise forward one to have the leader blamed. They are few, since the leader may lack them all (rule 7).
 */
final class Awaited {
    private final Backlog backlog;
    private final Function<Digest, @Nullable Pending> pending;

    /** Oldest first. */
    private final TreeMap<Long, Pending> byPlace = new TreeMap<>();

    /** Those from their clients that found no room here, by arrival. */
    private final TreeMap<Long, Pending> spare = new TreeMap<>();

    private final Shares shares = new Shares();

    /** The oldest that found no room. It is outside the bound, and only an older envelope displaces it. */
    private @Nullable Pending reserved;

    private int others;
    private long weights;
    private long places;

    // Envelopes before these places were forwarded in this regency, for either reason.
    private long notForwardedAsLate;
    private long notForwardedAsSkipped;

    /** How often it has started over. */
    private long round;

    Awaited(Backlog backlog, Function<Digest, @Nullable Pending> pending) {
        this.backlog = backlog;
        this.pending = pending;
    }

    void resize(int replicas) {
        others = Math.max(1, replicas - 1);
    }

    private boolean hasRoom(long weight) {
        return reserved == null || isWithinLimit(weight);
    }

    private boolean isWithinLimit(long weight) {
        return weights + weight <= bytesMax();
    }

    /** What may be awaited beside the reserved place. */
    long bytesMax() {
        return backlog.bytesMaxOfOne(others);
    }

    /** Its client has brought it. The largest user makes room. Without room, it is spare. */
    void offer(Pending brought, Origin origin, long nowMicros) {
        brought.origin = origin;
        reserveOldest(nowMicros);
        if (brought.place >= 0) {
            return;
        }
        Optional<Digest> newest = Optional.empty();
        do {
            newest.map(pending).ifPresent(this::displace);
            newest = isWithinLimit(brought.weight)
                    ? Optional.empty()
                    : shares.toMakeRoomFor(origin.client(), brought.weight);
        } while (newest.isPresent());
        if (hasRoom(brought.weight)) {
            await(brought, nowMicros);
        } else {
            setAside(brought);
        }
    }

    /**
     * If the reserved place is free: give it to the oldest spare one. Other room is left to newcomers. The leader orders the
     * oldest next, so their timers alone would hide a slow one.
     */
    void reserveOldest(long nowMicros) {
        if (reserved == null && !spare.isEmpty()) {
            reserved = spare.firstEntry().getValue();
            startTimer(reserved, nowMicros);
        }
    }

    /** The older one gets the reserved place, and keeps its timer. So nothing that comes later saves the leader. */
    private void displace(Pending displaced) {
        if (reserved != null && reserved.arrival() < displaced.arrival()) {
            setAside(displaced);
            return;
        }
        Optional.ofNullable(reserved).ifPresent(this::setAside);
        shares.remove(displaced.origin.client(), displaced.place);
        weights -= displaced.weight;
        reserved = displaced;
    }

    private void startTimer(Pending brought, long nowMicros) {
        spare.remove(brought.arrival());
        brought.place = places++;
        brought.sinceMicros = nowMicros;
        byPlace.put(brought.place, brought);
    }

    private void await(Pending brought, long nowMicros) {
        startTimer(brought, nowMicros);
        if (isWithinLimit(brought.weight)) {
            shares.add(brought.origin.client(), brought.place, new Shares.Part(brought.digest, brought.weight));
            weights += brought.weight;
        } else {
            reserved = brought;
        }
    }

    private void setAside(Pending brought) {
        remove(brought);
        spare.put(brought.arrival(), brought);
    }

    void remove(Pending gone) {
        spare.remove(gone.arrival());
        boolean wasAwaited = byPlace.remove(gone.place) != null;
        if (gone == reserved) {
            reserved = null;
        } else if (wasAwaited) {
            shares.remove(gone.origin.client(), gone.place);
            weights -= gone.weight;
        }
        gone.place = -1;
    }

    Optional<Pending> oldest() {
        return value(byPlace.firstEntry());
    }

    private static Optional<Pending> value(Map.@Nullable Entry<Long, Pending> entry) {
        return entry == null ? Optional.empty() : Optional.of(entry.getValue());
    }

    /** Since when the oldest is awaited. */
    OptionalLong oldestMicros() {
        return sinceMicros(byPlace.firstEntry());
    }

    /** Since when the oldest is awaited that {@link #takeLate} has not named. */
    OptionalLong nextLateMicros() {
        return sinceMicros(byPlace.ceilingEntry(notForwardedAsLate));
    }

    private static OptionalLong sinceMicros(Map.@Nullable Entry<Long, Pending> entry) {
        return entry == null ? OptionalLong.empty() : OptionalLong.of(entry.getValue().sinceMicros);
    }

    /** Those that are awaited for so long. Each is named once a regency. */
    List<ByteString> takeLate(LongPredicate awaitedSince) {
        List<ByteString> late = new ArrayList<>();
        notForwardedAsLate =
                take(notForwardedAsLate, next -> awaitedSince.test(next.sinceMicros), next -> late.add(next.envelope));
        notForwardedAsSkipped = Math.max(notForwardedAsSkipped, notForwardedAsLate);
        return late;
    }

    /** When the envelope arrived that {@link #takeSkipped} would act on first; {@code Long.MAX_VALUE} for none. */
    long nextSkippedMicros() {
        Map.Entry<Long, Pending> next = byPlace.ceilingEntry(notForwardedAsSkipped);
        Pending joining = nextSpare();
        return Math.min(
                next == null ? Long.MAX_VALUE : next.getValue().arrivedMicros,
                joining == null ? Long.MAX_VALUE : joining.arrivedMicros);
    }

    private @Nullable Pending nextSpare() {
        Map.Entry<Long, Pending> first = spare.firstEntry();
        return first != null && hasRoom(first.getValue().weight) ? first.getValue() : null;
    }

    /** Awaits those that had arrived by a time, as far as there is room, and names each once a regency. */
    List<ByteString> takeSkipped(long arrivedByMicros, long nowMicros) {
        for (Pending next = nextSpare(); next != null && next.arrivedMicros <= arrivedByMicros; next = nextSpare()) {
            await(next, nowMicros);
        }
        List<ByteString> skipped = new ArrayList<>();
        notForwardedAsSkipped = take(notForwardedAsSkipped, next -> next.arrivedMicros <= arrivedByMicros, next -> {
            if (next.skippedInRound != round) { // One that was displaced and is awaited again has a new place.
                next.skippedInRound = round;
                skipped.add(next.envelope);
            }
        });
        return skipped;
    }

    /** Returns the place at which the condition first fails. */
    private long take(long from, Predicate<Pending> condition, Consumer<Pending> taken) {
        for (Pending next : byPlace.tailMap(from).values()) {
            if (!condition.test(next)) {
                return next.place;
            }
            taken.accept(next);
        }
        return places;
    }

    /** A new leader may lack everything. */
    void startOver() {
        notForwardedAsLate = 0;
        notForwardedAsSkipped = 0;
        round++;
    }
}
