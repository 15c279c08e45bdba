package org.kingcobra.bft.internal.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnknownFieldSet;
import java.lang.management.ManagementFactory;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.node.client.EnvelopeAnswer;
import org.kingcobra.bft.internal.node.client.ReplicaNotice;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.util.wire.EnvelopeReply;
import org.kingcobra.bft.internal.util.wire.Leaf;
import org.kingcobra.bft.internal.util.wire.OperationResult;
import org.kingcobra.bft.internal.wire.BatchProto;
import org.kingcobra.bft.internal.wire.EnvelopeBody;
import org.kingcobra.bft.internal.wire.FoundBatchProto;
import org.kingcobra.bft.internal.wire.Operation;
import org.kingcobra.bft.internal.wire.OrderMessage;
import org.kingcobra.bft.internal.wire.SignedEnvelope;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.bft.model.Identity;

/** A message must not cost its receiver much more memory than what the receiver counts for it. */
class InflatedMessagesTest {
    private static final int FIELDS = 500_000;
    private static final Batch ONE = Batch.of(List.of(ByteString.copyFromUtf8("one")));
    private static final Identity VOTER = Identities.wellKnown("replica 0");
    private static final Membership MEMBERSHIP = new Membership(Digest.ZERO, 0, List.of(VOTER.id()), Ed25519.fastest());
    private static final ByteString VOTE = MessageCodec.encode(
            new Message.VoteMessage(MEMBERSHIP.sign(0, VOTER, SignedKind.WRITE, new Slot(0, 0, 1), ONE.digest())));

    /** A decoded vote is a slice of its message, so it would keep the padding in memory. */
    @Test
    void paddingIsRefused() {
        ByteString unknown = UnknownFieldSet.newBuilder()
                .mergeLengthDelimitedField(999, VOTE)
                .build()
                .toByteString();
        ByteString otherCase = MessageCodec.encode(new Message.Forward(VOTE));

        assertTrue(MessageCodec.decode(VOTE).isPresent());
        for (ByteString padding : List.of(unknown, otherCase, VOTE, VOTE.concat(otherCase))) {
            assertEquals(Optional.empty(), MessageCodec.decode(padding.concat(VOTE)));
        }
    }

    @Test
    void aCertificateWithMoreSignersThanAnyGroupHasIsRefused() {
        TreeMap<Integer, ByteString> signatures = new TreeMap<>();
        IntStream.rangeClosed(0, GroupSize.MAX_REPLICAS)
                .forEach(replicaId -> signatures.put(replicaId, ByteString.EMPTY));
        Certificate padded = new Certificate(SignedKind.ACCEPT, new Slot(0, 0, 1), ONE.digest(), signatures);

        assertFalse(MessageCodec.decode(MessageCodec.encode(new Message.Decided(padded, ONE)))
                .isPresent());
    }

    @Test
    void aBatchOfEmptyEnvelopesIsRefusedUnread() {
        BatchProto.Builder batch =
                BatchProto.newBuilder().addAllEnvelopes(Collections.nCopies(FIELDS, ByteString.EMPTY));
        assertRefusedUnread(
                OrderMessage.newBuilder()
                        .setFoundBatch(FoundBatchProto.newBuilder().setBatch(batch)),
                MessageCodec::decode);
    }

    @Test
    void anEnvelopeOfEmptyOperationsIsRefusedUnread() {
        EnvelopeBody body = EnvelopeBody.newBuilder()
                .addAllOperations(Collections.nCopies(FIELDS, Operation.getDefaultInstance()))
                .build();
        SignedEnvelope.Builder envelope = SignedEnvelope.newBuilder().setBody(body.toByteString());
        EnvelopeCheck check = new EnvelopeCheck(Digest.ZERO, Ed25519.fastest());

        assertRefusedUnread(envelope, bytes -> check.check(bytes).toOptional());
        assertRefusedUnread(envelope, bytes -> ReplicaNotice.Busy.of(bytes, "full"));
    }

    @Test
    void anAnswerOfEmptyResultsIsRefusedUnread() {
        EnvelopeReply.Builder reply = EnvelopeReply.newBuilder()
                .addAllResults(Collections.nCopies(FIELDS, OperationResult.getDefaultInstance()));
        assertRefusedUnread(Leaf.newBuilder().setReply(reply), EnvelopeAnswer::parse);
    }

    private static void assertRefusedUnread(MessageLite.Builder message, Function<ByteString, Optional<?>> decoder) {
        ByteString bytes = message.build().toByteString();
        var _ = decoder.apply(bytes); // Loads the classes.
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        boolean isDecoded = decoder.apply(bytes).isPresent();
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;

        assertTrue(allocated < bytes.size(), allocated + " bytes allocated for " + bytes.size());
        assertFalse(isDecoded);
    }
}
