package org.kingcobra.bft.internal.storage.log;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.model.Digest;

/**
 * The result of crash recovery: the log records and the snapshot that a replica found on its disk, and any damage.
 *
 * @param reason a description of the damage; empty if there is none
 * @param incarnation the incarnation that cast these votes; empty if it is unknown
 * @param cut the checkpoint at which the log was truncated; earlier records may be missing
 * @param records in order. For a {@link Damage#DAMAGED} log, these are the records before the damage
 * @param snapshot the newest intact snapshot, or else one with {@link Snapshot#lostPages}
 */
public record RecoveryResult(
        Damage damage,
        String reason,
        Optional<LoggedIncarnation> incarnation,
        Cut cut,
        List<LogRecord> records,
        Optional<Snapshot> snapshot) {
    /** The kinds of damage to a log. */
    public enum Damage {
        NOTHING,
        /** The end of the log is missing. It was never synced, so no message depended on it. */
        TORN_TAIL,
        /** There is no log. */
        EMPTY,
        /** Votes that were sent may be missing: the replica must not vote in this incarnation any more. */
        DAMAGED;

        /** Whether every vote that was sent in DURABLE mode is among the records. */
        public boolean isComplete() {
            return this == NOTHING || this == TORN_TAIL;
        }
    }

    /** The state at a checkpoint. Its certificate is as it was written: the caller verifies it. */
    public record Snapshot(Certificate checkpoint, StateImage state) {
        public long sequence() {
            return checkpoint.sequence();
        }

        /** The pages of its maps that the disk has lost. */
        public List<Page> lostPages() {
            return state.pages().stream().filter(Page::isLost).toList();
        }
    }

    public RecoveryResult {
        records = ImmutableList.copyOf(records);
    }

    /**
     * The checkpoint at which a log was truncated. Votes up to it may be missing, but no later vote is. So a replica
     * may continue only from the state of that checkpoint or of a later one.
     *
     * @param state the digest that a quorum has signed
     */
    public record Cut(long sequence, Digest state) {
        /** The log was never truncated, so it continues from the genesis. */
        public static final Cut NONE = new Cut(0, Digest.ZERO);

        static Cut at(Certificate checkpoint) {
            return new Cut(checkpoint.sequence(), checkpoint.digest());
        }

        /** Whether no vote after a checkpoint's state is missing. */
        public boolean isCoveredBy(Certificate checkpoint) {
            return checkpoint.sequence() > sequence || at(checkpoint).equals(this);
        }
    }

    /**
     * The incarnation whose votes a log holds.
     *
     * @param nonce the incarnation's nonce; {@link FirstBoot#FIRST_INCARNATION empty} for a replica's first
     * @param isDurable whether the records hold all sent votes, because votes waited for the disk or the replica
     *     stopped cleanly
     */
    public record LoggedIncarnation(ByteString nonce, boolean isDurable) {
        static final LoggedIncarnation NONE = new LoggedIncarnation(ByteString.EMPTY, false);

        static LoggedIncarnation of(ByteString nonce, LogMode mode) {
            return new LoggedIncarnation(nonce, mode == LogMode.DURABLE);
        }
    }
}
