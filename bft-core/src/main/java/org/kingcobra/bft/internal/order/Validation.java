package org.kingcobra.bft.internal.order;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/**
 * External validity (rule 2). The methods are pure functions of their arguments and the state. They accept any bytes.
 */
public interface Validation {
    /** Why a correct replica votes for a batch, or does not. */
    enum Verdict {
        VALID,
        /** An envelope is not signed under the key that it names. That convicts the proposer. */
        HOLDS_A_FORGED_ENVELOPE,
        /** Malformed, a duplicate inside, too large, or all operations of an envelope were executed or have expired. */
        INVALID
    }

    /** Whether the batch may be decided at a sequence, by the state after {@code sequence - W}; that was executed. */
    Verdict judge(Batch batch, long sequence);

    /** Whether the bytes are within the group's limit for one envelope. It is asked before anything larger is kept. */
    default boolean isWithinSize(ByteString envelope) {
        return true;
    }

    /** The first envelope of the batch that is not signed under the key that it names. */
    int forgedEnvelope(Batch batch);

    /**
     * Of envelopes that wait, those that a leader may propose together now, in order: a batch of them is valid, whenever it is
     * proposed.
     */
    Batch proposable(Batch envelopes);

    /**
     * Whose envelope it is, or why it is refused.
     *
     * @param refusal empty for an envelope that is admitted
     * @param isStranger whether the group does not serve the client, so that only a refusal would be ordered
     */
    record Applicant(Optional<ClientId> client, String refusal, boolean isStranger) {
        public static Applicant of(ClientId client) {
            return new Applicant(Optional.of(client), "", false);
        }

        public static Applicant refused(String reason) {
            return new Applicant(Optional.empty(), reason, false);
        }
    }

    /** Who asks for it, if the envelope is well-formed, within limits and signed, and something of it is left to be executed. */
    Applicant admits(ByteString envelope, Digest digest);

    /**
     * Whether every operation of an envelope that was {@link #admits admitted} was executed or has expired by now: nothing is left to
     * be ordered. Asked of all that wait: its signature is not checked again.
     */
    boolean isSpent(ByteString envelope, Digest digest);
}
