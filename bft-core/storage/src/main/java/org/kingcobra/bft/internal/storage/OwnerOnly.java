package org.kingcobra.bft.internal.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/** Closes new files and folders to the other users of a POSIX machine. An existing one keeps the mode that it has. */
public final class OwnerOnly {
    private OwnerOnly() {}

    /** The attributes with which to create a file. */
    public static FileAttribute<?>[] file(Path path) {
        return withMode(path, "rw-------");
    }

    /** Creates a folder and its missing parents. */
    public static Path createFolders(Path path) throws IOException {
        return Files.createDirectories(path, withMode(path, "rwx------"));
    }

    private static FileAttribute<?>[] withMode(Path path, String mode) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))}
                : new FileAttribute<?>[0];
    }
}
