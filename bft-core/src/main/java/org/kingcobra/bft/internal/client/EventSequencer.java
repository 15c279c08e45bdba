package org.kingcobra.bft.internal.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.Client.TopicEvent;
import org.kingcobra.bft.internal.execution.SignedReplies;
import org.kingcobra.bft.internal.execution.SignedReplies.Verified;
import org.kingcobra.bft.internal.util.BoundedProtoParser;
import org.kingcobra.bft.internal.wire.Leaf;
import org.kingcobra.bft.internal.wire.PublishedEvent;
import org.kingcobra.bft.internal.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Digest;

/**
 * Accepts each event of one topic on f+1 signed copies, delivers the events in order of number, and reports each gap.
 *
 * <ul>
 *   <li>When n-f replicas have passed an event that lacks its copies: wait for the others, and then skip it.
 *   <li>When the links to f+1 voters are new since the last event: report a gap of unknown size, because no later event may come to show it.
 * </ul>
 *
 * <p>f voters can cause neither, even with the help of standbys. This class is not thread-safe.
 */
public final class EventSequencer {
    /** The environment of one subscription. */
    public interface SubscriberIo {
        /** The newest configuration that the client has verified. */
        Configuration configuration();

        /** Empty until the client has connected. */
        Optional<Digest> historyId();

        Decoded<Verified> verify(SignedReply reply);

        /** Sets the bytes of copies that the subscription holds in a pool. Each replica has a pool. */
        void hold(int pool, long bytes);

        boolean holdsTooMuch(int pool, int replicas);

        /** Runs a task after a delay, and never during another call of the sequencer. */
        void after(long delayMicros, Runnable task);

        void deliver(TopicEvent event);

        /** Reports a gap, with the number of its events if that is known. */
        void deliverGap(OptionalLong missed);

        /** A replica has sent something that is no signed event of this topic and history. */
        void suspect(int replica, SignedReply reply);

        /** Reports the disputes and contradictions among the copies of an accepted event. */
        void compare(ReplyCollector copies);
    }

    /** How long the remaining replicas have for their copies or their links, before a gap is reported. */
    private static final long GAP_WAIT_MICROS = TimeUnit.SECONDS.toMicros(1);

    /** The pool for the copies of delivered events. No replica has this id. */
    private static final int LATE_POOL = -1;

    /** The memory of a signed copy beside its encoding, rounded up. */
    private static final long COPY_OVERHEAD_BYTES = 1_536;

    /** Late copies are compared for this many of the newest events, because they may convict those that were believed. */
    private static final int LATE_EVENTS_MAX = 64;

    private final String topic;
    private final Digest groupId;
    private final SubscriberIo io;
    private final Set<Integer> relinked = new TreeSet<>();
    private final TreeMap<Long, ReplyCollector> waiting = new TreeMap<>();
    private final TreeMap<Long, ReplyCollector> handedOn = new TreeMap<>();
    private final Map<Integer, Copies> copies = new TreeMap<>();

    /** Whether it is known which event comes next; until then it is no earlier one than this. */
    private boolean started;

    private long nextNumber = 1;
    private boolean awaitsCopies;
    private boolean awaitsLinks;

    /**
     * Events told by one replica that wait for others' copies, or for an earlier event. Each replica has as much room: one that invents
     * events spends only its own.
     */
    private final class Copies {
        private final int replica;
        private final TreeMap<Long, Long> bytesByNumber = new TreeMap<>();
        private long bytes;
        private long newest;
        private long newestDropped;

        Copies(int replica) {
            this.replica = replica;
        }

        void add(long number, long size) {
            bytesByNumber.merge(number, size, Long::sum); // A further copy is kept beside the first.
            bytes += size;
            io.hold(replica, bytes);
            newest = Math.max(newest, number);
        }

        void remove(long number) {
            Long size = bytesByNumber.remove(number);
            bytes -= size == null ? 0 : size;
            io.hold(replica, bytes);
        }

