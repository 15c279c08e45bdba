package org.kingcobra.bft.internal.order;

import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.model.Digest;

/**
 * An output of the ordering protocol, such as sending a message, appending a log record or delivering a batch.
 *
 * <p>The protocol does no I/O itself. Its caller must perform the effects in order, and must respect the write-ahead
 * rule. A message that follows an awaited {@link Append} is sent only after that record is on disk. A CHECKPOINT is
 * sent only after all earlier records are on disk. See rule 10 in {@code docs/internals/protocol.md}.
 */
public sealed interface Effect {
    /** Whether others rely on this replica to remember all earlier decisions after a crash. */
    default boolean vouchesForDecisions() {
        return false;
    }

    /** Sends a message to one other replica. It may get lost. */
    record Send(int to, Message message) implements Effect {}

    /** Sends a message to all other replicas. */
    record Broadcast(Message message) implements Effect {

        /**
         * A quorum of CHECKPOINTs proves to a new leader that the sequences up to there need no more proposals (rule
         * 5).
         */
        @Override
        public boolean vouchesForDecisions() {
            return message instanceof Message.Checkpoint;
        }
    }

    /** Appends a record to the log. */
    record Append(LogRecord entry) implements Effect {}

    /** Delivers the next batch for execution. The replica answers with {@link Event.Executed}. */
    record Deliver(Certificate decision, Batch batch) implements Effect {}

    /**
     * The peers no longer supply this replica's next batch, so it must fetch the state of this checkpoint or a later one.
     *
     * @param delivered the replica's last delivered sequence. The effect is obsolete if a state has replaced it meanwhile
     */
    record Behind(Certificate checkpoint, long delivered) implements Effect {}

    /**
     * A quorum has certified another state than this replica has. It needs the checkpoint's state, and delivers nothing
     * before {@link Event.Restored}.
     */
    record Diverged(Certificate checkpoint) implements Effect {}

    /** This incarnation is no member yet: submit a REJOIN with its nonce (rule 11). */
    record Rejoin(Digest nonce) implements Effect {}

    /** The checkpoint is stable. Older data may be dropped from the log and from memory, once its state is on disk. */
    record Stable(Certificate checkpoint) implements Effect {}

    /** Proof that a replica is Byzantine. */
    record Report(Evidence evidence) implements Effect {}
}
