package org.kingcobra.bft.internal.storage.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.internal.storage.FolderLock;
import org.kingcobra.testing.ChildJvm;

/** On POSIX, closing any descriptor of a file releases the locks that the process holds on it. */
class FolderLockTest {
    @Test
    @SuppressWarnings("try") // It is open for its lock.
    void aRefusedSecondUseLeavesTheFolderLockedForOtherProcesses(@TempDir Path folder) throws Exception {
        try (FileStorage replica = FileStorage.open(folder)) {
            String refusal = assertThrows(IOException.class, () -> FileStorage.open(folder))
                    .toString();
            assertTrue(refusal.endsWith("Only a different replica may use another folder instead"), refusal);

            Process other = ChildJvm.quick()
                    .command(OtherProcess.class, folder.resolve("lock"))
                    .start();
            assertEquals(List.of("locked"), other.inputReader().lines().toList());
        }
    }

    @Test
    @SuppressWarnings("try") // It is open for its lock.
    void aRefusalInAnotherClassLoaderLeavesTheFolderLockedToo(@TempDir Path folder) throws Exception {
        URL[] core = {FolderLock.class.getProtectionDomain().getCodeSource().getLocation()};
        try (FileStorage replica = FileStorage.open(folder);
                URLClassLoader loader = new URLClassLoader(core, ClassLoader.getPlatformClassLoader())) {
            Method take = loader.loadClass(FolderLock.class.getName()).getMethod("take", Path.class, String.class);
            assertThrows(InvocationTargetException.class, () -> take.invoke(null, folder, "lock"));

            Process other = ChildJvm.quick()
                    .command(OtherProcess.class, folder.resolve("lock"))
                    .start();
            assertEquals(List.of("locked"), other.inputReader().lines().toList());
        }
    }

    static final class OtherProcess {
        private OtherProcess() {}

        public static void main(String... files) throws IOException {
            for (String file : files) {
                try (FileChannel channel = FileChannel.open(Path.of(file), StandardOpenOption.WRITE)) {
                    System.out.println(channel.tryLock() == null ? "locked" : "free");
                }
            }
        }
    }
}
