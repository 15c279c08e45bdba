package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Status;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.untyped.Context;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.ReplicatedCell;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;

class BatchExecutorTest {
    private static final Identity ALICE = ServiceHarness.identity("alice");

    private final ServiceHarness harness = ServiceHarness.with(Notes.MOUNT, Censor.MOUNT, TimeKeeper.MOUNT);

    @Test
    void aRetryGetsTheCachedReplyAndActsOnce() {
        ByteString envelope = envelope(1, 1, "buy milk");
        List<Reply> first = harness.order(envelope);
        List<Reply> second = harness.order(envelope);
        assertEquals(first, second);
        assertEquals(
                "1",
                harness.execute(ServiceHarness.identity("bob"), Notes.TAG, text("count"))
                        .text());
    }

    @Test
    void anotherOperationUnderAUsedNumberIsAConflictAndNeverGetsTheCachedReply() {
        harness.order(envelope(1, 1, "buy milk"));
        assertTrue(harness.order(envelope(1, 1, "buy beer")).get(0).is(CoreStatus.CONFLICT));
    }

    @Test
    void belowTheRaisedFloorAnOperationIsExpired() {
        harness.order(envelope(1, 1, "buy milk"));
        harness.order(envelope(2, 2, "buy eggs"));
        assertTrue(harness.order(envelope(1, 1, "buy milk")).get(0).is(CoreStatus.EXPIRED));
    }

    @Test
    void anEnvelopeThatReachesBeyondTheWindowOfItsOwnFloorIsMalformed() {
        long last = Limits.WINDOW_OPERATIONS;
        assertEquals(List.of(), harness.order(envelope(last + 1, 1, "buy milk")));
        assertEquals(List.of(), harness.order(envelope(last, 1, "buy milk", "buy eggs")));
        assertTrue(harness.order(envelope(last, 1, "buy milk")).get(0).isDone());
        assertTrue(harness.order(envelope(last + 1, 2, "buy eggs")).get(0).isDone());
    }

    @Test
    void operationsAfterAFullAnswerAreAheadAndRunWhenResent() {
        int fit = Limits.ENVELOPE_RESULT_BYTES_MAX / Limits.RESULT_BYTES_MAX;
        List<Reply> replies = harness.order(envelope(1, 1, nCopies(fit + 2, "long")));
        assertTrue(replies.subList(0, fit).stream().allMatch(Reply::isDone));
        assertTrue(replies.subList(fit, fit + 2).stream().allMatch(reply -> reply.is(CoreStatus.AHEAD)));
        assertTrue(harness.order(envelope(fit + 1L, fit + 1L, "long", "long")).stream()
                .allMatch(Reply::isDone));
    }

    @Test
    void retriesOfALargeAnswerAreAheadBeyondHalfTheLimitOfABatch() {
        ByteString envelope = envelope(1, 1, nCopies(4, "long"));
        List<Reply> replies = harness.orderTogether(Collections.nCopies(20, envelope));
        int answered = 4 * (Limits.BATCH_ANSWER_BYTES_MAX / 2 / Limits.ENVELOPE_RESULT_BYTES_MAX);
        assertTrue(replies.subList(0, answered).stream().allMatch(Reply::isDone));
        assertTrue(replies.subList(answered, 80).stream().allMatch(reply -> reply.is(CoreStatus.AHEAD)));
    }

    /** Otherwise a few bytes of commands could fill the memory of all replicas. */
    @Test
    void publishedEventsCountTowardsTheAnswerLimitOfABatch() {
        int published = Limits.BATCH_ANSWER_BYTES_MAX / (2 * Limits.RESULT_BYTES_MAX);
        List<Reply> replies = harness.order(envelope(1, 1, nCopies(published + 1, "news")));
        assertTrue(replies.subList(0, published).stream().allMatch(Reply::isDone));
        assertTrue(replies.get(published).is(CoreStatus.AHEAD));
        assertTrue(harness.order(envelope(published + 1L, 1, "news")).get(0).isDone());
    }

