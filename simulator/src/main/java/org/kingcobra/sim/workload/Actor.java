package org.kingcobra.sim.workload;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.kingcobra.bft.Client.TopicEvent;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.sim.random.RandomStream;

/** What an honest client wants, as it goes along. */
public interface Actor {
    /** What it asks for next, in one envelope; empty if that depends on answers that have not come, or if it is done. */
    List<RequestedOperation> next();

    /** What it asks for next outside the order, to be asked in order where that fails; the answer is for the run's checks alone. */
    default Optional<RequestedOperation> question() {
        return Optional.empty();
    }

    /** Whether its program has crashed and starts again: it waits for no answer any more. Asked before each {@link #next}. */
    default boolean restarts() {
        return false;
    }

    /** Whether it sets the services up. It then asks without delay and is never Byzantine, and the others wait until it is done. */
    default boolean setsUp() {
        return false;
    }

    /** What it asks for when all is over, to see that the group goes on, given what it has asked for last. */
    default List<RequestedOperation> farewell(List<RequestedOperation> latest) {
        return latest;
    }

    /** Whether it is to hear the events of a topic. */
    default boolean listensTo(String topic) {
        return false;
    }

    /** An event that f+1 replicas have signed; some may be lost, none comes twice or after a later one. */
    default void heard(TopicEvent event) {}

    /** The answers to the oldest operations that were not answered yet. */
    void answered(List<Reply> replies);

    /** Whether it needs every answer. If not, an instance of its client may be killed with operations in flight. */
    default boolean needsAnswers() {
        return true;
    }

    /** Whether it has nothing more to ask for. */
    boolean isDone();

    /** Asks for so many operations, a few in each envelope, whatever it is told. */
    final class Script implements Actor {
        private final IntFunction<RequestedOperation> operations;
        private final Size size;
        private final RandomStream random;
        private int asked;

        /**
         * @param size how many of how many together
         * @param operations by number, from 0; each is asked for once and in order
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

        @Override
        public void answered(List<Reply> replies) {
            // it would ask for the same whatever the answer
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
