package org.kingcobra.bft.internal.order;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/**
 * The external validity predicate of consensus, which decides whether a request or a proposed batch may be ordered.
 *
 * <p>All correct replicas must reach the same result, so the methods are pure functions of their arguments and the
 * replicated state. Their input is untrusted, and they must handle arbitrary bytes. See rule 2 in
 * {@code docs/internals/protocol.md}.
 */
public interface Validation {
    /** The result of validating a batch. */
    enum Verdict {
        VALID,
        /** An envelope is not signed under the key that it names. That convicts the proposer. */
        HOLDS_A_FORGED_ENVELOPE,
        /**
         * The batch is malformed, too large or holds a duplicate, or one of its envelopes has only executed or expired
         * operations.
         */
        INVALID
    }

    /**
     * Judges whether the batch may be decided at a sequence. It uses the state after {@code sequence - W}, which the
     * caller has executed.
     */
    Verdict judge(Batch batch, long sequence);

    /**
     * Whether the bytes are within the group's limit for one envelope. The replica checks this before it keeps them.
     */
    default boolean isWithinSize(ByteString envelope) {
        return true;
    }

    /** Whether a valid batch holds an envelope that no replica has signed. Such a batch needs a fresh agreed time. */
    default boolean holdsClients(Batch batch) {
        return !batch.isEmpty();
    }

    /** The index of the batch's first envelope that is not signed under the key that it names. */
    int forgedEnvelope(Batch batch);

    /**
     * Selects the pending envelopes that a leader may propose together, in order. Their batch is valid at any sequence.
     */
    Batch proposable(Batch envelopes);

    /**
     * The queue of an envelope, or the reason for its refusal.
     *
     * @param refusal empty for an envelope that is admitted
     * @param isThrottled whether its key has no permit, or is suspended. Few such envelopes are ordered, and none is forwarded
     */
    record Applicant(Optional<Sender> sender, String refusal, boolean isThrottled) {
        /** An envelope of a key that is its own account. */
        public static Applicant of(ClientId key) {
            return of(key, /* isThrottled= */ false);
        }

        public static Applicant of(ClientId key, boolean isThrottled) {
            return new Applicant(Optional.of(new Sender(key, key)), "", isThrottled);
        }

        public static Applicant refused(String reason) {
            return new Applicant(Optional.empty(), reason, /* isThrottled= */ false);
        }

        public Optional<ClientId> account() {
            return sender.map(Sender::account);
        }
    }

    /** The account in whose turn an envelope is served, and the client that it counts for within that turn. */
    record Sender(ClientId account, ClientId client) {}

    /**
     * Returns the envelope's account if the envelope is well-formed, within limits and signed, and has an operation left
     * to execute.
     */
    Applicant admits(ByteString envelope, Digest digest);

    /**
     * Whether all operations of an {@link #admits admitted} envelope are executed or expired by now. This is called
     * often, so it does not verify the signature again.
     */
    boolean isSpent(ByteString envelope, Digest digest);
}