    @Test
    void aServiceThatFailsWhenTimeAdvancesStopsNeitherTheClockNorOtherServices() {
        harness.expectingFailures().execute(ALICE, Notes.TAG, text("fail at 1000"));
        Reply reading = harness.advanceTo(1_000);
        assertTrue(reading.effective() && reading.is(CoreStatus.SERVICE_FAILED));
        assertEquals(1_000, harness.agreedTimeMicros());
        assertEquals("0", harness.execute(ALICE, Notes.TAG, text("time")).text());
        assertEquals(1_000, harness.service(TimeKeeper.class).heardMicros.get());
        harness.advanceTo(1_001);
        assertEquals("1001", harness.execute(ALICE, Notes.TAG, text("time")).text());
    }

    @Test
    void aForgedEnvelopeChangesNothingButIsPartOfTheChain() {
        ByteString envelope = envelope(1, 1, "buy milk");
        byte[] forged = envelope.toByteArray();
        forged[forged.length - 1] ^= 1;
        harness.order(ByteString.EMPTY); // The first batch records the release.
        var stateBefore = stateBesideTheChain();
        var headBefore = harness.chainHead();
        assertEquals(List.of(), harness.order(ByteString.copyFrom(forged)));
        assertEquals(stateBefore, stateBesideTheChain());
        assertNotEquals(headBefore, harness.chainHead());
    }

    /** The digests of all pages. Each batch leaves the fingerprint of its chain head, so that collection is left out. */
    private Map<String, List<Digest>> stateBesideTheChain() {
        Map<String, List<Digest>> digests = new TreeMap<>();
        harness.unwrap(BatchExecutor.class)
                .snapshot()
                .byCollection()
                .forEach((name, pages) ->
                        digests.put(name, pages.stream().map(Page::digest).toList()));
        digests.keySet().removeIf(name -> name.endsWith(BatchFingerprints.COLLECTION));
        return digests;
    }

    @Test
    void aRefusalAboveUndoesWhatTheServiceBelowHasDone() {
        var before = harness.stateRoots().get("notes");
        Reply reply = harness.execute(ALICE, Notes.TAG, text("something forbidden"));
        assertTrue(reply.is(Refusal.THE_CENSOR_OBJECTS));
        assertEquals(before, harness.stateRoots().get("notes"));
        assertEquals(List.of(), harness.events());
    }

    @Test
    void publishedEventsAreRecordedInOrder() {
        harness.execute(ALICE, Notes.TAG, text("buy milk"));
        harness.execute(ALICE, Notes.TAG, text("buy eggs"));
        assertEquals(
                List.of(text("buy milk"), text("buy eggs")),
                harness.events().stream().map(e -> e.payload()).toList());
    }

    @Test
    void anUnknownServiceIsRefused() {
        assertTrue(harness.execute(ALICE, 77, text("?")).is(CoreStatus.UNKNOWN_SERVICE));
    }

    @Test
    void onlyReplicasReportClocksAndTimeNeverGoesBack() {
        assertTrue(harness.execute(ALICE, CoreRequests.TAG, CoreCommands.clockReading(5))
                .is(CoreStatus.NOT_A_REPLICA));
        harness.advanceTo(1_000);
        assertEquals(1_000, harness.agreedTimeMicros());
        assertTrue(harness.advanceTo(999).isDone());
        assertEquals(1_000, harness.agreedTimeMicros());
    }

    /** Otherwise a leader could keep a reading of a wrong clock, and order it later. */
    @Test
    void aReadingThatWasOvertakenByALaterOneDoesNotCount() {
        Identity replica = ServiceHarness.identity("replica 0");
        EnvelopeSigner signer = new EnvelopeSigner(ServiceHarness.groupId(), replica);
        ByteString early = signer.sign(1, 1, List.of(reading(9_999)));
        ByteString late = signer.sign(2, 1, List.of(reading(1_000)));
        assertTrue(harness.order(late).get(0).isDone());
        assertTrue(harness.order(early).get(0).is(CoreStatus.STALE_CLOCK_READING));
        assertEquals(1_000, harness.agreedTimeMicros());
    }

    private static RequestedOperation reading(long micros) {
        return new RequestedOperation(CoreRequests.TAG, CoreCommands.clockReading(micros));
    }