        void removeBelow(long number) {
            while (!bytesByNumber.isEmpty() && bytesByNumber.firstKey() < number) {
                remove(bytesByNumber.firstKey());
            }
        }
    }

    public EventSequencer(Digest groupId, String topic, SubscriberIo io) {
        this.groupId = groupId;
        this.topic = topic;
        this.io = io;
    }

    /** Takes one replica's copy of an event. */
    public void receive(int replica, SignedReply reply) {
        Optional<PublishedEvent> told =
                parse(reply.getLeaf()).filter(event -> event.getTopic().equals(topic) && event.getNumber() >= 1);
        if (told.isEmpty() || !isOfOwnHistory(reply)) {
            io.suspect(replica, reply);
            return;
        }
        long number = told.get().getNumber();
        if (number < nextNumber) {
            compareLate(replica, reply, number);
            return;
        }
        if (makeRoom(replica, number, reply.getSerializedSize())) {
            collect(replica, reply, number);
        }
        watchForGap();
    }

    /** The link to a replica is new, so events may have been lost. */
    public void linked(int replica) {
        if (relinked.add(replica)
                && !awaitsLinks
                && relinked.size() >= io.configuration().size().oneCorrect()) {
            awaitsLinks = true;
            io.after(GAP_WAIT_MICROS, () -> {
                awaitsLinks = false;
                if (relinkedVoters() >= io.configuration().size().oneCorrect()) {
                    relinked.clear();
                    io.deliverGap(OptionalLong.empty());
                }
            });
        }
    }

    /** A client may learn that a replica votes only after it has linked to it. */
    private long relinkedVoters() {
        return relinked.stream().filter(io.configuration()::votes).count();
    }

    private boolean isOfOwnHistory(SignedReply reply) {
        return io.historyId()
                .map(own -> SignedReplies.batchIn(groupId, own, reply).isPresent())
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
        io.compare(collector);
        suspectUnsigned(collector);
        if (!collector.hasHeardAll()) {
            handedOn.put(number, collector);
        }
        long bytes = handedOn.values().stream().mapToLong(ReplyCollector::bytes).sum();
        io.hold(LATE_POOL, bytes);
        while (handedOn.size() > LATE_EVENTS_MAX || io.holdsTooMuch(LATE_POOL, collector.replicas())) {
            bytes -= handedOn.pollFirstEntry().getValue().bytes();
            io.hold(LATE_POOL, bytes);
        }
    }

    private void suspectUnsigned(ReplyCollector collector) {
        collector.takeUnsigned().forEach(copy -> io.suspect(copy.replica(), copy.reply()));
    }

    private void collect(int replica, SignedReply reply, long number) {
        ReplyCollector collector =
                waiting.computeIfAbsent(number, unused -> ReplyCollector.ofEvents(io::configuration, io::verify));
        collector.add(replica, reply);
        suspectUnsigned(collector);
        advance(collector, number);
    }

    private void advance(ReplyCollector collector, long number) {
        boolean isStart = started
                ? number > nextNumber && isFirst(collector)
                : collector.isSupportedBy(io.configuration().size().responsive());
        if (isStart) {
            if (mayHaveLostBefore(number)) {
                io.deliverGap(OptionalLong.empty());
            }
            startAt(number);
        }
        handOn();
    }

    /** Whether f+1 replicas say that none is missing before it: a topic that was silent for long goes on with a higher number. */
    private static boolean isFirst(ReplyCollector event) {
        return event.accepted()
                .flatMap(EventSequencer::parse)
                .filter(PublishedEvent::getFirst)
                .isPresent();
    }

