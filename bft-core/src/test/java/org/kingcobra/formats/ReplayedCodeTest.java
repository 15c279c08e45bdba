package org.kingcobra.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.StateMachine;
import org.kingcobra.bft.admin.Backups;
import org.kingcobra.bft.internal.execution.determinism.CheckedMounts;
import org.kingcobra.bft.internal.runtime.remote.LostGroup;

/** A state machine has charged a fee of 1 before a crash. Its answers do not show the fee, so a replay cannot see another one. */
@Tag("full")
class ReplayedCodeTest {
    private static final Mount FIRST = Mount.of(() -> new Till(1));
    private static final Mount OTHER_ARGUMENT = Mount.of(() -> new Till(5));
    private static final Mount OTHER_CODE = Mount.of(DoublingTill::new);

    static class Till implements StateMachine {
        private final long fee;
        private long total;

        Till(long fee) {
            this.fee = fee;
        }

        long fee() {
            return fee;
        }

        @Override
        public Reply apply(Ordered command) {
            total += fee();
            return Reply.DONE;
        }

        @Override
        public Reply read(ByteString query) {
            return Reply.done(snapshot());
        }

        @Override
        public ByteString snapshot() {
            return ByteString.copyFromUtf8(Long.toString(total));
        }

        @Override
        public void restore(ByteString snapshot) {
            total = Long.parseLong(snapshot.toStringUtf8());
        }
    }

    static final class DoublingTill extends Till {
        DoublingTill() {
            super(1);
        }

        @Override
        long fee() {
            return 2 * super.fee();
        }
    }

    @TempDir
    Path folder;

    /** Large envelopes give a short checkpoint interval, and so a quick clean stop. */
    private GroupOptions in(String name) {
        return GroupOptions.in(folder.resolve(name))
                .withSettings(GroupOptions.EngineSettings.DEFAULT.withEnvelopeBytesMax(16 << 20));
    }

    @BeforeEach
    void crashAfterOneCommand() {
        try (ReplicaGroup group = Replicas.embedded(1, in("old"), FIRST)) {
            group.client(Identities.generate()).execute("charge");
            group.crash(0);
        }
    }

    /** Stops cleanly. */
    private String total(String name, Mount mount) {
        try (ReplicaGroup group = Replicas.embedded(1, in(name), mount)) {
            return group.client(Identities.generate()).read("").text();
        }
    }

    @Test
    void otherCodeStartsOnlyAfterACleanStop() {
        for (Mount other : List.of(OTHER_CODE, OTHER_ARGUMENT)) {
            String message = assertThrows(GroupStartException.class, () -> total("old", other))
                    .toString();
            assertTrue(message.contains("has other code or arguments"), message);
        }
        assertEquals("1", total("old", FIRST));
        assertEquals("1", total("old", OTHER_CODE));
    }

    @Test
    void aRecoveryReplaysOtherCodeOnlyIfSomebodyVouchesForIt() throws IOException {
        Path old = folder.resolve("old");
        String message = assertThrows(IOException.class, () -> Backups.recover(old, 1, in("new"), OTHER_CODE))
                .toString();
        assertTrue(message.contains("has other code or arguments"), message);
        assertFalse(Files.exists(folder.resolve("new")));

        Backups.recoverWithDifferentResults(old, 1, in("new"), OTHER_CODE);
        assertEquals("2", total("new", OTHER_CODE));
        String id = CheckedMounts.codeOf(OTHER_CODE).id();
        for (Mount fitting : List.of(FIRST, OTHER_CODE.withVersions(1, 2), OTHER_CODE.withIdenticalBehavior(id))) {
            LostGroup lost = new LostGroup(List.of(old), Optional.empty(), List.of(fitting));
            assertEquals(List.of(), lost.requireSameResults(false).rehearse().warnings());
        }
    }

    @Test
    void aConversionKeepsTheRecordOfTheOldCode() throws IOException {
        Path backup = folder.resolve("backup");
        new LostGroup(List.of(folder.resolve("old")), Optional.empty(), List.of(OTHER_CODE))
                .convert(List.of(), backup, _ -> {});

        assertThrows(IOException.class, () -> Backups.recover(backup, 1, in("new"), OTHER_CODE));
        assertEquals(List.of(), Backups.recover(backup, 1, in("new"), FIRST).warnings());
    }
}
