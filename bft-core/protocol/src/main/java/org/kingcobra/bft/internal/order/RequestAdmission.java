package org.kingcobra.bft.internal.order;

import com.google.common.collect.Lists;
import com.google.common.math.LongMath;
import com.google.protobuf.ByteString;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import org.kingcobra.bft.internal.message.Admission;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.MessageBodyId;
import org.kingcobra.bft.internal.message.Refusal;
import org.kingcobra.bft.internal.message.Routing;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.bft.internal.pool.RequestPool;
import org.kingcobra.bft.internal.pool.RequestPool.Request;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/**
 * Validates incoming client requests and queues them for ordering.
 *
 * <p>A signed request (an envelope) arrives from its client, or from another replica in a FORWARD message. Only valid
 * envelopes enter the {@link RequestPool}, and the leader takes only valid batches out of it. A faulty client therefore
 * cannot trick a correct leader into an invalid proposal.
 *
 * <p>Sources: Sousa and Bessani, EDCC 2012; Castro and Liskov, OSDI 1999, section 4.1. See rules 7 and 9 in
 * {@code docs/internals/protocol.md}.
 */
public final class RequestAdmission {
    /**
     * The most pending envelopes of one replica's key. They are dropped last, and a batch holds one clock reading of
     * each replica.
     */
    static final int OWN_OF_REPLICA_MAX = 16;

    /**
     * The rate for clients that the group does not serve. A few of their envelopes are ordered, so that they get a
     * final refusal. The votes of suspended parties share this rate.
     */
    static final int THROTTLED_PER_SECOND = 4;

    /**
     * The most overtaken requests that are answered again in ten leader timeouts. After a restart, clients need these
     * answers.
     */
    static final int OVERTAKEN_ANSWERED_MAX = 256;

    private static final int OVERTAKEN_KEPT_MAX = 1 << 14;

    private final OrderState state;
    private final RequestPool pool;
    private final LeaderTimeout timeout;
    private final TimeFreshness freshness;
    private final PayloadAnnouncer announcer;
    private final PeerRateLimit throttledClients = new PeerRateLimit(THROTTLED_PER_SECOND, 1_000_000);
    /** A further envelope a second for each key of the authority, so that nobody can crowd out a suspended party's votes. */
    private final PeerRateLimit throttledParties = new PeerRateLimit(1, 1_000_000);

    /** Envelopes to all replicas that were executed and answered here before they arrived, oldest first. */
    private final SequencedSet<Digest> overtaken = new LinkedHashSet<>();

    private final PeerRateLimit overtakenAnswers;
    private long executedMicros = Long.MIN_VALUE;

    RequestAdmission(OrderState state, LeaderTimeout timeout, TimeFreshness freshness, PayloadAnnouncer announcer) {
        this.announcer = announcer;
        this.state = state;
        this.pool = state.pool;
        this.timeout = timeout;
        this.freshness = freshness;
        this.overtakenAnswers = new PeerRateLimit(OVERTAKEN_ANSWERED_MAX, 10 * state.settings.leaderTimeoutMicros());
    }

    /** On a client's request, if it is valid and the pool has capacity: keep it. Otherwise return the reason. */
    Admission onRequest(ByteString envelope) {
        Digest digest = Digest.of(envelope);
        if (!overtaken.remove(digest)) {
            return admit(envelope, digest);
        }
        return dropsOvertaken() ? Admission.ANSWERED : admit(envelope, digest).asOvertaken();
    }

    /** Whether {@link #onRequest} is certain to validate this envelope. */
    boolean isNew(Digest digest) {
        return !overtaken.contains(digest) && pool.find(digest).isEmpty();
    }

    private Admission admit(ByteString envelope, Digest digest) {
        if (pool.find(digest).isPresent()) {
            long lateMicros = pool.arrivedMicros(digest) + timeout.undoubledMicros() / 2;
            return executedMicros > lateMicros ? Admission.QUEUED : Admission.KNOWN;
        }
        Validation.Applicant applicant = state.validation.admits(envelope, digest);
        if (applicant.account().isEmpty()) {
            return Admission.refused(applicant.refusal());
        } else if (applicant.isThrottled() && !takeThrottled(applicant.account().get())) {
            return Admission.busy("this client is not permitted, or its party is suspended");
        }
        Request request = request(envelope, digest, applicant);
        if (request.isReplica() && pool.waiting(request.account()) >= OWN_OF_REPLICA_MAX) {
            return Admission.busy(Admission.FULL);
        }
        List<Request> dropped = pool.add(request, state.nowMicros);
        List<ByteString> displaced = dropped.stream()
                .filter(other -> !other.digest().equals(digest))
                .map(Request::envelope)
                .toList();
        return displaced.size() == dropped.size()
                ? new Admission(Admission.Outcome.TAKEN, "", displaced)
                : new Admission(Admission.Outcome.BUSY, Admission.FULL, displaced);
    }

    private boolean takeThrottled(ClientId account) {
        int party = state.membership
                .chain()
                .newest()
                .authority()
                .map(authority -> authority.keys().indexOf(account))
                .orElse(-1);
        return throttledClients.take(state.me, 1, state.nowMicros)
                || (party >= 0 && throttledParties.take(party, 1, state.nowMicros));
    }

    /**
     * A lagging replica gets most requests after their decisions. If it verified and answered each again, it would work
     * harder than its peers and never catch up. A client that has missed the answer gets it on its next try.
     */
    private boolean dropsOvertaken() {
        return !overtakenAnswers.take(state.me, 1, state.nowMicros);
    }

