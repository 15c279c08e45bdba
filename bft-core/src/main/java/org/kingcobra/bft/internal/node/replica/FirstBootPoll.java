package org.kingcobra.bft.internal.node.replica;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.kingcobra.bft.internal.util.wire.BootRecord;
import org.kingcobra.bft.internal.util.wire.BootRecord.Verdict;
import org.kingcobra.bft.internal.util.wire.LinkWitness;
import org.kingcobra.bft.model.GroupSize;

/**
 * Asks the peers whether a replica with an empty data folder is new, or has lost its data and must not vote yet.
 *
 * <p>A replica generates and signs a random token for each new folder, and its peers store the first token that they
 * see from it. The boot counts as the first if Q-1 peers confirm the current token, where Q is the quorum size. A peer
 * that presents a different token with the replica's signature proves an earlier boot.
 *
 * <p>Two tokens of one replica cannot both be confirmed, because two sets of Q-1 peers share f peers. One of those is
 * correct, since the replica that lost its folder is itself one of the f faults.
 *
 * <p>This class is deterministic and not thread-safe. See {@code docs/internals/network.md}.
 */
final class FirstBootPoll {
    private final GroupSize voters;
    private final ByteString token;
    private final Predicate<ByteString> isOwn;
    private final Map<Integer, Boolean> confirmations = new TreeMap<>();
    private boolean hasBootedBefore;

    /**
     * @param voters the size of the genesis
     * @param token the token of this folder
     * @param isOwn whether this replica's key has signed a token
     */
    FirstBootPoll(GroupSize voters, ByteString token, Predicate<ByteString> isOwn) {
        this.voters = voters;
        this.token = token;
        this.isOwn = isOwn;
    }

    /**
     * A witness's record after a voter of the genesis has sent its token. If the record has changed, the witness stores it before it
     * answers.
     */
    static BootRecord witnessed(BootRecord record, int replicaId, ByteString token) {
        return record.getWitnessed(replicaId).isEmpty()
                ? record.toBuilder().setWitnessed(replicaId, token).build()
                : record;
    }

    /** A witness's answer to a voter of the genesis. */
    static LinkWitness answer(BootRecord record, int replicaId) {
        return LinkWitness.newBuilder()
                .setFirstToken(record.getWitnessed(replicaId))
                .setIsComplete(record.getVerdict() != Verdict.LATER)
                .build();
    }

    /** Counts a peer's latest answer. A standby is no witness. */
    void hear(int replicaId, LinkWitness answer) {
        if (replicaId < voters.n()) {
            boolean isSame = answer.getFirstToken().equals(token);
            hasBootedBefore |= !isSame && isOwn.test(answer.getFirstToken());
            confirmations.put(replicaId, isSame && answer.getIsComplete());
        }
    }

    /** The peer's answer no longer counts. Proof of an earlier boot still does. */
    void forget(int replicaId) {
        confirmations.remove(replicaId);
    }

    boolean hasHeard(int replicaId) {
        return confirmations.containsKey(replicaId);
    }

    /**
     * {@code PENDING} until the answers suffice. Starting as an amnesiac is always safe, but needs a group that runs.
     * It also counts against f, so f faulty peers must not be able to cause it.
     *
     * @param hasWaited whether every peer has had its opportunity to prove an earlier boot
     * @param hasGroupRun whether f+1 peers have executed a batch
     * @param isReconfigured whether the group has left its first configuration, whose quorums are counted here
     */
    Verdict verdict(boolean hasWaited, boolean hasGroupRun, boolean isReconfigured) {
        boolean isConfirmed = 1 + Collections.frequency(confirmations.values(), true) >= voters.quorum();
        boolean isDenied = voters.n() - Collections.frequency(confirmations.values(), false) < voters.quorum();
        if (hasBootedBefore || isReconfigured || (hasWaited && isDenied && hasGroupRun)) {
            return Verdict.LATER;
        }
        return hasWaited && isConfirmed ? Verdict.FIRST : Verdict.PENDING;
    }

    /**
     * Whether a confirmed boot is also the first in this history. Peers that have all lost their folders confirm any
     * token, and a faulty one may have kept the bootstrap of their earlier history.
     *
     * <p>A founder, whose token is in the bootstrap, knows the answer by that token. Another replica needs f+1 founders
     * that still have the tokens of the bootstrap and confirm its own. One of them is correct, and has its records
     * since the history began. The result is {@code PENDING} while that many may still answer.
     *
     * @param present the token that each peer has sent last
     */
    Verdict verdictIn(BootstrapProof proof, int replicaId, Map<Integer, ByteString> present) {
        Optional<ByteString> bootstrapped = proof.token(replicaId);
        if (bootstrapped.isPresent()) {
            return bootstrapped.get().equals(token) ? Verdict.FIRST : Verdict.LATER;
        }
        int confirming = 0;
        int possible = voters.quorum();
        for (Map.Entry<Integer, Boolean> answer : confirmations.entrySet()) {
            Optional<ByteString> founder = proof.token(answer.getKey());
            ByteString sent = present.get(answer.getKey());
            if (founder.isPresent() && sent != null) {
                if (answer.getValue() && founder.get().equals(sent)) {
                    confirming++;
                } else {
                    possible--;
                }
            }
        }
        if (confirming > voters.f()) {
            return Verdict.FIRST;
        }
        return possible > voters.f() ? Verdict.PENDING : Verdict.LATER;
    }
}
