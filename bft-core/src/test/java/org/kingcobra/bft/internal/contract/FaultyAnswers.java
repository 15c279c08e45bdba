package org.kingcobra.bft.internal.contract;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.runtime.Links;
import org.kingcobra.bft.internal.util.wire.Attestation;
import org.kingcobra.bft.internal.util.wire.SignedReply;

/** Makes replicas sign false answers. */
public interface FaultyAnswers {
    /** The leaf that a replica signs in place of the true one. */
    ByteString falsify(int replica, ByteString leaf);

    /** The sequence that it signs in place of the true one. */
    default long claimedSequence(int replica, long sequence) {
        return sequence;
    }

    /** Wraps the links of a {@link ContractGroup} with these faults. */
    static UnaryOperator<Links> links(FaultyAnswers answers) {
        return direct -> new Links() {
            @Override
            public void send(int from, int to, Topic topic, ByteString message) {
                direct.send(from, to, topic, message);
            }

            @Override
            public void request(int to, ByteString envelope) {
                direct.request(to, envelope);
            }

            @Override
            public void answer(int from, SignedReply reply, Consumer<SignedReply> client) {
                direct.answer(from, answers.sign(from, reply), client);
            }
        };
    }

    private SignedReply sign(int replica, SignedReply honest) {
        ByteString leaf = falsify(replica, honest.getLeaf());
        try {
            Attestation truth = Attestation.parseFrom(honest.getAttestation());
            long sequence = claimedSequence(replica, truth.getSequence());
            if (leaf.equals(honest.getLeaf()) && sequence == truth.getSequence()) {
                return honest;
            }
            return SignedReplies.alone(
                    ContractGroup.replica(replica), truth.toBuilder().setSequence(sequence), leaf);
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError("the replica's own attestation must parse", e);
        }
    }
}