    /** On FORWARD, if the envelope is valid and not throttled: put it into the peer's slot. It runs no timer. */
    void onForward(int from, ByteString envelope) {
        if (state.require(state.validation.isWithinSize(envelope), Refusal.MALFORMED)) {
            Digest digest = Digest.of(envelope);
            Optional<Request> known = pool.findAnywhere(digest);
            if (known.isPresent()) {
                pool.forward(from, known.get());
                return;
            }
            Validation.Applicant applicant = state.validation.admits(envelope, digest);
            if (state.require(applicant.account().isPresent(), Refusal.ENVELOPE_REFUSED)
                    && state.require(!applicant.isThrottled(), Refusal.OVER_LIMIT)) {
                pool.forward(from, request(envelope, digest, applicant));
            }
        }
    }

    private Request request(ByteString envelope, Digest digest, Validation.Applicant applicant) {
        Validation.Sender sender = applicant.sender().orElseThrow();
        return new Request(
                envelope, digest, sender.account(), sender.client(), state.membership.isOf(sender.account()));
    }

    /** The batch of these envelopes, if all of them are pending. */
    Optional<Batch> find(List<Digest> digests) {
        List<Request> found = digests.stream()
                .map(pool::findAnywhere)
                .flatMap(Optional::stream)
                .toList();
        return found.size() == digests.size() ? Optional.of(batchOf(found)) : Optional.empty();
    }

    private static Batch batchOf(List<Request> requests) {
        return requests.isEmpty()
                ? Batch.EMPTY
                : Batch.of(Lists.transform(requests, Request::envelope), Lists.transform(requests, Request::digest));
    }

    /**
     * The leader's batch for a sequence. It is empty if no envelope may be proposed now. While agreed time is old, only the
     * replicas' envelopes may be (rule 12).
     */
    Batch nextBatch(long sequence) {
        while (true) {
            List<Request> taken = freshness.mayPropose()
                    ? pool.take(sequence)
                    : pool.takeOfReplicas(sequence, state.membership::isOf);
            Batch batch = taken.isEmpty() ? Batch.EMPTY : state.validation.proposable(batchOf(taken));

            Set<Digest> kept = new LinkedHashSet<>(batch.digests());
            boolean hasForgotten = false;
            for (Request request : taken) {
                if (!kept.contains(request.digest())) {
                    hasForgotten |= forgetIfSpent(request);
                    pool.putBack(request.digest());
                }
            }
            if (!batch.isEmpty() || !hasForgotten) {
                return batch;
            }
        }
    }

    /** On an executed batch: update the pool. The leader serves by turn and not by age, so any batch restarts its own timer. */
    void onExecuted(long sequence, Batch batch, List<EnvelopeWork> work) {
        for (int i = 0; i < batch.digests().size(); i++) {
            Digest digest = batch.digests().get(i);
            if (pool.find(digest).isEmpty()
                    && Routing.of(batch.envelopes().get(i))
                            .filter(Routing::isToLeader)
                            .isEmpty()) {
                overtaken.add(digest);
            }
            if (overtaken.size() > OVERTAKEN_KEPT_MAX) {
                overtaken.removeFirst();
            }
        }
        work.stream().filter(done -> !done.isFinished()).forEach(done -> overtaken.remove(done.envelope()));
        executedMicros = state.nowMicros;
        pool.executed(sequence, batch.digests(), work, state.nowMicros);
        forgetSpent();
        if (state.leads()) {
            pool.restartTimer(state.nowMicros);
        }
    }

    /** Forgets the oldest envelopes while they are spent. Others are found when they become the oldest, or have their turn. */
    void forgetSpent() {
        boolean isSpent = true;
        while (isSpent) {
            isSpent = pool.oldest().map(this::forgetIfSpent).orElse(false);
        }
    }

    private boolean forgetIfSpent(Request request) {
        boolean isSpent = state.validation.isSpent(request.envelope(), request.digest());
        if (isSpent) {
            pool.remove(request.digest(), state.nowMicros);
        }
        return isSpent;
    }

    /**
     * On the timer of the oldest envelope: send FORWARD. The leader may refuse a throttled one, so drop that instead. A
     * standby drops any envelope, because it cannot forward, and the voters may never order it.
     */
    void tick() {
        while (state.nowMicros >= nextWakeMicros()) {
            Request oldest = pool.oldest().orElseThrow();
            if (state.isStandby()
                    || state.validation
                            .admits(oldest.envelope(), oldest.digest())
                            .isThrottled()) {
                pool.remove(oldest.digest(), state.nowMicros);
            } else {
                MessageBodyId body =
                        new MessageBodyId(MessageBodyId.Kind.FORWARD, state.instances.executed() + 1, oldest.digest());
                announcer.offer(
                        state.regencies.leader(), body, oldest.envelope().size());
                pool.forwarded(state.nowMicros);
            }
        }
    }

    /** A replica also forwards after its own STOP, because the others may stay in the regency. */
    long nextWakeMicros() {
        boolean mayForward = state.takesPart() && state.regencies.isSynced() && !state.leads();
        return mayForward || state.isStandby()
                ? LongMath.saturatedAdd(
                        pool.forwardAtMicros(timeout.timeoutMicros()), state.roundTrips.toQuorumMicros())
                : Long.MAX_VALUE;
    }
}
