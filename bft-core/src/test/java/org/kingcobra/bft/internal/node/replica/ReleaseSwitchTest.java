package org.kingcobra.bft.internal.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.internal.archive.backup.BackupTaker;
import org.kingcobra.bft.internal.archive.backup.SwitchProof;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.execution.governance.Platform;
import org.kingcobra.bft.internal.execution.governance.ReleaseState;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.util.wire.BackupRequest;

/** Four replicas change their release. The parameter is the old one: release 1 halts by a change of Java. */
class ReleaseSwitchTest {
    private static final int INTERVAL = 16;
    private static final int JAVA = 25;

    private final InMemoryGroup group = new InMemoryGroup(4, InMemoryGroup.SETTINGS.withWindow(2, INTERVAL));
    private final List<InMemoryGroup.Node> replicas =
            IntStream.range(0, 4).mapToObj(group::replica).toList();
    private final List<String> stops = new ArrayList<>();

    private void found(int release) {
        for (InMemoryGroup.Node each : replicas) {
            each.stops = Optional.of(stops);
            each.customize =
                    options -> options.onJava(JAVA, /* isShared= */ false).startingAt(new Release.Start(release, 0));
            each.release = release;
        }
        replicas.forEach(each -> each.start(Durability.DURABLE));
        group.pass(100_000);
        submitAtEach(group.replica(0).node().executor().announcement());
        group.ask(INTERVAL + 2);
    }

    private void submitAtEach(ByteString command) {
        for (InMemoryGroup.Node each : replicas) {
            each.node.ifPresent(running -> each.rejoin(
                    command,
                    running.executor()
                            .state()
                            .firstFreeOperation(group.identity(each.number).id())));
        }
        group.pass(1_000_000);
    }

    @ParameterizedTest
    @CsvSource({"26, 25, 2", "18, 25, 2", "28, 27, 2", "17, 25, 1", "25, 25, 1", "18, 27, 1", "26, 27, 1"})
    void releaseOneHasHaltedOnlyForTheJavaReleaseAfterTheOneThatContinues(long stored, long own, long next) {
        assertEquals(next, new ReleaseState(Release.FIRST, 0, stored).afterCheckpoint(new Platform(2, own)));
    }

    private void orderSwitchFrom(int old) {
        submitAtEach(
                old == Release.FIRST
                        ? CoreCommands.changeSetting("javaRelease", Integer.toString(JAVA + 1))
                        : CoreCommands.changeSetting("release", Integer.toString(old + 1)));
    }

    private static Optional<String> refusal(InMemoryGroup.Node replica, int release, boolean hasGroupSwitched) {
        return ReleaseGate.refusal(replica.disk, new Platform(release, JAVA), () -> hasGroupSwitched);
    }

    private static void restart(InMemoryGroup.Node replica, int release) {
        replica.release = release;
        replica.executed.clear();
        replica.start(Durability.DURABLE);
    }

    private boolean isProvenBy(int peer, int release) throws InterruptedException {
        BackupTaker.Donors donors = (replica, request) -> CompletableFuture.completedFuture(group.replica(replica)
                .node()
                .answerBackup(3, group.identity(3).id(), request.build(), group.nowMicros())
                .build());
        return new SwitchProof(group.membership(), donors, new Platform(release, JAVA)).isShownByAnyOf(List.of(peer));
    }

