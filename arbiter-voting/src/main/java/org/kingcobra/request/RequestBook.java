package org.kingcobra.request;

import static com.google.common.base.Preconditions.checkArgument;
import static org.kingcobra.bft.model.Invariants.check;

import java.util.Optional;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.ReplicatedMap;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.request.wire.MessageStamp;

/**
 * All requests that are remembered. The open ones are on the agenda of deadlines, the closed ones on that of forgetting. Where there is no
 * more room, money counts: an open request makes room for one of a higher price, and a closed one is remembered a day longer for each
 * doubling of its price. So requests that cost nothing crowd out each other and nobody else's.
 */
final class RequestBook {
    private final ReplicatedMap<RequestId, ServiceRequest> requests;
    private final Agenda<RequestId> deadlines;
    /** By price, then by time of publication. */
    private final Agenda<Due<RequestId>> cheapest;

    private final Agenda<RequestId> closed;
    /** By the time of their end, later by a day for each doubling of the price. */
    private final Agenda<RequestId> leastWorth;

    private final Quotas openOfBuyers;
    private final Quotas openOfProviders;
    private final Floors floors;

    RequestBook(StateSpace state) {
        requests = state.map("requests", RequestId.CODEC, ServiceRequest.CODEC);
        deadlines = new Agenda<>(state, "deadlines", RequestId.CODEC);
        cheapest = new Agenda<>(state, "cheapest", Due.codec(RequestId.CODEC));
        closed = new Agenda<>(state, "closed", RequestId.CODEC);
        leastWorth = new Agenda<>(state, "least-worth", RequestId.CODEC);
        openOfBuyers = new Quotas(state, "open-of-buyers", MarketLimits.OPEN_REQUESTS_PER_BUYER);
        openOfProviders = new Quotas(state, "open-of-providers", MarketLimits.OPEN_REQUESTS_PER_PROVIDER);
        floors = new Floors(state);
    }

    Optional<ServiceRequest> get(RequestId id) {
        return requests.get(id);
    }

    /** The highest id that is forgotten where this one belongs. */
    MessageFloor floor(RequestId id) {
        return floors.of(id);
    }

    boolean buyerHasRoom(ClientId buyer) {
        return openOfBuyers.hasRoom(buyer, 1);
    }

    boolean providerHasRoom(ClientId provider) {
        return openOfProviders.hasRoom(provider, 1);
    }

    long openOf(ClientId provider) {
        return openOfProviders.usedBy(provider);
    }

    boolean isFull() {
        return deadlines.size() >= MarketLimits.OPEN_REQUESTS;
    }

    /** The open request that makes room for one of this price: a cheaper one, or one as cheap that was open for long. */
    Optional<RequestId> yieldingTo(long price, long nowMicros) {
        return cheapest.first()
                .filter(due -> due.atMicros() < price
                        || (due.atMicros() == price
                                && due.subject().atMicros() <= nowMicros - MarketLimits.OPEN_REQUEST_GRACE_MICROS))
                .map(due -> due.subject().subject());
    }

    void open(ServiceRequest request) {
        check(!requests.contains(request.id()), "%s is published twice", request.id());
        check(request.isOpen(), "%s begins as %s", request.id(), request.state());
        requests.put(request.id(), request);
        deadlines.add(request.terms().deadlineMicros(), request.id());
        cheapest.add(request.terms().price(), published(request));
        openOfBuyers.take(request.buyer(), 1);
        openOfProviders.take(request.provider(), 1);
    }

    ServiceRequest close(ServiceRequest request, Settlement end) {
        check(request.isOpen(), "%s ends twice, it is %s", request.id(), request.state());
        check(end.state() != RequestState.OPEN, "%s ends as open", request.id());
        ServiceRequest ended = request.ended(end);
        requests.put(ended.id(), ended);
        deadlines.remove(request.terms().deadlineMicros(), request.id());
        cheapest.remove(request.terms().price(), published(request));
        openOfBuyers.giveBack(request.buyer(), 1);
        openOfProviders.giveBack(request.provider(), 1);
        closed.add(end.atMicros(), request.id());
        leastWorth.add(worth(ended), request.id());
        if (closed.size() > MarketLimits.CLOSED_REQUESTS) {
            leastWorth.first().map(Due::subject).ifPresent(this::forget);
        }
        return ended;
    }

