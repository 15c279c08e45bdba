package org.kingcobra.sim.workload;

import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Client.TopicEvent;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.Envelope.RequestedOperation;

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

    /** Whether it has nothing more to ask for. */
    boolean isDone();
}
