package org.kingcobra.bft.internal.node.client;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.message.Routing;
import org.kingcobra.bft.internal.node.client.ConcurrencyLimit.Departure;
import org.kingcobra.bft.internal.node.client.OperationQueue.Asked;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.status.ReplicaFault;

/** A client's sent envelopes: those in flight, those that have timed out but can be retried, and answered ones. */
final class InFlight<C> {
    /**
     * An envelope that needs no further answer. It is kept until every replica that was asked has answered, because a
     * late answer may prove a replica faulty.
     *
     * @param replies empty if the replicas disagree
     * @param mayBeAskedFor whether a caller got no result and may retry
     * @param awaitsAll whether all replicas were asked
     * @param bytes its memory once every replica has answered: each replica's leaf, and one parsed copy
     */
    record Answered(
            ReplyCollector collector, List<Reply> replies, boolean mayBeAskedFor, boolean awaitsAll, long bytes) {
        private static final int ANSWER_OVERHEAD_BYTES = 1_024;
        private static final int REPLY_OVERHEAD_BYTES = 64;

        private static Answered of(
                ReplyCollector collector, List<Reply> replies, boolean mayBeAskedFor, boolean awaitsAll) {
            long leaf = collector.accepted().map(bytes -> (long) bytes.size()).orElse(0L);
            long bytes = Math.max(collector.bytes(), (collector.replicas() + 1) * (leaf + ANSWER_OVERHEAD_BYTES))
                    + (long) REPLY_OVERHEAD_BYTES * replies.size();
            return new Answered(collector, ImmutableList.copyOf(replies), mayBeAskedFor, awaitsAll, bytes);
        }
    }

    /**
     * Late answers are awaited for this many of the newest envelopes. Otherwise a replica that is down would fill the
     * heap's share.
     */
    static final int LATE_ENVELOPES_MAX = 1_024;

    /**
     * A full window makes later operations share an envelope, which those with a receipt cannot do. So this many of
     * their small envelopes share one place in the window. Otherwise a client with many callers would keep the group's
     * batches small.
     */
    static final int RECEIPTS_PER_PLACE = 16;

    private final TreeMap<Long, OutgoingEnvelope<C>> awaited = new TreeMap<>();
    private final TreeMap<Long, Answered> answered = new TreeMap<>();

    /** The envelopes in flight that only the leader has got. */
    private final TreeMap<Long, OutgoingEnvelope<C>> atLeaderOnly = new TreeMap<>();

    /** The first operations of the envelopes that were answered last, oldest first. */
    private final ArrayDeque<Long> recent = new ArrayDeque<>();

    private long answeredBytes;
    /** The number of awaited envelopes that have not timed out. */
    private int inFlight;

    /** The operations of those envelopes. */
    private int operationsInFlight;

    /** How many of those envelopes are small, and were sent for a receipt. */
    private int receiptsInFlight;

    /** Gives up an envelope in flight if it has waited too long. */
    boolean takeTimeout(OutgoingEnvelope<C> envelope, long nowMicros, long timeoutMicros) {
        boolean isOverdue = envelope.takeTimeout(nowMicros, timeoutMicros);
        count(envelope, isOverdue ? -1 : 0);
        return isOverdue;
    }

    /** Adds a new envelope, or one that is retried after a timeout. */
    void put(OutgoingEnvelope<C> envelope) {
        count(envelope, 1);
        awaited.put(envelope.firstOperation(), envelope);
    }

    private void count(OutgoingEnvelope<C> envelope, int change) {
        inFlight += change;
        operationsInFlight += change * envelope.operations.size();
        receiptsInFlight += envelope.sharesPlace ? change : 0;
    }

    void sentToLeader(OutgoingEnvelope<C> envelope) {
        atLeaderOnly.put(envelope.firstOperation(), envelope);
    }

    /** Returns whether only the leader had got the envelope before. */
    boolean sentToAll(OutgoingEnvelope<C> envelope) {
        return atLeaderOnly.remove(envelope.firstOperation()) != null;
    }

    boolean isAtLeaderOnly(OutgoingEnvelope<C> envelope) {
        return atLeaderOnly.containsKey(envelope.firstOperation());
    }

    /** The envelopes that only the leader has got, lowest first, as a view. */
    Collection<OutgoingEnvelope<C>> atLeaderOnly() {
        return Collections.unmodifiableCollection(atLeaderOnly.values());
    }

