package org.kingcobra.bft.internal.order;

import com.google.common.primitives.Longs;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageBodyId;
import org.kingcobra.bft.internal.message.Refusal;
import org.kingcobra.bft.internal.pool.RequestPool;

/**
 * Fetches large messages that this replica has missed from the peers that announce them.
 *
 * <p><b>Problem.</b> Several peers may have the same <i>body</i>: a client request, a proposal, a batch or a range of
 * decisions. If all of them sent it, the copies would saturate a slow link. If the replica relied on a single peer, a
 * faulty peer could withhold it.
 *
 * <p><b>Steps.</b> Each peer has a back-off period, called its <i>rest</i>, during which other peers are preferred.
 *
 * <ol>
 *   <li>A peer announces a body with HAVE. If the replica needs the body, it records an <i>offer</i>.
 *   <li>The replica waits briefly if the original copy from the client or the leader may still be in transit.
 *   <li>It sends WANT to the peer whose rest (back-off period) ends first. The timeout of this <i>pull</i> grows with
 *       the size of the body. Each decision that arrives extends it, so a thin link carries a long run only once.
 *   <li>If the body arrives, that peer rests for twice the duration of the transfer.
 *   <li>If the pull times out, that peer rests for eight times the time waited, and the next peer is asked. The failed
 *       peer is <i>doubted</i> meanwhile.
 * </ol>
 *
 * <p><b>Invariants.</b> A body is requested from one peer at a time, with three exceptions. A request (pull) to a peer
 * that recently timed out does not block a pull from a more reliable peer. A leader requests an overdue client request
 * from all peers that have it. An offer that a correct leader depends on waits for other pulls only for a quarter of the
 * leader timeout. Only a peer's own failures raise its timeout above the leader timeout. This class never
 * accepts a body itself, so its choices affect performance but not safety.
 *
 * <p><b>Threads.</b> Only the thread that drives the {@link OrderingReplica} calls it.
 *
 * <p>{@link PayloadAnnouncer} is the sending side. See rule 24 in {@code docs/internals/protocol.md}.
 */
final class PayloadFetcher {
    /** The round trips that a body may take beside its bytes, because TCP starts slowly. */
    private static final int ROUND_TRIPS_PER_BODY = 8;

    private static final int REST_FACTOR = 2;
    private static final int FAILED_REST_FACTOR = 8;
    private static final int DOUBLINGS_MAX = 4;

    /** A client's copy is awaited for this fraction of the leader timeout at most. So is each forwarded one. */
    private static final int WAITS_PER_TIMEOUT = 4;

    /** A run of decisions may arrive this many times more slowly than {@link MessageBodyId#transitMicros} assumes. */
    private static final int SLOW_RUN_FACTOR = 8;

    private static final int PERIODS_PER_WAIT = 16;

    private record Offer(int holder, MessageBodyId body, long bytes, long sinceMicros) {}

    /** @param failures how many earlier pulls of the body from the same holder were overdue */
    private record Pull(Offer offer, long dueMicros, int failures) {}

    private final OrderState state;
    private final LeaderTimeout timeout;
    private final StarvationGuard starvation;

    /** Of each holder: one envelope, one run of decisions, and the proposals and batches of two windows. */
    private final List<Offer> offers = new ArrayList<>();

    private final List<Pull> open = new ArrayList<>();
    private final List<Pull> overdue = new ArrayList<>();
    private final TreeMap<Integer, Long> restsUntilMicros = new TreeMap<>();
    private final TreeMap<Integer, Long> doubtedUntilMicros = new TreeMap<>();
    private long nextWakeMicros = Long.MAX_VALUE;
    private long replayWaitedMicros = Long.MIN_VALUE;

    /** When the last pull of decisions ended, and until when its holder rests. */
    private long lastRunEndedMicros = Long.MIN_VALUE;

    private long lastRunRestMicros = Long.MIN_VALUE;

    PayloadFetcher(OrderState state, LeaderTimeout timeout, StarvationGuard starvation) {
        this.starvation = starvation;
        this.state = state;
        this.timeout = timeout;
    }

    /** On HAVE, if this replica lacks the body: remember its holder. A repeat keeps the time of the first. */
    void onHave(int from, Message.Have have) {
        MessageBodyId body = have.body();
        boolean isIntact =
                have.bytes() >= 0 && (body.first() == body.last() || body.kind() == MessageBodyId.Kind.DECIDED);
        long sinceMicros = offers.stream()
                .filter(known -> known.holder() == from
                        && known.body().kind() == body.kind()
                        && known.body().overlaps(body))
                .mapToLong(Offer::sinceMicros)
                .min()
                .orElse(state.nowMicros);
        Offer offer = new Offer(from, body, have.bytes(), sinceMicros);
        if (state.require(isIntact, Refusal.MALFORMED) && state.require(!isSettled(offer), Refusal.NOT_NEEDED)) {
            offers.removeIf(known -> replaces(offer, known));
            offers.add(offer);
        }
    }

