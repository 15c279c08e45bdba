package org.kingcobra.bft.internal.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.ReadResponse;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Digest;

/** The effects of one replica of four when it lags, diverges, or has a lost or full disk. */
class ReplicaNodeTest {
    private static final long SECOND_MICROS = 1_000_000;

    private final InMemoryGroup group = new InMemoryGroup(4);
    private final InMemoryGroup.Node fourth = group.replica(3);

    private void startAll() {
        for (int number = 0; number < 4; number++) {
            group.replica(number).start(Durability.DURABLE);
        }
    }

    private void assertAllAreEqual() {
        for (int number = 1; number < 4; number++) {
            assertEquals(group.replica(0).chainHead(), group.replica(number).chainHead(), "replica " + number);
        }
    }

    @Test
    void fourReplicasOrderAndCheckpoint() {
        startAll();
        group.ask(9);
        assertEquals(9, group.replica(0).sequence());
        assertAllAreEqual();
        assertFalse(fourth.node().isLaterIncarnation());
        assertTrue(fourth.node().toString().contains("stable 8"), fourth.node()::toString);
        assertEquals(9, read(fourth.node()).orElseThrow().mark().executed());
    }

    @Test
    void aReplicaIsADurableMemberAlthoughItsNewestRecordsAreNotOnDisk() {
        startAll();
        group.ask(1);
        assertFalse(fourth.node().isAtRest());
        assertTrue(fourth.node().isDurableMember());
    }

    @Test
    void aLongAbsentReplicaFetchesAStateAndNotTheWholeHistory() {
        startAll();
        fourth.isCutOff = true;
        group.ask(30);
        fourth.isCutOff = false;
        group.pass(SECOND_MICROS);
        assertAllAreEqual();
        assertTrue(fourth.restored.contains(28L), fourth.restored::toString);
        assertTrue(fourth.executed.size() < 10, fourth.executed::toString);
    }

    /**
     * The log lacks the decisions that led to that state. By signing a later checkpoint, the replica would vouch for
     * decisions that a crash can erase.
     */
    @Test
    void aReplicaWaitsUntilAFetchedStateFitsOnItsDisk() {
        startAll();
        fourth.isCutOff = true;
        group.ask(30);
        fourth.disk.setFreeBytes(0);
        fourth.isCutOff = false;
        group.pass(SECOND_MICROS);
        assertTrue(fourth.restored.contains(28L), fourth.restored::toString);
        assertTrue(fourth.node().order().isEmpty());
        fourth.disk.setFreeBytes(Long.MAX_VALUE);
        group.pass(SECOND_MICROS);
        fourth.isCutOff = true;
        fourth.crash(0);
        fourth.start(Durability.DURABLE);
        assertEquals(30, fourth.sequence());
    }

    @Test
    void aMiscountingReplicaIsDivergedUntilItHasTheCertifiedState() {
        startAll();
        fourth.miscounts = true;
        group.ask(3);
        fourth.miscounts = false;
        group.ask(1);
        assertEquals(List.of(4L), fourth.diverged);
        group.pass(SECOND_MICROS);
        assertEquals(List.of(4L), fourth.restored);
        group.ask(5);
        assertAllAreEqual();
        assertEquals(List.of(4L), fourth.diverged);
    }

    @Test
    void anAmnesiacReplicaVotesOnlyFromTheNextMembershipOn() {
        startAll();
        group.ask(9);
        fourth.crash(0);
        fourth.disk.files().forEach(fourth.disk::delete);
        fourth.sent.clear();
        fourth.start(Durability.DURABLE);
        assertTrue(fourth.node().isLaterIncarnation());
        assertEquals(Optional.empty(), read(fourth.node()));
        group.pass(SECOND_MICROS);
        assertTrue(fourth.rejoins > 0);
        assertTrue(fourth.node().takesPart());
        group.ask(5);
        assertAllAreEqual();
        assertTrue(votedMemberships().allMatch(membership -> membership == 1));
        assertTrue(votedMemberships().findAny().isPresent());
    }

    private LongStream votedMemberships() {
        return fourth.sent.stream()
                .filter(Message.VoteMessage.class::isInstance)
                .mapToLong(cast -> ((Message.VoteMessage) cast).vote().slot().membership());
    }

    /**
     * The replica ran for a while as another incarnation, without its log. The log is intact, but its incarnation has
     * left the roster.
     */
    @Test
    void aReplicaThatResumesAReplacedIncarnationAsksToRejoin() {
        startAll();
        group.ask(9);
        fourth.crash(0);
        fourth.start(Durability.MEMORY);
        group.pass(SECOND_MICROS);
        assertTrue(fourth.node().isLaterIncarnation() && fourth.node().takesPart());
        group.ask(2);
        fourth.crash(0);
        fourth.rejoins = 0;
        fourth.start(Durability.DURABLE);
        assertFalse(fourth.node().isLaterIncarnation());
        group.ask(InMemoryGroup.SETTINGS.checkpointInterval());
        group.pass(SECOND_MICROS);
        assertTrue(fourth.rejoins > 0);
        assertTrue(fourth.node().takesPart(), fourth.node()::toString);
        group.ask(3);
        assertAllAreEqual();
    }

