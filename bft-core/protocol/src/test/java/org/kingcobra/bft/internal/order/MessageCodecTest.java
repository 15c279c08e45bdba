package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.order.TestReplica.ONE;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.LogRecordCodec;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Message.SignedStopData;
import org.kingcobra.bft.internal.message.MessageBodyId;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.Roster;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.StopDataBody;
import org.kingcobra.bft.internal.wire.CertificateProto;
import org.kingcobra.bft.internal.wire.OrderMessage;
import org.kingcobra.bft.internal.wire.SlotProto;
import org.kingcobra.bft.internal.wire.VoteProto;
import org.kingcobra.bft.model.Digest;

class MessageCodecTest {
    private static final Certificate DECISION = TestReplica.certificate(SignedKind.ACCEPT, 1, 2, ONE);
    private static final StopDataBody BODY = new StopDataBody(
            Optional.of(TestReplica.checkpoint(4, ONE.digest())),
            List.of(TestReplica.certificate(SignedKind.ACCEPT, 0, 5, ONE)),
            List.of(TestReplica.certificate(SignedKind.WRITE, 0, 6, ONE)));

    static Stream<Message> messages() {
        SignedStopData data = TestReplica.stopData(2, 3, BODY);
        return Stream.of(
                TestReplica.propose(1, 2, ONE),
                TestReplica.propose(1, 2, ONE).inlineUpTo(0),
                TestReplica.voteMessage(3, SignedKind.WRITE, 1, 2, ONE),
                TestReplica.stop(2, 5),
                new Message.StopData(data),
                TestReplica.sync(new Slot(0, 3, 0), List.of(data, TestReplica.stopData(1, 3, BODY))),
                new Message.Checkpoint(TestReplica.vote(1, SignedKind.CHECKPOINT, new Slot(0, 0, 4), ONE.digest())),
                new Message.Status(1, 2, true, 3, 4, 5, 6, 7, true),
                new Message.Ping(7),
                new Message.Pong(),
                new Message.Probe(-7),
                new Message.Echo(7, 9),
                new Message.Have(MessageBodyId.decisions(2, 3), 100),
                new Message.Want(new MessageBodyId(MessageBodyId.Kind.FOUND_BATCH, 2, TestReplica.ONE.digest())),
                new Message.Suspect(1, 2),
                new Message.Forward(ByteString.copyFromUtf8("envelope")),
                new Message.FetchBatch(7, ONE.digest()),
                new Message.FoundBatch(7, ONE),
                new Message.Decided(DECISION, ONE),
                new Message.StableCheckpoint(TestReplica.checkpoint(4, ONE.digest())));
    }

    static Stream<LogRecord> records() {
        return Stream.of(
                new LogRecord.Wrote(TestReplica.vote(1, SignedKind.WRITE, 0, 1, ONE), ONE),
                new LogRecord.Accepted(
                        TestReplica.vote(1, SignedKind.ACCEPT, 0, 1, ONE),
                        TestReplica.certificate(SignedKind.WRITE, 0, 1, ONE)),
                new LogRecord.Stopped(TestReplica.stop(1, 2).vote()),
                new LogRecord.Led(new Slot(0, 1, 0)),
                new LogRecord.Entered(new Slot(0, 1, 0)),
                new LogRecord.Executed(1, Digest.ZERO, ONE.digest(), 640, List.of(-7L, 9L)),
                new LogRecord.Decided(DECISION, ONE),
                new LogRecord.Decided(DECISION, Optional.empty()));
    }

    @ParameterizedTest
    @MethodSource("messages")
    void everyMessageSurvivesEncodingAndDecoding(Message message) {
        assertEquals(Optional.of(message), MessageCodec.decode(MessageCodec.encode(message)));
    }

    /** The handlers and encoders are chains of {@code instanceof}, which the compiler does not check for missing cases. */
    @Test
    void theSamplesCoverEveryKindOfMessageAndLogRecord() {
        assertEquals(
                Set.of(Message.class.getPermittedSubclasses()),
                messages().map(Object::getClass).collect(Collectors.toSet()));
        assertEquals(
                Set.of(LogRecord.class.getPermittedSubclasses()),
                records().map(Object::getClass).collect(Collectors.toSet()));
    }

