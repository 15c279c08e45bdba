package org.kingcobra.sim.internal.session;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.GroupClosedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.ResultForgottenException;
import org.kingcobra.bft.events.EventFeed;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.request.UntypedClient;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.status.ReplicaFault;
import org.kingcobra.sim.internal.session.Actor.EventOracle;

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
    private final Supplier<EventOracle> oracle;
    private final ListMultimap<String, Runnable> hintTasks = LinkedListMultimap.create();
    private final Set<RequestedOperation> eventReads = Sets.newIdentityHashSet();
    private final ArrayDeque<Runnable> feedTasks = new ArrayDeque<>();
    private boolean closed;

    VirtualClient(Digest groupId, ClientId id, Supplier<EventOracle> oracle) {
        this.oracle = oracle;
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
        return submit(CoreRequests.TAG, CoreRequests.read(service, query));
    }

    @Override
    public CompletableFuture<Reply> retry(OperationId operation) {
        throw new IllegalArgumentException("expected an operation whose outcome is indeterminate, got " + operation);
    }

    /** A simulated program cannot wait for the newest position, so its listener starts a little later. */
    @Override
    public <E> Subscription on(Class<E> type, String subject, Consumer<? super E> listener) {
        ListenerCheck check = new ListenerCheck(oracle.get(), NamedRequest.topic(type, subject));
        Consumer<E> checked = event -> {
            check.heard(RecordCodec.of(type).encode(event));
            listener.accept(event);
        };
        EventFeed.Io io = new EventFeed.Io(query -> check.reading(readEvents(query), feedTasks::add), feedTasks::add);
        EventFeed<E> feed = new EventFeed<>(this, type, subject, checked, io);
        var _ = feed.startAsync();
        return () -> {
            check.closed();
            feed.close();
        };
    }

    private CompletableFuture<Reply> readEvents(ByteString query) {
        CompletableFuture<Reply> reply = submitRead(NamedRequest.TAG, query);
        eventReads.add(queue.getLast().operation());
        return reply;
    }

    @Override
    public Subscription onHint(String topic, Runnable task) {
        checkOpen();
        hintTasks.put(topic, task);
        return () -> hintTasks.remove(topic, task);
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

    /** How many of the taken operations are the program's own. The others are reads of its listeners. */
    int countOwn(List<RequestedOperation> taken) {
        int before = eventReads.size();
        taken.forEach(eventReads::remove);
        return taken.size() - (before - eventReads.size());
    }

    void answered(List<Reply> replies) {
        replies.forEach(this::answered);
        runFeeds();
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
        return hintTasks.containsKey(topic);
    }

    void hinted(String topic) {
        hintTasks.get(topic).forEach(Runnable::run);
        runFeeds();
    }

    void wakeListeners() {
        hintTasks.values().forEach(Runnable::run);
        runFeeds();
    }

    private void runFeeds() {
        while (!feedTasks.isEmpty()) {
            feedTasks.remove().run();
        }
    }
}
