package org.kingcobra.bft.internal.node.replica;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.execution.breaker.OpenBreakers;
import org.kingcobra.bft.internal.execution.breaker.Ruling;
import org.kingcobra.bft.internal.execution.breaker.Ruling.Signed;
import org.kingcobra.bft.internal.execution.breaker.Rulings;
import org.kingcobra.bft.internal.node.replica.BreakerRecord.Declined;
import org.kingcobra.bft.internal.order.OrderingReplica;
import org.kingcobra.bft.internal.order.PeerRateLimit;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.BatchFinished;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.SignedRuling;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.status.Breaker;

/**
 * One replica's part in the agreement on circuit breakers (docs/internals/protocol.md, "Circuit breakers").
 *
 * <p><b>Problem.</b> A handler that hangs, or exhausts the heap or the stack, stops every replica in the same batch, and again in each replay.
 * Time and memory are local, so one replica may finish a handler that another gives up. Consensus cannot decide, because it waits
 * for that batch.
 *
 * <p><b>Steps.</b>
 *
 * <ol>
 *   <li>The shell gives a handler up. {@link #trip} stores a vote, and the process ends. After an {@linkplain #onOverflow
 *       overflow} or the repeated failure of a database, only the state is rebuilt.
 *   <li>After its restart, the replica sends its signed vote in each status period, and does not execute that batch.
 *   <li>It continues when it has a {@link Ruling}, or when f+1 voters have finished the batch, so that no unanimous vote can form.
 *   <li>It passes each ruling on to the peers whose stable checkpoint does not cover it.
 * </ol>
 *
 * <p><b>Invariants.</b> A replica never votes on a batch that it has answered, and never answers a batch against its vote while
 * that vote can still count. It undoes an execution only if f+1 voters hold a ruling that contradicts it.
 *
 * <p><b>Threads.</b> The replica's thread calls it. While a handler blocks that thread, another may call {@link #limitFactor} and
 * {@link #trip}.
 */
public final class BreakerVoting {
    /** Each retry that the authority orders multiplies the limit by this. */
    private static final int RETRY_FACTOR = 10;

    /** Peers replay batches from before the stable checkpoint too. One that lacks an older ruling fetches the state. */
    private static final int OLD_RULINGS_KEPT = 16;

    /** Each has taken a second or more, so the log has long since synced the answers to all earlier ones. */
    private static final int UNLIMITED_KEPT = 64;

    private static final int DECLINED_MAX = 256;
    private static final long DECLINED_MICROS = TimeUnit.DAYS.toMicros(1);

    private final ReplicaConfig config;
    private final ReplicaIo io;
    private final OrderingReplica order;
    private final ReplayDivergenceCheck answers;
    private final Supplier<GroupState> state;
    private final Supplier<Iterable<Integer>> peers;
    private final Digest historyId;
    private final Rulings rulings;
    private final List<Declined> declined;
    private final PeerRateLimit repeats;

    /** The latest vote of each replica, and the latest approval of each key of the authority. */
    private final Map<ClientId, Signed> signatures = new TreeMap<>();

    /** The peers' answers to this replica's vote. */
    private final Map<Integer, BatchFinished> finished = new TreeMap<>();

    /** For each peer, the earliest of its rulings that contradicts an answer of this replica. */
    private final Map<Integer, Ruling> contradictions = new TreeMap<>();

    /** The latest slow batches that this replica may have answered. It never votes on them. */
    private final List<Long> unlimited;

    /** It stays after a state transfer has passed its batch, because a crash may still undo that transfer. */
    private Optional<Ruling> vote;

    private long sendMicros = Long.MIN_VALUE;

    /** The round of the batch that runs, as a ruling without an outcome. It is empty if the replica must not give that batch up. */
    private Optional<Ruling> running = Optional.empty();

    private int retries;
    private boolean needsDeepStack;

    /** The sequence of the state with which this run has begun. */
    private final long firstSequence;

    /** A crash may have lost this replica's answers to the batches up to this one. */
    private final long maybeAnsweredUpTo;

    /** Whether the disk lacks the latest change of this object. */
    private boolean isUnstored;

