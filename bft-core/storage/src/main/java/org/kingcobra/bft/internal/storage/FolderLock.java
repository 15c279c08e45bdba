package org.kingcobra.bft.internal.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/** An exclusive lock on a folder, against other replicas in this process and in other processes. */
public final class FolderLock implements Closeable {
    /**
     * On POSIX, closing any descriptor of a file releases the process's lock. So a held file is never opened again. A system
     * property with this prefix marks it, because all class loaders share those.
     */
    private static final String HELD = "kingcobra.lock.";

    private final Path file;
    private @Nullable FileChannel channel;
    private boolean isReleased;

    private FolderLock(Path file) {
        this.file = file;
    }

    /**
     * Locks a file in an existing folder of a replica, and creates the file if need be.
     *
     * @throws IOException if the folder is in use, or the device fails
     */
    public static FolderLock take(Path folder, String name) throws IOException {
        FolderLock lock = new FolderLock(folder.toRealPath().resolve(name));
        // Two copies of one replica would share its key, and could contradict each other.
        String otherFolder = ". Only a different replica may use another folder instead";
        String usedHere =
                "the folder " + folder + " is locked by another replica in this process: close it first" + otherFolder;
        if (System.getProperties().putIfAbsent(HELD + lock.file, "held") != null) {
            throw new IOException(usedHere);
        }
        try {
            lock.channel = FileChannel.open(lock.file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            if (lock.channel.tryLock() == null) {
                throw new IOException("the folder " + folder + " is locked by another process: stop that process first"
                        + otherFolder);
            }
            return lock;
        } catch (OverlappingFileLockException e) { // This process holds the file under another name.
            lock.close();
            throw new IOException(usedHere, e);
        } catch (IOException e) {
            lock.close();
            throw e;
        }
    }

    @Override
    public synchronized void close() throws IOException {
        try {
            if (channel != null) {
                channel.close();
            }
        } finally {
            if (!isReleased) {
                System.clearProperty(HELD + file);
            }
            isReleased = true;
        }
    }
}
