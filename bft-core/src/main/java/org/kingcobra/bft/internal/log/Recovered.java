package org.kingcobra.bft.internal.log;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.state.StateImage;

/**
 * What a replica's files came to.
 *
 * @param reason what was found, for people; empty where nothing is wrong
 * @param incarnation whose votes these are; none where that cannot be told
 * @param cut what may be missing before the records
 * @param records in order; where the log is {@link Damage#DAMAGED}, those before the damage
 * @param snapshot the newest that is intact
 */
public record Recovered(
        Damage damage,
        String reason,
        Optional<LoggedIncarnation> incarnation,
        Cut cut,
        List<LogRecord> records,
        Optional<Snapshot> snapshot) {
    /** What is wrong with the log. */
    public enum Damage {
        NOTHING,
        /** What is missing at the end was never synced, so nobody was told of it. */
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
    }

    public Recovered {
        records = ImmutableList.copyOf(records);
    }

    /**
     * The checkpoint for which a log was cut: of the votes up to there some may be missing, of those after it none. So a replica goes
     * on from the state of that checkpoint or of a later one, and from no other.
     *
     * @param state the digest that a quorum has signed
     */
    public record Cut(long sequence, Digest state) {
        /** The log was never cut: the genesis will do. */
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
     * Whose votes a log holds.
     *
     * @param nonce of the incarnation; {@link FirstBoot#FIRST_INCARNATION empty} for a replica's first
     * @param isDurable whether all votes that were sent are among the records: they waited for the disk, or the replica was stopped in good order
     */
    public record LoggedIncarnation(ByteString nonce, boolean isDurable) {
        static final LoggedIncarnation NONE = new LoggedIncarnation(ByteString.EMPTY, false);

        static LoggedIncarnation of(ByteString nonce, Durability durability) {
            return new LoggedIncarnation(nonce, durability == Durability.DURABLE);
        }
    }
}
