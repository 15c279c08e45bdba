package org.kingcobra.bft.internal.order;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/** An envelope that another replica passes on, or a client brings: what may be ordered waits for its order. */
final class ForwardHandler {
    /**
     * How many of a replica's own envelopes may wait, of those that came to this replica itself, and of those that each other one has
     * forwarded: nobody can fill the places of what others wait for. A batch holds one clock reading of each replica, so that
     * many would hold up everybody's.
     */
    static final int OWN_OF_REPLICA_MAX = 16;

    private final OrderState state;

    ForwardHandler(OrderState state) {
        this.state = state;
    }

    void handle(int from, Message.Forward message) {
        take(from, message.envelope());
    }

    /** A client brings an envelope to this replica. */
    Admission submit(ByteString envelope) {
        return take(state.me, envelope);
    }

    /** @param via the replica that the envelope came to from its client */
    private Admission take(int via, ByteString envelope) {
        Digest digest = Digest.of(envelope);
        // all others forward what is late, and a signature costs more than a look
        Optional<ClientId> known = state.pool.clientOf(digest);
        Validation.Applicant applicant =
                known.map(Validation.Applicant::of).orElseGet(() -> state.validation.admits(envelope, digest));
        if (applicant.client().isEmpty()) {
            return Admission.refused(applicant.refusal());
        }
        PendingPool.Origin origin = new PendingPool.Origin(applicant.client().get(), via);
        boolean isTaken = mayHaveMorePending(origin)
                && (known.isPresent() || isInTime(origin, envelope))
                && state.pool.add(origin, envelope, digest, state.nowMicros);
        if (known.isPresent()) {
            return Admission.KNOWN;
        }
        return isTaken ? Admission.TAKEN : Admission.busy("more is pending than is ordered in good time");
    }

    /** What others forward was in time for them, and replicas have few envelopes of their own, which the group needs. */
    private boolean isInTime(PendingPool.Origin origin, ByteString envelope) {
        return origin.via() != state.me
                || state.membership.isOf(origin.client())
                || state.pool.isInTime(origin.client(), envelope);
    }

    private boolean mayHaveMorePending(PendingPool.Origin origin) {
        return !state.membership.isOf(origin.client()) || state.pool.count(origin) < OWN_OF_REPLICA_MAX;
    }
}
