package org.kingcobra.bft.internal.order;

import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Roster;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.bft.model.Digest;

/** What happens to a replica. */
public sealed interface Event {
    /** From an authenticated peer. */
    record Received(int from, Message message) implements Event {}

    /**
     * A delivered batch was executed.
     *
     * @param nextRoster the membership that a command of the batch has ordered
     * @param work the batch's work for each envelope. An envelope that is not listed is finished
     */
    record Executed(long sequence, Optional<Roster> nextRoster, List<EnvelopeWork> work) implements Event {}

    /** The state after a sequence at which a checkpoint is due has this digest. That may become known when more was executed. */
    record Reached(long sequence, Digest state) implements Event {}

    /** No checkpoint was due at this multiple of K, which was executed last. */
    record Deferred(long sequence) implements Event {}

    /**
     * The state is now that of a checkpoint.
     *
     * @param roster the membership that decides what follows, by that state
     * @param nextRoster the one after it, if that was ordered already
     */
    record Restored(Certificate checkpoint, Roster roster, Optional<Roster> nextRoster) implements Event {}

    /** Nobody of Q replicas has a newer checkpoint to give. */
    record UpToDate() implements Event {}

    /** The link to a peer was made anew: what was sent over the last one may be lost. */
    record Linked(int peer) implements Event {}

    /** The link to a peer has closed. That is a hint that the peer has failed, until {@link Linked}. */
    record Unlinked(int peer) implements Event {}

    /** The replica is about to stop. If it leads, it steps down. */
    record HandOver() implements Event {}

    /** Nothing else waits to be handed over for now: a leader proposes what has come, in batches as full as they get. */
    record Settled() implements Event {}

    /** The time that {@link OrderingReplica#nextWakeMicros()} named has come. */
    record Tick() implements Event {}
}
