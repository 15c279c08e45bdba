package org.kingcobra.sim.workload;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Client.TopicEvent;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.GapListener;
import org.kingcobra.bft.GroupClosedException;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.ReplicaFault;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.ResultForgottenException;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.untyped.UntypedClient;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.RecordCodec;

/**
 * A {@link Client} in virtual time, for client classes that are simulated as they are shipped. A submitted operation
 * leaves with the next envelope, and its future completes in the simulated thread. It retries for ever, so no outcome
 * is indeterminate.
 */
final class VirtualClient implements UntypedClient {
    private record Submitted(RequestedOperation operation, CompletableFuture<Reply> reply) {}

    private final Digest groupId;
    private final ClientId id;
    private final ArrayDeque<Submitted> queue = new ArrayDeque<>();
    private final ArrayDeque<Submitted> sent = new ArrayDeque<>();
    private final TreeMap<String, List<GapListener>> listeners = new TreeMap<>();
    private boolean closed;

    VirtualClient(Digest groupId, ClientId id) {
        this.groupId = groupId;
        this.id = id;
    }

    @Override
    public ClientId id() {
        return id;
    }

    @Override
    public Digest groupId() {
        return groupId;
    }

    @Override
    public CompletableFuture<Reply> submit(int service, ByteString payload) {
        checkOpen();
        Submitted submitted = new Submitted(new RequestedOperation(service, payload), new CompletableFuture<>());
        queue.add(submitted);
        return submitted.reply();
    }

    private void checkOpen() {
        if (closed) {
            throw new GroupClosedException();
        }
    }

    /** Virtual time stands still while a program runs, so nothing can be waited for. */
    @Override
    public Reply execute(int service, ByteString payload) {
        throw new UnsupportedOperationException("expected submit: a simulated program cannot wait");
    }

    @Override
    public CompletableFuture<Reply> submitRead(int service, ByteString query) {
        return submit(CoreCommands.TAG, CoreCommands.read(service, query));
    }

    @Override
    public CompletableFuture<Reply> retry(OperationId operation) {
        throw new IllegalArgumentException("expected an operation whose outcome is indeterminate, got " + operation);
    }

    /** A simulated program cannot wait for the group's check of the type. */
    @Override
    public <E> Subscription on(Class<E> type, String subject, Consumer<? super E> listener) {
        RecordCodec<E> codec = RecordCodec.of(type);
        return subscribe(
                NamedRequest.topic(type, subject),
                event -> listener.accept(
                        Answer.of(Reply.done(event.payload()), codec).orThrow()));
    }

    @Override
    public Subscription subscribe(String topic, Consumer<TopicEvent> listener) {
        checkOpen();
        List<GapListener> own = listeners.computeIfAbsent(topic, any -> new ArrayList<>());
        GapListener added = GapListener.of(listener);
        own.add(added);
        return () -> own.remove(added);
    }

    /** It is always empty, because the run's own invariants check the replicas' replies. */
    @Override
    public List<ReplicaFault> faults() {
        return List.of();
    }

    @Override
    public void close() {
        closed = true;
        List<Submitted> waiting = new ArrayList<>(sent);
        waiting.addAll(queue);
        sent.clear();
        queue.clear();
        waiting.forEach(one -> one.reply().completeExceptionally(new GroupClosedException()));
    }

    /** How many operations have not left yet. */
    int queued() {
        return queue.size();
    }

    /** Whether an answer is to come. */
    boolean isAwaiting() {
        return !sent.isEmpty();
    }

    /** The next envelope's operations. */
    List<RequestedOperation> take(int most) {
        List<RequestedOperation> taken = new ArrayList<>();
        while (!queue.isEmpty() && taken.size() < most) {
            Submitted next = queue.remove();
            sent.add(next);
            taken.add(next.operation());
        }
        return taken;
    }

    void answered(List<Reply> replies) {
        replies.forEach(this::answered);
    }

    /** Completes a future as the shipped client does. The operation's number in the exception is a dummy. */
    private void answered(Reply reply) {
        CompletableFuture<Reply> waiting = sent.remove().reply();
        if (reply.is(CoreStatus.RESULT_FORGOTTEN)) {
            waiting.completeExceptionally(new ResultForgottenException(new OperationId(id, 1), reply.effective()));
        } else {
            waiting.complete(reply);
        }
    }

    boolean listensTo(String topic) {
        return listeners.containsKey(topic);
    }

    void heard(TopicEvent event) {
        List.copyOf(listeners.getOrDefault(event.topic(), List.of())).forEach(listener -> listener.accept(event));
    }

    void missed(EventGap gap) {
        List.copyOf(listeners.getOrDefault(gap.topic(), List.of()))
                .forEach(listener -> listener.onGap().accept(gap));
    }
}
