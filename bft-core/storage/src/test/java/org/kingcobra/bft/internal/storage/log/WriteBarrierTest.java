package org.kingcobra.bft.internal.storage.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.order.Effect;
import org.kingcobra.bft.internal.storage.log.FirstBoot.Start;
import org.kingcobra.bft.internal.storage.log.Storage.Outcome;
import org.kingcobra.testing.TestStorage;

class WriteBarrierTest {
    private static final Effect WROTE = new Effect.Append(Entries.wrote(1));
    private static final Effect ACCEPTED = new Effect.Append(Entries.accepted(1));
    private static final Effect DECIDED = new Effect.Append(Entries.decided(1));
    private static final Effect WRITE =
            new Effect.Broadcast(new Message.VoteMessage(Entries.vote(SignedKind.WRITE, 0, 1)));
    private static final Effect ACCEPT =
            new Effect.Broadcast(new Message.VoteMessage(Entries.vote(SignedKind.ACCEPT, 0, 1)));
    private static final Effect CHECKPOINT =
            new Effect.Broadcast(new Message.Checkpoint(Entries.vote(SignedKind.CHECKPOINT, 0, 1)));
    private static final Effect DELIVER =
            new Effect.Deliver(Entries.certificate(SignedKind.ACCEPT, 1), Entries.batch(1));

    private static final RecoveryResult.Snapshot STATE = Entries.snapshot(4);

    private final TestStorage storage = new TestStorage();

    @BeforeEach
    void setUp() {
        assertEquals(Outcome.WRITTEN, FirstBoot.init(storage));
        storage.sync();
    }

    private ReplicaLog.Opened open() {
        return ReplicaLog.open(storage, Entries.SETTINGS);
    }

    private WriteBarrier start(LogMode mode, Start expected) {
        ReplicaLog.Opened opened = open();
        assertEquals(expected, FirstBoot.start(storage, opened, mode));
        return new WriteBarrier(opened.log(), mode);
    }

    private WriteBarrier started(LogMode mode) {
        WriteBarrier barrier = start(mode, Start.FIRST_INCARNATION);
        while (barrier.wantsSync()) {
            assertEquals(List.of(), sync(barrier));
        }
        return barrier;
    }

    private List<Effect> sync(WriteBarrier barrier) {
        long position = barrier.beginSync();
        storage.sync();
        return barrier.synced(position);
    }

    @Test
    void aVoteLeavesOnceASyncThatBeganAfterItsRecordIsConfirmed() {
        WriteBarrier barrier = started(LogMode.DURABLE);
        assertEquals(List.of(), barrier.offer(List.of(WROTE, WRITE)));
        assertTrue(barrier.needsSync());
        long first = barrier.beginSync();
        assertFalse(barrier.needsSync());
        assertEquals(List.of(), barrier.offer(List.of(ACCEPTED, ACCEPT)));
        assertTrue(barrier.needsSync());
        assertEquals(List.of(WRITE), barrier.synced(first));
        assertEquals(List.of(ACCEPT), sync(barrier));
        assertFalse(barrier.needsSync());
    }

    /** A replica is ready once its membership is on disk, although under load it is never at rest. */
    @Test
    void aPositionIsOnDiskWhileLaterRecordsAreNot() {
        WriteBarrier barrier = started(LogMode.DURABLE);
        assertEquals(List.of(), barrier.offer(List.of(WROTE, WRITE)));
        long position = barrier.position().orElseThrow();
        long sync = barrier.beginSync();
        assertEquals(List.of(), barrier.offer(List.of(ACCEPTED, ACCEPT)));
        assertFalse(barrier.isOnDisk(position));
        assertEquals(List.of(WRITE), barrier.synced(sync));
        assertTrue(barrier.isOnDisk(position));
        assertFalse(barrier.isAtRest());
    }

    /** A quorum of CHECKPOINTs proves that nobody needs the decisions: a correct replica that lost power must not need them. */
    @Test
    void aCheckpointLeavesWhenTheDecisionsThatLedToItAreOnDisk() {
        WriteBarrier barrier = started(LogMode.DURABLE);
        assertEquals(List.of(DELIVER), barrier.offer(List.of(DECIDED, DELIVER)));
        assertEquals(List.of(), barrier.offer(List.of(CHECKPOINT)));
        assertTrue(barrier.needsSync());
        assertEquals(List.of(), barrier.offer(List.of(DECIDED, DELIVER)));
        assertEquals(List.of(CHECKPOINT, DELIVER), sync(barrier));
        assertFalse(barrier.needsSync());
    }

