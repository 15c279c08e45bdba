package org.kingcobra.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.kingcobra.bft.internal.text.SafeText;

/** Checks and writes an output file that the user names. */
public final class OutputFile {
    private OutputFile() {}

    /** Checks that the file can be written. Call it before the work that produces the content. */
    public static void check(Path file) {
        obstacle(file).ifPresent(obstacle -> {
            throw refusal(file, obstacle);
        });
    }

    public static void write(Path file, String text) {
        write(file, text.getBytes(StandardCharsets.UTF_8));
    }

    public static void write(Path file, byte[] bytes) {
        try {
            Files.write(file, bytes);
        } catch (IOException e) {
            throw refusal(file, obstacle(file).orElse(String.valueOf(e.getMessage())));
        }
    }

    private static UsageException refusal(Path file, String obstacle) {
        return new UsageException("cannot write " + SafeText.of(file.toString()) + ", " + obstacle);
    }

    private static Optional<String> obstacle(Path file) {
        Path folder = file.toAbsolutePath().getParent();
        if (Files.isDirectory(file) || folder == null) {
            return Optional.of("which is a folder; choose another file");
        } else if (!Files.isDirectory(folder)) {
            return Optional.of("whose folder does not exist; create it first");
        }
        boolean isWritable = Files.isWritable(Files.exists(file) ? file : folder);
        return isWritable ? Optional.empty() : Optional.of("which is read-only; check its permissions");
    }

    /** Whether two paths name the same file, which need not exist yet. */
    public static boolean isSame(Path one, Path other) {
        try {
            return Files.isSameFile(one, other);
        } catch (IOException notCreatedYet) {
            return one.toAbsolutePath()
                    .normalize()
                    .equals(other.toAbsolutePath().normalize());
        }
    }
}
