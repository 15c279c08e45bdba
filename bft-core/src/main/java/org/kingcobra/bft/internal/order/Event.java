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
    void visit(Visitor visitor);

    /** From an authenticated peer. */
    record Received(int from, Message message) implements Event {
        @Override
        public void visit(Visitor visitor) {
            visitor.received(this);
        }
    }

    /**
     * A delivered batch was executed.
     *
     * @param nextRoster the membership that a command of the batch has ordered
     * @param work the batch's work for each envelope. An envelope that is not listed is finished
     */
    record Executed(long sequence, Optional<Roster> nextRoster, List<EnvelopeWork> work) implements Event {
        @Override
        public void visit(Visitor visitor) {
            visitor.executed(this);
        }
    }

    /** The state after a sequence at which a checkpoint is due has this digest. That may become known when more was executed. */
    record Reached(long sequence, Digest state) implements Event {
        @Override
        public void visit(Visitor visitor) {
            visitor.reached(this);
        }
    }

    /** No checkpoint was due at this multiple of K, which was executed last. */
    record Deferred(long sequence) implements Event {
        @Override
        public void visit(Visitor visitor) {
            visitor.deferred(this);
        }
    }

    /**
     * The state is now that of a checkpoint.
     *
     * @param roster the membership that decides what follows, by that state
     * @param nextRoster the one after it, if that was ordered already
     */
    record Restored(Certificate checkpoint, Roster roster, Optional<Roster> nextRoster) implements Event {
        @Override
        public void visit(Visitor visitor) {
            visitor.restored(this);
        }
    }

    /** Nobody of Q replicas has a newer checkpoint to give. */
    record UpToDate() implements Event {
        @Override
        public void visit(Visitor visitor) {
            visitor.upToDate(this);
        }
    }

    /** The link to a peer was made anew: what was sent over the last one may be lost. */
    record Linked(int peer) implements Event {
        @Override
        public void visit(Visitor visitor) {
            visitor.linked(this);
        }
    }

    /** The link to a peer has closed. That is a hint that the peer has failed, until {@link Linked}. */
    record Unlinked(int peer) implements Event {
        @Override
        public void visit(Visitor visitor) {
            visitor.unlinked(this);
        }
    }

    /** The replica is about to stop. If it leads, it steps down. */
    record HandOver() implements Event {
        @Override
        public void visit(Visitor visitor) {
            visitor.handOver(this);
        }
    }

    /** Nothing else waits to be handed over for now: a leader proposes what has come, in batches as full as they get. */
    record Settled() implements Event {
        @Override
        public void visit(Visitor visitor) {
            visitor.settled(this);
        }
    }

    /** The time that {@link OrderingReplica#nextWakeMicros()} named has come. */
    record Tick() implements Event {
        @Override
        public void visit(Visitor visitor) {
            visitor.tick(this);
        }
    }

    /** One for each event. */
    interface Visitor {
        void received(Received event);

        void executed(Executed event);

        void reached(Reached event);

        void deferred(Deferred event);

        void restored(Restored event);

        void upToDate(UpToDate event);

        void linked(Linked event);

        void unlinked(Unlinked event);

        void handOver(HandOver event);

        void settled(Settled event);

        void tick(Tick event);
    }
}
