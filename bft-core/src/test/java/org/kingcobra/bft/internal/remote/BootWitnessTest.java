package org.kingcobra.bft.internal.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.internal.contract.ContractGroup;
import org.kingcobra.bft.internal.log.FirstBoot;
import org.kingcobra.bft.internal.runtime.ReplicaHandle.Self;
import org.kingcobra.bft.internal.wire.LinkWitness;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;

class BootWitnessTest {
    private static final Genesis GENESIS = new Genesis(
            Digest.ZERO.bytes(),
            IntStream.range(0, 4)
                    .mapToObj(replicaId -> ContractGroup.replica(replicaId).id())
                    .toList());

    private final Path folder;

    BootWitnessTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private BootWitness open(String name, int replicaId) throws IOException {
        return new BootWitness(folder.resolve(name), new Self(GENESIS, replicaId, ContractGroup.replica(replicaId)));
    }

    /** Boots replica 0 from a folder. Each peer starts from its own folder to answer. */
    private String boot(String name, boolean hasGroupRun, int... peers) throws IOException {
        try (BootWitness own = open(name, 0)) {
            for (int replicaId : peers) {
                try (BootWitness peer = open("peer" + replicaId, replicaId)) {
                    own.hear(replicaId, peer.witness(0, GENESIS.replicas().get(0), own.token()));
                }
            }
            if (own.isPending()) {
                own.decide(true, hasGroupRun, false);
            }
            if (own.isPending()) {
                return "waits";
            }
            return Files.deleteIfExists(folder.resolve(name).resolve(FirstBoot.TOKEN)) ? "first" : "later";
        }
    }

    private void damage(String name) throws IOException {
        Files.writeString(
                Files.createDirectories(folder.resolve(name).resolve("boots")).resolve("record"), "rot");
    }

    @Test
    void aFirstBootNeedsAQuorumAndHappensOnce() throws IOException {
        assertEquals("waits", boot("data", false, 1));
        assertEquals("first", boot("data", false, 1, 2));
        assertEquals("later", boot("data", false, 1, 2), "its log is lost");
        assertEquals("waits", boot("elsewhere", false, 3));
        assertEquals("later", boot("elsewhere", false, 3, 2));
    }

    @Test
    void peersThatLostTheirRecordsConfirmNothing() throws IOException {
        assertEquals("first", boot("data", false, 1, 2));
        damage("peer1");
        damage("peer2");
        assertEquals("waits", boot("wiped", false, 1, 2, 3));
        assertEquals("later", boot("wiped", true, 1, 2, 3));
    }

    @Test
    void aDamagedFolderIsNoFirstBoot() throws IOException {
        damage("data");
        assertEquals("later", boot("data", false, 1, 2, 3));
    }

    @Test
    void aFaultyPeerCannotInventAnEarlierBoot() throws IOException {
        try (BootWitness own = open("data", 0);
                BootWitness faulty = open("faulty", 3)) {
            own.hear(
                    3,
                    LinkWitness.newBuilder()
                            .setFirstToken(faulty.token())
                            .setIsComplete(true)
                            .build());
            own.decide(true, false, false);
            assertTrue(own.isPending());
        }
    }

    @Test
    void theFolderOfAnotherReplicaIsRefused() throws IOException {
        assertEquals("first", boot("data", false, 1, 2));
        assertThrows(IOException.class, () -> open("data", 1));
        open("data", 0).close();
    }
}