    boolean isEmpty() {
        return awaited.isEmpty();
    }

    /** Forgets the envelopes that have timed out, because the group has forgotten them too. */
    void forgetOverdue() {
        awaited.values().removeIf(OutgoingEnvelope::isOverdue);
    }

    /** The lowest envelope that has not timed out. */
    Optional<OutgoingEnvelope<C>> oldest() {
        return awaited.values().stream()
                .filter(envelope -> !envelope.isOverdue())
                .findFirst();
    }

    /** The time of the next retry, deadline or timeout. */
    long nextWakeMicros(long timeoutMicros) {
        long next = Long.MAX_VALUE;
        for (OutgoingEnvelope<C> envelope : awaited.values()) {
            if (!envelope.isOverdue()) {
                next = Math.min(next, Math.min(envelope.nextRetryMicros(), envelope.nextTimeoutMicros(timeoutMicros)));
            }
        }
        return next;
    }

    long bytesInFlight() {
        long bytes = 0;
        for (OutgoingEnvelope<C> envelope : awaited.values()) {
            bytes += envelope.isOverdue() ? 0 : envelope.bytes().size();
        }
        return bytes;
    }

    int inFlight() {
        return inFlight;
    }

    /** The places of the window that are full. */
    int places() {
        return inFlight - receiptsInFlight + receiptsInFlight / RECEIPTS_PER_PLACE;
    }

    int operationsInFlight() {
        return operationsInFlight;
    }

    /**
     * The lowest operation that the client still awaits when it sends the given number. Timed-out envelopes make way
     * for new ones. Once they are below the floor, they can no longer take effect.
     */
    long floor(long sending) {
        while (!awaited.isEmpty()
                && awaited.firstEntry().getValue().isOverdue()
                && sending - awaited.firstKey() >= OperationQueue.OPERATIONS_AHEAD_MAX) {
            awaited.pollFirstEntry();
        }
        return awaited.isEmpty() ? sending : Math.min(sending, awaited.firstKey());
    }

    Optional<OutgoingEnvelope<C>> awaited(long firstOperation) {
        return Optional.ofNullable(awaited.get(firstOperation));
    }

    Optional<Answered> answered(long firstOperation) {
        return Optional.ofNullable(answered.get(firstOperation));
    }

    /** The awaited envelope that holds the operation. */
    Optional<OutgoingEnvelope<C>> awaiting(long operation) {
        return Optional.ofNullable(awaited.floorEntry(operation))
                .map(Map.Entry::getValue)
                .filter(envelope -> envelope.contains(operation));
    }

    /** The reply to an operation whose envelope was answered after it was given up. */
    Optional<Reply> replyTo(long operation) {
        return Optional.ofNullable(answered.floorEntry(operation))
                .filter(entry ->
                        operation - entry.getKey() < entry.getValue().replies().size())
                .map(entry -> entry.getValue().replies().get((int) (operation - entry.getKey())));
    }

    /** Detaches a caller, and returns the number of its operation if that is in flight. */
    Optional<Long> abandon(C caller, UnaryOperator<C> successor) {
        for (OutgoingEnvelope<C> envelope : awaited.values()) {
            for (int i = 0; !envelope.isOverdue() && i < envelope.operations.size(); i++) {
                if (envelope.operations.get(i).caller().equals(caller)) {
                    envelope.abandon(i, successor);
                    return Optional.of(envelope.firstOperation() + i);
                }
            }
        }
        return Optional.empty();
    }

    void finish(OutgoingEnvelope<C> envelope, List<Reply> replies, boolean hasExpired) {
        boolean mayBeAskedFor = envelope.isAbandoned() || hasExpired;
        count(envelope, envelope.isOverdue() ? 0 : -1);
        awaited.remove(envelope.firstOperation());
        keep(
                envelope.firstOperation(),
                Answered.of(envelope.collector(), replies, mayBeAskedFor, !isAtLeaderOnly(envelope)));
        atLeaderOnly.remove(envelope.firstOperation());
        recent.add(envelope.firstOperation());
        if (recent.size() > LATE_ENVELOPES_MAX) {
            forgetIf(recent.remove(), answer -> !answer.mayBeAskedFor());
        }
    }

