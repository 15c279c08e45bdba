package org.kingcobra.bft.internal.storage.log;

import java.io.IOException;

/**
 * Repairs a file whose sync has failed, before its replica stops.
 *
 * <p>Linux then keeps the unsynced bytes cached, and no later sync writes them (Rebello et al., USENIX ATC 2020). A
 * restarted replica would build on bytes that vanish at the next reboot.
 */
public final class FailedSync {
    /** A file as the operating system caches it. */
    public interface CachedFile {
        void truncate(long bytes) throws IOException;

        /** Writes all bytes again, so that the next sync covers them. */
        void rewrite() throws IOException;
    }

    private FailedSync() {}

    /**
     * Cuts off this process's unsynced bytes. An earlier process may have left unsynced bytes too, and only the system
     * knows where those begin. They are written again instead.
     *
     * @param keptBytes the file's length at this process's last successful sync, or else at its start
     * @param hasSynced whether this process has synced the file
     */
    public static void repair(CachedFile file, long keptBytes, boolean hasSynced) throws IOException {
        file.truncate(keptBytes);
        if (!hasSynced) {
            file.rewrite();
        }
    }
}
