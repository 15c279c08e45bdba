package org.kingcobra.bench.peer;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.kingcobra.bench.load.internal.LoadFailedException;

/** A new folder under {@code java.io.tmpdir}, which closing deletes. */
public record TemporaryFolder(Path path) implements AutoCloseable {
    public static TemporaryFolder create() {
        try {
            return new TemporaryFolder(Files.createTempDirectory("kingcobra-bench"));
        } catch (IOException e) {
            throw new LoadFailedException("cannot create a temporary folder: " + e, e);
        }
    }

    /** Such as ext4. A sync on tmpfs costs nothing. */
    public String fileSystem() {
        try {
            return Files.getFileStore(path).type();
        } catch (IOException e) {
            return "an unknown file system";
        }
    }

    @Override
    public void close() {
        try {
            MoreFiles.deleteRecursively(path, RecursiveDeleteOption.ALLOW_INSECURE);
        } catch (IOException e) {
            throw new LoadFailedException("cannot delete " + path + ": " + e, e);
        }
    }
}
