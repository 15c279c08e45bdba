package org.kingcobra.bft.internal.runtime.remote;

import static java.util.Objects.requireNonNull;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Copies, replaces, deletes and lists folders for tests of accidents. */
final class Folders {
    private Folders() {}

    static void delete(Path folder) throws IOException {
        if (Files.exists(folder)) {
            MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }

    /** The files by name, without locks. A file that a running replica deletes meanwhile may be among them. */
    static List<Path> files(Path folder) throws IOException {
        List<Path> files = new ArrayList<>();
        try (Stream<Path> children = Files.list(folder)) {
            for (Path child : children.sorted().toList()) {
                files.addAll(
                        Files.isDirectory(child) ? files(child) : child.endsWith("lock") ? List.of() : List.of(child));
            }
        }
        return files;
    }

    /** Copies file by file in the order of their names, as rsync does. */
    static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        for (Path file : files(from)) {
            Path target = to.resolve(from.relativize(file));
            Files.createDirectories(requireNonNull(target.getParent()));
            try {
                Files.copy(file, target);
            } catch (NoSuchFileException e) {
                // The replica has deleted it since it was listed.
            }
        }
    }

    static void replace(Path folder, Path by) throws IOException {
        delete(folder);
        copy(by, folder);
    }
}