    /** The answers to an envelope, if it is awaited or still kept. */
    Optional<ReplyCollector> collector(long firstOperation) {
        return awaited(firstOperation)
                .map(OutgoingEnvelope::collector)
                .or(() -> answered(firstOperation).map(Answered::collector));
    }

    /** Takes an answer to an envelope that needs no further one, if that is still kept. */
    void addLate(long firstOperation, int replica, SignedReply reply) {
        answered(firstOperation).ifPresent(late -> {
            late.collector().add(replica, reply);
            keep(firstOperation, Answered.of(late.collector(), late.replies(), late.mayBeAskedFor(), late.awaitsAll()));
        });
    }

    private void keep(long firstOperation, Answered answer) {
        Answered replaced = answered.put(firstOperation, answer);
        answeredBytes += answer.bytes() - (replaced == null ? 0 : replaced.bytes());
    }

    private void forgetIf(long firstOperation, Predicate<Answered> condition) {
        answered(firstOperation).filter(condition).ifPresent(gone -> {
            answered.remove(firstOperation);
            answeredBytes -= gone.bytes();
        });
    }

    /** The faults that the answers to an envelope newly prove or suggest. */
    List<ReplicaFault> faults(OperationId firstOperation) {
        Answered answer = answered.get(firstOperation.number());
        if (answer == null || answer.replies().isEmpty()) {
            return List.of();
        }
        return Lists.transform(answer.collector().contradictions(), found -> found.fault(firstOperation));
    }

    /** Parses a leaf, unless another replica has sent the same one for the same envelope. */
    Optional<EnvelopeAnswer> parse(ByteString leaf) {
        long first = EnvelopeAnswer.guessFirstOperation(leaf);
        OutgoingEnvelope<C> envelope = awaited.get(first);
        if (envelope != null) {
            return envelope.collector().parse(leaf);
        }
        Answered late = answered.get(first);
        return late == null ? EnvelopeAnswer.parse(leaf) : late.collector().parse(leaf);
    }

    /** Forgets an envelope once no further answer or retry is expected. */
    void forgetIfSettled(long firstOperation) {
        forgetIf(
                firstOperation,
                answer -> (!answer.awaitsAll() || answer.collector().hasHeardAll()) && !answer.mayBeAskedFor());
    }

    void forEachInFlight(Consumer<OutgoingEnvelope<C>> visitor) {
        awaited.values().stream()
                .filter(envelope -> !envelope.isOverdue())
                .toList()
                .forEach(visitor);
    }

    /**
     * Forgets the oldest answered envelopes and the oldest timed-out ones, until each kind fits into the limit. The
     * newest of each kind is always kept.
     */
    void forgetBeyond(long bytesMax) {
        while (answeredBytes > bytesMax && answered.size() > 1) {
            forgetIf(answered.firstKey(), answer -> true);
        }
        long newerBytes = 0;
        Iterator<OutgoingEnvelope<C>> newestFirst =
                awaited.descendingMap().values().iterator();
        while (newestFirst.hasNext()) {
            OutgoingEnvelope<C> envelope = newestFirst.next();
            if (envelope.isOverdue()) {
                long bytes = newerBytes + envelope.memoryBytes();
                if (newerBytes > 0 && bytes > bytesMax) {
                    newestFirst.remove();
                }
                newerBytes = bytes;
            }
        }
    }

    /** When the client closes: reports each caller with the number of its operation. */
    void takeAll(ObjLongConsumer<C> taken) {
        for (OutgoingEnvelope<C> envelope : awaited.values()) {
            for (int i = 0; i < envelope.operations.size(); i++) {
                taken.accept(envelope.operations.get(i).caller(), envelope.firstOperation() + i);
            }
        }
        awaited.clear();
        atLeaderOnly.clear();
        inFlight = 0;
        operationsInFlight = 0;
        receiptsInFlight = 0;
    }

    /**
     * The envelope of which another one is the rest. It stays pending at the replicas, and usually finishes before its rest is ordered.
     *
     * @param collector takes only its complete answers
     */
    record Original(long firstOperation, ReplyCollector collector) {}

    /** A signed envelope in flight, with its operations, their callers and the answers so far. */
    static final class OutgoingEnvelope<C> {
        /** The memory of an operation beside its payload, rounded up. */
        private static final long OPERATION_OVERHEAD_BYTES = 256;

