package org.kingcobra.sim.internal.start;

import java.util.Optional;
import org.kingcobra.bft.internal.node.replica.BootRecords;
import org.kingcobra.bft.internal.util.wire.BootRecord;
import org.kingcobra.bft.model.Digest;

/**
 * The part of a replica's folder that its start reads and writes. It is immutable, so any value can serve as an old copy.
 *
 * @param loggedHistoryId the history in which a replica has started from this folder
 * @param hasFirstBootFile whether the next start is that of a first incarnation
 * @param isCopy whether the folder was restored from a copy, and so may lack votes of the bootstrap
 */
public record BootFolder(
        Optional<BootRecord> record,
        boolean isDamaged,
        Optional<Digest> loggedHistoryId,
        boolean hasFirstBootFile,
        boolean isCopy) {
    public static final BootFolder EMPTY = new BootFolder(Optional.empty(), false, Optional.empty(), false, false);

    BootRecords.Folder contents() {
        return new BootRecords.Folder(record, isDamaged || loggedHistoryId.isPresent(), loggedHistoryId);
    }

    BootFolder with(BootRecord stored) {
        return new BootFolder(Optional.of(stored), false, loggedHistoryId, hasFirstBootFile, isCopy);
    }

    BootFolder withFirstBootFile(boolean hasFile) {
        return new BootFolder(record, isDamaged, loggedHistoryId, hasFile, isCopy);
    }

    public BootFolder startedIn(Digest historyId) {
        return new BootFolder(record, isDamaged, Optional.of(historyId), false, isCopy);
    }

    /** The same folder after its record has rotted. */
    public BootFolder damaged() {
        return new BootFolder(Optional.empty(), true, loggedHistoryId, hasFirstBootFile, isCopy);
    }

    public BootFolder copy() {
        return new BootFolder(record, isDamaged, loggedHistoryId, hasFirstBootFile, true);
    }
}
