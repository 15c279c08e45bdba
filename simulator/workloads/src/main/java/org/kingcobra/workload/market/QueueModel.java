package org.kingcobra.workload.market;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.untyped.NamedRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.market.MarketCommands.Acknowledge;
import org.kingcobra.market.MarketCommands.ClaimItem;
import org.kingcobra.market.MarketCommands.ClaimedItem;
import org.kingcobra.market.MarketCommands.Enqueue;
import org.kingcobra.market.MarketCommands.EnqueuedItem;
import org.kingcobra.market.MarketStatus;

/** A reference model of the queue: its items in order, and each claim with its holder and deadline. */
final class QueueModel {
    /** It lasts at least until the agreed time {@code untilMicros}, and at most until the running time {@code endMicros}. */
    private record Lease(ClientId claimant, long untilMicros, long endMicros) {}

    private final List<String> wrong;
    private final TreeSet<Long> ready = new TreeSet<>();
    private final TreeMap<Long, Lease> leases = new TreeMap<>();
    private final RunningTime running;
    private long nowMicros;

    /** @param wrong receives the wrong answers */
    QueueModel(List<String> wrong, RunningTime running) {
        this.running = running;
        this.wrong = wrong;
    }

    /** A claimed item that was not acknowledged becomes ready again, at its old position. */
    void onTime(long agreedMicros) {
        nowMicros = agreedMicros;
        List<Long> expired = leases.entrySet().stream()
                .filter(lease -> running.hasPassed(lease.getValue().endMicros()))
                .map(Map.Entry::getKey)
                .toList();
        expired.forEach(leases::remove);
        ready.addAll(expired);
    }

    void answered(ByteString payload, ClientId signer, Reply reply) {
        NamedRequest.decode(payload, Enqueue.class).ifPresent(command -> enqueued(NamedRequest.answer(command, reply)));
        NamedRequest.decode(payload, ClaimItem.class)
                .ifPresent(command -> claimed(command, signer, NamedRequest.answer(command, reply)));
        NamedRequest.decode(payload, Acknowledge.class)
                .ifPresent(command -> acknowledged(command.number(), signer, reply));
    }

    private void enqueued(Answer<EnqueuedItem> reply) {
        int items = ready.size() + leases.size();
        if (reply.isDone()) {
            ready.add(reply.orThrow().number());
        } else if (reply.is(MarketStatus.QUEUE_FULL) && items < QueueActivity.CAPACITY) {
            wrong.add("a queue is full with " + items + " items of " + QueueActivity.CAPACITY);
        }
    }

    private void claimed(ClaimItem command, ClientId signer, Answer<ClaimedItem> reply) {
        if (reply.isDone()) {
            ClaimedItem claimed = reply.orThrow();
            long number = claimed.item().number();
            if (!(ready.contains(number) || mayHaveExpired(number)) || ready.lower(number) != null) {
                wrong.add("item " + number + " was claimed, and these are ready: " + ready);
            }
            ready.remove(number);
            leases.put(
                    number, new Lease(signer, nowMicros + command.leaseMicros(), running.after(command.leaseMicros())));
        } else if (reply.is(MarketStatus.QUEUE_EMPTY) && !ready.isEmpty()) {
            wrong.add("nothing can be claimed, and these are ready: " + ready);
        }
    }

    private boolean mayHaveExpired(long number) {
        Lease lease = leases.get(number);
        return lease != null && lease.untilMicros() <= nowMicros;
    }

    private void acknowledged(long number, ClientId signer, Reply reply) {
        Lease lease = leases.get(number);
        boolean isHers = lease != null && lease.claimant().equals(signer);
        boolean mayBeRefused = !isHers || mayHaveExpired(number) || reply.is(MarketStatus.SERVICE_REFUSED);
        if (reply.isDone() ? !isHers : !mayBeRefused) {
            wrong.add("item " + number + " was acknowledged by " + signer + " with status " + reply.statusName()
                    + ", and is with " + lease);
        }
        if (reply.isDone()) {
            leases.remove(number);
        }
    }
}
