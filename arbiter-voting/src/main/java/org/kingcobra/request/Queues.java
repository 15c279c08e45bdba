package org.kingcobra.request;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import java.util.NavigableSet;
import java.util.Optional;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.ReplicatedMap;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.request.Removal.Kind;
import org.kingcobra.request.wire.ClaimState;
import org.kingcobra.request.wire.Claimed;
import org.kingcobra.request.wire.Enqueued;

/**
 * Work queues (M-REQ-05): first in, first claimed. An item is in one place: ready, or leased to one client; it leaves when that one
 * acknowledges, and is ready again at its old place when the lease lapses.
 */
final class Queues {
    private final ReplicatedMap<String, WorkQueue> queues;
    private final Places<String> places;
    private final ReplicatedMap<NamedPosition, QueueItem> ready;
    private final ReplicatedMap<NamedPosition, Lease> leases;
    private final Agenda<NamedPosition> lapses;
    private final Quotas claimsOfClients;

    Queues(StateSpace state) {
        queues = state.map("queues", Codec.STRING, WorkQueue.CODEC);
        ready = state.map("ready", NamedPosition.CODEC, QueueItem.CODEC);
        leases = state.map("leases", NamedPosition.CODEC, Lease.CODEC);
        lapses = new Agenda<>(state, "lapses", NamedPosition.CODEC);
        places = new Places<>(
                state,
                "queues",
                Codec.STRING,
                MarketLimits.places(MarketLimits.QUEUES, MarketLimits.QUEUES_PER_CLIENT),
                this::remove);
        claimsOfClients = new Quotas(state, "claims-of-clients", MarketLimits.CLAIMS_PER_CLIENT);
    }

    Reply create(Call call, String name, int capacity) {
        if (queues.contains(name)) {
            return Reply.refused(MarketStatus.QUEUE_ALREADY_EXISTS);
        }
        Optional<Reply> noPlace = places.take(call, name);
        if (noPlace.isPresent()) {
            return noPlace.get();
        }
        queues.put(name, WorkQueue.createdBy(call.client(), capacity));
        return Reply.DONE;
    }

    /** With all that is in it. */
    Reply delete(ClientId client, String name) {
        if (!queues.contains(name)) {
            return Reply.refused(MarketStatus.QUEUE_UNKNOWN);
        }
        if (!places.isOwnedBy(name, client)) {
            return Reply.refused(MarketStatus.NOT_THE_OWNER);
        }
        places.remove(name);
        return Reply.DONE;
    }

    private Removal remove(String name) {
        ImmutableList.copyOf(slots(leases, name))
                .forEach(slot -> end(slot, leases.get(slot).orElseThrow()));
        ImmutableList.copyOf(slots(ready, name)).forEach(ready::remove);
        ClientId creator = queues.get(name).orElseThrow().creator();
        queues.remove(name);
        return new Removal(Kind.QUEUE, name, creator);
    }

    private static NavigableSet<NamedPosition> slots(ReplicatedMap<NamedPosition, ?> items, String name) {
        return items.view()
                .navigableKeySet()
                .subSet(new NamedPosition(name, 1), true, new NamedPosition(name, Long.MAX_VALUE), true);
    }

    Reply enqueue(Call call, String name, ByteString body) {
        Optional<WorkQueue> found = queues.get(name);
        if (found.isEmpty()) {
            return Reply.refused(MarketStatus.QUEUE_UNKNOWN);
        }
        WorkQueue queue = found.get();
        if (queue.freeItems(body) == 0) {
            return Reply.refused(MarketStatus.QUEUE_FULL);
        }
        long number = queue.nextNumber();
        WorkQueue longer = queue.oneMore(body);
        ready.put(new NamedPosition(name, number), new QueueItem(number, call.client(), 0, body));
        queues.put(name, longer);
        places.use(call, name);
        return Reply.done(Enqueued.newBuilder()
                .setNumber(number)
                .setFreeItems(longer.freeItems(body))
                .build()
                .toByteString());
    }

    Reply claim(Call call, String name, long leaseMicros) {
        if (!call.timeIsKnown()) {
            return Reply.refused(MarketStatus.AGREED_TIME_UNKNOWN);
        }
        if (!queues.contains(name)) {
            return Reply.refused(MarketStatus.QUEUE_UNKNOWN);
        }
        Optional<NamedPosition> first = firstReady(name);
        if (first.isEmpty()) {
            return Reply.refused(MarketStatus.QUEUE_EMPTY);
        }
        if (!claimsOfClients.hasRoom(call.client(), 1)) {
            return Reply.refused(MarketStatus.QUOTA_EXHAUSTED);
        }
        NamedPosition slot = first.get();
        QueueItem item = ready.get(slot).orElseThrow().deliveredOnceMore();
        Lease lease = new Lease(item, call.client(), Math.addExact(call.nowMicros(), leaseMicros));
        ready.remove(slot);
        leases.put(slot, lease);
        lapses.add(lease.untilMicros(), slot);
        claimsOfClients.take(call.client(), 1);
        places.use(call, name);
        return Reply.done(Claimed.newBuilder()
                .setItem(item.toWire())
                .setLeaseUntilMicros(lease.untilMicros())
                .build()
                .toByteString());
    }

    private Optional<NamedPosition> firstReady(String name) {
        return slots(ready, name).stream().findFirst();
    }

    Reply acknowledge(Call call, String name, long number) {
        Optional<WorkQueue> queue = queues.get(name);
        if (queue.isEmpty()) {
            return Reply.refused(MarketStatus.QUEUE_UNKNOWN);
        }
        NamedPosition slot = new NamedPosition(name, number);
        Optional<Lease> lease = leases.get(slot);
        if (lease.isEmpty()) {
            return Reply.refused(MarketStatus.ITEM_NOT_CLAIMED);
        }
        if (!lease.get().claimant().equals(call.client())) {
            return Reply.refused(MarketStatus.NOT_THE_CLAIMANT);
        }
        if (call.nowMicros() >= lease.get().untilMicros()) {
            return Reply.refused(MarketStatus.LEASE_LAPSED);
        }
        end(slot, lease.get());
        queues.put(name, queue.get().oneLess(lease.get().item().body()));
        return Reply.DONE;
    }

    /** Makes ready again what was claimed and not acknowledged in time, a bounded number at a time. */
    void returnLapsed(long nowMicros) {
        for (int i = 0; i < MarketLimits.DUE_PER_ADVANCE; i++) {
            Optional<NamedPosition> lapsed = lapses.soonestBy(nowMicros);
            if (lapsed.isEmpty()) {
                return;
            }
            Lease lease = leases.get(lapsed.get()).orElseThrow();
            end(lapsed.get(), lease);
            ready.put(lapsed.get(), lease.item());
        }
    }

    void lapse(Call call) {
        places.lapse(call);
    }

    private void end(NamedPosition slot, Lease lease) {
        leases.remove(slot);
        lapses.remove(lease.untilMicros(), slot);
        claimsOfClients.giveBack(lease.claimant(), 1);
    }

    /** An item in somebody's hands until they acknowledge it or a moment of agreed time comes. */
    record Lease(QueueItem item, ClientId claimant, long untilMicros) {
        static final Codec<Lease> CODEC = Codec.message(
                ClaimState.parser(),
                lease -> ClaimState.newBuilder()
                        .setItem(lease.item.toWire())
                        .setClaimant(lease.claimant.key())
                        .setLeaseUntilMicros(lease.untilMicros)
                        .build(),
                state -> new Lease(
                        QueueItem.of(state.getItem()), new ClientId(state.getClaimant()), state.getLeaseUntilMicros()));
    }
}