    @ParameterizedTest
    @ValueSource(ints = {Release.FIRST, Release.NUMBER})
    void allStopAtOneCheckpointAndTheNextReleaseContinuesThere(int old) {
        found(old);
        orderSwitchFrom(old);
        assertEquals(4, stops.size(), stops::toString);
        long halt = 2 * INTERVAL;
        assertTrue(stops.get(0).startsWith("after batch " + halt), stops::toString);

        for (InMemoryGroup.Node each : replicas) {
            assertEquals(Optional.empty(), refusal(each, old + 1, /* hasGroupSwitched= */ false));
            restart(each, old + 1);
        }
        group.ask(2);
        group.pass(1_000_000);

        for (InMemoryGroup.Node each : replicas) {
            assertEquals(halt + 1, each.executed.get(0));
            assertEquals(new Platform(old + 1, JAVA), each.node().executor().orderedPlatform());
            assertEquals(group.replica(0).chainHead(), each.chainHead());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {Release.FIRST, Release.NUMBER})
    void aCrashAfterTheMigrationRepeatsItWithTheSameResult(int old) {
        found(old);
        orderSwitchFrom(old);
        replicas.forEach(each -> restart(each, old + 1));
        group.ask(2);
        var roots = group.replica(0).node().executor().state().stateRoots();
        long sequence = group.replica(0).sequence();

        replicas.forEach(each -> each.crash(100));
        restart(group.replica(0), old + 1);

        assertEquals(sequence, group.replica(0).sequence());
        assertEquals(roots, group.replica(0).node().executor().state().stateRoots());
    }

    @ParameterizedTest
    @ValueSource(ints = {Release.FIRST, Release.NUMBER})
    void aFolderThatWasNotHaltedIsRefusedUnchanged(int old) {
        found(old);
        InMemoryGroup.Node replica = group.replica(0);
        replica.crash(100);
        Map<String, ByteString> before = Maps.toMap(replica.disk.files(), replica.disk::read);

        String reason = refusal(replica, old + 1, /* hasGroupSwitched= */ false).orElseThrow();

        assertTrue(reason.contains("start the replica with release " + old), reason);
        assertTrue(reason.contains("govern set release=" + (old + 1)), reason);
        assertEquals(before, Maps.toMap(replica.disk.files(), replica.disk::read));
    }

    @ParameterizedTest
    @ValueSource(ints = {Release.FIRST, Release.NUMBER})
    void aReplicaThatMissedTheSwitchFetchesAStateAndReplaysNothing(int old) throws InterruptedException {
        found(old);
        InMemoryGroup.Node absent = group.replica(3);
        absent.crash(100);
        assertFalse(isProvenBy(0, old + 1), "a checkpoint from before the switch");
        orderSwitchFrom(old);
        replicas.subList(0, 3).forEach(each -> restart(each, old + 1));
        assertTrue(isProvenBy(0, old + 1));

        assertEquals(Optional.empty(), refusal(absent, old + 1, /* hasGroupSwitched= */ true));
        restart(absent, old + 1);
        group.pass(1_000_000);
        group.ask(2);
        group.pass(1_000_000);

        assertEquals(List.of(2L * INTERVAL), absent.restored);
        assertEquals(2 * INTERVAL + 1, absent.executed.get(0));
        assertEquals(group.replica(0).chainHead(), absent.chainHead());
        assertFalse(absent.node().isLaterIncarnation(), "it has kept its votes");
    }

    @Test
    void aReleaseAfterTheOrderedOneIsRefusedAndTheOldOneRefusesTheNewLog() {
        found(Release.NUMBER);
        orderSwitchFrom(Release.NUMBER);
        InMemoryGroup.Node replica = group.replica(0);
        String reason = refusal(replica, Release.NUMBER + 2, /* hasGroupSwitched= */ false)
                .orElseThrow();
        assertTrue(reason.contains("has stopped for release " + (Release.NUMBER + 1)), reason);

        replicas.forEach(each -> restart(each, Release.NUMBER + 1));
        group.ask(1);
        replica.crash(100);

        assertTrue(
                refusal(replica, Release.NUMBER, /* hasGroupSwitched= */ true).isPresent());
        assertThrows(GroupStartException.class, () -> restart(replica, Release.NUMBER));
    }

    @Test
    void anEmbeddedGroupWithCommandsAfterItsCheckpointIsRefused() {
        found(Release.FIRST);
        replicas.forEach(each -> each.crash(100));

        Exception refusal = assertThrows(
                GroupStartException.class,
                () -> ReleaseGate.startOfEmbedded(
                        replicas.stream().map(each -> each.disk).toList()));

        assertTrue(refusal.toString().contains("with release 1, stop it cleanly"), refusal::toString);
    }

    @Test
    void anEmbeddedGroupBeginsTheReleaseAtTheCheckpointOfItsCleanStop() {
        found(Release.FIRST);
        askForCheckpoint(-1);
        submitAtEach(CoreCommands.REQUEST_CHECKPOINT);
        assertTrue(group.replica(0).sequence() > 2 * INTERVAL);
        replicas.forEach(each -> each.node().stop());

        assertEquals(
                Optional.of(new Release.Start(Release.NUMBER, 2 * INTERVAL)),
                ReleaseGate.startOfEmbedded(
                        replicas.stream().map(each -> each.disk).toList()));
    }

    @Test
    void anIdleGroupTakesACheckpointForABackupButOneKeyCannotCauseMany() {
        found(Release.NUMBER);
        List<Long> stable = group.replica(0).stable;
        stable.clear();

        IntStream.range(0, 6).forEach(each -> askForCheckpoint(3));
        assertEquals(List.of(2L * INTERVAL, 3L * INTERVAL, 4L * INTERVAL), stable);

        askForCheckpoint(2);
        assertEquals(4, stable.size());
    }

    private void askForCheckpoint(int asker) {
        BackupRequest request =
                BackupRequest.newBuilder().setCheckpointAt(Long.MAX_VALUE).build();
        replicas.forEach(
                each -> each.node().answerBackup(asker, InMemoryGroup.AUTHORITY.id(), request, group.nowMicros()));
        group.pass(1_000_000);
    }
}