    private static boolean replaces(Offer offer, Offer known) {
        MessageBodyId.Kind kind = offer.body().kind();
        return known.holder() == offer.holder()
                && known.body().kind() == kind
                && (kind == MessageBodyId.Kind.FORWARD
                        || kind == MessageBodyId.Kind.DECIDED
                        || known.body().overlaps(offer.body()));
    }

    /** On a link that has closed or is new: expect nothing of what the peer has offered or was asked for. */
    void forget(int holder) {
        offers.removeIf(offer -> offer.holder() == holder);
        open.replaceAll(pull ->
                pull.offer().holder() == holder ? new Pull(pull.offer(), Long.MIN_VALUE, pull.failures()) : pull);
    }

    /** On the start of a regency: its chosen batches must not wait for a holder that may be the failed leader. */
    void onRegencyStarted() {
        Predicate<Offer> isChosen = offer -> state.instances
                .find(offer.body().first())
                .flatMap(ConsensusInstance::chosen)
                .isPresent();
        offers.removeIf(isChosen);
        open.removeIf(pull -> isChosen.test(pull.offer()));
    }

    /** On an empty inbox or a tick: end the pulls that have arrived or are overdue, and send WANT for the offers that are due. */
    void advance() {
        nextWakeMicros = Long.MAX_VALUE;
        open.removeIf(this::hasEnded);
        overdue.removeIf(pull -> isSettled(pull.offer()));
        offers.removeIf(this::isSettled);
        offers.sort(Comparator.comparingLong(this::restUntilMicros)
                .thenComparingLong(offer -> offer.body().first()));
        for (Iterator<Offer> each = offers.iterator(); each.hasNext(); ) {
            if (tryPull(each.next())) {
                each.remove();
            }
        }
        open.forEach(pull -> nextWakeMicros = Math.min(nextWakeMicros, dueMicros(pull)));
    }

    long nextWakeMicros() {
        return nextWakeMicros;
    }

    private boolean hasEnded(Pull pull) {
        Offer offer = pull.offer();
        boolean hasArrived = isSettled(offer);
        if (!hasArrived) {
            if (state.nowMicros < dueMicros(pull)) {
                return false;
            }
            overdue.removeIf(earlier -> replaces(offer, earlier.offer()));
            overdue.add(pull);
        }
        long tookMicros = state.nowMicros - offer.sinceMicros();
        long untilMicros = state.nowMicros + (hasArrived ? REST_FACTOR : FAILED_REST_FACTOR) * tookMicros;
        restsUntilMicros.merge(offer.holder(), untilMicros, Math::max);
        if (offer.body().kind() == MessageBodyId.Kind.DECIDED) {
            lastRunEndedMicros = state.nowMicros;
            lastRunRestMicros = restUntilMicros(offer);
        }
        if (!hasArrived) {
            doubtedUntilMicros.merge(offer.holder(), untilMicros, Math::max);
        }
        return true;
    }

    /** Only verified bytes earn time, and no more than a correct holder sends in one run. That bounds what a faulty one gains. */
    private long dueMicros(Pull pull) {
        MessageBodyId body = pull.offer().body();
        if (body.kind() != MessageBodyId.Kind.DECIDED || state.nowMicros < pull.dueMicros()) {
            return pull.dueMicros();
        }
        long arrivedBytes = 0;
        long certificateBytes = 0;
        long last = Longs.min(body.last(), state.instances.delivered(), body.first() + PayloadAnnouncer.DECISIONS_MAX);
        long bytesMax = PayloadAnnouncer.runBytesMax(state.settings);
        for (long sequence = body.first(); sequence <= last && arrivedBytes < bytesMax; sequence++) {
            arrivedBytes += state.decidedBytes(sequence).orElse(0);
            certificateBytes += (long) PayloadAnnouncer.SIGNATURE_BYTES * state.quorum();
        }
        return pull.dueMicros()
                + SLOW_RUN_FACTOR * MessageBodyId.transitMicros(Math.min(arrivedBytes, bytesMax) + certificateBytes);
    }

    private long restUntilMicros(Offer offer) {
        return restsUntilMicros.getOrDefault(offer.holder(), Long.MIN_VALUE);
    }

