package org.kingcobra.bft.status;

import java.time.Instant;
import java.util.Optional;
import org.kingcobra.bft.model.ClientId;

/**
 * One entry of the {@link FaultRecord}: the group has verified proof that a replica is faulty.
 *
 * @param number counts the group's convictions, from 1
 * @param replica the id that the key had. {@link FaultRecord#accused} says whether the key is retired
 * @param key the convicted key. A later holder of the same id is not convicted
 * @param party the party that ran the replica; empty in a group of one owner
 * @param offence the kind of proof
 * @param offenceSequence the batch that the false statement names
 * @param accuser the client or replica that submitted the proof
 * @param sequence the batch that executed the accusation
 * @param time the agreed time of that batch
 * @param lift present if the authority has lifted the conviction
 * @param replacedBy the id of the standby that votes in place of this key
 */
public record Conviction(
        long number,
        int replica,
        ClientId key,
        String party,
        ReplicaFault.Kind offence,
        long offenceSequence,
        ClientId accuser,
        long sequence,
        Instant time,
        Optional<Lift> lift,
        Optional<Integer> replacedBy) {
    /**
     * The authority's decision to trust the key again. Proof about earlier batches counts no more.
     *
     * @param reason the authority's own words. Escape them before you show them
     */
    public record Lift(long sequence, Instant time, String reason) {}

    /** The offence in words, to follow the subject "replica N". */
    public String describeOffence() {
        return switch (offence) {
            case CONTRADICTS_ITS_BATCH -> "signed false results for batch " + offenceSequence;
            case SIGNED_NONSENSE -> "signed a malformed reply";
            case VOTED_TWICE -> "voted twice on batch " + offenceSequence;
            case PROPOSED_A_FORGERY -> "proposed a forged command for batch " + offenceSequence;
            case HID_A_LOCK -> "hid its vote on batch " + offenceSequence + " from a new leader";
            case LEFT_OUT_A_BATCH, ANSWERED_SOMETHING_ELSE, DISPUTED, UNSIGNED_ANSWER, FALSE_READ ->
                "gave a wrong answer"; // Only the client can see these.
        };
    }
}
