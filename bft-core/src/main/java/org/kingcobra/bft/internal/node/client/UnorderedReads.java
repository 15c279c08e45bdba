package org.kingcobra.bft.internal.node.client;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.kingcobra.bft.admin.Describe;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.ReadResponse;
import org.kingcobra.bft.internal.node.client.ConcurrencyLimit.Departure;
import org.kingcobra.bft.internal.node.client.OperationQueue.Asked;
import org.kingcobra.bft.internal.request.Explain;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.ReadResults;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.request.UserRequest;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.status.ReplicaFault;

/**
 * A client's unordered reads in flight. {@link FastRead} judges the answers. A read that fails is ordered instead.
 *
 * <p>At first only f+1 <i>runners</i> get the query, and the other replicas report their marks. If the results differ or one is late,
 * all get the query. {@link ReplicaChoice} names the runners, and learns how long each has delayed the read.
 *
 * <p>A client cannot tell a slow query from a lost request. So it repeats the request, which a replica recognizes by its number.
 * It orders the read only after f+1 replicas have run or declined it. One of them is correct, and shows how long the query takes.
 * Until then ordering would not help, because it needs f+1 answers too.
 *
 * <p>Reads have a {@link ConcurrencyLimit} of their own, because they do not wait in the same queue as commands.
 */
final class UnorderedReads<C> {
    /** After f+1 replicas, the others get this many times the duration of a read. */
    private static final int FALLBACK_FACTOR = 3;

    /** When a quorum has answered without agreement, the others get this fraction of a try. They may have crashed. */
    private static final int GRACE_DIVISOR = 8;

    /** A try lasts this many round trips, within the configured time and a multiple of it. */
    private static final int ROUND_TRIPS_PER_TRY = 3;

    private static final int STRETCH_MAX = 8;

    private final class Open {
        final long number;
        final Asked<C> asked;
        final Departure departure;
        final FastRead answers = new FastRead(configuration.voters(), membership);

        /** The replicas that have run or declined it. */
        final BitSet finished = new BitSet();

        final List<Integer> runners;

        /** When the latest result of each runner came. */
        final long[] resultMicros;

        /** The replicas that have got the query: the runners, and later all voters. */
        List<Integer> recipients;

        /** From when the runners delay the read: it has a quorum of marks and a runner's recent result, or all are asked. */
        long dueMicros = Long.MAX_VALUE;

        long sentMinimum;
        long intervalMicros = tryMicros;
        long resendMicros;
        long fallbackMicros = Long.MAX_VALUE;

        Open(long number, Asked<C> asked, Departure departure) {
            this.departure = departure;
            this.number = number;
            this.asked = asked;
            this.runners = choice.nextRunners(departure.sentMicros());
            this.resultMicros = new long[runners.size()];
            this.recipients = runners;
        }

        boolean asksAll() {
            return recipients.size() == configuration.voters().size();
        }

        /** How long missing results may take from this moment: as long as the read has taken, and the grace time at least. */
        long waitMicros(long fromMicros) {
            return Math.max(fromMicros - departure.sentMicros(), tryMicros / GRACE_DIVISOR);
        }

        long wakeMicros() {
            return Longs.min(resendMicros, fallbackMicros, asked.deadlineMicros());
        }
    }

    private Configuration configuration;
    private final long leastTryMicros;
    private long tryMicros;
    private final boolean needsSignatures;
    private final ReplicaChoice choice;
    private final OperationQueue<C> ordered;
    private final FalseReads falseReads;
    private final Consumer<ClientEffect<C>> effects;
    private final TreeMap<Long, Open> open = new TreeMap<>();
    private final ConcurrencyLimit limit;

    /** The reads that wait for the limit. */
    private final OperationQueue<C> waiting;

    private long lastNumber = Long.MIN_VALUE;
    private long membership;

    /** The duration of the last read, or 0 if it failed. It includes the time in the queue of a replica that is slower than others. */
    private long lastReadMicros;

    /** No open read wakes earlier. A finished read does not raise it, so the next tick may find nothing due. */
    private long earliestMicros = Long.MAX_VALUE;

    UnorderedReads(
            Configuration configuration,
            ClientCore.Settings settings,
            ReplicaChoice choice,
            OperationQueue<C> ordered,
            FalseReads falseReads,
            Consumer<ClientEffect<C>> effects) {
        this.configuration = configuration;
        this.leastTryMicros = settings.readMicros();
        this.tryMicros = leastTryMicros;
        this.needsSignatures = settings.verifiesAll();
        this.choice = choice;
        this.ordered = ordered;
        this.falseReads = falseReads;
        this.effects = effects;
        this.limit = new ConcurrencyLimit(settings.timeoutMicros());
        this.waiting = new OperationQueue<>(settings, 0);
    }

