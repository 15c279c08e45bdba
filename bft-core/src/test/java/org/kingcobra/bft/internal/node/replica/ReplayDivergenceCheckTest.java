package org.kingcobra.bft.internal.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.IncompatibleServicesException;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.request.MerkleTree;
import org.kingcobra.bft.internal.storage.log.WriteBarrier;
import org.kingcobra.bft.model.Digest;

class ReplayDivergenceCheckTest {
    private final InMemoryGroup group = new InMemoryGroup(4);
    private final InMemoryGroup.Node changed = group.replica(3);

    ReplayDivergenceCheckTest() {
        IntStream.range(0, 4).forEach(replicaId -> group.replica(replicaId).start(Durability.DURABLE));
    }

    @Test
    void aReplayThatDiffersAnswersNothing() {
        group.ask(3);
        changed.crash(100);
        changed.executed.clear();
        changed.miscounts = true;
        assertThrows(IncompatibleServicesException.class, () -> changed.start(Durability.DURABLE));
        assertEquals(List.of(), changed.executed);
    }

    @Test
    void anAnswerFromBeforeARepairOfTheStateBindsNoReplay() {
        changed.crash(100);
        Digest diverged = Digest.hasher().add(1).digest();
        List<LogRecord> records = List.of(new LogRecord.Executed(5, diverged, diverged, 0, List.of()));
        WriteBarrier barrier = changed.read(Durability.DURABLE).orElseThrow().barrier();
        BatchOutcome replay = new BatchOutcome(5, Digest.ZERO, List.of(), new MerkleTree(List.of()));
        new ReplayDivergenceCheck(records, 4, barrier).add(Digest.ZERO, replay, List::of);
        assertThrows(
                IncompatibleServicesException.class,
                () -> new ReplayDivergenceCheck(records, 4, barrier).add(diverged, replay, List::of));
    }

    @Test
    void aReplicaThatDivergedAndWasRepairedStartsAgain() {
        changed.miscounts = true;
        group.ask(2);
        changed.miscounts = false;
        group.ask(5);
        group.pass(2_000_000);
        assertEquals(List.of(4L), changed.diverged);
        changed.crash(100);
        changed.start(Durability.DURABLE);
        assertEquals(group.replica(0).chainHead(), changed.chainHead());
    }

    @Test
    void aReplicaThatCrashesJustAfterARepairIsNotBoundByItsWrongWrites() {
        changed.crash(100);
        Digest head = Digest.hasher().add(1).digest();
        WriteBarrier barrier = changed.read(Durability.DURABLE).orElseThrow().barrier();
        LogRecord wrong = new LogRecord.Executed(5, head, head, 0, List.of(7L));
        BatchOutcome replay = new BatchOutcome(5, head, List.of(), new MerkleTree(List.of()));

        assertThrows(
                IncompatibleServicesException.class,
                () -> new ReplayDivergenceCheck(List.of(wrong), 4, barrier).add(head, replay, List::of));
        new ReplayDivergenceCheck(List.of(wrong, LogRecord.Executed.retraction(5)), 4, barrier)
                .add(head, replay, List::of);
    }
}