    private boolean tryPull(Offer offer) {
        long urgentMicros = urgentAtMicros(offer);
        boolean isUrgent = state.nowMicros >= urgentMicros;
        nextWakeMicros = Math.min(nextWakeMicros, isUrgent ? Long.MAX_VALUE : urgentMicros);
        Predicate<MessageBodyId> isReserved =
                wanted -> isUrgent ? isPulledFrom(offer.holder(), wanted) : isPulled(wanted, offer.holder());
        MessageBodyId body = offer.body().kind() == MessageBodyId.Kind.DECIDED
                ? nextDecisions(offer.body(), isReserved)
                : offer.body();
        int doublings = failures(body, anyHolder -> true);
        // A leader has no time to try f faulty followers one after the other.
        boolean asksAll = body.kind() == MessageBodyId.Kind.FORWARD && doublings > 0;
        if (body.last() < body.first() || (isReserved.test(body) && !asksAll) || isBusy(offer)) {
            return false;
        }
        long dueMicros = Math.max(firstCopyByMicros(offer, body), othersOfferByMicros(offer));
        if (state.nowMicros < dueMicros) {
            nextWakeMicros = Math.min(nextWakeMicros, dueMicros);
            return false;
        }
        if (body.kind() == MessageBodyId.Kind.DECIDED && dueMicros > offer.sinceMicros()) {
            replayWaitedMicros = state.nowMicros;
        }
        Offer taken = new Offer(offer.holder(), body, offer.bytes(), state.nowMicros);
        int failures = failures(body, holder -> holder == offer.holder());
        open.add(new Pull(taken, state.nowMicros + timeLimitMicros(offer, doublings, failures), failures));
        state.send(offer.holder(), new Message.Want(body));
        return true;
    }

    /**
     * A faulty holder can keep a pull open for a leader timeout, and this replica would then suspect a correct leader. So
     * two kinds of offers soon stop waiting for it: the leader's own batches, and those that it has inherited.
     */
    private long urgentAtMicros(Offer offer) {
        boolean isFromLeader = offer.holder() == state.regencies.leader();
        boolean mayDelayLeader = switch (offer.body().kind()) {
            case FORWARD -> false;
            case PROPOSE, FOUND_BATCH -> isFromLeader || offer.body().first() <= state.regencies.lastChosen();
            case DECIDED -> state.instances.delivered() < state.regencies.lastChosen();
        };
        return mayDelayLeader && !starvation.isAbsent()
                ? offer.sinceMicros() + timeout.undoubledMicros() / WAITS_PER_TIMEOUT
                : Long.MAX_VALUE;
    }

    /** How many pulls of the body from these holders were overdue, up to {@link #DOUBLINGS_MAX}. */
    private int failures(MessageBodyId body, IntPredicate holders) {
        int failures = overdue.stream()
                .filter(earlier -> holders.test(earlier.offer().holder())
                        && earlier.offer().body().overlaps(body))
                .mapToInt(earlier -> earlier.failures() + 1)
                .sum();
        return Math.min(DOUBLINGS_MAX, failures);
    }

    /** The decisions that execution waits for, as far as they are offered and nobody else is asked for them. */
    private MessageBodyId nextDecisions(MessageBodyId offered, Predicate<MessageBodyId> isReserved) {
        long first = state.instances.delivered() + 1;
        long end = first;
        while (offered.first() <= end
                && end <= offered.last()
                && lacksDecision(end)
                && !isReserved.test(MessageBodyId.decisions(end, end))) {
            end++;
        }
        return MessageBodyId.decisions(first, end - 1);
    }

    /** A holder that has failed does not keep a better one waiting. Otherwise it could reserve each body before it exists. */
    private boolean isPulled(MessageBodyId body, int instead) {
        return open.stream()
                .anyMatch(pull -> pull.offer().body().overlaps(body)
                        && doubtMicros(pull.offer().holder()) <= doubtMicros(instead)
                        && pull.failures() <= failures(body, holder -> holder == instead));
    }

    private boolean isPulledFrom(int holder, MessageBodyId body) {
        return open.stream()
                .anyMatch(pull ->
                        pull.offer().holder() == holder && pull.offer().body().overlaps(body));
    }

    private long doubtMicros(int holder) {
        return Math.max(0, doubtedUntilMicros.getOrDefault(holder, state.nowMicros) - state.nowMicros);
    }

    /** A holder is asked for one envelope at a time, and for no more once it owes a full batch. */
    private boolean isBusy(Offer offer) {
        return owedBytes(offer.holder()) >= state.settings.batchBytesMax()
                || open.stream().anyMatch(pull -> replaces(offer, pull.offer()));
    }

    private long owedBytes(int holder) {
        return open.stream()
                .map(Pull::offer)
                .filter(offer -> offer.holder() == holder)
                .mapToLong(Offer::bytes)
                .sum();
    }