    BreakerVoting(
            ReplicaConfig config,
            ReplicaIo io,
            ReplicaListener listener,
            OrderingReplica order,
            ReplayDivergenceCheck answers,
            Supplier<GroupState> state,
            Supplier<Iterable<Integer>> peers,
            long lastLogged) {
        this.config = config;
        this.io = io;
        this.order = order;
        this.answers = answers;
        this.state = state;
        this.peers = peers;
        historyId = order.membership().historyId();
        repeats = new PeerRateLimit(1, config.order().idleStatusMicros());
        ByteString file = io.readBreakers();
        Optional<BreakerRecord> intact = BreakerRecord.fromFile(file);
        BreakerRecord stored =
                intact.filter(own -> own.historyId().equals(historyId)).orElse(BreakerRecord.empty(historyId));
        rulings = new Rulings(stored.rulings());
        vote = stored.vote();
        unlimited = new ArrayList<>(stored.unlimited());
        declined = new ArrayList<>(stored.declined());
        firstSequence = state.get().sequence();
        maybeAnsweredUpTo = vote.filter(own -> own.batch() > firstSequence).isPresent() ? 0 : lastLogged;
        if (intact.isEmpty() && !file.isEmpty()) {
            listener.damaged("has replaced the damaged file '" + BreakerRecord.FILE + "' in its folder");
            store();
        }
    }

    /** By how much to multiply the limit of time for this run of a handler; 0 if the replica must not give it up. */
    public double limitFactor(Breaker run) {
        if (run.batch() == 0) {
            return 1;
        }
        return running.isPresent() ? Math.pow(RETRY_FACTOR, retries) : 0;
    }

    /**
     * Gives up a handler whose {@link #limitFactor} is positive. The shell must send nothing more, and must start the replica again.
     *
     * @param run its batch is 0 for a query outside a batch
     */
    void trip(Breaker run) {
        if (run.batch() == 0) {
            declined.add(new Declined(run, state.get().agreedTimeMicros() + DECLINED_MICROS));
            declined.subList(0, Math.max(0, declined.size() - DECLINED_MAX)).clear();
        } else {
            vote = running.map(round -> round.with(Optional.of(run)));
        }
        store();
    }

    /** Whether the batch that runs gets a deeper stack, because this replica or another may have finished it with compiled code. */
    public boolean needsDeepStack() {
        return needsDeepStack;
    }

    /** On an overflow in the running batch: vote, or else use a deep stack next time. Returns false if neither is possible. */
    boolean onOverflow(Breaker run) {
        if (voteIfUnanswered(run)) {
            return true;
        } else if (needsDeepStack) {
            return false;
        }
        storeUnlimited(run.batch());
        return true;
    }

    /** On a handler that has ended the running batch: vote, unless this replica must answer that batch. Returns whether it has voted. */
    boolean voteIfUnanswered(Breaker run) {
        boolean mayVote = running.isPresent();
        if (mayVote) {
            trip(run);
        }
        running = Optional.empty();
        return mayVote;
    }

    /** Whether a write has failed. The replica must then answer and execute nothing until {@link #retryStore} succeeds. */
    boolean isUnstored() {
        return isUnstored;
    }

    void retryStore() {
        if (isUnstored) {
            store();
        }
    }

    /** The queries that have hung outside a batch. This replica runs them only if they are ordered. */
    public List<Breaker> declinedQueries() {
        if (declined.isEmpty()) {
            return List.of();
        }
        declined.removeIf(each -> each.untilMicros() <= state.get().agreedTimeMicros());
        return declined.stream().map(Declined::query).toList();
    }

    /** The ruling for which this replica has voted, while it waits for the outcome. */
    public Optional<Ruling> vote() {
        return vote.isEmpty() || vote.get().batch() > state.get().sequence() ? vote : Optional.empty();
    }

    /** The rulings that a replay from this batch on needs. */
    List<Signed> rulingsAfter(long batch) {
        return rulings.after(batch);
    }

    /** The keys that have signed a ruling which does not hold yet. */
    List<ClientId> signersOf(Ruling ruling) {
        return List.copyOf(Maps.filterValues(signatures, each -> each.ruling().equals(ruling))
                .keySet());
    }

    boolean allowsNextBatch() {
        return !isUnstored
                && (vote.isEmpty() || vote.get().batch() != state.get().sequence() + 1);
    }