    @Test
    void inAsyncModeACheckpointDoesNotWaitForTheDisk() {
        WriteBarrier hasty = started(LogMode.ASYNC);
        assertEquals(List.of(DELIVER, CHECKPOINT), hasty.offer(List.of(DECIDED, DELIVER, CHECKPOINT)));
    }

    /** The log lacks the records that led to that state. */
    @Test
    void effectsAfterATransferredStateWaitForItsSync() {
        WriteBarrier barrier = started(LogMode.DURABLE);
        barrier.takeOver(STATE);
        assertEquals(List.of(), barrier.offer(List.of(DELIVER)));
        assertEquals(List.of(DELIVER), sync(barrier));
        assertEquals(Optional.of(STATE), open().recovered().snapshot());
    }

    @Test
    void aFullDiskHoldsBackAllEffectsAfterATransferredState() {
        WriteBarrier barrier = started(LogMode.DURABLE);
        storage.setFreeBytes(0);
        barrier.takeOver(STATE);
        assertTrue(barrier.isStuck());
        assertEquals(List.of(), barrier.offer(List.of(DELIVER)));
        storage.setFreeBytes(Long.MAX_VALUE);
        assertEquals(List.of(), barrier.retry());
        assertFalse(barrier.isStuck());
        assertEquals(List.of(DELIVER), sync(barrier));
    }

    @Test
    void withoutDurableVotesNoEffectWaitsForATransferredState() {
        WriteBarrier hasty = started(LogMode.ASYNC);
        hasty.takeOver(STATE);
        assertEquals(List.of(DELIVER), hasty.offer(List.of(DELIVER)));
        assertEquals(Optional.of(STATE), open().recovered().snapshot());
    }

    @Test
    void nothingWaitsForADecisionAndNothingOvertakesAVote() {
        WriteBarrier barrier = started(LogMode.DURABLE);
        assertEquals(List.of(DELIVER), barrier.offer(List.of(DECIDED, DELIVER)));
        assertFalse(barrier.needsSync());
        assertEquals(List.of(), barrier.offer(List.of(WROTE, WRITE)));
        assertEquals(List.of(), barrier.offer(List.of(DECIDED, DELIVER)));
        assertEquals(List.of(WRITE, DELIVER), sync(barrier));
    }

    @Test
    void oneSyncServesAllThatWasWrittenMeanwhile() {
        WriteBarrier barrier = started(LogMode.DURABLE);
        barrier.offer(List.of(WROTE, WRITE));
        barrier.offer(List.of(ACCEPTED, ACCEPT));
        assertEquals(List.of(WRITE, ACCEPT), sync(barrier));
    }

    @Test
    void aFullDiskHoldsBackAVoteUntilSpaceIsFree() {
        WriteBarrier barrier = started(LogMode.DURABLE);
        storage.setFreeBytes(0);
        assertEquals(List.of(), barrier.offer(List.of(WROTE, WRITE)));
        assertTrue(barrier.isStuck());
        assertEquals(List.of(), sync(barrier));
        assertEquals(List.of(), barrier.offer(List.of(DELIVER)));
        assertEquals(List.of(), barrier.retry());
        storage.setFreeBytes(Long.MAX_VALUE);
        assertEquals(List.of(), barrier.retry());
        assertFalse(barrier.isStuck());
        assertEquals(List.of(WRITE, DELIVER), sync(barrier));
    }

    @Test
    void inAsyncModeVotesDoNotWaitButTheTokenIsGoneBeforeTheFirst() {
        WriteBarrier barrier = start(LogMode.ASYNC, Start.FIRST_INCARNATION);
        assertEquals(List.of(), barrier.offer(List.of(WROTE, WRITE)));
        while (barrier.needsSync()) {
            assertTrue(storage.files().contains(FirstBoot.TOKEN) || barrier.isStuck() || barrier.needsSync());
            List<Effect> released = sync(barrier);
            assertTrue(released.isEmpty() || !storage.files().contains(FirstBoot.TOKEN));
        }
        assertEquals(List.of(ACCEPT), barrier.offer(List.of(ACCEPTED, ACCEPT)));
        assertFalse(storage.files().contains(FirstBoot.TOKEN));
    }

    @Test
    void inMemoryModeNothingIsWritten() {
        WriteBarrier barrier = started(LogMode.MEMORY);
        barrier.takeOver(STATE);
        assertEquals(List.of(WRITE), barrier.offer(List.of(WROTE, WRITE)));
        assertEquals(0, storage.files().size());
    }

    @Test
    void aReplicaWithoutItsVotesAndWithoutATokenIsAmnesiac() {
        started(LogMode.DURABLE);
        storage.files().forEach(storage::delete);
        start(LogMode.DURABLE, Start.AMNESIAC);
    }