    @ParameterizedTest
    @MethodSource("messages")
    void everyMessageHasAHandler(Message message) {
        assertDoesNotThrow(() -> TestReplica.of(1).receive(2, message));
    }

    @Test
    void everyEventHasAHandler() {
        List<Event> events = List.of(
                new Event.Received(0, new Message.Decided(TestReplica.certificate(SignedKind.ACCEPT, 0, 1, ONE), ONE)),
                new Event.Executed(1, Optional.empty(), List.of()),
                new Event.Restored(TestReplica.checkpoint(4, ONE.digest()), Roster.genesis(4), Optional.empty()),
                new Event.Deferred(8),
                new Event.Reached(12, ONE.digest()),
                new Event.UpToDate(),
                new Event.Unlinked(2),
                new Event.Linked(2),
                new Event.HandOver(),
                new Event.Settled(),
                new Event.Tick());
        assertEquals(
                Set.of(Event.class.getPermittedSubclasses()),
                events.stream().map(Object::getClass).collect(Collectors.toSet()));
        OrderingReplica replica = TestReplica.of(1).replica;
        events.forEach(event -> assertDoesNotThrow(() -> replica.step(event, 1), event::toString));
    }

    @ParameterizedTest
    @MethodSource("records")
    void everyLogRecordSurvivesEncodingAndDecoding(LogRecord entry) {
        assertEquals(Optional.of(entry), LogRecordCodec.decode(LogRecordCodec.encode(entry)));
    }

    @Test
    void aDigestIsWrittenOnlyIfItIsNotTheBatchs() {
        Message mismatch = new Message.Propose(TestReplica.propose(1, 2, ONE).vote(), TestReplica.TWO);
        ByteString written = MessageCodec.encode(mismatch);
        ByteString implied = MessageCodec.encode(TestReplica.propose(1, 2, TestReplica.TWO));

        assertEquals(Optional.of(mismatch), MessageCodec.decode(written));
        assertTrue(written.size() - implied.size() >= 34);
    }