    @Test
    void aFullDiskStopsEverythingButTheNextTry() {
        startAll();
        group.ask(2);
        fourth.disk.setFreeBytes(0);
        group.ask(3);
        assertEquals(2, fourth.sequence());
        long retry = fourth.node().nextWakeMicros();
        assertTrue(retry <= group.nowMicros() + SECOND_MICROS, "it tries again soon");
        fourth.sent.clear();
        fourth.node().receive(0, new Message.FetchBatch(1, Digest.ZERO), group.nowMicros());
        fourth.node().receive(0, new TransferMessage.AskCheckpoint(), group.nowMicros());
        fourth.node().submit(ByteString.EMPTY, group.nowMicros());
        group.pass(SECOND_MICROS);
        assertTrue(fourth.sent.removeIf(
                sent -> sent instanceof Message.Echo echo && echo.syncMicros() == Message.Echo.PAUSED));
        assertEquals(List.of(), fourth.sent);
        fourth.disk.setFreeBytes(Long.MAX_VALUE);
        group.pass(SECOND_MICROS);
        group.ask(1);
        assertAllAreEqual();
    }

    @Test
    void noSnapshotReplacesBatchesThatTheHistoryHasNotSynced() {
        startAll();
        fourth.historyFailsAtCheckpoint = true;
        group.ask(5);
        assertEquals(Optional.empty(), fourth.node().order());

        fourth.node().stop();
        fourth.crash(100);
        fourth.executed.clear();
        fourth.historyFailsAtCheckpoint = false;
        fourth.start(Durability.DURABLE);
        group.pass(SECOND_MICROS);

        assertEquals(List.of(1L, 2L, 3L, 4L, 5L), fourth.executed);
    }

    @Test
    void aLeaderWhoseDiskBecomesSlowHandsOverBeforeItsTermEnds() {
        startAll();
        group.pass(SECOND_MICROS);
        group.replica(0).syncMicros = 300_000;
        group.ask(3);

        assertEquals(1, fourth.node().order().orElseThrow().leader());
        assertEquals(0, fourth.node().order().orElseThrow().replacedLeaders());
    }

    @Test
    void aSyncThatNeverEndsPausesTheReplicaUntilItDoes() {
        startAll();
        fourth.isDiskHung = true;
        group.ask(1);
        group.pass(40 * SECOND_MICROS);
        assertEquals(Optional.empty(), fourth.node().order());
        assertTrue(group.replica(0).node().order().orElseThrow().hasSlowDisk(3));

        fourth.isDiskHung = false;
        group.pass(2 * SECOND_MICROS);
        group.ask(1);

        assertAllAreEqual();
        assertEquals(0, fourth.node().order().orElseThrow().replacedLeaders());
    }

    @Test
    @Tag("full")
    void theWholeGroupResumesFromItsDisksAfterLosingUnsyncedBytes() {
        startAll();
        for (int round = 0; round < 6; round++) {
            group.ask(3);
            long before = group.replica(0).sequence();
            for (int number = 0; number < 4; number++) {
                group.replica(number).crash((20 * (round + number)) % 120);
            }
            startAll();
            group.pass(3 * SECOND_MICROS);
            for (int number = 0; number < 4; number++) {
                assertTrue(group.replica(number).sequence() >= before, "replica " + number + " in round " + round);
                assertFalse(group.replica(number).node().isLaterIncarnation());
            }
            assertAllAreEqual();
        }
    }

    private static Optional<ReadResponse> read(ReplicaNode node) {
        List<ReadResponse> answers = new ArrayList<>();
        RequestedOperation query = new RequestedOperation(Mount.FIRST_TAG, ByteString.EMPTY);
        var id = new PendingReads.ReadId(
                new ClientInstance(Identities.wellKnown("reader").id(), 0), 1);
        node.read(new PendingReads.ReadRequest(id, 0, Optional.of(query), answers::add), 0);
        return answers.stream().findFirst();
    }

    @Test
    void theReplayOfACostlyLogIsCompleteWhenTheReplicaReportsItsEnd() {
        InMemoryGroup costly = new InMemoryGroup(4);
        costly.stepsPerCommand = EnvelopeWork.CLIENT_STEPS_MAX / 2;
        IntStream.range(0, 4).forEach(id -> costly.replica(id).start(Durability.DURABLE));
        costly.ask(3);
        assertEquals(3, costly.replica(0).sequence());

        costly.replica(0).crash(100);
        costly.replica(0).replay();

        assertEquals(3, costly.replica(0).sequence());
    }
}
