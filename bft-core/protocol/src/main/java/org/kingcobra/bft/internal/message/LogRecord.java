package org.kingcobra.bft.internal.message;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.model.Digest;

/**
 * An entry in a replica's write-ahead log, such as a vote or a decision. A restarted replica reads these entries so
 * that it never contradicts a message that it sent before the crash. See rule 10 in
 * {@code docs/internals/protocol.md}.
 */
public sealed interface LogRecord {
    /** The replica has signed a WRITE for this batch. */
    record Wrote(Vote write, Batch batch) implements LogRecord {}

    /** The replica has signed an ACCEPT. The certificate of WRITEs is its lock. */
    record Accepted(Vote accept, Certificate lock) implements LogRecord {}

    /** The replica has signed a STOP, and votes in no lower regency. */
    record Stopped(Vote stop) implements LogRecord {}

    /** The replica leads this regency. After a restart it must not propose or send SYNC in it. */
    record Led(Slot regency) implements LogRecord {}

    /**
     * The replica has entered this regency, by a SYNC or at the start of a membership. It votes in no lower one,
     * whether or not it has sent STOP.
     *
     * @param sync the SYNC that its votes in this regency follow. Only an audit reads it
     */
    record Entered(Slot regency, Optional<Message.Sync> sync) implements LogRecord {
        public Entered(Slot regency) {
            this(regency, Optional.empty());
        }

        public Entered(Message.Sync sync) {
            this(sync.slot(), Optional.of(sync));
        }
    }

    /**
     * A decision. Only a CHECKPOINT waits until this record is on disk.
     *
     * @param batch empty if a {@link Wrote} of the same sequence holds it. Both records are retained equally long
     */
    record Decided(Certificate decision, Optional<Batch> batch) implements LogRecord {
        public Decided(Certificate decision, Batch batch) {
            this(decision, Optional.of(batch));
        }

        @Override
        public boolean isAwaited() {
            return false;
        }
    }

    /**
     * The replica has answered this batch, which led from one chain head to the other. No message waits for this
     * record.
     *
     * @param steps the metered work of the batch
     * @param checksums of the answers, events and writes, one for each name of a request in the batch
     */
    record Executed(long sequence, Digest previousHead, Digest chainHead, long steps, List<Long> checksums)
            implements LogRecord {
        /** A record that replaces an earlier one of this sequence, and matches no replay. */
        public static Executed retraction(long sequence) {
            return new Executed(sequence, Digest.ZERO, Digest.ZERO, 0, List.of());
        }

        /** One number for some checksums. Those of consecutive batches add up. */
        public static long sumOf(Collection<Long> checksums) {
            return checksums.stream().mapToLong(Long::longValue).sum();
        }

        public boolean isRetraction() {
            return equals(retraction(sequence));
        }

        @Override
        public boolean isAwaited() {
            return false;
        }
    }

    /** Whether later messages wait until this record is on disk. */
    default boolean isAwaited() {
        return true;
    }
}
