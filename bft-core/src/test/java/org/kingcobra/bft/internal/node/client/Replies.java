package org.kingcobra.bft.internal.node.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.BatchReplies;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.request.SignedReplies.Verified;
import org.kingcobra.bft.internal.util.wire.Attestation;
import org.kingcobra.bft.internal.util.wire.EnvelopeReply;
import org.kingcobra.bft.internal.util.wire.Leaf;
import org.kingcobra.bft.internal.util.wire.OperationResult;
import org.kingcobra.bft.internal.util.wire.PublishedEvent;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;

/** Builds true and false signed replies of four replicas. */
public final class Replies {
    public static final List<Identity> REPLICAS = IntStream.range(0, 4)
            .mapToObj(replicaId -> Identities.wellKnown("replica " + replicaId))
            .toList();
    public static final Genesis GENESIS = new Genesis(
            ByteString.copyFrom(new byte[Genesis.NONCE_BYTES]),
            REPLICAS.stream().map(Identity::id).toList());

    private Replies() {}

    /** A replica's signed claim that a batch has produced these leaves. */
    public static SignedReply signed(int replica, long sequence, ByteString... leaves) {
        return signed(replica, sequence, 0, leaves);
    }

    /** As {@link #signed(int, long, ByteString...)}, one of the leaves. */
    public static SignedReply signed(int replica, long sequence, int leaf, ByteString... leaves) {
        List<BatchOutcome.Answer> answers = List.of(leaves).stream()
                .map(each -> new BatchOutcome.Answer(Optional.empty(), Optional.empty(), each))
                .toList();
        return signed(replica, sequence, leaf, answers);
    }

    /** A replica's signed claim that a batch has executed this envelope, as a receipt needs it. */
    static SignedReply executed(int replica, long sequence, ByteString envelope, ByteString leaf) {
        ByteString request = Digest.of(envelope).bytes();
        return signed(
                replica,
                sequence,
                0,
                List.of(new BatchOutcome.Answer(Optional.empty(), Optional.empty(), leaf, request, 1)));
    }

    private static SignedReply signed(int replica, long sequence, int leaf, List<BatchOutcome.Answer> answers) {
        Digest head = Digest.hasher().add(sequence).digest();
        BatchOutcome execution =
                new BatchOutcome(sequence, head, answers, BatchOutcome.tree(GENESIS.groupId(), sequence, answers));
        ByteString attestation = BatchReplies.attestation(GENESIS, replica, execution);
        return BatchReplies.reply(execution, leaf, attestation, SignedReplies.sign(REPLICAS.get(replica), attestation));
    }

    public static SignedReply forged(int replica, long sequence, ByteString... leaves) {
        SignedReply genuine = signed(replica, sequence, leaves);
        byte[] signature = genuine.getSignature().toByteArray();
        signature[3] ^= 1;
        return genuine.toBuilder().setSignature(ByteString.copyFrom(signature)).build();
    }

    public static ByteString reply(ClientId client, long firstOperation, String... results) {
        return reply(client, firstOperation, Stream.of(results).map(Reply::done).toArray(Reply[]::new));
    }

    public static ByteString reply(ClientId client, long firstOperation, Reply... results) {
        EnvelopeReply.Builder reply =
                EnvelopeReply.newBuilder().setClient(client.key()).setFirstOperation(firstOperation);
        for (Reply result : results) {
            reply.addResults(OperationResult.newBuilder()
                    .setEffective(result.effective())
                    .setStatus(result.status())
                    .setResult(result.result()));
        }
        return Leaf.newBuilder().setReply(reply).build().toByteString();
    }

    public static ByteString event(String topic, String payload) {
        PublishedEvent event = PublishedEvent.newBuilder()
                .setTopic(topic)
                .setPayload(ByteString.copyFromUtf8(payload))
                .build();
        return Leaf.newBuilder().setEvent(event).build().toByteString();
    }

    /** The sequence that an answer claims. */
    public static long sequence(SignedReply reply) {
        try {
            return Attestation.parseFrom(reply.getAttestation()).getSequence();
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError("a replica's own attestation must parse", e);
        }
    }

    public static Decoded<Verified> verify(SignedReply reply) {
        return SignedReplies.verify(
                reply, GENESIS.groupId(), Configuration.first(GENESIS.replicas()), Ed25519.fastest());
    }
}
