package org.kingcobra.bft.internal.node.client;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.kingcobra.bft.internal.message.LeaderHint;
import org.kingcobra.bft.internal.message.Routing;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientInstance;

/**
 * A client's choice of the leader and of the f+1 replicas that answer, and of how long it waits for them (rule 23).
 * A wrong choice costs that wait and nothing else, because the client then asks all replicas.
 *
 * <p>It also chooses the f+1 <i>runners</i> of a query (rule 15). A query is so short that any tolerated lag would be a large part of it.
 * So each delay that a runner causes becomes its <i>debt</i>, and the replicas with the least debt run the next query.
 * A debt shrinks only with the duration of reads, or together with that of a correct replica. This bounds what a faulty runner can cost.
 */
final class ReplicaChoice {
    /** A shorter wait would end at each hiccup of a disk or a scheduler. */
    static final long WAIT_MIN_MICROS = 5_000;

    /** A replica that was slow or wrong is passed over for this long. */
    static final long PASS_OVER_MICROS = 5_000_000;

    /** A replica may always answer this much later than the first one. */
    private static final long LAG_FREE_MICROS = 1_000;

    /** After misses in a row, the leader gets one envelope alone in 4, in 16, and at last in this many. */
    private static final int ENVELOPES_PER_TRY_MAX = 64;

    private static final int TRY_GROWTH = 4;
    private static final int WAITS_PER_RETRY = 4;

    /** A sample weighs one part in this many of a mean, as in RFC 6298. */
    private static final int SMOOTHING = 8;

    private static final int DEVIATION_SMOOTHING = 4;
    private static final int DEVIATIONS_PER_WAIT = 4;

    /** A replica that is catching up gets no new envelope for this time. Repeats still go to it. */
    static final long SPARED_MICROS = 2_000_000;

    /** A read reduces each debt by one part in this many of its duration. */
    private static final int REPAYMENT_DIVISOR = 64;

    private final ClientInstance client;
    private final IntPredicate isLinked;
    private final long waitMaxMicros;
    private final Map<Integer, LeaderHint> hints = new TreeMap<>();
    private final Map<Integer, Long> passedOverUntilMicros = new TreeMap<>();

    /** The mean time from the first answer to each replica's answer. */
    private final Map<Integer, Long> lagMicros = new TreeMap<>();

    private final Map<Integer, Long> sparedUntilMicros = new TreeMap<>();
    private Configuration configuration;

    /** The newest regency that f+1 replicas have reported. */
    private LeaderHint vouched = LeaderHint.NONE;

    private int leader = Routing.UNKNOWN;
    private int turn;
    private int readTurn;

    /** In the order of the voters: how long reads must take in total to repay each debt. */
    private long[] repaymentMicros;

    /** How many envelopes go to all after the next miss, plus one. */
    private int envelopesPerTry = 1;

    private int envelopesUntilTry;
    private long missedMicros = Long.MIN_VALUE;

    /** The mean time until the first answer, which a slow replier cannot raise; negative before the first sample. */
    private long roundTripMicros = -1;

    private long deviationMicros;

    ReplicaChoice(ClientInstance client, Configuration configuration, long retryMicros, IntPredicate isLinked) {
        this.client = client;
        this.configuration = configuration;
        this.isLinked = isLinked;
        this.waitMaxMicros = retryMicros / WAITS_PER_RETRY;
        this.turn = Math.floorMod(client.id(), configuration.size().n());
        this.readTurn = turn;
        this.repaymentMicros = new long[configuration.size().n()];
    }

    /** On a new configuration: forget what the replicas of the old one have reported and done. */
    void follow(Configuration next) {
        configuration = next;
        leader = Routing.UNKNOWN;
        hints.clear();
        passedOverUntilMicros.clear();
        lagMicros.clear();
        repaymentMicros = new long[next.size().n()];
        sparedUntilMicros.clear();
    }

