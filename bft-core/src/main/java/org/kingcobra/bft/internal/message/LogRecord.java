package org.kingcobra.bft.internal.message;

import java.util.Optional;
import org.kingcobra.bft.model.Digest;

/** What a replica must not forget over a restart (rule 10). */
public sealed interface LogRecord {
    /** It signed a WRITE for this batch. */
    record Wrote(Vote write, Batch batch) implements LogRecord {}

    /** It signed an ACCEPT, locked by this certificate of WRITEs. */
    record Accepted(Vote accept, Certificate lock) implements LogRecord {}

    /** It votes in no lower regency any more. */
    record Stopped(Vote stop) implements LogRecord {}

    /** It may propose or sync in this regency until it restarts. */
    record Led(Slot regency) implements LogRecord {}

    /**
     * It is in this regency, as its membership has begun or a SYNC says so: it votes in no lower one, whether or not it asked for it.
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
     * This was decided; nothing but a CHECKPOINT waits for the disk to hold it.
     *
     * @param batch none where a {@link Wrote} of the same sequence holds it: the two are needed equally long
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

    /** It has answered this batch, which led from one chain head to the other. No message waits for this record. */
    record Executed(long sequence, Digest previousHead, Digest chainHead) implements LogRecord {

        @Override
        public boolean isAwaited() {
            return false;
        }
    }

    /** Whether later messages wait until it is on disk. */
    default boolean isAwaited() {
        return true;
    }
}
