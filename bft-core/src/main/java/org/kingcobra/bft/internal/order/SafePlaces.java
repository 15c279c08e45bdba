package org.kingcobra.bft.internal.order;

import static java.util.Objects.requireNonNull;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.order.PendingPool.Origin;
import org.kingcobra.bft.internal.order.PendingPool.Pending;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/**
 * Places in the pool that lie beyond the backlog, and from which nothing is displaced (rule 9).
 *
 * <p>Each peer has room for what a correct follower may await, so that none blames a correct leader. The clients have
 * room for envelopes that were turned away, and one place for a large one. They queue for both, so nobody starves. Large
 * envelopes get a place once in a period, so they cannot take over the group.
 */
final class SafePlaces {
    private static final int TURNS_MAX = 1_024;

    /** Large envelopes can still queue when others have filled the queue. */
    private static final int LARGE_TURNS_MORE = 64;

    /** A refused client asks again within half of this. */
    private static final long TURN_KEPT_MICROS = 1_000_000;

    /** A leader steers the bound by its pace. Both marks stay, so that no change of the bound lets others pass for ever. */
    private static final class Turn {
        final ClientId client;
        final long weight;
        long askedMicros;
        boolean wasLarge;

        /** It was first and did not fit, so nobody passes it. */
        boolean isOwed;

        Turn(ClientId client, long weight) {
            this.client = client;
            this.weight = weight;
        }
    }

    /** The places for what came through one replica. */
    private static final class Room {
        long smallWeights;
        boolean isReservedTaken;
        long largeFromMicros = Long.MIN_VALUE;
    }

    private record Place(Room room, boolean isReserved) {}

    private final Backlog backlog;
    private final LongSupplier awaitedBytesMax;
    private final Predicate<Digest> isBrought;
    private final int me;
    private final long timeoutMicros;
    private final Map<Integer, Room> rooms = new TreeMap<>();
    private final Map<Pending, Place> places = new LinkedHashMap<>();

    /** The queue, first in first out. A client has one envelope in it. */
    private final Map<Digest, Turn> turns = new LinkedHashMap<>();

    private final Set<ClientId> queued = new LinkedHashSet<>();
    private long sweepMicros = Long.MIN_VALUE;
    private long weights;

    SafePlaces(Backlog backlog, LongSupplier awaitedBytesMax, Predicate<Digest> isBrought, int me, long timeoutMicros) {
        this.backlog = backlog;
        this.awaitedBytesMax = awaitedBytesMax;
        this.isBrought = isBrought;
        this.me = me;
        this.timeoutMicros = timeoutMicros;
    }

    private Room room(int via) {
        return rooms.computeIfAbsent(via, unused -> new Room());
    }

    boolean isLarge(long weight) {
        return weight > backlog.largeBytes();
    }

    /** However fast the group is, half of the pool stays open to all. */
    private boolean fits(Room room, long weight, long roomBytes) {
        return room.smallWeights + weight <= roomBytes && weights + weight <= PendingPool.BYTES_MAX / 2;
    }

    private boolean isFree(Room room, long weight, long nowMicros) {
        return !room.isReservedTaken && (!isLarge(weight) || room.largeFromMicros <= nowMicros);
    }

    /** A client's envelope joins the queue, or keeps its turn. It loses that if it is neither pending nor sent again. */
    void queue(ClientId client, Digest envelope, long weight, long nowMicros) {
        boolean hasRoom = turns.size() < TURNS_MAX + (isLarge(weight) ? LARGE_TURNS_MORE : 0);
        if (turns.containsKey(envelope) || (hasRoom && queued.add(client))) {
            Turn turn = turns.computeIfAbsent(envelope, unused -> new Turn(client, weight));
            turn.askedMicros = nowMicros;
            turn.wasLarge |= isLarge(weight);
        }
        if (nowMicros >= sweepMicros) {
            sweepMicros = nowMicros + TURN_KEPT_MICROS / 8;
            turns.entrySet().stream()
                    .filter(turn -> nowMicros - turn.getValue().askedMicros > TURN_KEPT_MICROS)
                    .map(Map.Entry::getKey)
                    .filter(isBrought.negate())
                    .toList()
                    .forEach(this::dequeue);
        }
    }

    void dequeue(Digest envelope) {
        Turn gone = turns.isEmpty() ? null : turns.remove(envelope);
        if (gone != null) {
            queued.remove(gone.client);
        }
    }

    /** A queued envelope asks whether it gets a place now. Room is kept for those before it. Large ones count apart. */
    boolean claimsTurn(Digest envelope, long nowMicros) {
        Turn own = turns.isEmpty() ? null : turns.get(envelope);
        if (own == null) {
            return false;
        }
        own.wasLarge |= isLarge(own.weight);
        long ahead = 0;
        for (Turn turn : turns.values()) {
            if (turn == own) {
                break;
            } else if (turn.wasLarge == own.wasLarge) {
                ahead += turn.weight;
                if (own.wasLarge || turn.isOwed || ahead > backlog.largeBytes()) {
                    return false;
                }
            }
        }
        if (own.wasLarge) {
            return isFree(room(me), own.weight, nowMicros);
        }
        boolean fits = fits(room(me), ahead + own.weight, backlog.largeBytes());
        own.isOwed |= !fits && ahead == 0;
        return fits;
    }

    /** Returns whether the envelope has got a place now. */
    boolean offer(Pending waiting, Origin origin, long nowMicros) {
        boolean isForwarded = origin.via() != me;
        if ((!isForwarded && !claimsTurn(waiting.digest, nowMicros)) || places.containsKey(waiting)) {
            return false;
        }
        Room room = room(origin.via());
        if (isForwarded
                ? fits(room, waiting.weight, awaitedBytesMax.getAsLong())
                : !requireNonNull(turns.get(waiting.digest)).wasLarge) {
            room.smallWeights += waiting.weight;
            places.put(waiting, new Place(room, false));
        } else if (isFree(room, waiting.weight, nowMicros)) {
            reserve(room, waiting, isForwarded, nowMicros);
        } else {
            return false;
        }
        if (!isForwarded) { // A forwarded envelope may be dropped again, and needs its turn then.
            dequeue(waiting.digest);
        }
        weights += waiting.weight;
        return true;
    }

    /** A follower forwards for the second time after half a timeout. Its place must be free by then. */
    private void reserve(Room room, Pending waiting, boolean isForwarded, long nowMicros) {
        room.isReservedTaken = true;
        places.put(waiting, new Place(room, true));
        if (isLarge(waiting.weight)) {
            room.largeFromMicros = nowMicros + (isForwarded ? timeoutMicros / 2 : timeoutMicros);
        }
    }

    void remove(Pending gone) {
        Place place = places.isEmpty() ? null : places.remove(gone);
        if (place != null) {
            weights -= gone.weight;
            place.room.smallWeights -= place.isReserved ? 0 : gone.weight;
            place.room.isReservedTaken &= !place.isReserved;
        }
    }

    Stream<Pending> holders() {
        return places.keySet().stream();
    }

    /** What the places hold together. */
    long weights() {
        return weights;
    }
}
