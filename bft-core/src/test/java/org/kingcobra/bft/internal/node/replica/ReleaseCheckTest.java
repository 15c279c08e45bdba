package org.kingcobra.bft.internal.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.execution.IncompatibleServicesException;
import org.kingcobra.bft.internal.message.ReadResponse;
import org.kingcobra.bft.model.ClientInstance;

/** A replica that stops is a whole group, so that its stop ends no other replica's step. */
class ReleaseCheckTest {
    private final InMemoryGroup group = new InMemoryGroup(1, InMemoryGroup.SETTINGS.withWindow(2, 16));
    private final InMemoryGroup.Node replica = group.replica(0);

    private void start(int release) {
        replica.customize = options -> options.onJava(release, /* isShared= */ false);
        replica.start(Durability.DURABLE);
    }

    private void submit(ByteString command) {
        replica.rejoin(
                command,
                replica.node()
                        .executor()
                        .state()
                        .firstFreeOperation(group.identity(0).id()));
        group.pass(1_000_000);
    }

    private void found() {
        start(25);
        submit(replica.node().executor().announcement());
        group.ask(2);
    }

    @Test
    void aReplicaDoesNotEvenReplayOnAnotherRelease() {
        found();
        replica.crash(100);
        replica.executed.clear();

        String message = String.valueOf(assertThrows(IncompatibleServicesException.class, () -> start(27))
                .getMessage());
        assertTrue(message.contains("Its files are kept: start it with Java 25"), message);
        assertEquals(List.of(1L), replica.executed, "only the batch that has recorded the release");
    }

    /** A peer on the new release may already answer the same query on the same state. */
    @Test
    void theOldReleaseAnswersNoQueryOnTheStateOfTheChange() {
        InMemoryGroup four = new InMemoryGroup(4, InMemoryGroup.SETTINGS.withWindow(2, 16));
        for (int id = 0; id < 4; id++) {
            four.replica(id).customize = options -> options.onJava(25, /* isShared= */ false);
            four.replica(id).start(Durability.DURABLE);
        }
        submitAtEach(four, four.replica(0).node().executor().announcement());
        four.pass(1_000_000);
        assertTrue(answersARead(four));

        four.delayMicros = 30_000; // So the checkpoint is not stable at once.
        submitAtEach(four, CoreCommands.changeSetting("javaRelease", "27"));
        for (int step = 0; step < 1_000 && four.replica(0).sequence() < 16; step++) {
            four.pass(10_000);
        }

        assertEquals(16, four.replica(0).sequence());
        assertFalse(answersARead(four));
    }

    private static void submitAtEach(InMemoryGroup four, ByteString command) {
        for (int id = 0; id < 4; id++) {
            InMemoryGroup.Node each = four.replica(id);
            each.rejoin(
                    command,
                    each.node()
                            .executor()
                            .state()
                            .firstFreeOperation(four.identity(id).id()));
        }
    }

    private static boolean answersARead(InMemoryGroup four) {
        List<ReadResponse> responses = new ArrayList<>();
        var id = new PendingReads.ReadId(new ClientInstance(four.identity(0).id(), 1), four.nowMicros());
        four.replica(0)
                .node()
                .read(new PendingReads.ReadRequest(id, 0, Optional.empty(), responses::add), four.nowMicros());
        return !responses.isEmpty();
    }

    @Test
    void aChangeStopsItAtAStableCheckpointFromWhichTheNewReleaseContinues() {
        found();

        assertThrows(
                IncompatibleServicesException.class, () -> submit(CoreCommands.changeSetting("javaRelease", "27")));
        assertEquals(16, replica.sequence());
        assertEquals(List.of(16L), replica.stable);

        replica.node().stop();
        replica.crash(100);
        replica.executed.clear();
        start(27);
        group.ask(1);
        assertEquals(17, replica.executed.get(0));
    }
}