    /** The read begins with the next {@link #flush}. */
    void add(Asked<C> asked, long nowMicros) {
        if (tryMicros == 0
                || (needsSignatures && !isNeverOrdered(asked))
                || asked.operation().payload().size() > Limits.UNORDERED_QUERY_BYTES_MAX) {
            order(asked);
        } else if (limit.room(open.size(), nowMicros) == 0 && asksFor(Describe.class, asked)) {
            begin(asked, nowMicros); // It is cheap, and other calls and health checks wait for it.
        } else {
            waiting.add(asked);
        }
    }

    /** Begins the waiting reads as the limit allows, and ends those that cannot finish in time. */
    void flush(long nowMicros, Consumer<Asked<C>> shed) {
        while (!waiting.isEmpty()) {
            waiting.shed(nowMicros + limit.neededMicros(nowMicros), shed);
            if (waiting.isEmpty() || limit.room(open.size(), nowMicros) == 0) {
                return;
            }
            begin(waiting.takeFirst(), nowMicros);
        }
    }

    private void begin(Asked<C> asked, long nowMicros) {
        if (open.size() >= Limits.UNORDERED_READS_MAX) {
            order(asked);
            return;
        }
        // Numbers follow the clock, so a restarted client ignores answers to its predecessor.
        lastNumber = Math.max(lastNumber + 1, nowMicros);
        Open read = new Open(lastNumber, asked, limit.depart(open.size(), nowMicros));
        earliestMicros = open.isEmpty() ? Long.MAX_VALUE : earliestMicros;
        open.put(read.number, read);
        beginTry(read, nowMicros);
        for (int replica : configuration.voters()) {
            if (!read.runners.contains(replica)) {
                effects.accept(new ClientEffect.SendRead<>(replica, read.number, 0, Optional.empty()));
            }
        }
    }

    /** The schema and the reason of a refusal are no state: releases may word them differently, so an ordered read is refused. */
    private static boolean isNeverOrdered(Asked<?> read) {
        return asksFor(Describe.class, read) || asksFor(Explain.class, read);
    }

    private static boolean asksFor(Class<?> type, Asked<?> read) {
        RequestedOperation query = UserRequest.unwrap(read.operation());
        return query.service() == NamedRequest.TAG
                && NamedRequest.decode(query.payload(), type).isPresent();
    }

    void receive(int replica, long number, ReadResponse answer, long nowMicros) {
        Open read = open.get(number);
        if (read == null) {
            return;
        }
        if (answer.isFinal()) {
            read.finished.set(replica);
        }
        if (read.fallbackMicros == Long.MAX_VALUE
                && read.finished.cardinality() >= configuration.size().oneCorrect()) {
            read.fallbackMicros = nowMicros
                    + FALLBACK_FACTOR * Longs.max(tryMicros, lastReadMicros, nowMicros - read.departure.sentMicros());
        }
        // Another configuration has another quorum.
        if (Membership.configurationOf(answer.mark().membership()) == configuration.number()) {
            count(read, replica, answer, nowMicros);
        }
        earliestMicros = Math.min(earliestMicros, read.wakeMicros());
    }

    private void count(Open read, int replica, ReadResponse answer, long nowMicros) {
        long elapsedMicros = nowMicros - read.departure.sentMicros();
        boolean hadQuorum = read.answers.hasQuorum();
        read.answers.add(replica, answer);
        if (!hadQuorum && read.answers.hasQuorum()) { // Faulty replicas cannot delay a quorum of answers.
            tryMicros = Math.clamp(ROUND_TRIPS_PER_TRY * elapsedMicros, leastTryMicros, STRETCH_MAX * leastTryMicros);
        }
        membership = Math.max(membership, read.answers.membership());
        timeRunners(read, replica, answer, nowMicros);
        FastRead.Next next = read.answers.next(read.recipients);
        if (next == FastRead.Next.DONE || next == FastRead.Next.FALL_BACK) {
            lastReadMicros = elapsedMicros;
            limit.onAnswer(read.departure, 1, nowMicros);
            finish(read, nowMicros);
        } else if (next == FastRead.Next.ASK_ALL) {
            askAll(read, nowMicros);
        } else if (next == FastRead.Next.ASK_AGAIN && read.answers.minimum() != read.sentMinimum) {
            // A replica with too many pending reads declines it. So an extra try follows after a round trip.
            read.resendMicros = Math.min(read.resendMicros, nowMicros + read.waitMicros(nowMicros));
            boolean isFirst = read.sentMinimum == 0; // Otherwise replicas may wait for a false, higher minimum.
            send(read, other -> isFirst && read.answers.willAnswerAgain(other));
        } else if (next == FastRead.Next.WAIT && read.answers.hasQuorum() && read.asksAll()) {
            read.fallbackMicros = Math.min(read.fallbackMicros, nowMicros + tryMicros / GRACE_DIVISOR);
        }
    }

