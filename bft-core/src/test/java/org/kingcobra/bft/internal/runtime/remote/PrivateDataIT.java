package org.kingcobra.bft.internal.runtime.remote;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.Services;
import org.kingcobra.testing.LoopbackGroup;

/** Other users of the machine cannot open a file that holds a service's data. */
@DisabledOnOs(OS.WINDOWS)
class PrivateDataIT {
    private static final String SECRET = "Rumpelstiltskin";

    record Save(String name) implements Command<String> {}

    private static final Mount NAMES = Services.mount("names", service -> {
        ServiceCell<String> name = service.cell("name", String.class, "");
        service.command(Save.class, (save, call) -> name.update(old -> save.name()));
        return name;
    });

    @Test
    void logsAndHistoriesArePrivateAlsoInFoldersThatAreNot(@TempDir Path folder) throws Exception {
        Path data = openFolder(folder.resolve("data"));
        Path history = openFolder(folder.resolve("history"));
        ReplicaOptions prepared = ReplicaOptions.DEFAULT.withData(data).withHistory(history);
        try (LoopbackGroup group = LoopbackGroup.in(folder)
                .start(id -> id == 0 ? prepared : ReplicaOptions.DEFAULT, NAMES)
                .awaitReady()) {
            group.client(Identities.generate()).call(new Save(SECRET));
            await().ignoreExceptions()
                    .until(() -> !filesWithSecret(data).isEmpty()
                            && !filesWithSecret(history).isEmpty());
        }
        assertPrivate(folder);
    }

    @Test
    void theFolderOfAnEmbeddedGroupIsPrivate(@TempDir Path folder) throws IOException {
        try (ReplicaGroup group = Replicas.embedded(
                4, GroupOptions.DEFAULT.withFolder(folder.resolve("group"), Durability.DURABLE), NAMES)) {
            group.client(Identities.generate()).call(new Save(SECRET));
        }
        assertPrivate(folder);
    }

    private static Path openFolder(Path path) throws IOException {
        return Files.setPosixFilePermissions(Files.createDirectory(path), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private static void assertPrivate(Path root) throws IOException {
        List<Path> files = filesWithSecret(root);
        assertFalse(files.isEmpty());
        List<Path> open = new ArrayList<>();
        for (Path file : files) {
            if (!isPrivate(file, root)) {
                open.add(root.relativize(file));
            }
        }
        assertEquals(List.of(), open);
    }

    /** Whether the path, or a folder between it and the root, is closed to all but its owner. */
    private static boolean isPrivate(Path path, Path root) throws IOException {
        return !path.equals(root)
                && (PosixFilePermissions.toString(Files.getPosixFilePermissions(path))
                                .endsWith("------")
                        || isPrivate(path.resolve("..").normalize(), root));
    }

    private static List<Path> filesWithSecret(Path folder) throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path file : MoreFiles.fileTraverser().breadthFirst(folder)) {
            if (Files.isRegularFile(file) && Files.readString(file, ISO_8859_1).contains(SECRET)) {
                found.add(file);
            }
        }
        return found;
    }
}