    @Test
    void aRestoredCopyContinuesExactlyAsTheOriginal() {
        harness.execute(ALICE, Notes.TAG, text("buy milk"));
        harness.advanceTo(1_000);
        ServiceHarness copy = harness.restoredCopy();
        assertEquals(
                harness.execute(ALICE, Notes.TAG, text("buy eggs")), copy.execute(ALICE, Notes.TAG, text("buy eggs")));
        assertEquals(harness.stateRoots(), copy.stateRoots());
        assertEquals(harness.chainHead(), copy.chainHead());
    }

    @Test
    void servicesAboveSeeTimeAdvanceInTheSameCommand() {
        harness.advanceTo(5_000);
        assertFalse(harness.execute(ALICE, Notes.TAG, text("time")).text().isEmpty());
        assertEquals("5000", harness.execute(ALICE, Notes.TAG, text("time")).text());
    }

    private static ByteString envelope(long number, long floor, String... notes) {
        return new EnvelopeSigner(ServiceHarness.groupId(), ALICE)
                .sign(
                        number,
                        floor,
                        Stream.of(notes)
                                .map(note -> new RequestedOperation(Notes.TAG, text(note)))
                                .toList());
    }

    private static String[] nCopies(int count, String note) {
        return Collections.nCopies(count, note).toArray(String[]::new);
    }

    private static ByteString text(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private enum Refusal implements Status {
        THE_CENSOR_OBJECTS;

        @Override
        public int code() {
            return FIRST_SERVICE_CODE;
        }
    }

    private record NoteTaken(String text) {}

    /** Stores notes, broadcasts them, and publishes them. */
    private static final class Notes implements Service {
        static final int TAG = 7;
        private static final ByteString LONG = ByteString.copyFrom(new byte[Limits.RESULT_BYTES_MAX]);
        static final Mount MOUNT = Mounts.of(TAG, "notes", Notes::new);

        private final ReplicatedMap<Long, String> notes;
        private final ReplicatedCell<Long> totalLength;
        private final ReplicatedCell<Long> heardTime;

        Notes(StateSpace state) {
            notes = state.map("notes", Codec.LONG, Codec.STRING);
            totalLength = state.cell("length", Codec.LONG, 0L);
            heardTime = state.cell("time", Codec.LONG, 0L);
        }

        @Override
        public Reply apply(Ordered command, Context context) {
            String text = command.payload().toStringUtf8();
            if (text.equals("count")) {
                return Reply.done(Integer.toString(notes.size()));
            }
            if (text.equals("time")) {
                return Reply.done(heardTime.get().toString());
            }
            if (text.equals("long")) {
                return Reply.done(LONG);
            }
            if (text.equals("news")) {
                context.publish("news", LONG.concat(LONG));
                return Reply.DONE;
            }
            notes.put(command.sequence(), text);
            totalLength.set(totalLength.get() + text.length());
            context.publish("notes", command.payload());
            context.broadcast(new NoteTaken(text));
            return Reply.DONE;
        }

        @Override
        public void onTime(Ordered cause, Context context) {
            heardTime.set(cause.agreedTimeMicros());
            if (notes.view().containsValue("fail at " + cause.agreedTimeMicros())) {
                throw new IllegalStateException("a bug that every replica meets alike");
            }
        }
    }

    /** A service above that refuses some notes. */
    private static final class Censor {
        static final Mount MOUNT = Services.mount(8, "censor", Censor::new);

        Censor(Definition service) {
            service.on(
                    NoteTaken.class,
                    (note, call) -> call.require(!note.text().contains("forbidden"), Refusal.THE_CENSOR_OBJECTS));
        }
    }

    /** A service above that stores the time that it has heard last. */
    private record TimeKeeper(ReplicatedCell<Long> heardMicros) implements Service {
        static final Mount MOUNT =
                Mounts.of(29, "time-keeper", space -> new TimeKeeper(space.cell("time", Codec.LONG, 0L)));

        @Override
        public void onTime(Ordered cause, Context context) {
            heardMicros.set(cause.agreedTimeMicros());
        }

        @Override
        public Reply apply(Ordered command, Context context) {
            return Reply.DONE;
        }
    }
}
