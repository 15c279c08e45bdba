package org.kingcobra.testing;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.kingcobra.bft.model.Digest;

/** Copies and compares folders. */
public final class FileTrees {
    private FileTrees() {}

    /** Returns the copy, which must not exist yet. */
    public static Path copy(Path from, Path to) {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
            return to;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The digest of each file under a folder. */
    public static Map<Path, Digest> contents(Path root) throws IOException {
        Map<Path, Digest> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(file, Digest.of(ByteString.copyFrom(Files.readAllBytes(file))));
            }
        }
        return contents;
    }
}