    /** The first copy may still be on its way, from a client or a leader that sends one to each replica. */
    private long firstCopyByMicros(Offer offer, MessageBodyId body) {
        long waitMicros = Longs.min(
                MessageBodyId.transitMicros(state.membership.size().n() * offer.bytes()),
                ROUND_TRIPS_PER_BODY * state.roundTrips.toQuorumMicros(),
                timeout.undoubledMicros() / WAITS_PER_TIMEOUT);
        if (body.kind() == MessageBodyId.Kind.FORWARD) {
            return offer.sinceMicros() + waitMicros;
        }
        return state.instances
                .find(body.first())
                .filter(instance -> !instance.awaitedEnvelopes().isEmpty())
                .map(instance -> instance.awaitedSinceMicros() + waitMicros)
                .orElse(offer.sinceMicros() + (body.kind() == MessageBodyId.Kind.PROPOSE ? waitMicros : 0));
    }

    /**
     * Peers repeat their offers once in each status period. A slow peer could offer first each time, and so always be asked. If
     * its last delivery was slow, we therefore wait one period for other offers. On a thin link all deliveries are slow,
     * so a replay waits at most once in {@link #PERIODS_PER_WAIT} periods, unless the peer is slower than the last one. An offer
     * of decisions may stand for ever, so that wait begins anew after each run.
     */
    private long othersOfferByMicros(Offer offer) {
        long periodMicros = state.settings.statusMicros() + state.roundTrips.toQuorumMicros();
        long restMicros = restUntilMicros(offer);
        boolean isRun = offer.body().kind() == MessageBodyId.Kind.DECIDED;
        long sinceMicros = isRun && restMicros >= lastRunRestMicros
                ? Math.max(offer.sinceMicros(), lastRunEndedMicros)
                : offer.sinceMicros();
        boolean wasSlow = restMicros > sinceMicros + REST_FACTOR * periodMicros;
        boolean hasJustWaited = isRun
                && restMicros <= lastRunRestMicros
                && sinceMicros < replayWaitedMicros + PERIODS_PER_WAIT * periodMicros;
        return wasSlow && !hasJustWaited ? sinceMicros + periodMicros : offer.sinceMicros();
    }

    /**
     * The holder may serve all its peers at once. It states the size itself, so the leader timeout limits what that buys.
     * Only its own failures double that limit, and those also cost it the right to keep others waiting.
     */
    private long timeLimitMicros(Offer offer, int doublings, int failures) {
        long bytes = (owedBytes(offer.holder()) + offer.bytes())
                * (state.membership.size().n() - 1);
        long micros = state.settings.statusMicros() / 2
                + ROUND_TRIPS_PER_BODY * state.roundTrips.toQuorumMicros()
                + (MessageBodyId.transitMicros(bytes) << doublings);
        return Math.min(
                micros,
                offer.body().kind() == MessageBodyId.Kind.FORWARD
                        ? timeout.timeoutMicros() / WAITS_PER_TIMEOUT
                        : timeout.undoubledMicros() << failures);
    }

    /** Whether the body has arrived, or is of no use. */
    private boolean isSettled(Offer offer) {
        MessageBodyId body = offer.body();
        Optional<ConsensusInstance> instance = state.instances.find(body.first());
        boolean isNeeded = state.instances.isNear(body.first()) && lacksDecision(body.first());
        return switch (body.kind()) {
            case FORWARD -> !state.leads() || takesFromPool(offer) || wasExecuted(body);
            case PROPOSE ->
                !isNeeded
                        || offer.holder() != state.regencies.leader()
                        || !state.isToBeProposed(body.first())
                        || instance.flatMap(known -> known.proposal(state.regencies.installed())
                                        .flatMap(made -> known.batch(made.digest())))
                                .isPresent();
            case FOUND_BATCH ->
                !isNeeded
                        || instance.filter(known -> known.batch(body.digest()).isEmpty()
                                        && known.hasUseFor(body.digest(), state.quorum()))
                                .isEmpty();
            case DECIDED -> body.last() <= state.instances.delivered();
        };
    }

    private boolean lacksDecision(long sequence) {
        return sequence > state.instances.delivered()
                && state.instances.isOpen(sequence)
                && state.instances
                        .find(sequence)
                        .flatMap(ConsensusInstance::decidedBatch)
                        .isEmpty();
    }

    /** For an envelope that is here, a HAVE does what a FORWARD does. */
    private boolean takesFromPool(Offer offer) {
        Optional<RequestPool.Request> known =
                state.pool.findAnywhere(offer.body().digest());
        known.ifPresent(request -> state.pool.forward(offer.holder(), request));
        return known.isPresent();
    }

    /** Whether a recent batch holds the envelope, which its holder had not executed yet. Any peer can cause this, so it reads no disk. */
    private boolean wasExecuted(MessageBodyId envelope) {
        long executed = state.instances.executed();
        return LongStream.rangeClosed(Math.max(envelope.first(), executed - state.settings.window()), executed)
                .mapToObj(sequence -> state.instances.find(sequence).flatMap(ConsensusInstance::asDecided))
                .flatMap(Optional::stream)
                .anyMatch(decided -> decided.batch().digests().contains(envelope.digest()));
    }
}