    /** Before the first event the newest are kept, since the slowest replica decides where to start; then the oldest. */
    private boolean makeRoom(int replica, long number, int bytes) {
        Copies told = copies.computeIfAbsent(replica, Copies::new);
        told.add(number, bytes + COPY_OVERHEAD_BYTES);
        int replicas = io.configuration().size().n();
        boolean isKept = true;
        while (isKept && io.holdsTooMuch(replica, replicas) && told.bytesByNumber.size() > 1) {
            long dropped = started ? told.bytesByNumber.lastKey() : told.bytesByNumber.firstKey();
            told.remove(dropped);
            told.newestDropped = Math.max(told.newestDropped, dropped);
            if (copies.values().stream().noneMatch(other -> other.bytesByNumber.containsKey(dropped))) {
                waiting.remove(dropped);
            }
            isKept = dropped != number;
        }
        return isKept;
    }

    /** Without room at n-f replicas, waiting would only lose further events. */
    private void watchForGap() {
        Configuration newest = io.configuration();
        int responsive = newest.size().responsive();
        long passed = newest.voters().stream()
                .map(voter -> copies.computeIfAbsent(voter, Copies::new).newest)
                .sorted(Comparator.reverseOrder())
                .toList()
                .get(responsive - 1);
        if (!started || passed < nextNumber) {
            return;
        }
        if (replicasWithoutRoom() >= responsive) {
            skipThrough(passed);
        } else if (!awaitsCopies) {
            awaitsCopies = true;
            io.after(GAP_WAIT_MICROS, () -> {
                awaitsCopies = false;
                skipThrough(passed);
                watchForGap();
            });
        }
    }

    private long replicasWithoutRoom() {
        return copies.values().stream()
                .filter(told ->
                        told.newestDropped >= nextNumber && io.configuration().votes(told.replica))
                .count();
    }

    /** Delivers the accepted events up to a number, and reports the others as gaps. */
    private void skipThrough(long last) {
        while (nextNumber <= last) {
            long resume = waiting.headMap(last, true).entrySet().stream()
                    .filter(event -> event.getValue().accepted().isPresent())
                    .map(Map.Entry::getKey)
                    .findFirst()
                    .orElse(last + 1);
            io.deliverGap(OptionalLong.of(resume - nextNumber));
            startAt(resume);
            handOn();
        }
    }

    /** Whether events before a start may be lost. Before the first start, an event without n-f copies is older than the subscription. */
    private boolean mayHaveLostBefore(long start) {
        int oneCorrect = io.configuration().size().oneCorrect();
        boolean hasAccepted = waiting.headMap(start).values().stream()
                .anyMatch(event -> event.accepted().isPresent());
        return start > nextNumber
                && (relinkedVoters() >= oneCorrect
                        || replicasWithoutRoom() >= oneCorrect
                        || (hasAccepted && (started || replicasWithoutRoom() > 0)));
    }

    /**
     * The first event needs n-f copies, not f+1: then f+1 correct replicas have met this subscription, and each later event
     * gets its f+1 copies, whatever the others do.
     */
    private void startAt(long number) {
        started = true;
        nextNumber = number;
        waiting.headMap(number).clear();
        copies.values().forEach(told -> told.removeBelow(number));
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
            relinked.clear();
            copies.values().forEach(told -> told.removeBelow(nextNumber));
            blame(first.getKey(), first.getValue());
            tell(first.getValue());
        }
    }

    private void tell(ReplyCollector accepted) {
        accepted.accepted()
                .flatMap(EventSequencer::parse)
                .map(event -> new TopicEvent(topic, event.getNumber(), accepted.acceptedSequence(), event.getPayload()))
                .ifPresent(io::deliver);
    }

    /** The event in a leaf; empty if it holds none. */
    public static Optional<PublishedEvent> parse(ByteString leaf) {
        try {
            Leaf told = Leaf.parseFrom(BoundedProtoParser.bounded(Leaf.getDefaultInstance(), leaf));
            return told.hasEvent() ? Optional.of(told.getEvent()) : Optional.empty();
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty(); // not an event at all: others bring it
        }
    }
}