    @Test
    void aReplicaThatDidNotWaitForItsDiskIsAmnesiacAfterARestart() {
        started(LogMode.ASYNC);
        start(LogMode.ASYNC, Start.AMNESIAC);
        setUp();
        started(LogMode.MEMORY);
        start(LogMode.MEMORY, Start.AMNESIAC);
    }

    @Test
    void aLogThatVotesDidNotWaitForIsNotBelievedByALaterStartThatWouldWait() {
        WriteBarrier barrier = started(LogMode.ASYNC);
        barrier.offer(List.of(WROTE, WRITE));
        sync(barrier);
        assertEquals(RecoveryResult.Damage.NOTHING, open().recovered().damage());
        start(LogMode.DURABLE, Start.AMNESIAC);
    }

    @Test
    void aCleanStopInAsyncModeLetsOneStartContinueTheIncarnation() {
        started(LogMode.ASYNC);
        ReplicaLog.Opened stopped = open();
        assertEquals(Outcome.WRITTEN, stopped.log().vouch(true));
        storage.sync();
        sync(start(LogMode.ASYNC, Start.CONTINUED));
        start(LogMode.DURABLE, Start.AMNESIAC);
    }

    @Test
    void aLogThatWasBegunAndNotWrittenIsNotBelievedByALaterStart() {
        start(LogMode.DURABLE, Start.FIRST_INCARNATION);
        storage.crash(100);
        storage.append(FirstBoot.TOKEN, ByteString.EMPTY);
        WriteBarrier barrier = started(LogMode.MEMORY);
        assertEquals(List.of(WRITE), barrier.offer(List.of(WROTE, WRITE)));
        start(LogMode.DURABLE, Start.AMNESIAC);
    }

    @Test
    void aReplicaWithItsVotesContinuesAfterASync() {
        WriteBarrier before = started(LogMode.DURABLE);
        before.offer(List.of(WROTE, WRITE));
        sync(before);
        WriteBarrier barrier = start(LogMode.DURABLE, Start.CONTINUED);
        assertTrue(barrier.needsSync());
        assertEquals(List.of(), barrier.offer(List.of(ACCEPT)));
        assertEquals(List.of(ACCEPT), sync(barrier));
    }

    @Test
    void aCrashDuringTheFirstStartIsNoAmnesia() {
        for (int percent = 0; percent <= 100; percent += 20) {
            for (int syncs = 0; syncs < 2; syncs++) {
                storage.files().forEach(storage::delete);
                setUp();
                WriteBarrier barrier = start(LogMode.DURABLE, Start.FIRST_INCARNATION);
                for (int i = 0; i < syncs; i++) {
                    assertEquals(List.of(), sync(barrier));
                }
                storage.crash(percent);
                boolean hasToken = storage.files().contains(FirstBoot.TOKEN);
                start(LogMode.DURABLE, hasToken ? Start.FIRST_INCARNATION : Start.CONTINUED);
            }
        }
    }

    @Test
    void aTokenThatCameBackDoesNotMakeAReplicaForgetItsVotes() {
        WriteBarrier barrier = started(LogMode.DURABLE);
        barrier.offer(List.of(WROTE, WRITE));
        sync(barrier);
        setUp();
        start(LogMode.DURABLE, Start.CONTINUED);
        setUp();
        storage.flipBit(LogFiles.name(LogFiles.SEGMENT, 0), 70);
        start(LogMode.DURABLE, Start.AMNESIAC);
    }

    @Test
    void aFullDiskRefusesTheFirstStartWithoutHarm() {
        storage.setFreeBytes(0);
        start(LogMode.DURABLE, Start.REFUSED);
        storage.setFreeBytes(Long.MAX_VALUE);
        start(LogMode.DURABLE, Start.FIRST_INCARNATION);
    }

    @Test
    void anAmnesiacBeginsAnIncarnationOfItsOwnAndIsInItAfterARestart() {
        storage.delete(FirstBoot.TOKEN);
        ReplicaLog.Opened opened = open();
        assertEquals(Start.AMNESIAC, FirstBoot.start(storage, opened, LogMode.DURABLE));
        ByteString nonce = ByteString.copyFromUtf8("nonce");
        assertEquals(Outcome.WRITTEN, opened.log().beginIncarnation(nonce, LogMode.DURABLE));
        sync(new WriteBarrier(opened.log(), LogMode.DURABLE));
        ReplicaLog.Opened again = open();
        assertEquals(Start.CONTINUED, FirstBoot.start(storage, again, LogMode.DURABLE));
        assertEquals(nonce, again.recovered().incarnation().orElseThrow().nonce());
    }
}
