package org.kingcobra.bft.internal.order;

import static org.kingcobra.bft.model.Invariants.check;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/**
 * Pending envelopes. Batches alternate: oldest first, which prevents starvation, then round-robin over clients, which
 * is fair. In a full pool the largest user makes room for smaller ones. A client repeats what was dropped.
 */
final class PendingPool {
    /** @param via the replica that an envelope came to from its client */
    record Origin(ClientId client, int via) {}

    /** @param ahead how many envelopes of the same client waited when it came, or {@link #WAITS_ON} */
    private record Turn(long ahead, long arrival) implements Comparable<Turn> {
        @Override
        public int compareTo(Turn other) {
            return ahead != other.ahead ? Long.compare(ahead, other.ahead) : Long.compare(arrival, other.arrival);
        }
    }

    /** An envelope in the pool. */
    static final class Pending {
        final ByteString envelope;
        final Digest digest;
        final long weight;
        Origin origin;
        long arrivedMicros;
        /** Among those that are awaited, or -1. */
        long place = -1;

        long sinceMicros;
        long skippedInRound = -1;
        private Turn turn;
        private boolean proposed;

        private Pending(Origin origin, ByteString envelope, Digest digest, long weight, Turn turn) {
            this.origin = origin;
            this.envelope = envelope;
            this.digest = digest;
            this.weight = weight;
            this.turn = turn;
        }

        long arrival() {
            return turn.arrival();
        }
    }

    /** Stands before all that were not proposed yet. */
    private static final long WAITS_ON = -1;

    /** What may wait altogether, in bytes of envelopes. */
    static final long BYTES_MAX = 256L << 20;

    final Awaited awaited;

    private final OrderSettings settings;
    private final int me;
    private final Map<Digest, Pending> pending = new LinkedHashMap<>();
    private final TreeMap<Long, Pending> byArrival = new TreeMap<>();
    private final TreeMap<Turn, Pending> byTurn = new TreeMap<>();
    private final Shares shares = new Shares();
    private final Forwards forwards = new Forwards();
    private final Backlog backlog;
    private final SafePlaces safe;
    private long weights;
    private long arrivals;
    /** Whether the next batch is of those whose turn it is, and not of the oldest. */
    private boolean takesTurns;

    PendingPool(OrderSettings settings, int me, int replicas) {
        this.settings = settings;
        this.me = me;
        this.backlog = new Backlog(settings, unit());
        this.awaited = new Awaited(backlog, pending::get);
        this.safe = new SafePlaces(backlog, awaited::bytesMax, this::isBrought, me, settings.leaderTimeoutMicros());
        awaited.resize(replicas);
    }

    /**
     * Whether the group can order one more envelope in time. The largest user makes room for smaller ones. An envelope
     * that is refused or displaced queues for a safe place, and a large one does so at once.
     */
    boolean isInTime(
            ClientId client, ByteString envelope, Digest digest, long nowMicros, Consumer<ByteString> displaced) {
        long weight = weight(envelope);
        if (safe.isLarge(weight)) {
            safe.queue(client, digest, weight, nowMicros);
        }
        boolean isInTime = safe.claimsTurn(digest, nowMicros)
                || makesRoom(client, weight, inTimeBytesMax(), gone -> {
                    displaced.accept(gone.envelope);
                    if (gone.origin.via() == me) {
                        safe.queue(gone.origin.client(), gone.digest, gone.weight, nowMicros);
                    }
                });
        if (!isInTime) {
            safe.queue(client, digest, weight, nowMicros);
        }
        return isInTime;
    }

    /** Whether it is pending, and its client has sent it here. */
    private boolean isBrought(Digest envelope) {
        Pending waiting = pending.get(envelope);
        return waiting != null && waiting.origin.via() == me;
    }

    private long inTimeBytesMax() {
        return backlog.bytesMax() + safe.weights();
    }

    /** On a request at a follower, if the pool is full: drop what peers have forwarded. The leader may never order it. */
    void dropForwardedFor(ByteString request) {
        int before = -1;
        while (before != pending.size() && !hasRoom(weight(request), Math.min(BYTES_MAX, inTimeBytesMax()))) {
            before = pending.size();
            forwards.oldestFirst()
                    .map(pending::get)
                    .filter(next -> next.place < 0)
                    .findFirst()
                    .ifPresent(next -> remove(next.digest));
        }
    }

    /** Drops an envelope that only a peer has forwarded, and returns whether there was one. */
    boolean dropIfOnlyForwarded(Digest envelope) {
        boolean isOnlyForwarded = pending.containsKey(envelope) && !isBrought(envelope);
        if (isOnlyForwarded) {
            remove(envelope);
        }
        return isOnlyForwarded;
    }

