package org.kingcobra.bft.internal.runtime;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.kingcobra.bft.Client.Subscription;
import org.kingcobra.bft.Client.TopicEvent;
import org.kingcobra.bft.internal.client.ReplyCollector;
import org.kingcobra.bft.internal.execution.SignedReplies;
import org.kingcobra.bft.internal.util.Wire;
import org.kingcobra.bft.internal.wire.Leaf;
import org.kingcobra.bft.internal.wire.PublishedEvent;
import org.kingcobra.bft.internal.wire.SignedReply;
import org.kingcobra.bft.model.ClientId;

/** Events of one topic, each accepted on f+1 signed copies and handed on in order of number. */
final class TopicSubscription implements Subscription {
    /** What an event takes in memory beside its payload, rounded up; and what a signed copy of one does. */
    private static final long EVENT_OVERHEAD_BYTES = 256;

    private static final long COPY_OVERHEAD_BYTES = 1_536;

    /** Late copies are compared for this many of the newest events, because they may convict those that were believed. */
    private static final int LATE_EVENTS_MAX = 64;

    private final String topic;
    private final Consumer<TopicEvent> listener;
    private final GroupAccess group;
    private final FaultLog faults;
    private final Consumer<ReplyCollector.Dispute> accuser;
    private final Executor mailbox;
    private final Executor listening;
    private final AtomicLong untoldBytes = new AtomicLong();
    private final ClientId reader;
    private final Sink sink = new Sink();
    private final TreeMap<Long, ReplyCollector> waiting = new TreeMap<>();
    private final TreeMap<Long, ReplyCollector> handedOn = new TreeMap<>();
    private final Map<Integer, Copies> copies = new TreeMap<>();

    /** Whether it is known which event comes next; until then it is no earlier one than this. */
    private boolean started;

    private long nextNumber = 1;
    private volatile boolean closed;

    /**
     * Events told by one replica that wait for others' copies, or for an earlier event. Each replica has as much room: one that invents
     * events spends only its own.
     */
    private static final class Copies {
        private final TreeMap<Long, Long> bytesByNumber = new TreeMap<>();
        private long bytes;
        private long newest;
        private boolean dropped;

        void add(long number, long size) {
            bytesByNumber.merge(number, size, Long::sum); // A further copy is kept beside the first.
            bytes += size;
            newest = Math.max(newest, number);
        }

        void remove(long number) {
            Long size = bytesByNumber.remove(number);
            bytes -= size == null ? 0 : size;
        }

        void removeBelow(long number) {
            while (!bytesByNumber.isEmpty() && bytesByNumber.firstKey() < number) {
                remove(bytesByNumber.firstKey());
            }
        }
    }

    TopicSubscription(
            ClientId reader,
            String topic,
            Consumer<TopicEvent> listener,
            GroupAccess group,
            FaultLog faults,
            Consumer<ReplyCollector.Dispute> accuser) {
        this.reader = reader;
        this.accuser = accuser;
        this.topic = topic;
        this.listener = listener;
        this.group = group;
        this.faults = faults;
        this.mailbox = MoreExecutors.newSequentialExecutor(group.workers());
        this.listening = MoreExecutors.newSequentialExecutor(group.listeners());
        group.subscribe(topic, sink);
    }

    private final class Sink implements GroupAccess.EventSink {
        @Override
        public ClientId reader() {
            return reader;
        }

        @Override
        public void receive(int replica, SignedReply reply) {
            mailbox.execute(() -> process(replica, reply));
        }

        @Override
        public void linked(int replica) {
            mailbox.execute(() -> copies.computeIfAbsent(replica, unused -> new Copies()).dropped = true);
        }

        @Override
        public void afterReplies(Runnable task) {
            mailbox.execute(task);
        }
    }

    private void process(int replica, SignedReply reply) {
        Optional<PublishedEvent> told =
                parse(reply.getLeaf()).filter(event -> event.getTopic().equals(topic) && event.getNumber() >= 1);
        if (told.isEmpty() || !isOfOwnHistory(reply)) {
            faults.judge(replica, reply);
            return;
        }
        long number = told.get().getNumber();
        if (closed || number < nextNumber) {
            compareLate(replica, reply, number);
            return;
        }
        if (makeRoom(replica, number, reply.getSerializedSize())) {
            collect(replica, reply, number);
        }
        if (started && isStuck(/* isGuarded= */ !told.get().getSalt().isEmpty())) {
            started = false;
            Optional.ofNullable(waiting.get(number)).ifPresent(collector -> advance(collector, number));
        }
    }

    /** A client that has not connected yet knows no history. */
    private boolean isOfOwnHistory(SignedReply reply) {
        return group.historyId()
                .map(own -> SignedReplies.batchIn(group.genesis().groupId(), own, reply)
                        .isPresent())
                .orElse(true);
    }

    private void compareLate(int replica, SignedReply reply, long number) {
        ReplyCollector collector = handedOn.remove(number);
        if (collector != null) {
            collector.add(replica, reply);
            blame(number, collector);
        }
    }

