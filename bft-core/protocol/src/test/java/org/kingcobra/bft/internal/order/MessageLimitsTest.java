package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.MessageLimits;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.StopDataBody;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.wire.CertificateProto;
import org.kingcobra.bft.internal.wire.OrderMessage;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.GroupSize;

/** The largest messages of a correct replica pass, and those with more parts or bytes are not even parsed. */
class MessageLimitsTest {
    private static final int ENVELOPES = 1_024;
    private static final int BATCH_BYTES = 1 << 20;
    private static final OrderSettings SETTINGS =
            OrderSettings.DEFAULT.withWindow(1, 1).withBatchesUpTo(ENVELOPES, BATCH_BYTES);
    private static final MessageLimits LIMITS = SETTINGS.messageLimits();

    private static final Slot FAR = new Slot(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);
    private static final Vote VOTE = new Vote(SignedKind.SYNC, FAR, Digest.ZERO, GroupSize.MAX_REPLICAS - 1, zeros(64));
    private static final Certificate OF_ALL = new Certificate(
            SignedKind.ACCEPT,
            FAR,
            Digest.ZERO,
            ImmutableSortedMap.copyOf(Maps.toMap(
                    IntStream.range(0, GroupSize.MAX_REPLICAS).boxed().toList(), id -> zeros(64))));

    private static ByteString zeros(int bytes) {
        return ByteString.copyFrom(new byte[bytes]);
    }

    private static Batch batch(int envelopes, int bytesOfEach) {
        return Batch.of(Collections.nCopies(envelopes, zeros(bytesOfEach)));
    }

    private static boolean admits(Message message) {
        return LIMITS.admits(MessageCodec.encode(message));
    }

    @Test
    void theLargestMessagesOfTheLargestGroupAreAdmitted() {
        Message.SignedStopData stopData = new Message.SignedStopData(
                VOTE,
                MessageCodec.encode(new StopDataBody(
                        Optional.of(OF_ALL),
                        Collections.nCopies(SETTINGS.window(), OF_ALL),
                        Collections.nCopies(2 * (int) SETTINGS.logLength(), OF_ALL))));
        for (Message message : List.of(
                new Message.Propose(VOTE, batch(ENVELOPES, BATCH_BYTES / ENVELOPES)),
                new Message.ProposeDigests(VOTE, Collections.nCopies(ENVELOPES, Digest.ZERO)),
                new Message.FoundBatch(Long.MAX_VALUE, batch(1, BATCH_BYTES)),
                new Message.Decided(OF_ALL, batch(ENVELOPES, BATCH_BYTES / ENVELOPES)),
                new Message.Forward(zeros(BATCH_BYTES)),
                new Message.StopData(stopData),
                new Message.Sync(VOTE, Collections.nCopies(GroupSize.MAX_REPLICAS, stopData)),
                new Message.StableCheckpoint(OF_ALL),
                new Message.VoteMessage(VOTE),
                new Message.Ping(0))) {
            assertTrue(admits(message), message.getClass().getSimpleName());
        }
    }

    @Test
    void aMessageWithTooManyPartsOrBytesForItsKindIsRefused() {
        Batch many = batch(2 * ENVELOPES, 0);
        for (Message message : List.of(
                new Message.Propose(VOTE, many),
                new Message.FoundBatch(1, many),
                new Message.Decided(OF_ALL, many),
                new Message.FoundBatch(1, batch(2, BATCH_BYTES)),
                new Message.ProposeDigests(VOTE, many.digests()),
                new Message.Forward(zeros(2 * BATCH_BYTES)),
                new Message.StopData(new Message.SignedStopData(VOTE, zeros(BATCH_BYTES))),
                new Message.Sync(VOTE, Collections.nCopies(1_000, new Message.SignedStopData(VOTE, zeros(0)))),
                new Message.Stop(new Vote(SignedKind.STOP, FAR, Digest.ZERO, 0, zeros(10_000))))) {
            assertFalse(admits(message), message.getClass().getSimpleName());
        }
    }

    @Test
    void packedNumbersAndASecondKindCountAsParts() {
        assertFalse(LIMITS.admits(OrderMessage.newBuilder()
                .setStableCheckpoint(CertificateProto.newBuilder().addAllReplicas(Collections.nCopies(1_000, 1)))
                .build()
                .toByteString()));
        assertFalse(LIMITS.admits(MessageCodec.encode(new Message.Forward(zeros(1)))
                .concat(MessageCodec.encode(new Message.FoundBatch(1, batch(ENVELOPES, 0))))));
    }
}
