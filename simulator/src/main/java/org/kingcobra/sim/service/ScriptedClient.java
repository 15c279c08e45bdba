package org.kingcobra.sim.service;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.sim.internal.session.Actor;

/**
 * An honest client that generates nothing, and sends what it is given. The operator is one, and so is each key of the
 * authority or of simulated participants.
 */
final class ScriptedClient implements Actor {
    private final ArrayDeque<List<RequestedOperation>> unsent = new ArrayDeque<>();
    private final ArrayDeque<Consumer<Reply>> unanswered = new ArrayDeque<>();
    private Runnable wake = () -> {};

    /** Sends one envelope, and passes on the reply to its last operation. */
    void send(List<RequestedOperation> envelope, Consumer<Reply> then) {
        unsent.add(envelope);
        unanswered.add(then);
        wake.run();
    }

    int unansweredCount() {
        return unanswered.size();
    }

    @Override
    public void wakesBy(Runnable action) {
        wake = action;
    }

    @Override
    public boolean setsUp() {
        return true;
    }

    @Override
    public List<RequestedOperation> next() {
        return unsent.isEmpty() ? List.of() : unsent.remove();
    }

    @Override
    public List<RequestedOperation> farewell(List<RequestedOperation> latest) {
        return List.of(new RequestedOperation(NamedRequest.TAG, ByteString.EMPTY));
    }

    @Override
    public void answered(List<Reply> replies) {
        unanswered.remove().accept(replies.getLast());
    }

    @Override
    public boolean isDone() {
        return unsent.isEmpty();
    }
}
