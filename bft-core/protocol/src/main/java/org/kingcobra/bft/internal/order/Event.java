package org.kingcobra.bft.internal.order;

import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Roster;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.bft.model.Digest;

/** An input to the ordering protocol's state machine, which {@link OrderingReplica#step} turns into {@link Effect}s. */
public sealed interface Event {
    /** A message from an authenticated peer. */
    record Received(int from, Message message) implements Event {}

    /**
     * A delivered batch was executed.
     *
     * @param nextRoster the membership that a command of the batch has ordered
     * @param work the batch's work for each envelope. An envelope that is not listed is finished
     */
    record Executed(long sequence, Optional<Roster> nextRoster, List<EnvelopeWork> work) implements Event {}

    /** The digest of this replica's state at a checkpoint. It may arrive after later batches were executed. */
    record Reached(long sequence, Digest state) implements Event {}

    /** No checkpoint was due at this multiple of K, which was executed last. */
    record Deferred(long sequence) implements Event {}

    /**
     * The state is now that of a checkpoint.
     *
     * @param roster the membership that decides the next sequence, according to that state
     * @param nextRoster the following membership, if it is already ordered
     */
    record Restored(Certificate checkpoint, Roster roster, Optional<Roster> nextRoster) implements Event {}

    /** Q replicas were polled, and none has a newer checkpoint. */
    record UpToDate() implements Event {}

    /** The link to a peer was established again. Messages on the previous link may be lost. */
    record Linked(int peer) implements Event {}

    /** The link to a peer has closed. That is a hint that the peer has failed, until {@link Linked}. */
    record Unlinked(int peer) implements Event {}

    /** The replica is about to stop. If it leads, it steps down. */
    record HandOver() implements Event {}

    /** The inbox is empty for now. A leader proposes at this point, so that its batches are as full as possible. */
    record Settled() implements Event {}

    /** The time from {@link OrderingReplica#nextWakeMicros()} has come. */
    record Tick() implements Event {}
}
