package org.kingcobra.sim.internal.start;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.node.replica.BootToken;
import org.kingcobra.bft.internal.node.replica.BootstrapProof;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;

/**
 * The truth about all starts of one group: who has generated each token, and which histories were bootstrapped. It
 * judges proofs without the shipped checks, and holds the parts of {@code safe-start} that span several processes.
 */
final class BootstrapOracle {
    private static final int ENTRY_BYTES = 1 + BootToken.BYTES;

    private record Ballot(ByteString folder, SignedKind kind, Slot slot) {}

    private record FirstIncarnation(Digest historyId, int replicaId) {}

    private final BootMachines site;
    private final Genesis genesis;
    private final Membership voters;

    // None of these maps is iterated.
    private final Map<ByteString, Integer> owners = new HashMap<>();
    private final Map<Digest, ByteString> tokensByHistory = new HashMap<>();
    private final Map<Ballot, Digest> ballots = new HashMap<>();
    private final Map<FirstIncarnation, ByteString> firstIncarnations = new HashMap<>();

    private Optional<Digest> firstHistoryId = Optional.empty();

    BootstrapOracle(BootMachines site) {
        this.site = site;
        this.genesis = site.settings(0).genesis();
        this.voters = Membership.first(
                        ConfigurationChain.of(genesis), site.settings(0).signatures())
                .inHistory(Membership.BOOTSTRAP);
    }

    /** The signers of the bootstrap. */
    Membership voters() {
        return voters;
    }

    /** A replica has signed this token for this group. Returns whether the token is new. */
    boolean recordToken(int replicaId, ByteString token) {
        return owners.put(token, replicaId) == null;
    }

    boolean isTokenOf(int replicaId, ByteString token) {
        return owners.getOrDefault(token, -1) == replicaId;
    }

    /**
     * The tokens in a list by replica id; empty unless they are true tokens of Q voters, by ascending id, and this
     * release's number follows them.
     */
    Optional<SortedMap<Integer, ByteString>> founders(ByteString list) {
        TreeMap<Integer, ByteString> tokens = new TreeMap<>();
        for (int at = 0; at + ENTRY_BYTES <= list.size(); at += ENTRY_BYTES) {
            int replicaId = list.byteAt(at);
            ByteString token = list.substring(at + 1, at + ENTRY_BYTES);
            if (!voters.isVoter(replicaId) || !isTokenOf(replicaId, token) || tokens.ceilingKey(replicaId) != null) {
                return Optional.empty();
            }
            tokens.put(replicaId, token);
        }
        boolean namesThisRelease = list.size() == genesis.size().quorum() * ENTRY_BYTES + 1
                && list.byteAt(list.size() - 1) == Release.NUMBER;
        return namesThisRelease ? Optional.of(tokens) : Optional.empty();
    }

    /** Whether a quorum has decided on these tokens, and they make this history. */
    boolean proves(BootstrapProof proof, Digest historyId) {
        return proof.historyId().equals(historyId)
                && founders(proof.tokens()).isPresent()
                && proof.decision()
                        .digest()
                        .equals(Batch.of(List.of(proof.tokens())).digest())
                && proof.decision().isValid(voters, SignedKind.ACCEPT);
    }

    /** A correct replica has stored this proof. */
    void believed(int replicaId, BootstrapProof proof) {
        if (!tokensByHistory
                .computeIfAbsent(proof.historyId(), _ -> proof.tokens())
                .equals(proof.tokens())) {
            site.violate(replicaId, "two bootstraps on different tokens share its history's id");
        }
    }

    /** A correct replica has sent a vote of the bootstrap from the folder with this token. */
    void voted(ByteString folder, Vote vote) {
        Digest first = ballots.computeIfAbsent(new Ballot(folder, vote.kind(), vote.slot()), _ -> vote.digest());
        if (!first.equals(vote.digest())) {
            site.violate(vote.replica(), "it signs two " + vote.kind() + "s in " + vote.slot() + " of the bootstrap");
        }
    }

    /** A correct replica starts from the folder with this token. */
    void started(int replicaId, Digest historyId, ByteString folder, boolean isFirstIncarnation) {
        firstHistoryId = firstHistoryId.or(() -> Optional.of(historyId));
        if (site.isWithinBudget() && !firstHistoryId.get().equals(historyId)) {
            site.violate(replicaId, "it starts in a second history, although at most f replicas are faulty");
        }
        if (isFirstIncarnation
                && !firstIncarnations
                        .computeIfAbsent(new FirstIncarnation(historyId, replicaId), _ -> folder)
                        .equals(folder)
                && site.isWithinBudget()) {
            site.violate(replicaId, "it has lost its folder, and votes as its first incarnation again");
        }
    }
}
