package org.kingcobra.bft.internal.replica;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.kingcobra.bft.internal.wire.BootRecord;
import org.kingcobra.bft.internal.wire.BootRecord.Verdict;
import org.kingcobra.bft.internal.wire.LinkWitness;
import org.kingcobra.bft.model.GroupSize;

/**
 * Distinguishes a first boot from a lost folder by the answers of the peers (docs/explanation/network.md). It is pure, and not
 * thread-safe.
 *
 * <p>Each new folder draws and signs a token. Each replica stores the first token that it sees of every peer. A boot is
 * the first if Q-1 peers confirm its token. Two such sets share f peers. One of them is correct, since a replica that
 * has lost its folder counts against f itself. A different token with the replica's signature proves an earlier boot.
 */
public final class BootPoll {
    private final GroupSize founders;
    private final ByteString token;
    private final Predicate<ByteString> isOwn;
    private final Map<Integer, Boolean> confirmations = new TreeMap<>();
    private boolean hasBootedBefore;

    /**
     * @param token the token of this folder
     * @param isOwn whether this replica's key has signed a token
     */
    public BootPoll(GroupSize founders, ByteString token, Predicate<ByteString> isOwn) {
        this.founders = founders;
        this.token = token;
        this.isOwn = isOwn;
    }

    /**
     * A witness's record after a founder has sent its token. If the record has changed, the witness stores it before it
     * answers.
     */
    public static BootRecord witnessed(BootRecord record, int replicaId, ByteString token) {
        return record.getWitnessed(replicaId).isEmpty()
                ? record.toBuilder().setWitnessed(replicaId, token).build()
                : record;
    }

    /** A witness's answer to a founder. */
    public static LinkWitness answer(BootRecord record, int replicaId) {
        return LinkWitness.newBuilder()
                .setFirstToken(record.getWitnessed(replicaId))
                .setIsComplete(record.getVerdict() != Verdict.LATER)
                .build();
    }

    /** Counts a peer's latest answer. A standby is no witness. */
    public void hear(int replicaId, LinkWitness answer) {
        if (replicaId < founders.n()) {
            boolean isSame = answer.getFirstToken().equals(token);
            hasBootedBefore |= !isSame && isOwn.test(answer.getFirstToken());
            confirmations.put(replicaId, isSame && answer.getIsComplete());
        }
    }

    public boolean hasHeard(int replicaId) {
        return confirmations.containsKey(replicaId);
    }

    /**
     * {@code PENDING} until the answers suffice. Starting as an amnesiac is always safe, but needs a group that runs.
     *
     * @param hasWaited whether every peer has had its chance to prove an earlier boot
     * @param hasGroupRun whether f+1 peers have executed a batch
     * @param isReconfigured whether the group has left its first configuration, whose quorums are counted here
     */
    public Verdict verdict(boolean hasWaited, boolean hasGroupRun, boolean isReconfigured) {
        int quorum = founders.quorum();
        boolean isConfirmed = 1 + Collections.frequency(confirmations.values(), true) >= quorum;
        if (hasBootedBefore
                || isReconfigured
                || (hasWaited && !isConfirmed && hasGroupRun && confirmations.size() >= quorum)) {
            return Verdict.LATER;
        }
        return hasWaited && isConfirmed ? Verdict.FIRST : Verdict.PENDING;
    }
}