    /**
     * On a hint: follow f+1 equal ones, unless they name an earlier regency. If the leader alone reports a later regency
     * under another leader, know no leader. So one replica can make the client send to all, but never to a replica of its choice.
     *
     * @return whether the leader has changed
     */
    boolean onHint(int replica, LeaderHint hint, long nowMicros) {
        int before = leader;
        int vouchedBefore = vouched.leader();
        hints.put(replica, hint);
        if (!vouched.isAfter(hint)
                && Collections.frequency(hints.values(), hint)
                        >= configuration.size().oneCorrect()) {
            vouched = hint;
            leader = hint.leader();
        } else if (replica == leader && hint.leader() != leader && hint.isAfter(vouched)) {
            leader = Routing.UNKNOWN;
        }
        if (vouched.leader() != vouchedBefore) {
            if (envelopesPerTry > 1) { // It has missed an envelope and was replaced, so it may still be stalled.
                passOver(vouchedBefore, nowMicros);
            }
            onServed();
        }
        return leader != before;
    }

    int leader() {
        return leader;
    }

    Routing toAll() {
        return Routing.toAll(client, leader);
    }

    /** The routing of the next envelope. It goes to all if the leader has missed envelopes or is out of reach, or the group is slower than the longest wait. */
    Routing next(long nowMicros) {
        if (!takeTryAtLeader()) {
            return toAll();
        }
        List<Integer> candidates = new ArrayList<>(configuration.voters());
        int needed = configuration.size().oneCorrect();
        candidates.removeIf(replica -> !isLinked.test(replica));
        if (candidates.size() <= needed) {
            return toAll();
        }
        passedOverUntilMicros.values().removeIf(untilMicros -> untilMicros <= nowMicros);
        while (candidates.size() > needed && candidates.stream().anyMatch(passedOverUntilMicros::containsKey)) {
            candidates.remove(
                    /* element */ Collections.max(
                            candidates,
                            Comparator.comparing(
                                    replica -> passedOverUntilMicros.getOrDefault(replica, Long.MIN_VALUE))));
        }
        BitSet repliers = new BitSet();
        for (int i = 0; i < needed; i++) {
            turn = (turn + 1) % candidates.size();
            repliers.set(candidates.get(turn));
        }
        return Routing.toLeader(client, leader, repliers);
    }

    /** As {@link #next}, for an envelope that needs the answers of a quorum. All voters are to answer. */
    Routing nextNamingAll() {
        BitSet repliers = new BitSet();
        configuration.voters().forEach(repliers::set);
        return takeTryAtLeader() ? Routing.toLeader(client, leader, repliers) : toAll();
    }

    private boolean takeTryAtLeader() {
        if (envelopesUntilTry > 0) {
            envelopesUntilTry--;
            return false;
        }
        return configuration.votes(leader) && isLinked.test(leader) && roundTripMicros < waitMaxMicros;
    }

    /** The runners of the next query: the f+1 candidates with the least debt, and equal ones in turn. All voters if too few are linked. */
    List<Integer> nextRunners(long nowMicros) {
        List<Integer> voters = configuration.voters();
        int needed = configuration.size().oneCorrect();
        BitSet candidates = runnerCandidates(nowMicros);
        if (candidates.cardinality() < needed) {
            return voters;
        }
        List<Integer> runners = new ArrayList<>(needed);
        int best = 0;
        while (runners.size() < needed) {
            best = -1;
            for (int i = 0; i < voters.size(); i++) {
                int at = (readTurn + i) % voters.size();
                if (candidates.get(at) && (best < 0 || repaymentMicros[at] < repaymentMicros[best])) {
                    best = at;
                }
            }
            candidates.clear(best);
            runners.add(voters.get(best));
        }
        readTurn = (readTurn + 1) % voters.size();
        // Without this, all debts could grow for ever, and an absent replica would gain credit.
        repay(repaymentMicros[best]);
        return runners;
    }

    /** Positions among the voters. Replicas are passed over only while that leaves f+1 correct ones, or a faulty one could not be avoided. */
    private BitSet runnerCandidates(long nowMicros) {
        List<Integer> voters = configuration.voters();
        BitSet linked = new BitSet();
        BitSet preferred = new BitSet();
        for (int at = 0; at < voters.size(); at++) {
            if (isLinked.test(voters.get(at))) {
                linked.set(at);
                preferred.set(at, !isPassedOver(voters.get(at), nowMicros));
            }
        }
        return preferred.cardinality() > 2 * configuration.size().f() ? preferred : linked;
    }

