package org.kingcobra.bft.internal.storage.log;

import com.google.common.util.concurrent.Uninterruptibles;
import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.channels.Pipe;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles a process that runs out of file descriptors. Such a shortage is temporary and loses no data, so a replica
 * must not treat it as a disk failure.
 */
public final class FileDescriptors {
    private static final Logger LOG = LoggerFactory.getLogger(FileDescriptors.class);
    private static final Duration RETRY = Duration.ofMillis(50);
    private static final Duration WAIT_MAX = Duration.ofMinutes(1);
    private static final String REMEDY = "raise the limit of open files (ulimit -n, or LimitNOFILE)";

    /** The process had no file descriptor for a minute. Its files are intact. */
    public static final class ShortageException extends IOException {
        ShortageException(Path file, IOException cause) {
            super(
                    "its process had no file descriptor left to open " + file + ". The disk is intact: " + REMEDY
                            + ", and start it again",
                    cause);
        }
    }

    /** Opens one file or folder, and does nothing else. */
    @FunctionalInterface
    interface Opener<T> {
        T open() throws IOException;
    }

    private FileDescriptors() {}

    /**
     * The number of files that the process may still open; {@link Long#MAX_VALUE} if the platform does not report it.
     */
    public static long free() {
        boolean canAsk = ModuleLayer.boot().findModule("jdk.management").isPresent();
        return canAsk
                        && ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                        && system.getMaxFileDescriptorCount() > 0
                ? system.getMaxFileDescriptorCount() - system.getOpenFileDescriptorCount()
                : Long.MAX_VALUE;
    }

    /** Opens a file. While the process has no descriptor left, it warns and waits, for a minute at most. */
    static <T> T open(Path file, Opener<T> opener) throws IOException {
        for (long tries = 0; ; tries++) {
            try {
                return opener.open();
            } catch (IOException e) {
                if (!isShortage(e)) {
                    throw e;
                } else if (tries >= WAIT_MAX.dividedBy(RETRY)) {
                    throw new ShortageException(file, e);
                } else if (tries == 0) {
                    LOG.warn("the process has no file descriptor left, and waits for one to open {}: {}", file, REMEDY);
                }
                Uninterruptibles.sleepUninterruptibly(RETRY);
            }
        }
    }

    /**
     * Java reports the error number only as text, in the system's language. In doubt this opens a pipe, which needs no
     * disk.
     */
    private static boolean isShortage(IOException failure) {
        if (failure instanceof NoSuchFileException) {
            return false;
        } else if (String.valueOf(failure.getMessage()).contains("Too many open files")) {
            return true;
        }
        try {
            Pipe probe = Pipe.open();
            probe.sink().close();
            probe.source().close();
            return false;
        } catch (IOException e) {
            return true;
        }
    }
}