        private final ByteString bytes;
        private final long firstOperation;
        private final ReplyCollector collector;
        private final List<Asked<C>> operations;
        private final boolean sharesPlace;
        private long signedAtMicros;
        private long sentMicros;
        private long nextRetryMicros;
        private long retryMicros;

        /** No caller has an earlier deadline. */
        private long earliestMicros = ClientCore.NO_DEADLINE;

        private boolean overdue;
        private boolean abandoned;
        private boolean isRecalled;
        private boolean isWithdrawn;

        /** The replicas that have reported it as spent, and whether it has expired there. */
        private final Map<Integer, Boolean> spentAt = new TreeMap<>();

        private Optional<Routing> routing = Optional.empty();
        private Optional<Departure> departure = Optional.empty();
        private Optional<Original> original = Optional.empty();
        private OptionalLong firstAnswerMicros = OptionalLong.empty();

        OutgoingEnvelope(ByteString bytes, long firstOperation, List<Asked<C>> operations, ReplyCollector collector) {
            this.bytes = bytes;
            this.firstOperation = firstOperation;
            this.operations = new ArrayList<>(operations);
            this.collector = collector;
            this.sharesPlace = bytes.size() <= Routing.OPERATION_BYTES_MAX
                    && operations.stream().anyMatch(Asked::wantsReceipt);
            for (Asked<C> asked : operations) {
                earliestMicros = Math.min(earliestMicros, asked.deadlineMicros());
                abandoned |= asked.isAbandoned();
            }
        }

        ByteString bytes() {
            return bytes;
        }

        long firstOperation() {
            return firstOperation;
        }

        ReplyCollector collector() {
            return collector;
        }

        void setSigned(Optional<Routing> signed, long agreedMicros) {
            routing = signed;
            signedAtMicros = agreedMicros;
        }

        void setDeparture(Optional<Departure> known) {
            departure = known;
        }

        /** Empty after a timeout and a retry, because the answer may then belong to either attempt (Karn's rule). */
        Optional<Departure> departure() {
            return departure;
        }

        /** Takes over from an envelope whose first operations were answered. */
        void continueFrom(OutgoingEnvelope<C> earlier, int answered, Supplier<ReplyCollector> newCollector) {
            original = earlier.original.or(() -> Optional.of(new Original(earlier.firstOperation, newCollector.get())));
            departure = earlier.departure.map(known -> known.after(answered));
            isWithdrawn = earlier.isWithdrawn;
        }

        /** The collector for a complete answer to the envelope of which this one is the rest; empty for any other answer. */
        Optional<ReplyCollector> collectorOfOriginal(EnvelopeAnswer answer) {
            return original.filter(known -> known.firstOperation() == answer.firstOperation()
                            && answer.replies().size() == answer.resultCount()
                            && answer.firstOperation() + answer.resultCount() == firstOperation + operations.size())
                    .map(Original::collector);
        }

        /** Whether to withdraw it now. That happens once, and not while a caller waits for a receipt or in a retry. */
        boolean takeWithdrawal() {
            boolean isDue =
                    !isWithdrawn && operations.stream().noneMatch(asked -> asked.wantsReceipt() || asked.isRetried());
            isWithdrawn |= isDue;
            return isDue;
        }

        boolean isWithdrawn() {
            return isWithdrawn;
        }

        /** Whether its deadline has passed at this agreed time. */
        boolean isLateAt(long agreedMicros) {
            return agreedMicros - signedAtMicros > Limits.ENVELOPE_LIFETIME_MICROS;
        }

        /** Whether the replica is the leader to which it went alone. */
        boolean wentTo(int replica) {
            return routing.filter(route -> route.isToLeader() && route.leader() == replica)
                    .isPresent();
        }

        /** Whether the replica answers without being asked again. */
        boolean names(int replica) {
            return routing.isEmpty() || routing.get().names(replica);
        }

        /** Notes an answer, and returns how long after the first one it has come, in microseconds. */
        long answeredAt(long nowMicros) {
            firstAnswerMicros = OptionalLong.of(firstAnswerMicros.orElse(nowMicros));
            return nowMicros - firstAnswerMicros.getAsLong();
        }

        OptionalLong firstAnswerMicros() {
            return firstAnswerMicros;
        }

        /** Starts to wait for its answer, for the first time or again. */
        void sendingAt(long nowMicros, long firstRetryMicros) {
            sentMicros = nowMicros;
            firstAnswerMicros = OptionalLong.empty();
            retryMicros = firstRetryMicros;
            nextRetryMicros = nowMicros + firstRetryMicros;
            overdue = false;
            isRecalled = false;
        }