    /** Whether it is pending now. */
    boolean add(Origin origin, ByteString envelope, Digest digest, long nowMicros) {
        long weight = weight(envelope);
        boolean isAllowed = origin.via() == me || forwards.hasRoom(origin.via(), backlog);
        if (isAllowed && !pending.containsKey(digest) && makesRoom(origin.client(), weight, BYTES_MAX, gone -> {})) {
            Pending news = new Pending(
                    origin,
                    envelope,
                    digest,
                    weight,
                    new Turn(shares.of(origin.client()).size(), arrivals++));
            news.arrivedMicros = nowMicros;
            if (origin.via() != me) {
                forwards.add(digest, origin.via(), weight);
            }
            pending.put(digest, news);
            byArrival.put(news.turn.arrival(), news);
            byTurn.put(news.turn, news);
            shares.add(origin.client(), news.turn.arrival(), new Shares.Part(digest, weight));
            weights += weight;
        }
        Pending waiting = pending.get(digest);
        if (waiting != null && safe.offer(waiting, origin, nowMicros)) {
            shares.remove(origin.client(), waiting.arrival());
        }
        if (waiting != null && origin.via() == me && waiting.place < 0) {
            awaited.offer(waiting, origin, nowMicros);
        }
        return waiting != null;
    }

    /** The signer of a pending envelope. */
    Optional<ClientId> clientOf(Digest envelope) {
        return Optional.ofNullable(pending.get(envelope)).map(waiting -> waiting.origin.client());
    }

    /** Its bytes, and for small ones as much as leaves room for so many as may wait: who sends large ones has fewer places. */
    private long weight(ByteString envelope) {
        return Math.max(envelope.size(), unit());
    }

    private long unit() {
        return BYTES_MAX / settings.pendingEnvelopesMax();
    }

    private boolean hasRoom(long weight, long bytesMax) {
        boolean isWithin = pending.isEmpty() || weights + weight <= bytesMax;
        return pending.size() < settings.pendingEnvelopesMax() && isWithin;
    }

    private boolean makesRoom(ClientId client, long weight, long bytesMax, Consumer<Pending> displaced) {
        boolean isPossible = true;
        while (isPossible && !hasRoom(weight, bytesMax)) {
            Optional<Digest> newest = shares.toMakeRoomFor(client, weight);
            newest.map(pending::get).filter(gone -> !gone.proposed).ifPresent(displaced);
            newest.ifPresent(this::remove);
            isPossible = newest.isPresent();
        }
        return isPossible;
    }

    /** How many wait that came from there. */
    long count(Origin origin) {
        Stream<Pending> sharing = shares.of(origin.client()).stream().map(part -> pending.get(part.envelope()));
        return Stream.concat(sharing, safe.holders())
                .filter(waiting -> waiting != null && waiting.origin.equals(origin))
                .count();
    }

    void remove(Digest envelope) {
        Optional.ofNullable(pending.remove(envelope)).ifPresent(this::left);
    }

    private void left(Pending gone) {
        weights -= gone.weight;
        byArrival.remove(gone.turn.arrival());
        byTurn.remove(gone.turn);
        awaited.remove(gone);
        forwards.remove(gone.digest);
        safe.remove(gone);
        shares.remove(gone.origin.client(), gone.turn.arrival());
    }

    int size() {
        return pending.size();
    }

    /** When the first envelope of a batch arrived; empty if none of them did. */
    OptionalLong firstArrivalMicros(Batch batch) {
        long first = Long.MAX_VALUE;
        for (Digest digest : batch.digests()) {
            Pending found = pending.get(digest);
            first = found == null ? first : Math.min(first, found.arrivedMicros);
        }
        return first == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(first);
    }

    /** Whether so many envelopes wait for a proposal, or enough for a full batch. */
    boolean fillsBatchOf(int envelopes) {
        int lacking = Math.min(envelopes, settings.batchEnvelopesMax());
        long bytesLacking = settings.batchBytesMax();
        Iterator<Pending> all = pending.values().iterator();
        while (lacking > 0 && bytesLacking > 0 && all.hasNext()) {
            Pending next = all.next();
            if (!next.proposed) {
                lacking--;
                bytesLacking -= next.envelope.size();
            }
        }
        return lacking == 0 || bytesLacking <= 0;
    }

