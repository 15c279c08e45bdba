package org.kingcobra.bft.internal.runtime.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.node.replica.Startup;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.storage.log.FirstBoot;
import org.kingcobra.bft.internal.util.wire.BootRecord;
import org.kingcobra.bft.internal.util.wire.BootRecord.Verdict;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;

class BootFileTest {
    private static final List<Identity> KEYS = List.of(Identities.wellKnown("one"), Identities.wellKnown("other"));
    private static final Genesis GENESIS =
            new Genesis(Digest.ZERO.bytes(), KEYS.stream().map(Identity::id).toList());

    private final Path folder;

    BootFileTest(@TempDir Path folder) {
        this.folder = folder;
    }

    static BootFile open(Path data, Genesis genesis, int replicaId, Identity key) throws IOException {
        return new BootFile(data, settings(genesis, replicaId, key, Optional.empty()));
    }

    private static Startup.Settings settings(Genesis genesis, int replicaId, Identity key, Optional<Digest> historyId) {
        return new Startup.Settings(genesis, replicaId, key, Ed25519.fastest(), OrderSettings.DEFAULT, 0, historyId);
    }

    private BootRecord read(int replicaId) throws IOException {
        try (BootFile file = open(folder, GENESIS, replicaId, KEYS.get(replicaId))) {
            return file.record();
        }
    }

    @Test
    void anEmptyFolderKeepsItsTokenAndWaitsForItsVerdict() throws IOException {
        BootRecord first = read(0);

        assertEquals(Verdict.PENDING, first.getVerdict());
        assertEquals(first, read(0));
    }

    @Test
    void aDamagedFolderIsNoFirstBoot() throws IOException {
        Files.writeString(Files.createDirectories(folder.resolve("boots")).resolve("record"), "rot");

        assertEquals(Verdict.LATER, read(0).getVerdict());
    }

    @Test
    void theFolderOfAnotherReplicaIsRefused() throws IOException {
        BootRecord first = read(0);

        assertThrows(IOException.class, () -> read(1));
        assertEquals(first, read(0));
    }

    @Test
    void theFolderOfAnotherHistoryIsRefused() throws IOException {
        try (BootFile file = open(folder, GENESIS, 0, KEYS.get(0))) {
            file.store(file.record().toBuilder().setHistory(Digest.ZERO.bytes()).build());
        }
        Startup.Settings other = settings(GENESIS, 0, KEYS.get(0), Optional.of(GENESIS.groupId()));

        IOException refusal = assertThrows(IOException.class, () -> new BootFile(folder, other));

        assertTrue(String.valueOf(refusal.getMessage()).contains("group.yaml specifies"), refusal::toString);
    }

    @Test
    void theFileOfTheFirstBootCanBeWithdrawn() throws IOException {
        try (BootFile file = open(folder, GENESIS, 0, KEYS.get(0))) {
            file.setFirstBoot(true);
            assertTrue(Files.exists(folder.resolve(FirstBoot.TOKEN)));
            file.setFirstBoot(false);
            assertFalse(Files.exists(folder.resolve(FirstBoot.TOKEN)));
        }
    }
}