        long sentMicros() {
            return sentMicros;
        }

        long nextRetryMicros() {
            return nextRetryMicros;
        }

        /** Whether it has timed out, so that its outcome is indeterminate. */
        boolean isOverdue() {
            return overdue;
        }

        /** Whether a caller has learned that an outcome is indeterminate, and may retry. */
        boolean isAbandoned() {
            return abandoned;
        }

        /** Its memory. The operations count twice, because the signed bytes hold a copy. */
        long memoryBytes() {
            return 2L * bytes.size() + OPERATION_OVERHEAD_BYTES * operations.size();
        }

        /** The next deadline of a caller. Without one, the envelope's own timeout, which counts from its sending. */
        long nextTimeoutMicros(long timeoutMicros) {
            return earliestMicros == ClientCore.NO_DEADLINE ? sentMicros + timeoutMicros : earliestMicros;
        }

        /** Marks it as overdue if the timeout has passed and no deadline is left, and returns whether it is overdue. */
        boolean takeTimeout(long nowMicros, long timeoutMicros) {
            overdue |= earliestMicros == ClientCore.NO_DEADLINE && nowMicros - sentMicros >= timeoutMicros;
            return overdue;
        }

        /** Whether it must be resent now. The interval doubles each time, up to a limit. */
        boolean takeRetry(long nowMicros, long retryMaxMicros) {
            if (nowMicros < nextRetryMicros) {
                return false;
            }
            retryMicros = Math.min(2 * retryMicros, retryMaxMicros);
            nextRetryMicros = nowMicros + retryMicros;
            isRecalled = false;
            return true;
        }

        void spentAt(int replica, boolean hasExpired) {
            spentAt.put(replica, hasExpired);
        }

        /** Whether a quorum of the voters has reported that it has expired. */
        boolean hasExpired(Configuration group) {
            spentAt.keySet().removeIf(replica -> !group.votes(replica));
            return Collections.frequency(spentAt.values(), true) >= group.size().quorum();
        }

        /** Whether to recall its answer now: f+1 replicas have reported it as spent. That happens once between two retries. */
        boolean takeRecall(Configuration group) {
            boolean isDue = !isRecalled && spentAt.size() >= group.size().oneCorrect() && spentAt.containsValue(false);
            isRecalled |= isDue;
            return isDue;
        }

        List<Asked<C>> operations() {
            return Collections.unmodifiableList(operations);
        }

        /** Whether the answer covers exactly this envelope's number of operations. */
        boolean isAnsweredBy(EnvelopeAnswer answer) {
            return answer.resultCount() == operations.size();
        }

        boolean contains(long operation) {
            return operation >= firstOperation() && operation < firstOperation + operations.size();
        }

        /** Detaches the callers whose deadline has passed, and reports each with the number of its operation. */
        void expire(long nowMicros, UnaryOperator<C> successor, ObjLongConsumer<C> expired) {
            if (nowMicros < earliestMicros) {
                return;
            }
            earliestMicros = ClientCore.NO_DEADLINE;
            for (int i = 0; i < operations.size(); i++) {
                Asked<C> asked = operations.get(i);
                if (nowMicros < asked.deadlineMicros()) {
                    earliestMicros = Math.min(earliestMicros, asked.deadlineMicros());
                } else {
                    abandon(i, successor);
                    expired.accept(asked.caller(), firstOperation + i);
                }
            }
        }

        /** Replaces a caller with a successor, on which a retry can wait. */
        private void abandon(int index, UnaryOperator<C> successor) {
            Asked<C> asked = operations.get(index);
            abandoned = true;
            operations.set(index, asked.leftTo(successor.apply(asked.caller()), ClientCore.NO_DEADLINE));
        }

        /** Returns the caller that waits for the operation. Retries that overlap share it, and the earlier deadline. */
        C awaitAgain(long operation, long deadlineMicros) {
            int index = (int) (operation - firstOperation);
            Asked<C> asked = operations.get(index);
            operations.set(index, asked.leftTo(asked.caller(), Math.min(asked.deadlineMicros(), deadlineMicros)));
            earliestMicros = Math.min(earliestMicros, deadlineMicros);
            return asked.caller();
        }
    }
}
