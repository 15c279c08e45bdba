package org.kingcobra.bft.internal.storage.log;

import java.util.Optional;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Slot;

/**
 * Decides when log compaction may discard a record. A record is obsolete once a checkpoint covers its sequence number,
 * or once a newer record on the same subject (its <i>topic</i>) supersedes it.
 * It is needed either up to a sequence or under a topic, never both.
 */
record Retention(long sequence, Optional<RecordTopic> topic) {
    static Retention of(LogRecord entry) {
        return switch (entry) {
            case LogRecord.Wrote wrote -> until(wrote.write().slot().sequence());
            case LogRecord.Accepted accepted -> until(accepted.accept().slot().sequence());
            case LogRecord.Decided decided -> until(decided.decision().sequence());
            case LogRecord.Executed executed -> until(executed.sequence());
            case LogRecord.Stopped(var stop) -> newest(RecordTopic.Kind.STOPPED, stop.slot());
            case LogRecord.Led(var regency) -> newest(RecordTopic.Kind.LED, regency);
            case LogRecord.Entered entered -> newest(RecordTopic.Kind.ENTERED, entered.regency());
        };
    }

    private static Retention until(long sequence) {
        return new Retention(sequence, Optional.empty());
    }

    private static Retention newest(RecordTopic.Kind kind, Slot regency) {
        return new Retention(0, Optional.of(new RecordTopic(kind, regency.membership())));
    }

    /**
     * The subject of a promise about regencies. Only the newest record of each topic matters.
     *
     * @param membership the membership in which the promise binds. It is dropped when the log is truncated in a later
     *     one
     */
    record RecordTopic(Kind kind, long membership) implements Comparable<RecordTopic> {
        /** The kinds of promises. */
        enum Kind {
            STOPPED,
            LED,
            ENTERED
        }

        @Override
        public int compareTo(RecordTopic other) {
            int byMembership = Long.compare(membership, other.membership);
            return byMembership == 0 ? kind.compareTo(other.kind) : byMembership;
        }

        /** The lowest topic of a membership. */
        static RecordTopic firstOf(long membership) {
            return new RecordTopic(Kind.STOPPED, membership);
        }
    }
}
