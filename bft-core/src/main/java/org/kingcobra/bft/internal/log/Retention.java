package org.kingcobra.bft.internal.log;

import java.util.Optional;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Slot;

/**
 * Decides how long a record is needed: until a checkpoint covers its sequence, or until a newer record of its topic
 * replaces it.
 */
final class Retention implements LogRecord.Cases<Retention.Need> {
    /** A record is needed either up to a sequence or under a topic, never both. */
    record Need(long sequence, Optional<RecordTopic> topic) {}

    static Need of(LogRecord entry) {
        return entry.match(new Retention());
    }

    @Override
    public Need wrote(LogRecord.Wrote entry) {
        return until(entry.write().slot().sequence());
    }

    @Override
    public Need accepted(LogRecord.Accepted entry) {
        return until(entry.accept().slot().sequence());
    }

    @Override
    public Need decided(LogRecord.Decided entry) {
        return until(entry.decision().sequence());
    }

    @Override
    public Need executed(LogRecord.Executed entry) {
        return until(entry.sequence());
    }

    @Override
    public Need stopped(LogRecord.Stopped entry) {
        return newest(RecordTopic.Kind.STOPPED, entry.stop().slot());
    }

    @Override
    public Need led(LogRecord.Led entry) {
        return newest(RecordTopic.Kind.LED, entry.regency());
    }

    @Override
    public Need entered(LogRecord.Entered entry) {
        return newest(RecordTopic.Kind.ENTERED, entry.regency());
    }

    private static Need until(long sequence) {
        return new Need(sequence, Optional.empty());
    }

    private static Need newest(RecordTopic.Kind kind, Slot regency) {
        return new Need(0, Optional.of(new RecordTopic(kind, regency.membership())));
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
