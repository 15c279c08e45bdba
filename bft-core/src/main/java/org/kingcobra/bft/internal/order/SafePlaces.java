package org.kingcobra.bft.internal.order;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.order.PendingPool.Origin;
import org.kingcobra.bft.internal.order.PendingPool.Pending;
import org.kingcobra.bft.model.ClientId;

/**
 * Places in the pool that lie beyond the backlog, and from which nothing is displaced (rule 9).
 *
 * <p>Each peer has room for what a correct follower may await, so that none blames a correct leader. The clients have
 * one place for a large envelope, which small ones would always displace. They take turns at it. Large envelopes get a
 * place once in a period, so they cannot take over the group.
 */
final class SafePlaces {
    private static final int TURNS_MAX = 64;

    /** A refused client asks again within half of this. */
    private static final long TURN_KEPT_MICROS = 1_000_000;

    /** The places for what came through one replica. */
    private static final class Room {
        long smallWeights;
        boolean isReservedTaken;
        long largeFromMicros = Long.MIN_VALUE;
    }

    private record Place(Room room, boolean isReserved) {}

    private final Backlog backlog;
    private final LongSupplier awaitedBytesMax;
    private final int me;
    private final long timeoutMicros;
    private final Map<Integer, Room> rooms = new TreeMap<>();
    private final Map<Pending, Place> places = new LinkedHashMap<>();

    /** When each client last asked for the place, in the order in which they first did. */
    private final Map<ClientId, Long> turns = new LinkedHashMap<>();

    private long weights;

    SafePlaces(Backlog backlog, LongSupplier awaitedBytesMax, int me, long timeoutMicros) {
        this.backlog = backlog;
        this.awaitedBytesMax = awaitedBytesMax;
        this.me = me;
        this.timeoutMicros = timeoutMicros;
    }

    private Room room(int via) {
        return rooms.computeIfAbsent(via, unused -> new Room());
    }

    private boolean isLarge(long weight) {
        return weight > backlog.largeBytes();
    }

    /** However fast the group is, half of the pool stays open to all. */
    private boolean isWithinLimits(Room room, long weight) {
        return room.smallWeights + weight <= awaitedBytesMax.getAsLong()
                && weights + weight <= PendingPool.BYTES_MAX / 2;
    }

    private boolean isFree(Room room, long weight, long nowMicros) {
        return !room.isReservedTaken && (!isLarge(weight) || room.largeFromMicros <= nowMicros);
    }

    /** Whether a client's own envelope gets the place now. If it is large and does not, the client queues. */
    boolean isTurnOf(ClientId client, long weight, long nowMicros) {
        if (!isLarge(weight)) {
            return false;
        }
        turns.values().removeIf(askedMicros -> nowMicros - askedMicros > TURN_KEPT_MICROS);
        if (turns.size() < TURNS_MAX || turns.containsKey(client)) {
            turns.put(client, nowMicros);
        }
        return turns.keySet().iterator().next().equals(client) && isFree(room(me), weight, nowMicros);
    }

    /** Returns whether the envelope has got a place now. */
    boolean offer(Pending waiting, Origin origin, long nowMicros) {
        boolean isForwarded = origin.via() != me;
        if ((!isForwarded && !isLarge(waiting.weight)) || places.containsKey(waiting)) {
            return false;
        }
        Room room = room(origin.via());
        if (isForwarded && isWithinLimits(room, waiting.weight)) {
            room.smallWeights += waiting.weight;
            places.put(waiting, new Place(room, false));
        } else if (isForwarded
                ? isFree(room, waiting.weight, nowMicros)
                : isTurnOf(origin.client(), waiting.weight, nowMicros)) {
            reserve(room, waiting, isForwarded, nowMicros);
        } else {
            return false;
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
        if (!isForwarded) {
            turns.remove(waiting.origin.client());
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