    /** The next batch is about to run. Returns the breakers that open with it. */
    List<Breaker> beginBatch() {
        GroupState current = state.get();
        long batch = current.sequence() + 1;
        long configuration = current.configuration().number();
        List<Breaker> breakers = rulings.breakersOf(batch, configuration);
        int rounds = rulings.on(batch, configuration).size();
        retries = rounds - breakers.size();
        running = vote().isPresent()
                        || unlimited.contains(batch)
                        || answers.hasAnswered(batch, OpenBreakers.chain(current.chainHead(), breakers))
                ? Optional.empty()
                : Optional.of(new Ruling(historyId, configuration, batch, rounds, Optional.empty()));
        // After one such batch, the rest of a replay is deep too. Otherwise each overflow would begin it again.
        needsDeepStack = retries > 0
                || (running.isPresent()
                        ? batch <= maybeAnsweredUpTo
                        : unlimited.stream().anyMatch(each -> each > firstSequence && each <= batch));
        return breakers;
    }

    /** A crash may lose the log's last answers, and the replay of a slow batch may exceed the limit. So that answer is stored now. */
    void answersSlowBatch(long batch) {
        if (running.isPresent()) {
            storeUnlimited(batch);
        }
    }

    private void storeUnlimited(long batch) {
        unlimited.add(batch);
        unlimited.subList(0, Math.max(0, unlimited.size() - UNLIMITED_KEPT)).clear();
        store();
    }

    /** On a STATUS: pass on the rulings that the peer's stable checkpoint does not cover. They precede the decisions that it gets. */
    void onStatus(int peer, long stableSequence, long nowMicros) {
        List<Signed> missing = rulings.after(stableSequence);
        if (!missing.isEmpty() && repeats.take(peer, 1, nowMicros)) {
            missing.forEach(each -> io.send(peer, new SignedRuling(each.encode())));
        }
    }

    /** On a ruling of a peer, or on its vote. */
    void onRuling(int peer, Signed signed) {
        Ruling ruling = signed.ruling();
        Configuration current = state.get().configuration();
        if (isNews(signed)) {
            if (!contradictsAnswer(ruling) || isVouchedFor(ruling, peer)) {
                adopt(signed);
            }
        } else if (signed.signatures().size() == 1
                && current.key(peer)
                        .filter(signed.signatures().firstKey()::equals)
                        .isPresent()) {
            answerVote(peer, ruling);
            collect(signed);
        }
    }

    /** On one approval of the authority: count it. Only its signer may send it, or anybody could displace it by an older one. */
    void onApproval(ClientId sender, Signed approval) {
        if (approval.signatures().keySet().equals(Set.of(sender))
                && state.get().configuration().isAuthorityKey(sender)) {
            collect(approval);
        }
    }

    /** On a peer's answer to this replica's vote. */
    void onFinished(int peer, BatchFinished claim) {
        vote().filter(own -> own.batch() == claim.sequence()
                        && (claim.isCheckpointed()
                                || claim.breakers()
                                        == rulings.breakersOf(own.batch(), own.configuration())
                                                .size()))
                .ifPresent(own -> finished.put(peer, claim));
    }

    private boolean isNews(Signed signed) {
        return signed.ruling().batch() > order.stableSequence()
                && signed.ruling().configuration()
                        >= configurationOf(signed.ruling().batch())
                && rulings.isNews(
                        signed,
                        historyId,
                        order.membership().chain(),
                        order.membership().signatures());
    }

    /** The configuration of an unstable batch. For a future batch it is the oldest possible one. */
    private long configurationOf(long batch) {
        return state.get().configurationAt(batch).number();
    }

    private boolean contradictsAnswer(Ruling ruling) {
        Optional<Breaker> before =
                rulings.rivalOf(ruling).flatMap(known -> known.ruling().breaker());
        long answered = Math.max(state.get().sequence(), answers.lastUnreplayed());
        return (ruling.batch() <= answered || unlimited.contains(ruling.batch()))
                && !ruling.breaker().equals(before)
                && vote.filter(ruling::isRivalOf).isEmpty();
    }

    /** One of f+1 voters is correct, and had not answered the batch. So a late ruling cannot undo what all have answered. */
    private boolean isVouchedFor(Ruling ruling, int peer) {
        contradictions.merge(
                peer,
                ruling,
                (known, next) -> known.batch() < next.batch() || known.round() < next.round() ? known : next);
        return areEnough(Maps.filterValues(contradictions, ruling::equals).keySet());
    }

