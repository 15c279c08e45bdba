package org.kingcobra.bft.internal.order;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/** Requests and FORWARD: which envelopes become pending (rules 7 and 9). Source: Sousa and Bessani, EDCC 2012. */
public final class Admitting {
    /**
     * Pending envelopes that one replica has signed, counted for each replica that they came through. A batch holds one
     * clock reading of each replica, so a long queue of them would delay everybody.
     */
    static final int OWN_OF_REPLICA_MAX = 16;

    /** Envelopes of clients that the group does not serve. A few are ordered, so that these get a final refusal. None is taken by FORWARD. */
    static final int STRANGERS_PER_SECOND = 4;

    private final PeerRateLimit strangers = new PeerRateLimit(STRANGERS_PER_SECOND, 1_000_000);
    /** Overtaken requests that are answered again in ten leader timeouts. After a restart, clients need these answers. */
    static final int OVERTAKEN_ANSWERED_MAX = 256;

    private static final int OVERTAKEN_KEPT_MAX = 1 << 14;

    private final OrderState state;

    /** Envelopes that were executed and answered here before their request arrived, oldest first. */
    private final Set<Digest> overtaken = new LinkedHashSet<>();

    private final PeerRateLimit overtakenAnswers;

    Admitting(OrderState state) {
        this.state = state;
        this.overtakenAnswers = new PeerRateLimit(OVERTAKEN_ANSWERED_MAX, 10 * state.settings.leaderTimeoutMicros());
    }

    /** To be called before the batch leaves the pool. */
    void onExecuted(Batch batch, List<Digest> unfinished) {
        for (Digest digest : batch.digests()) {
            if (state.pool.clientOf(digest).isEmpty() && !unfinished.contains(digest)) {
                overtaken.add(digest);
            }
            if (overtaken.size() > OVERTAKEN_KEPT_MAX) {
                overtaken.remove(overtaken.iterator().next());
            }
        }
    }

    /**
     * A lagging replica gets most requests after their decisions. If it verified and answered each again, it would work
     * harder than its peers and never catch up. A client that has missed the answer gets it on its next try.
     */
    private boolean dropsAsOvertaken(Digest digest) {
        return overtaken.remove(digest) && !overtakenAnswers.take(state.me, 1, state.nowMicros);
    }

    /** On FORWARD, if the envelope is valid and there is room: keep it. Its age does not count against the leader. */
    void onForward(int from, ByteString envelope) {
        if (!state.require(state.validation.isWithinSize(envelope), Refusal.MALFORMED)) {
            return;
        }
        Admission.Outcome outcome = take(from, envelope).outcome();
        state.require(outcome != Admission.Outcome.REFUSED, Refusal.ENVELOPE_REFUSED);
        state.require(outcome != Admission.Outcome.BUSY, Refusal.OVER_LIMIT);
    }

    /** On a client's request, if it is valid and the group can order it in time: keep it. Otherwise say why not. */
    Admission onRequest(ByteString envelope) {
        return take(state.me, envelope);
    }

    /** @param via the replica that the envelope came to from its client */
    private Admission take(int via, ByteString envelope) {
        Digest digest = Digest.of(envelope);
        if (via == state.me && dropsAsOvertaken(digest)) {
            return Admission.ANSWERED;
        }
        // All followers forward a late envelope. Its signature is checked once.
        Optional<ClientId> known = state.pool.clientOf(digest);
        Validation.Applicant applicant =
                known.map(Validation.Applicant::of).orElseGet(() -> state.validation.admits(envelope, digest));
        if (applicant.client().isEmpty()) {
            return Admission.refused(applicant.refusal());
        }
        if (applicant.isStranger() && (via != state.me || !strangers.take(via, 1, state.nowMicros))) {
            return Admission.busy("this client is not permitted");
        }
        PendingPool.Origin origin = new PendingPool.Origin(applicant.client().get(), via);
        boolean isNew = known.isEmpty();
        if (via == state.me && !state.leads()) {
            // A faulty peer's FORWARD must neither get an envelope past the bound, nor expose it to being dropped.
            isNew |= state.pool.dropIfOnlyForwarded(digest);
            if (isNew) {
                state.pool.dropForwardedFor(envelope);
            }
        }
        List<ByteString> displaced = new ArrayList<>();
        boolean isTaken = mayHaveMorePending(origin)
                && (!isNew || isInTime(origin, envelope, digest, displaced))
                && state.pool.add(origin, envelope, digest, state.nowMicros);
        if (!isNew) {
            return Admission.KNOWN;
        }
        return isTaken
                ? new Admission(Admission.Outcome.TAKEN, "", displaced)
                : new Admission(Admission.Outcome.BUSY, "more is pending than is ordered in good time", displaced);
    }

    /** The backlog limit applies neither to forwarded envelopes nor to the few that replicas sign. */
    private boolean isInTime(
            PendingPool.Origin origin, ByteString envelope, Digest digest, List<ByteString> displaced) {
        return origin.via() != state.me
                || state.membership.isOf(origin.client())
                || state.pool.isInTime(origin.client(), envelope, digest, state.nowMicros, displaced::add);
    }

    private boolean mayHaveMorePending(PendingPool.Origin origin) {
        return !state.membership.isOf(origin.client()) || state.pool.count(origin) < OWN_OF_REPLICA_MAX;
    }

    /**
     * What became of an envelope that a client has brought to a replica. It is that replica's word alone, given outside the order: it counts
     * towards no f+1 answers and proves nothing.
     *
     * @param reason for a person; empty where there is nothing to explain
     * @param displaced envelopes of other clients that were dropped to make room. Those clients get BUSY
     */
    public record Admission(Outcome outcome, String reason, List<ByteString> displaced) {
        public static final String DISPLACED = "a client with less pending took its place";

        private Admission(Outcome outcome, String reason) {
            this(outcome, reason, List.of());
        }

        /** What its client may conclude. */
        public enum Outcome {
            /** The envelope is pending. */
            TAKEN,
            /** The envelope was pending already, or its answer is on its way. */
            KNOWN,
            /** More is pending than the group orders in good time: the client should send it again later, and less often. */
            BUSY,
            /** It will not be ordered, however often it is sent. */
            REFUSED
        }

        public static final Admission ANSWERED = new Admission(Outcome.KNOWN, "its answer is on its way");
        static final Admission KNOWN = new Admission(Outcome.KNOWN, "");

        /** The client should try again later. */
        public static Admission busy(String reason) {
            return new Admission(Outcome.BUSY, reason);
        }

        static Admission refused(String reason) {
            return new Admission(Outcome.REFUSED, reason);
        }
    }
}
