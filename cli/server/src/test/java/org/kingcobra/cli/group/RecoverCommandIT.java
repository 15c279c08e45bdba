package org.kingcobra.cli.group;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Iterables;
import com.google.common.collect.ObjectArrays;
import com.google.protobuf.ByteString;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientNotPermittedException;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.KeyFolder;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.admin.Backups;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.idempotency.RequestIds;
import org.kingcobra.bft.internal.archive.backup.LogOwner;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.runtime.GroupFolder;
import org.kingcobra.bft.internal.runtime.remote.LostVoters;
import org.kingcobra.bft.internal.storage.log.FileStorage;
import org.kingcobra.bft.internal.storage.log.RecoveryResult;
import org.kingcobra.bft.internal.storage.log.ReplicaLog;
import org.kingcobra.bft.internal.storage.log.Storage;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Services;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.StandardServices;
import org.kingcobra.cli.group.SplitRepairIT.Add;
import org.kingcobra.cli.group.SplitRepairIT.Notes;
import org.kingcobra.testing.FreeAddresses;
import org.kingcobra.testing.LoopbackGroup;

/** Follows docs/how-to/recover.md, with ordinary mistakes. */
class RecoverCommandIT {
    private static final Identity ALICE = Identities.wellKnown("alice");
    private static final Mount NOTES = Services.mount(service -> new Notes(service));

    private final Path folder;

    RecoverCommandIT(@TempDir Path folder) {
        this.folder = folder;
    }

    private void expect(int status, String line, String... parts) {
        CommandRun run = CommandRun.of(Splitter.on(' ')
                .splitToStream(line + " --service " + Notes.class.getName())
                .map(word -> word.replace("~", folder.toString()))
                .toArray(String[]::new));
        assertEquals(status, run.status(), run::toString);
        List.of(parts).forEach(part -> assertTrue((run.out() + run.err()).contains(part), run::toString));
    }

    private LoopbackGroup startOld() throws InterruptedException {
        LoopbackGroup group = new LoopbackGroup(LoopbackGroup.createOpen(folder.resolve("old"), FreeAddresses.of(1)));
        group.start(NOTES).awaitReady().client(ALICE).call(new Add());
        expect(0, "backup --config ~/old/group.yaml --out ~/stale");
        return group;
    }

    private LoopbackGroup recovered() {
        return new LoopbackGroup(GroupConfig.load(folder.resolve("new/group.yaml")));
    }

    @Test
    @Tag("nightly")
    void aRunningGroupGetsARehearsalWithoutKeysButNoSuccessor() throws Exception {
        try (LoopbackGroup group = startOld()) {
            group.config.save(folder.resolve("group.yaml"));
            expect(2, "recover --from ~/stale --config ~/old/group.yaml --dir ~/new", "still answers", "--rehearse");
            expect(0, "recover --rehearse --from ~/stale --config ~/group.yaml", "would reach batch");
            expect(0, "recover --rehearse --from ~/stale --config ~/old/group.yaml --dir ~/new");
            expect(2, "recover --rehearse --from ~/group.yaml --config ~/group.yaml", "not a backup");
            expect(2, "recover --rehearse --from ~/stale", "--config");
            assertFalse(Files.exists(folder.resolve("new")));
        }
    }

    private static void declare(int status, String part, String... words) {
        CommandRun run = CommandRun.of(ObjectArrays.concat("lost-voter", words));
        assertEquals(status, run.status(), run::toString);
        assertTrue((run.out() + run.err()).contains(part), run::toString);
    }

    @Test
    void oneCommandEndsTheWaitForALostVoterWithoutARestart() throws Exception {
        try (LoopbackGroup group = LoopbackGroup.in(folder)) {
            String config = "--config=" + folder.resolve("group.yaml");
            declare(2, "no folder", "3", config);
            List<Integer> waiting = List.of(0, 1, 2);
            waiting.forEach(id -> group.join(id, ReplicaOptions.DEFAULT, NOTES));
            for (int id : waiting) {
                await().atMost(LoopbackGroup.WAIT)
                        .until(() -> LostVoters.awaitedIn(folder.resolve("replica-" + id))
                                .equals(List.of(3)));
            }
            declare(1, "waits for the voters [3], and not for [2]", "2", config);
            declare(0, "no longer waits for voter 3", "3", "--data=" + folder.resolve("replica-0"));
            declare(0, "replica-1 no longer waits", "3", config);

            assertEquals(1, group.awaitReady().client(ALICE).call(new Add()));
            declare(2, "no replica waits", "3", config);
        }
    }

    @Test
    void aRehearsalDoesNotTurnOffTheChecksOfOptions() {
        assertAll(
                () -> expect(2, "recover --rehearse --confg ~/group.yaml --from ~/stale", "--confg"),
                () -> expect(2, "recover --rehearse --from ~/stale --keys ~/old ~/second", "second"),
                () -> expect(2, "recover --rehearse=false --from ~/stale", "--rehearse"));
    }