    private boolean areEnough(Iterable<Integer> replicas) {
        Configuration current = state.get().configuration();
        return Iterables.size(Iterables.filter(replicas, current::votes))
                >= (io.trustsPeers() ? 1 : current.size().oneCorrect());
    }

    private void answerVote(int peer, Ruling wanted) {
        long batch = wanted.batch();
        Optional<Signed> known = rulings.rivalOf(wanted);
        if (known.isPresent()) {
            io.send(peer, new SignedRuling(known.get().encode()));
        } else if (batch <= state.get().sequence()) {
            int breakers = rulings.breakersOf(batch, wanted.configuration()).size();
            io.send(peer, new BatchFinished(batch, breakers, batch <= order.stableSequence()));
        }
    }

    /** Keeps one signature. When those of equal rulings suffice together, that ruling holds. */
    private void collect(Signed single) {
        ClientId signer = single.signatures().firstKey();
        if (!single.equals(signatures.get(signer))
                && single.isAuthentic(order.membership().signatures())) {
            signatures.put(signer, single);
        }
        SortedMap<ClientId, ByteString> together = new TreeMap<>();
        signatures.values().stream()
                .filter(each -> each.ruling().equals(single.ruling()))
                .forEach(each -> together.putAll(each.signatures()));
        Signed joined = new Signed(single.ruling(), together);
        if (!contradictsAnswer(joined.ruling()) && isNews(joined)) {
            adopt(joined);
        } else if (io.trustsPeers()) {
            followLowestKey();
        }
    }

    /** Replicas in one process have no authority that could settle split votes. The lowest key never changes its vote. */
    private void followLowestKey() {
        vote.flatMap(own -> signatures.values().stream()
                        .map(Signed::ruling)
                        .filter(own::isRivalOf)
                        .findFirst()
                        .filter(first -> !first.equals(own)))
                .ifPresent(first -> {
                    vote = Optional.of(first);
                    store();
                });
    }

    private void adopt(Signed signed) {
        Ruling ruling = signed.ruling();
        boolean isContradiction = contradictsAnswer(ruling);
        rulings.add(signed);
        rulings.forgetUpTo(order.stableSequence(), OLD_RULINGS_KEPT);
        contradictions.clear();
        if (isContradiction) {
            unlimited.removeIf(batch -> batch >= ruling.batch());
        }
        if (isContradiction || vote.filter(ruling::isRivalOf).isPresent()) {
            withdrawVote();
        }
        store();
        peers.get().forEach(peer -> io.send(peer, new SignedRuling(signed.encode())));
        if (isContradiction && ruling.batch() <= state.get().sequence()) {
            throw new StaleExecutionException("it has executed batch " + ruling.batch()
                    + " before it heard of the circuit breaker that the group has opened there");
        }
    }

    private void withdrawVote() {
        vote = Optional.empty();
        finished.clear();
        sendMicros = Long.MIN_VALUE;
    }

    /** Ends the wait if it can, and otherwise repeats the vote. Returns whether only a newer state can end it. */
    boolean advance(long nowMicros) {
        if (vote().isEmpty() || isUnstored) {
            return false;
        }
        Ruling own = vote().get();
        if (areEnough(
                Maps.filterValues(finished, claim -> !claim.isCheckpointed()).keySet())) {
            withdrawVote();
            storeUnlimited(own.batch());
        } else if (nowMicros >= sendMicros) {
            sendMicros = nowMicros + config.order().statusMicros();
            Signed signed = own.signedBy(config.replica().identity());
            peers.get().forEach(peer -> io.send(peer, new SignedRuling(signed.encode())));
            collect(signed);
            return areEnough(
                    Maps.filterValues(finished, BatchFinished::isCheckpointed).keySet());
        }
        return false;
    }

    long nextWakeMicros() {
        return vote().isEmpty() ? Long.MAX_VALUE : sendMicros;
    }

    private void store() {
        isUnstored = !io.storeBreakers(
                new BreakerRecord(historyId, rulings.after(0), vote, List.copyOf(unlimited), List.copyOf(declined))
                        .toFile());
    }
}
