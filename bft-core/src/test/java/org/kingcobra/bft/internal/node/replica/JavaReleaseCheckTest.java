package org.kingcobra.bft.internal.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.execution.IncompatibleServicesException;

/** One replica is a whole group, so that its stop ends no other replica's step. */
class JavaReleaseCheckTest {
    private final InMemoryGroup group = new InMemoryGroup(1, InMemoryGroup.SETTINGS.withWindow(2, 16));
    private final InMemoryGroup.Node replica = group.replica(0);

    private void start(int release, Optional<String> unportableCalls) {
        replica.customize = executor -> executor.onJava(release, unportableCalls);
        replica.start(Durability.DURABLE);
    }

    private void submit(ByteString command) {
        replica.rejoin(
                command,
                replica.node().executor().firstFreeOperation(group.identity(0).id()));
        group.pass(1_000_000);
    }

    private void found(Optional<String> unportableCalls) {
        start(17, unportableCalls);
        submit(replica.node().executor().announcement());
        group.ask(2);
    }

    @Test
    void anUnportableReplicaDoesNotEvenReplayOnAnotherRelease() {
        found(Optional.of("of a call"));
        replica.crash(100);
        replica.executed.clear();

        assertThrows(IncompatibleServicesException.class, () -> start(25, Optional.of("of a call")));
        assertEquals(List.of(1L), replica.executed, "only the batch that has recorded the release");
    }

    @Test
    void aChangeStopsItAtAStableCheckpointFromWhichTheNewReleaseContinues() {
        found(Optional.of("of a call"));

        assertThrows(
                IncompatibleServicesException.class, () -> submit(CoreCommands.changeSetting("javaRelease", "25")));
        assertEquals(16, replica.sequence());
        assertEquals(List.of(16L), replica.stable);

        replica.node().stop();
        replica.crash(100);
        replica.executed.clear();
        start(25, Optional.of("of a call"));
        group.ask(1);
        assertEquals(17, replica.executed.get(0));
    }

    @Test
    void aPortableReplicaRunsOnEveryRelease() {
        found(Optional.empty());
        submit(CoreCommands.changeSetting("javaRelease", "25"));
        long switched = replica.sequence();
        group.pass(1_000_000);
        assertEquals(switched, replica.sequence(), "it submits commands only until the checkpoint");
        group.ask(1);
        assertTrue(replica.sequence() > switched);
    }
}