    /** A STOPDATA stays in the SYNC of its regency, which every replica keeps and relays. */
    @Test
    void aStopDataWithUnknownFieldsIsRefused() {
        ByteString padding = UnknownFieldSet.newBuilder()
                .addField(99, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
                .build()
                .toByteString();
        assertEquals(
                Optional.empty(),
                MessageCodec.decodeStopData(MessageCodec.encode(BODY).concat(padding)));
    }

    @Test
    void aStopDataBodySurvivesEncodingAndDecoding() {
        assertEquals(Optional.of(BODY), MessageCodec.decodeStopData(MessageCodec.encode(BODY)));
        assertEquals(
                Optional.of(TestReplica.emptyStopData()),
                MessageCodec.decodeStopData(MessageCodec.encode(TestReplica.emptyStopData())));
    }

    @Test
    void onlyRequestsAndProbesAreOpenToAnAmnesiacReplica() {
        List<String> questions = messages()
                .filter(Message::isFetch)
                .map(message -> message.getClass().getSimpleName())
                .toList();
        assertEquals(List.of("Status", "Probe", "Echo", "Want", "FetchBatch"), questions);
    }

    @Test
    void malformedBytesDecodeToNothing() {
        ByteString noise = ByteString.copyFromUtf8("\u0007noise");
        assertEquals(Optional.empty(), MessageCodec.decode(noise));
        assertEquals(Optional.empty(), MessageCodec.decode(ByteString.EMPTY));
        assertEquals(Optional.empty(), MessageCodec.decodeStopData(noise));
        assertEquals(Optional.empty(), LogRecordCodec.decode(noise));
        assertEquals(Optional.empty(), LogRecordCodec.decode(ByteString.EMPTY));
    }

    @Test
    void aVoteWithAnInvalidKindDigestOrSlotDecodesToNothing() throws InvalidProtocolBufferException {
        Message vote = new Message.VoteMessage(TestReplica.vote(1, SignedKind.WRITE, 1, 2, ONE));
        VoteProto good = OrderMessage.parseFrom(MessageCodec.encode(vote)).getCast();
        SlotProto slot = good.getSlot();
        assertTrue(reads(good));
        assertFalse(reads(good.toBuilder().setKind(0).build()));
        assertTrue(reads(good.toBuilder().setKind(7).build()));
        assertFalse(reads(good.toBuilder().setKind(8).build()));
        assertFalse(reads(good.toBuilder().setDigest(ByteString.EMPTY).build()));
        assertFalse(reads(at(good, slot.toBuilder().setMembership(-1))));
        assertFalse(reads(at(good, slot.toBuilder().setRegency(-1))));
        assertFalse(reads(at(good, slot.toBuilder().setSequence(-1))));
        assertTrue(reads(at(good, SlotProto.newBuilder())));
    }

    private static VoteProto at(VoteProto vote, SlotProto.Builder slot) {
        return vote.toBuilder().setSlot(slot).build();
    }

    private static boolean reads(VoteProto vote) {
        return MessageCodec.decode(
                        OrderMessage.newBuilder().setCast(vote).build().toByteString())
                .isPresent();
    }

    @Test
    void aCertificateNamesEachReplicaOnceWithOneSignature() {
        CertificateProto good = MessageCodec.encode(DECISION);
        assertEquals(Optional.of(DECISION), MessageCodec.decodeCertificate(good));
        assertEquals(
                Optional.empty(),
                MessageCodec.decodeCertificate(good.toBuilder().addReplicas(1).build()));
        assertEquals(
                Optional.empty(),
                MessageCodec.decodeCertificate(good.toBuilder()
                        .addReplicas(2)
                        .addSignatures(ByteString.EMPTY)
                        .build()));
        ByteString inside = MessageCodec.encode(BODY);
        assertTrue(MessageCodec.decodeStopData(inside).isPresent());
    }

    @Test
    void onlyAQuorumOfTheMembershipAndOfTheKindProvesAnything() {
        Slot slot = new Slot(0, 1, 2);
        assertTrue(DECISION.isValid(TestReplica.MEMBERSHIP, SignedKind.ACCEPT));
        assertFalse(DECISION.isValid(TestReplica.MEMBERSHIP, SignedKind.WRITE));
        assertFalse(DECISION.isValid(TestReplica.MEMBERSHIP.numbered(1), SignedKind.ACCEPT));
        assertFalse(TestReplica.certificate(SignedKind.ACCEPT, slot, ONE.digest(), 0, 1)
                .isValid(TestReplica.MEMBERSHIP, SignedKind.ACCEPT));
        TreeMap<Integer, ByteString> swapped = new TreeMap<>(DECISION.signatures());
        swapped.put(1, swapped.remove(0));
        assertFalse(new Certificate(SignedKind.ACCEPT, slot, ONE.digest(), swapped)
                .isValid(TestReplica.MEMBERSHIP, SignedKind.ACCEPT));
        TreeMap<Integer, ByteString> outsider = new TreeMap<>(DECISION.signatures());
        outsider.put(4, outsider.get(0));
        outsider.put(-1, outsider.get(0));
        assertFalse(new Certificate(SignedKind.ACCEPT, slot, ONE.digest(), outsider)
                .isValid(TestReplica.MEMBERSHIP, SignedKind.ACCEPT));
    }

    @Test
    void aBatchIsIdentifiedByItsBytes() {
        assertEquals(ONE, Batch.of(ONE.envelopes()));
        assertEquals(ONE.hashCode(), Batch.of(ONE.envelopes()).hashCode());
        assertFalse(ONE.equals(TestReplica.TWO));
        assertFalse(ONE.equals((Object) "one"));
        assertFalse(TestReplica.batch("ab", "c")
                .digest()
                .equals(TestReplica.batch("a", "bc").digest()));
        assertEquals("batch " + ONE.digest() + " of 1", ONE.toString());
        assertEquals(Digest.hasher().add(0).digest(), Batch.EMPTY.digest());
    }
}