    /** The batch of these envelopes, if all of them are pending. */
    Optional<Batch> find(List<Digest> digests) {
        List<ByteString> envelopes = new ArrayList<>(digests.size());
        List<Digest> own = new ArrayList<>(digests.size()); // The given ones may be slices of a large message.
        for (Digest digest : digests) {
            Pending found = pending.get(digest);
            if (found == null) {
                return Optional.empty();
            }
            envelopes.add(found.envelope);
            own.add(found.digest);
        }
        return Optional.of(Batch.of(envelopes, own));
    }

    /** The next batch, of what was not taken before and may be proposed together; empty if there is nothing. */
    Batch take(Validation validation) {
        Batch candidates;
        Batch taken;
        boolean isRoomMade;
        do {
            candidates = candidates(takesTurns ? byTurn.values() : byArrival.values());
            taken = candidates.isEmpty() ? candidates : validation.proposable(candidates);
            isRoomMade =
                    taken.envelopes().size() < candidates.envelopes().size() && forgetSpent(candidates, validation);
        } while (taken.isEmpty() && isRoomMade);
        takesTurns ^= !taken.isEmpty();
        for (Digest envelope : taken.digests()) {
            Optional<Pending> next = Optional.ofNullable(pending.get(envelope));
            check(next.isPresent(), "an envelope is proposable that does not wait");
            next.orElseThrow().proposed = true;
        }
        return taken;
    }

    private Batch candidates(Collection<Pending> inOrder) {
        List<ByteString> candidates = new ArrayList<>();
        List<Digest> digests = new ArrayList<>();
        long bytes = 0;
        for (Pending next : inOrder) {
            if (!next.proposed) {
                bytes += next.envelope.size();
                boolean isFull = candidates.size() == settings.batchEnvelopesMax()
                        || (bytes > settings.batchBytesMax() && !candidates.isEmpty());
                if (isFull) {
                    break;
                }
                candidates.add(next.envelope);
                digests.add(next.digest);
            }
        }
        return candidates.isEmpty() ? Batch.EMPTY : Batch.of(candidates, digests);
    }

    /** A new regency: what was proposed in the last one may be proposed again, and its leader may lack everything. */
    void startOver() {
        awaited.startOver();
        pending.values().forEach(next -> next.proposed = false);
    }

    /** A batch was executed: that is how fast the group is. A large envelope says little about many small ones. */
    void ordered(Batch executed, long nowMicros) {
        long bytes = executed.envelopes().stream()
                .mapToLong(envelope -> Math.min(weight(envelope), backlog.largeBytes()))
                .sum();
        backlog.ordered(bytes, nowMicros - awaited.oldestMicros().orElse(nowMicros), nowMicros);
    }

    /**
     * Drops executed and spent envelopes. An unfinished one keeps its age, and the leader's next batch begins with it.
     * So a leader gains no time by ordering it where it finds no room.
     */
    void remove(Batch executed, List<Digest> waitingOn, Validation validation) {
        for (Digest digest : executed.digests()) {
            if (waitingOn.contains(digest)) {
                Optional.ofNullable(pending.get(digest)).ifPresent(this::waitsOn);
            } else {
                remove(digest);
                safe.dequeue(digest);
            }
        }
        forgetSpent(validation);
    }

    /** It has the next turn: with new ones before it each time it might never find room. */
    private void waitsOn(Pending proposedInVain) {
        proposedInVain.proposed = false;
        byTurn.remove(proposedInVain.turn);
        proposedInVain.turn = new Turn(WAITS_ON, proposedInVain.turn.arrival());
        byTurn.put(proposedInVain.turn, proposedInVain);
    }

    /**
     * Forgets that for which nothing is left to do, as far as it is the oldest or would have the leader blamed for it. To look at all each
     * time would take as long as who fills the pool wants; the rest is found when it would be proposed.
     */
    void forgetSpent(Validation validation) {
        forgetSpent(() -> Optional.ofNullable(byArrival.firstEntry()).map(Map.Entry::getValue), validation);
        forgetSpent(awaited::oldest, validation);
    }

    private void forgetSpent(Supplier<Optional<Pending>> oldest, Validation validation) {
        while (oldest.get().filter(next -> isSpent(next, validation)).isPresent()) {
            remove(oldest.get().orElseThrow().digest);
        }
    }

    private static boolean isSpent(Pending waiting, Validation validation) {
        return validation.isSpent(waiting.envelope, waiting.digest);
    }

    private boolean forgetSpent(Batch envelopes, Validation validation) {
        int before = pending.size();
        for (Digest envelope : envelopes.digests()) {
            Optional.ofNullable(pending.get(envelope))
                    .filter(waiting -> isSpent(waiting, validation))
                    .ifPresent(waiting -> remove(waiting.digest));
        }
        return pending.size() < before;
    }
}
