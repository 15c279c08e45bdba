package org.kingcobra.sim.internal.start;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kingcobra.bft.internal.node.replica.BootstrapProof;
import org.kingcobra.bft.internal.util.wire.LinkHistory;
import org.kingcobra.bft.internal.util.wire.LinkWitness;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.GroupSize;

/** The statements that one process has got from its peers. {@link StartCheck} takes from them what the process may know. */
final class PeerFrames {
    /** @param isProven whether the announcement holds a true proof of that history */
    private record Claim(Optional<Digest> historyId, boolean isProven, boolean isOrdering) {}

    private final BootMachines site;
    private final BootstrapOracle oracle;
    private final int replicaId;
    private final ByteString token;
    private final GroupSize genesis;

    private final Map<Integer, ByteString> tokens = new TreeMap<>();

    /** Whether each voter of the genesis has confirmed the token, from the folder that it runs on now. */
    private final Map<Integer, Boolean> answers = new TreeMap<>();

    /** The last announcement of each linked peer. */
    private final Map<Integer, Claim> claims = new TreeMap<>();

    private boolean showsEarlierBoot;

    PeerFrames(BootMachines site, BootstrapOracle oracle, int replicaId, ByteString token) {
        this.site = site;
        this.oracle = oracle;
        this.replicaId = replicaId;
        this.token = token;
        this.genesis = oracle.voters().size();
    }

    void token(int peer, ByteString sent) {
        if (!tokens.getOrDefault(peer, sent).equals(sent)) {
            answers.remove(peer);
        }
        tokens.put(peer, sent);
    }

    void witness(int peer, LinkWitness answer) {
        ByteString first = answer.getFirstToken();
        if (peer < genesis.n()) {
            answers.put(peer, first.equals(token) && answer.getIsComplete());
            showsEarlierBoot |= !first.equals(token) && oracle.isTokenOf(replicaId, first);
        }
    }

    void announcement(int peer, LinkHistory frame) {
        Optional<Digest> historyId = frame.getHistory().size() == Digest.BYTES
                ? Optional.of(new Digest(frame.getHistory()))
                : Optional.empty();
        boolean isProven = historyId.isPresent()
                && BootstrapProof.decode(frame.getBootstrap())
                        .filter(proof -> oracle.proves(proof, historyId.get()))
                        .isPresent();
        claims.put(peer, new Claim(historyId, isProven, frame.getIsOrdering()));
    }

    void unlinked(int peer) {
        claims.remove(peer);
    }

    boolean hasSent(int peer, ByteString sent) {
        return sent.equals(tokens.get(peer));
    }

    boolean hasAnswered(int peer) {
        return answers.containsKey(peer);
    }

    boolean hasAnnounced(int peer) {
        return claims.containsKey(peer);
    }

    boolean showsEarlierBoot() {
        return showsEarlierBoot;
    }

    /** Whether Q-1 peers confirm the token. */
    boolean isConfirmed() {
        return answers.values().stream().filter(confirms -> confirms).count() >= genesis.quorum() - 1;
    }

    /** Whether too many peers have declined for Q-1 to confirm. */
    boolean isDenied() {
        return answers.values().stream().filter(confirms -> !confirms).count() > genesis.n() - genesis.quorum();
    }

    /**
     * Whether the bootstrap holds this folder's token, or f+1 founders confirm it from their folders of the bootstrap.
     */
    boolean vouches(SortedMap<Integer, ByteString> founders) {
        return founders.containsKey(replicaId)
                ? token.equals(founders.get(replicaId))
                : founders.entrySet().stream().filter(this::confirms).count() > genesis.f();
    }

    /** Whether {@link #vouches} could still come true without a peer changing its statements. */
    boolean mayVouch(SortedMap<Integer, ByteString> founders) {
        return founders.containsKey(replicaId)
                ? token.equals(founders.get(replicaId))
                : founders.entrySet().stream()
                                .filter(founder -> confirms(founder)
                                        || !hasAnswered(founder.getKey())
                                        || !tokens.containsKey(founder.getKey()))
                                .count()
                        > genesis.f();
    }

    private boolean confirms(Map.Entry<Integer, ByteString> founder) {
        return answers.getOrDefault(founder.getKey(), false) && hasSent(founder.getKey(), founder.getValue());
    }

    /** The histories that linked peers announce, with repeats. */
    List<Digest> histories() {
        return claims.values().stream()
                .flatMap(claim -> claim.historyId.stream())
                .toList();
    }

    /** Whether this peer is linked, and announces another history than this one. */
    boolean differs(int peer, Digest historyId) {
        Claim claim = claims.get(peer);
        return claim != null
                && claim.historyId.filter(other -> !other.equals(historyId)).isPresent();
    }

    /** The number of linked voters that announce this history. */
    long announcers(Digest historyId) {
        return claims.entrySet().stream()
                .filter(claim -> site.configuration().votes(claim.getKey())
                        && claim.getValue().historyId.equals(Optional.of(historyId)))
                .count();
    }

    boolean isProven(Digest historyId) {
        return claims.values().stream()
                .anyMatch(claim -> claim.isProven && claim.historyId.equals(Optional.of(historyId)));
    }

    /** Whether this peer is linked, and says that it orders in this history. */
    boolean ordersIn(int peer, Digest historyId) {
        Claim claim = claims.get(peer);
        return claim != null && claim.isOrdering && claim.historyId.equals(Optional.of(historyId));
    }
}