    /** One runner is correct, so faulty ones cannot postpone the wait for their results. */
    private void timeRunners(Open read, int replica, ReadResponse answer, long nowMicros) {
        if (answer.result().isPresent() && read.runners.contains(replica)) {
            read.resultMicros[read.runners.indexOf(replica)] = nowMicros;
        }
        if (read.dueMicros == Long.MAX_VALUE && read.answers.hasQuorum()) {
            for (int runner : read.runners) {
                if (read.answers.hasRecentResult(runner)) {
                    read.dueMicros = nowMicros;
                    read.resendMicros = Math.min(read.resendMicros, nowMicros + read.waitMicros(nowMicros));
                    return;
                }
            }
        }
    }

    /** On a new configuration: order the open reads, because their answers count towards the old quorum. */
    void follow(Configuration next) {
        configuration = next;
        open.values().forEach(read -> order(read.asked));
        open.clear();
    }

    void tick(long nowMicros, Consumer<C> expired) {
        waiting.expire(nowMicros, expired);
        for (Open read : List.copyOf(open.values())) {
            if (nowMicros >= read.asked.deadlineMicros()) {
                lastReadMicros = 0;
                open.remove(read.number);
                expired.accept(read.asked.caller());
            } else if (nowMicros >= read.fallbackMicros) {
                lastReadMicros = 0;
                finish(read, nowMicros);
            } else if (nowMicros >= read.resendMicros) {
                askAll(read, nowMicros);
            }
        }
        earliestMicros =
                open.values().stream().mapToLong(Open::wakeMicros).min().orElse(Long.MAX_VALUE);
    }

    private void askAll(Open read, long nowMicros) {
        read.recipients = configuration.voters();
        read.dueMicros = Math.min(read.dueMicros, nowMicros);
        beginTry(read, nowMicros);
    }

    private void beginTry(Open read, long nowMicros) {
        read.resendMicros = nowMicros + read.intervalMicros;
        read.intervalMicros = Math.min(2 * read.intervalMicros, STRETCH_MAX * leastTryMicros);
        earliestMicros = Math.min(earliestMicros, read.wakeMicros());
        send(read, replica -> false);
    }

    private void send(Open read, IntPredicate isSpared) {
        read.sentMinimum = read.answers.minimum();
        for (int replica : read.recipients) {
            if (!read.answers.hasRecentResult(replica) && !isSpared.test(replica)) {
                effects.accept(new ClientEffect.SendRead<>(
                        replica, read.number, read.sentMinimum, Optional.of(read.asked.operation())));
            }
        }
    }

    /** A runner delays a read until it sends the accepted result. A long stall counts as two waits, because it is not the runner's alone. */
    private void chargeRunners(Open read, long nowMicros) {
        choice.repay(Math.max(0, nowMicros - read.departure.sentMicros()));
        for (int at = 0; at < read.runners.size(); at++) {
            int runner = read.runners.get(at);
            long untilMicros = read.answers.supportsResult(runner) ? read.resultMicros[at] : nowMicros;
            if (untilMicros > read.dueMicros) {
                choice.onReadDelayed(
                        runner, Math.min(untilMicros - read.dueMicros, 2 * read.waitMicros(read.dueMicros)));
            }
        }
    }

    private void finish(Open read, long nowMicros) {
        open.remove(read.number);
        chargeRunners(read, nowMicros);
        for (int replica : read.answers.outvoted()) {
            if (!isNeverOrdered(read.asked)) {
                choice.passOver(replica, nowMicros);
                effects.accept(new ClientEffect.Blame<>(new ReplicaFault(
                        ReplicaFault.Kind.FALSE_READ,
                        configuration.replicaKey(replica).orElseThrow(),
                        ByteString.EMPTY)));
                falseReads.onOutvoted(configuration.key(replica).orElseThrow(), read.asked.operation(), nowMicros);
            }
        }
        read.answers
                .result()
                .flatMap(ReadResults::decode)
                .ifPresentOrElse(
                        reply -> effects.accept(new ClientEffect.ReadDone<>(read.asked.caller(), reply)),
                        () -> order(read.asked));
    }

    private void order(Asked<C> read) {
        RequestedOperation query = read.operation();
        ordered.add(new Asked<>(
                UserRequest.ordered(query.service(), query.payload()), read.caller(), read.deadlineMicros()));
    }

    long nextWakeMicros() {
        return Math.min(waiting.nextWakeMicros(), open.isEmpty() ? Long.MAX_VALUE : earliestMicros);
    }

    boolean remove(C caller) {
        return open.values().removeIf(read -> read.asked.caller().equals(caller)) || waiting.remove(caller);
    }

    List<C> takeAll() {
        List<C> callers = new ArrayList<>();
        open.values().forEach(read -> callers.add(read.asked.caller()));
        callers.addAll(waiting.takeAll());
        open.clear();
        return callers;
    }
}