    private static Due<RequestId> published(ServiceRequest request) {
        return new Due<>(request.terms().publishedAtMicros(), request.id());
    }

    private static long worth(ServiceRequest ended) {
        int doublings = Long.SIZE - Long.numberOfLeadingZeros(ended.terms().price());
        return Math.addExact(ended.settlement().atMicros(), doublings * MarketLimits.DAY_MICROS);
    }

    void told(ServiceRequest request) {
        check(requests.contains(request.id()), "%s is not in the book", request.id());
        requests.put(request.id(), request);
    }

    Optional<RequestId> overdue(long nowMicros) {
        return deadlines.soonestBy(nowMicros);
    }

    /** Forgets some of what was closed long ago. */
    void forgetOld(long nowMicros) {
        long before = nowMicros - MarketLimits.CLOSED_REQUEST_MICROS;
        for (int i = 0; i < MarketLimits.DUE_PER_ADVANCE; i++) {
            Optional<RequestId> old = closed.soonestBy(before);
            if (old.isEmpty()) {
                return;
            }
            forget(old.get());
        }
    }

    private void forget(RequestId id) {
        ServiceRequest request = requests.get(id).orElseThrow();
        check(!request.isOpen(), "%s is forgotten while it is open", id);
        requests.remove(id);
        closed.remove(request.settlement().atMicros(), id);
        leastWorth.remove(worth(request), id);
        floors.raise(id);
    }

    /** The highest message id that was forgotten: no id at or below it is new any more. */
    record MessageFloor(long bootEpochMillis, long counter) {
        static final MessageFloor NONE = new MessageFloor(0, 0);

        static final Codec<MessageFloor> CODEC = Codec.message(
                MessageStamp.parser(),
                floor -> MessageStamp.newBuilder()
                        .setBootEpochMillis(floor.bootEpochMillis)
                        .setCounter(floor.counter)
                        .build(),
                state -> new MessageFloor(state.getBootEpochMillis(), state.getCounter()));

        MessageFloor {
            checkArgument(bootEpochMillis >= 0 && counter >= 0, "expected a floor of at least 0");
        }

        boolean covers(MessageId id) {
            return id.bootEpochMillis() < bootEpochMillis
                    || (id.bootEpochMillis() == bootEpochMillis && id.counter() <= counter);
        }

        MessageFloor raisedTo(MessageId id) {
            return covers(id) ? this : new MessageFloor(id.bootEpochMillis(), id.counter());
        }
    }

    /**
     * Under which message ids no request is new any more: an id acts once, for ever, in bounded state. A forgotten request raises the floor that
     * its buyer's node shares with all others that hash to it. So a node may find its ids below the floor although it has not used them: it
     * begins a new boot, which the floor does not cover ({@link MessageIds}).
     */
    static final class Floors {
        private final ReplicatedMap<Long, MessageFloor> floors;

        Floors(StateSpace state) {
            floors = state.map("floors", Codec.LONG, MessageFloor.CODEC);
        }

        MessageFloor of(RequestId id) {
            return floors.getOrDefault(place(id), MessageFloor.NONE);
        }

        void raise(RequestId id) {
            floors.put(place(id), of(id).raisedTo(id.message()));
        }

        private static long place(RequestId id) {
            Digest node = Digest.hasher()
                    .add(id.buyer().key())
                    .add(id.message().node())
                    .digest();
            return Math.floorMod(node.bytes().asReadOnlyByteBuffer().getLong(), (long) MarketLimits.FLOORS);
        }
    }
}
