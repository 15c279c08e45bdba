package org.kingcobra.bft.internal.runtime.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.google.common.base.Splitter;
import com.google.common.io.Resources;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.internal.archive.backup.GroupRecord;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.runtime.GroupFolder;
import org.kingcobra.bft.internal.util.wire.BootRecord.Verdict;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;

/** Files of version 0.1 must still open. Some hold random bytes, so they are kept whole instead of a hash. */
class StoredFilesTest {
    private static final Identity REPLICA = Identities.wellKnown("stored replica");
    private static final Genesis GENESIS = new Genesis(Digest.ZERO.bytes(), List.of(REPLICA.id()));

    private final Path folder;

    StoredFilesTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        Files.createDirectory(folder.resolve("boots"));
        for (String line : Resources.readLines(Resources.getResource("golden/stored.txt"), StandardCharsets.UTF_8)) {
            List<String> nameAndContent = Splitter.on(' ').splitToList(line);
            Files.write(
                    folder.resolve(nameAndContent.get(0)), Base64.getDecoder().decode(nameAndContent.get(1)));
        }
    }

    @Test
    void anEmbeddedGroupFindsItsGenesisKeyAndRules() {
        Identity other = Identities.wellKnown("other replica");
        GroupFolder group = GroupFolder.open(
                folder, new Genesis(Digest.ZERO.bytes(), List.of(other.id())), List.of(other), GroupOptions.DEFAULT);

        assertEquals(GENESIS.groupId(), group.genesis().groupId());
        assertEquals(REPLICA.id(), group.identities().get(0).id());
        assertEquals(
                new ExecutionLimits(8, 28, 104_857, 1 << 27, 1 << 16, 10L << 30),
                GroupRecord.executionLimits(
                        GroupFolder.enclosingRecord(folder).orElseThrow().rules()));
    }

    @Test
    void aReplicaFindsTheRecordOfItsFirstBoot() throws IOException {
        try (BootFile boots = BootFileTest.open(folder, GENESIS, 0, REPLICA)) {
            assertNotEquals(Verdict.PENDING, boots.record().getVerdict());
            assertEquals(
                    "727edcb7cc1d7c8f7250cb7e5796e616961eda57e1147c431c9ebd1750de696b",
                    Digest.of(boots.record().getToken()).toString());
        }
    }
}
