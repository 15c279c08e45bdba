package org.kingcobra.workload.market;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.request.MarketStatus;
import org.kingcobra.request.wire.Claimed;
import org.kingcobra.request.wire.Enqueued;
import org.kingcobra.request.wire.MarketCommand;

/** The one queue: its items in order, and which are claimed by whom until when. */
final class QueueBook {
    private record Lease(ClientId claimant, long untilMicros) {}

    private final List<String> wrong;
    private final TreeSet<Long> ready = new TreeSet<>();
    private final TreeMap<Long, Lease> leases = new TreeMap<>();

    /** @param wrong is told of answers that are not as they must be */
    QueueBook(List<String> wrong) {
        this.wrong = wrong;
    }

    /** What was claimed and not acknowledged is ready again, at its old place. */
    void onTime(long nowMicros) {
        List<Long> lapsed = leases.entrySet().stream()
                .filter(lease -> lease.getValue().untilMicros() <= nowMicros)
                .map(Map.Entry::getKey)
                .toList();
        lapsed.forEach(leases::remove);
        ready.addAll(lapsed);
    }

    void answered(MarketCommand command, ClientId signer, Reply reply) throws InvalidProtocolBufferException {
        switch (command.getCommandCase()) {
            case ENQUEUE -> enqueued(reply);
            case CLAIM -> claimed(signer, reply);
            case ACKNOWLEDGE -> acknowledged(command.getAcknowledge().getNumber(), signer, reply);
            default -> {} // about something else
        }
    }

    private void enqueued(Reply reply) throws InvalidProtocolBufferException {
        int items = ready.size() + leases.size();
        if (reply.isDone()) {
            ready.add(Enqueued.parseFrom(reply.result()).getNumber());
        } else if (reply.is(MarketStatus.QUEUE_FULL) && items < Sharing.CAPACITY) {
            wrong.add("a queue is full with " + items + " items of " + Sharing.CAPACITY);
        }
    }

    private void claimed(ClientId signer, Reply reply) throws InvalidProtocolBufferException {
        if (reply.isDone()) {
            Claimed claimed = Claimed.parseFrom(reply.result());
            long number = claimed.getItem().getNumber();
            if (ready.isEmpty() || ready.first() != number) {
                wrong.add("item " + number + " was claimed, and these are ready: " + ready);
            }
            ready.remove(number);
            leases.put(number, new Lease(signer, claimed.getLeaseUntilMicros()));
        } else if (reply.is(MarketStatus.QUEUE_EMPTY) && !ready.isEmpty()) {
            wrong.add("nothing can be claimed, and these are ready: " + ready);
        }
    }

    private void acknowledged(long number, ClientId signer, Reply reply) {
        Lease lease = leases.get(number);
        boolean isHers = lease != null && lease.claimant().equals(signer);
        if (reply.isDone() != isHers && !reply.is(MarketStatus.SERVICE_REFUSED)) {
            wrong.add("item " + number + " was acknowledged by " + signer + " with status " + reply.status()
                    + ", and is with " + lease);
        }
        if (reply.isDone()) {
            leases.remove(number);
        }
    }
}