    /** Reports what the copies of an accepted event show, and keeps them while more may come and there is room. */
    private void blame(long number, ReplyCollector collector) {
        collector.disputes().forEach(accuser);
        collector.contradictions().forEach(found -> faults.add(found.fault()));
        suspectUnsigned(collector);
        if (!collector.hasHeardAll()) {
            handedOn.put(number, collector);
        }
        long bytes = handedOn.values().stream().mapToLong(ReplyCollector::bytes).sum();
        while (handedOn.size() > LATE_EVENTS_MAX || bytes > group.eventBytesMax() / collector.replicas()) {
            bytes -= handedOn.pollFirstEntry().getValue().bytes();
        }
    }

    private void suspectUnsigned(ReplyCollector collector) {
        collector.takeUnsigned().forEach(copy -> faults.judge(copy.replica(), copy.reply()));
    }

    private void collect(int replica, SignedReply reply, long number) {
        ReplyCollector collector = waiting.computeIfAbsent(
                number,
                unused -> ReplyCollector.ofEvents(() -> group.configurations().newest(), faults::verify));
        collector.add(replica, reply);
        suspectUnsigned(collector);
        advance(collector, number);
    }

    private void advance(ReplyCollector collector, long number) {
        boolean isStart = started
                ? number > nextNumber && isFirst(collector)
                : collector.isSupportedBy(group.configurations().newest().size().responsive());
        if (isStart) {
            startAt(number);
        }
        handOn();
    }

    /** Whether f+1 replicas say that none is missing before it: a topic that was silent for long goes on with a higher number. */
    private static boolean isFirst(ReplyCollector event) {
        return event.accepted()
                .flatMap(TopicSubscription::parse)
                .filter(PublishedEvent::getFirst)
                .isPresent();
    }

    /** Before the first event the newest are kept, since the slowest replica decides where to start; then the oldest. */
    private boolean makeRoom(int replica, long number, int bytes) {
        Copies told = copies.computeIfAbsent(replica, unused -> new Copies());
        told.add(number, bytes + COPY_OVERHEAD_BYTES);
        long bytesMax =
                group.eventBytesMax() / group.configurations().newest().size().n();
        boolean isKept = true;
        while (isKept && told.bytes > bytesMax && told.bytesByNumber.size() > 1) {
            long dropped = started ? told.bytesByNumber.lastKey() : told.bytesByNumber.firstKey();
            told.remove(dropped);
            told.dropped = true;
            if (copies.values().stream().noneMatch(other -> other.bytesByNumber.containsKey(dropped))) {
                waiting.remove(dropped);
            }
            isKept = dropped != number;
        }
        return isKept;
    }

    /**
     * Whether the next event will never get its copies, since they were dropped or a guard has withheld them: n-f replicas speak of later ones, so f+1 correct ones
     * have told it. The subscription then starts anew, and the numbers of the events show what is left out.
     */
    private boolean isStuck(boolean isGuarded) {
        long beyond = copies.values().stream()
                .filter(told -> told.newest > nextNumber)
                .count();
        return beyond >= group.configurations().newest().size().responsive()
                && (isGuarded || copies.values().stream().anyMatch(told -> told.dropped));
    }

    /**
     * The first event needs n-f copies, not f+1: then f+1 correct replicas have met this subscription, and each later event
     * gets its f+1 copies, whatever the others do.
     */
    private void startAt(long number) {
        started = true;
        nextNumber = number;
        waiting.headMap(number).clear();
        copies.values().forEach(told -> {
            told.removeBelow(number);
            told.dropped = false;
        });
    }

    private void handOn() {
        for (Map.Entry<Long, ReplyCollector> first = waiting.firstEntry();
                started
                        && first != null
                        && first.getKey() == nextNumber
                        && first.getValue().accepted().isPresent();
                first = waiting.firstEntry()) {
            waiting.pollFirstEntry();
            nextNumber++;
            copies.values().forEach(told -> told.removeBelow(nextNumber));
            blame(first.getKey(), first.getValue());
            tell(first.getValue());
        }
    }

    /**
     * Each call of the listener is a task of its own: what one throws keeps no other from being told. What a listener is too
     * slow for is left out, and the numbers of the events show it.
     */
    private void tell(ReplyCollector accepted) {
        accepted.accepted()
                .flatMap(TopicSubscription::parse)
                .map(event -> new TopicEvent(topic, event.getNumber(), accepted.acceptedSequence(), event.getPayload()))
                .ifPresent(this::tell);
    }

    private void tell(TopicEvent event) {
        long bytes = EVENT_OVERHEAD_BYTES + event.payload().size();
        long untold = untoldBytes.addAndGet(bytes);
        if (untold > bytes && untold > group.eventBytesMax()) {
            untoldBytes.addAndGet(-bytes);
            return;
        }
        listening.execute(() -> {
            untoldBytes.addAndGet(-bytes);
            if (!closed) {
                Workers.guarded(() -> listener.accept(event));
            }
        });
    }

    private static Optional<PublishedEvent> parse(ByteString leaf) {
        try {
            Leaf told = Leaf.parseFrom(Wire.bounded(Leaf.getDefaultInstance(), leaf));
            return told.hasEvent() ? Optional.of(told.getEvent()) : Optional.empty();
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty(); // not an event at all: others bring it
        }
    }

    @Override
    public void close() {
        closed = true;
        group.unsubscribe(topic, sink);
    }
}
