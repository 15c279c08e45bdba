package org.kingcobra.sim.internal.session;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.sim.random.RandomStream;

/** The program of an honest client. The simulator asks it for operations, and gives it the replies. */
public interface Actor {
    /** The operations of the next envelope; empty if the actor waits for replies or is done. */
    List<RequestedOperation> next();

    /** The next fast read, if any. It is ordered if it fails. Only the run's checks see its reply. */
    default Optional<RequestedOperation> question() {
        return Optional.empty();
    }

    /**
     * Whether the program has crashed and starts again, so that it awaits no earlier reply. It is called before each
     * {@link #next}.
     */
    default boolean restarts() {
        return false;
    }

    /**
     * Whether the actor sets the services up. It then sends through one instance without delay, and is never Byzantine.
     * The others wait until it is done.
     */
    default boolean setsUp() {
        return false;
    }

    /**
     * The operations that are sent after the faults have ended, to show that the group is live.
     *
     * @param latest the operations of the actor's last envelope
     */
    default List<RequestedOperation> farewell(List<RequestedOperation> latest) {
        return latest;
    }

    /**
     * The mean pause before the actor's next step. The default one spreads envelopes of average size over the phase of
     * faults.
     */
    default long thinkMicros(long defaultMicros) {
        return defaultMicros;
    }

    /** Receives the action by which the actor reports that another actor has given it work. It may have been done before. */
    default void wakesBy(Runnable action) {}

    /** Learns before its first step that its client is Byzantine, so that its operations may never be answered. */
    default void turnsDishonest() {}

    /** Whether the actor subscribes to a topic. */
    default boolean listensTo(String topic) {
        return false;
    }

    /** Learns from f+1 replicas that a topic has new events. Such a hint may be lost. */
    default void hinted(String topic) {}

    /** Receives the oracle with which it checks the events that it hears, before its first step. */
    default void checksEventsBy(EventOracle oracle) {}

    /** Receives the replies to the oldest unanswered envelope. */
    void answered(List<Reply> replies);

    /** Whether it needs every answer. If not, an instance of its client may be killed with operations in flight. */
    default boolean needsAnswers() {
        return true;
    }

    /** Whether the actor has no more operations to send. */
    boolean isDone();

    /** Knows the true events of a run. */
    interface EventOracle {
        /** The serialized events of a topic so far, oldest first. */
        List<ByteString> published(String topic);

        /** Whether the service may have deleted the contents of an event, which it then hides. */
        boolean mayBeDeleted(String topic, ByteString event);

        /** Counts an event that a listener has heard. */
        void delivered();

        /** Reports a violation of {@code events-in-order}. */
        void violate(String fault);
    }

    /** An actor that sends a fixed number of operations, a few in each envelope, and ignores the replies. */
    class Script implements Actor {
        private final IntFunction<RequestedOperation> operations;
        private final Size size;
        private final RandomStream random;
        private int asked;

        /**
         * Creates the actor.
         *
         * @param size the number of operations, and the most in one envelope
         * @param operations makes each operation from its number; it is called once for each, in order from 0
         */
        public Script(Size size, RandomStream random, IntFunction<RequestedOperation> operations) {
            this.operations = operations;
            this.size = size;
            this.random = random;
        }

        @Override
        public List<RequestedOperation> next() {
            List<RequestedOperation> envelope = new ArrayList<>();
            int count = isDone() ? 0 : 1 + random.below(Math.min(size.together(), size.operations() - asked));
            while (envelope.size() < count) {
                envelope.add(operations.apply(asked++));
            }
            return envelope;
        }

        /** Leaves out the next operation, because the actor sends a read instead. */
        protected final void skip() {
            asked++;
        }

        @Override
        public void answered(List<Reply> replies) {
            // Its requests do not depend on the replies.
        }

        @Override
        public boolean needsAnswers() {
            return false;
        }

        @Override
        public boolean isDone() {
            return asked == size.operations();
        }
    }
}