    @Test
    void allSourcesAreUsedAndAnUnsignedSnapshotChangesNothing() throws Exception {
        GroupConfig old;
        Digest history;
        try (LoopbackGroup group = startOld()) {
            old = group.config;
            group.client(ALICE).call(new Add());
            history = Clients.status(old, LoopbackGroup.WAIT).historyId().orElseThrow();
            group.client(ALICE).call(new Add()); // The previous decision is then on disk.
        }
        Digest invented = Digest.of(history.bytes());
        Path quarantined = folder.resolve("old/replica-0/quarantine/9");
        try (FileStorage files = FileStorage.open(quarantined)) {
            var _ = ReplicaLog.seed(
                    files,
                    new ReplicaLog.LogSettings(new LogOwner(old.genesis().groupId(), 0, invented).encode(), 1, 1 << 20),
                    new RecoveryResult.Snapshot(
                            new Certificate(
                                    SignedKind.CHECKPOINT,
                                    new Slot(0, 0, 9_999),
                                    invented,
                                    ImmutableSortedMap.of(0, ByteString.copyFrom(new byte[64]))),
                            new StateImage(ByteString.EMPTY, List.of())));
            GroupFolder.write(quarantined, files, () -> Storage.Outcome.WRITTEN);
        }
        String config = " --config ~/old/group.yaml";
        expect(
                0,
                "backup --from ~/old/replica-0 --out ~/own" + config,
                "quarantine/9 is of a different group or history");
        expect(2, "recover --from ~/stale ~/typo --dir ~/new" + config, "typo is missing");
        expect(2, "recover --from ~/own --keys ~/old --dir ~/new", "--config");
        expect(2, "recover --from ~/own --as replica-0 --dir ~/new" + config, "needs the old group's authority");
        expect(
                0,
                "recover --from ~/stale ~/own ~/old/group.yaml ~/old/replica-0/quarantine/9 --dir ~/new" + config,
                "Ignored a source");
        try (LoopbackGroup group = recovered()) {
            assertEquals(
                    history,
                    group.config
                            .succession()
                            .orElseThrow()
                            .predecessor()
                            .historyId()
                            .orElseThrow());
            assertTrue(group.start(NOTES).awaitReady().client(ALICE).call(new Add()) > 2);
        }
    }

    @Test
    void aDamagedFirstSourceDoesNotHideTheServicesOfAnEmbeddedGroup() throws Exception {
        try (ReplicaGroup group = Replicas.embedded(1, NOTES)) {
            group.client(ALICE).call(new Add());
            Backups.take(group, folder.resolve("intact"));
        }
        Files.writeString(folder.resolve("damaged"), "no backup");

        expect(0, "recover --rehearse --from ~/damaged ~/intact", "would reach batch", "Ignored a source");
    }

    @Test
    void aForeignBackupDoesNotHideTheServicesInAnEmbeddedGroupsFolder() throws Exception {
        try (ReplicaGroup own = Replicas.embedded(1, GroupOptions.in(folder.resolve("data")), NOTES);
                ReplicaGroup foreign = Replicas.embedded(1, NOTES)) {
            own.client(ALICE).call(new Add());
            foreign.client(ALICE).call(new Add());
            Backups.take(foreign, folder.resolve("foreign"));
        }

        expect(0, "recover --rehearse --from ~/data ~/foreign", "would reach batch", "of a different group");
    }

    @Test
    @Tag("nightly")
    void anEmbeddedGroupMovesToTheNetworkWithItsKeysOnceItHasStopped() throws Exception {
        KeyFolder keys = new KeyFolder(Files.createDirectory(folder.resolve("data")));
        Identity authority = Identities.generate();
        keys.saveIdentity("authority", authority);
        keys.saveIdentity("application", ALICE);
        String move = "recover --from ~/data --dir ~/new --hosts " + FreeAddresses.next();
        GroupOptions options = GroupOptions.in(keys.path()).withAuthority(authority.id());
        try (ReplicaGroup group = Replicas.embedded(1, options, IdempotencyService.mount(), NOTES)) {
            RequestIds.call(group.client(ALICE), "first", new Add());
            group.client(ALICE).call(new Add());
            expect(2, move, "is locked");
        }
        Backups.recover(
                List.of(keys.path()),
                Backups.OldGroup.embedded(authority),
                new Backups.NewGroup(folder.resolve("in-java"), FreeAddresses.of(1)),
                NOTES);
        expect(0, move, "Clients keep their keys", "govern permit NAME");
        try (LoopbackGroup group = recovered()) {
            group.start(Iterables.getOnlyElement(StandardServices.mounts(group.config.services())), NOTES);
            GroupAuthority owner = new GroupAuthority(group.awaitReady().client(authority));
            assertThrows(ClientNotPermittedException.class, () -> group.client(ALICE));
            owner.permit(ALICE);
            Client client = group.client(keys.identity("application"));
            assertEquals(1, RequestIds.call(client, "first", new Add()));
            assertEquals(3, client.call(new Add()));
        }
    }
}
