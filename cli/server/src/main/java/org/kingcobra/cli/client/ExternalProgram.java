package org.kingcobra.cli.client;

import com.google.common.base.Splitter;
import com.google.protobuf.ByteString;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A user's program that gets one input on its standard input, and answers on its standard output. Its standard error is ours.
 *
 * @param command the program and its arguments; no shell reads them
 * @param timeout after which the program is ended
 */
record ExternalProgram(List<String> command, Duration timeout) {
    private static final Set<Process> RUNNING = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> RUNNING.forEach(ExternalProgram::end), "end-programs"));
    }

    /** The program gave no usable answer. Our stack trace says nothing about that, so this has none. */
    static final class ProgramFailedException extends RuntimeException {

        ProgramFailedException(String message) {
            super(message, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
        }
    }

    /** Whether the name is that of an executable file, here or on the PATH. */
    static boolean exists(String name) {
        Stream<String> folders = name.contains(File.separator)
                ? Stream.of("")
                : Splitter.on(File.pathSeparatorChar)
                        .splitToStream(System.getenv().getOrDefault("PATH", ""));
        return folders.map(folder -> Path.of(folder, name))
                .anyMatch(file -> Files.isRegularFile(file) && Files.isExecutable(file));
    }

    /**
     * Runs the program once. Input and output pass through files, so a program that neither reads nor ends cannot block this.
     *
     * @throws ProgramFailedException if it cannot start, takes too long, ends with a status other than 0, or writes too much
     */
    ByteString run(ByteString input, int outputBytesMax) {
        try {
            Path in = Files.createTempFile("kingcobra", ".in");
            Path out = Files.createTempFile("kingcobra", ".out");
            try {
                Files.write(in, input.toByteArray());
                await(new ProcessBuilder(command)
                        .redirectInput(in.toFile())
                        .redirectOutput(out.toFile())
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start());
                if (Files.size(out) > outputBytesMax) {
                    throw new IOException("the output is too long: expected at most " + outputBytesMax + " bytes from "
                            + command.getFirst() + ", got " + Files.size(out));
                }
                return ByteString.copyFrom(Files.readAllBytes(out));
            } finally {
                Files.delete(in);
                Files.delete(out);
            }
        } catch (IOException e) {
            throw new ProgramFailedException(String.valueOf(e.getMessage()));
        }
    }

    /** Ends the program and its children in any case, also if our own process is stopped meanwhile. */
    private void await(Process process) throws IOException {
        RUNNING.add(process);
        try {
            if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IOException(command.getFirst() + " did not exit within " + timeout.toSeconds() + " s");
            } else if (process.exitValue() != 0) {
                throw new IOException(command.getFirst() + " exited with status " + process.exitValue());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the wait for " + command.getFirst() + " was interrupted", e);
        } finally {
            end(process);
            RUNNING.remove(process);
        }
    }

    private static void end(Process process) {
        List<ProcessHandle> children = process.descendants().toList();
        process.destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
    }
}
