package org.kingcobra.arbiter;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.kingcobra.arbiter.EvidenceVerifier.Conclusion;
import org.kingcobra.arbiter.wire.ContradictedReply;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.verify.OfflineVerifier;
import org.kingcobra.bft.verify.OfflineVerifier.AttestedBatch;

/**
 * Checks that a replica signed answers to a batch which f+1 others contradict, or nonsense, which needs no others. That proves a fault and no
 * malice: a service that is not deterministic does this to an honest replica.
 */
public final class ReplicaFaultVerifier implements EvidenceVerifier {
    public static final String KIND = "contradicted reply";

    private final ConfigurationChain chain;
    private final Ed25519 scheme;
    private final OfflineVerifier offline;

    /** For a group that was never reconfigured. The arbiters give it the later keys by {@link #knowing}. */
    public ReplicaFaultVerifier(Genesis genesis, Ed25519 scheme) {
        this(ConfigurationChain.of(genesis), scheme);
    }

    private ReplicaFaultVerifier(ConfigurationChain chain, Ed25519 scheme) {
        this.chain = chain;
        this.scheme = scheme;
        this.offline = new OfflineVerifier(chain, scheme);
    }

    @Override
    public ReplicaFaultVerifier knowing(ConfigurationChain configurations) {
        return configurations.groupId().equals(chain.groupId())
                ? new ReplicaFaultVerifier(configurations, scheme)
                : this;
    }

    /** Evidence for attaching to a problem report: the accused replica's signed reply, and those of f+1 others. */
    public static ByteString content(ByteString accused, List<ByteString> others) {
        return ContradictedReply.newBuilder()
                .setAccused(accused)
                .addAllOthers(others)
                .build()
                .toByteString();
    }

    @Override
    public int signaturesMax() {
        return chain.newest().size().n() + 1;
    }

    @Override
    public String kind() {
        return KIND;
    }

    @Override
    public Conclusion verify(ClientId accused, ByteString content) {
        try {
            return verify(accused, ContradictedReply.parseFrom(content));
        } catch (InvalidProtocolBufferException e) {
            return Conclusion.NOTHING;
        }
    }

    /** What the accused signed is genuine evidence, also where it proves nothing to somebody who was not there. */
    private Conclusion verify(ClientId accused, ContradictedReply evidence) {
        Configuration keys = chain.lastWith(accused).orElse(chain.newest());
        int seat = keys.seatOf(accused);
        ByteString reply = evidence.getAccused();
        if (evidence.getOthersCount() == 0
                && offline.under(keys).signerOfNonsense(reply).equals(Optional.of(seat))) {
            return Conclusion.fault(Subject.of("replica", seat + " signed nonsense"));
        }
        Optional<AttestedBatch> answer = offline.under(keys).reply(reply).filter(signed -> signed.replica() == seat);
        if (answer.isEmpty()) {
            return Conclusion.NOTHING;
        }
        String where = answer.get().replica() + " at sequence " + answer.get().sequence();
        return isContradicted(answer.get(), evidence.getOthersList())
                ? Conclusion.fault(Subject.of("replica", where))
                : Conclusion.UNPROVEN;
    }

    /** Whether f+1 present voters agree on another root for the same batch. Retired keys may have leaked. */
    private boolean isContradicted(AttestedBatch answer, List<ByteString> others) {
        Configuration now = chain.newest();
        if (others.size() > now.size().n()) {
            return false; // each is a signature to verify, and no group has so many others
        }
        Set<Integer> contradicting = new TreeSet<>();
        Set<Digest> truths = new TreeSet<>();
        for (ByteString signed : others) {
            Optional<AttestedBatch> other = offline.under(now)
                    .reply(signed)
                    .filter(batch -> !batch.isRecalled() && now.votes(batch.replica()) && contradict(answer, batch));
            other.ifPresent(batch -> {
                contradicting.add(batch.replica());
                truths.add(batch.root());
            });
        }
        return truths.size() == 1 && contradicting.size() >= now.size().oneCorrect();
    }

    /**
     * Two roots over all that one batch answered. Two different answers alone contradict nothing: a client can have one envelope,
     * or two under one number, answered twice in a batch, once with what it came to and once with a refusal, and every honest
     * replica signs both.
     */
    private static boolean contradict(AttestedBatch one, AttestedBatch other) {
        return one.history().equals(other.history())
                && one.sequence() == other.sequence()
                && !one.root().equals(other.root());
    }
}