    /** A read has waited this long for one of its runners. */
    void onReadDelayed(int runner, long micros) {
        repaymentMicros[configuration.voters().indexOf(runner)] += REPAYMENT_DIVISOR * micros;
    }

    /** Reduces all debts for a read of this duration. */
    void repay(long micros) {
        for (int at = 0; at < repaymentMicros.length; at++) {
            repaymentMicros[at] = Math.max(0, repaymentMicros[at] - micros);
        }
    }

    /** How long the named replicas may take: about two round trips, and more if those vary. */
    long waitMicros() {
        long estimate = roundTripMicros + Math.max(roundTripMicros, DEVIATIONS_PER_WAIT * deviationMicros);
        return Math.min(waitMaxMicros, Math.max(WAIT_MIN_MICROS, estimate));
    }

    /** When an answer is overdue even with a change of the leader. That is at most twice the configured retry interval. */
    long overdueMicros() {
        return WAITS_PER_RETRY * Math.max(0, roundTripMicros);
    }

    /** Takes the time from an envelope's departure to its first answer. One long stall counts as two waits. */
    void onRoundTrip(long micros) {
        long sample = Math.min(micros, 2 * (roundTripMicros < 0 ? waitMaxMicros : waitMicros()));
        if (roundTripMicros < 0) {
            roundTripMicros = sample;
        } else {
            deviationMicros += (Math.abs(sample - roundTripMicros) - deviationMicros) / DEVIATION_SMOOTHING;
            roundTripMicros += (sample - roundTripMicros) / SMOOTHING;
        }
    }

    /** On a named replica's answer: pass the replica over if it is, on average, a round trip later than the first one. */
    void onAnswer(int replica, long afterFirstMicros, long nowMicros) {
        long mean = lagMicros.getOrDefault(replica, 0L);
        mean += (afterFirstMicros - mean) / SMOOTHING;
        lagMicros.put(replica, mean);
        if (mean > Math.max(LAG_FREE_MICROS, roundTripMicros)) {
            passOver(replica, nowMicros);
        }
    }

    /** On a wait that has ended without any answer: try the leader alone less often. Envelopes of one stall count once. */
    void onMiss(long sentMicros, long nowMicros) {
        if (sentMicros >= missedMicros) {
            missedMicros = nowMicros;
            envelopesUntilTry = envelopesPerTry - 1;
            envelopesPerTry = Math.min(ENVELOPES_PER_TRY_MAX, TRY_GROWTH * envelopesPerTry);
        }
    }

    /** The leader has served an envelope in time, or the leader is new. */
    void onServed() {
        envelopesPerTry = 1;
        envelopesUntilTry = 0;
    }

    boolean isPassedOver(int replica, long nowMicros) {
        return passedOverUntilMicros.getOrDefault(replica, Long.MIN_VALUE) > nowMicros;
    }

    /** The replica is not named for a while, if f+1 others are left. */
    void passOver(int replica, long nowMicros) {
        passedOverUntilMicros.put(replica, nowMicros + PASS_OVER_MICROS);
        lagMicros.remove(replica);
    }

    /** The replica reports that it is far behind, and has no use for envelopes. */
    void onCatchingUp(int replica, long nowMicros) {
        sparedUntilMicros.put(replica, nowMicros + SPARED_MICROS);
        passOver(replica, nowMicros);
    }

    /** The replicas that get the first copy of an envelope to all; empty for every one. At most f are spared. */
    List<Integer> recipients(long nowMicros) {
        sparedUntilMicros.values().removeIf(untilMicros -> untilMicros <= nowMicros);
        if (sparedUntilMicros.isEmpty()
                || sparedUntilMicros.size() > configuration.size().f()) {
            return List.of();
        }
        return configuration.voters().stream()
                .filter(replica -> !sparedUntilMicros.containsKey(replica))
                .toList();
    }
}
