package org.kingcobra.bft.time;

import static org.kingcobra.bft.time.EventNetCommands.parseTrusted;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Statuses;
import org.kingcobra.bft.internal.wire.NetPage;
import org.kingcobra.bft.internal.wire.NetSummary;
import org.kingcobra.bft.model.ClientId;

/**
 * One identity's access to a group's {@link EventNetService}, which states the limits. A refusal is an {@link Answer} with an
 * {@link EventNetStatus}. Futures fail as those of {@link Client} do. Any client may read any net. Safe to use from any thread.
 */
public final class EventNetClient {
    /**
     * A net at one moment. Both lists have one element for each process.
     *
     * @param newest the number of the process's newest event; 0 if it has none
     */
    public record Summary(List<ClientId> writers, List<Long> newest) {
        public Summary {
            writers = List.copyOf(writers);
            newest = List.copyOf(newest);
        }
    }

    private final Client client;

    public EventNetClient(Client client) {
        this.client = client;
    }

    /**
     * Creates a net, or finds this client's net with the same name and writers.
     *
     * @param writers the client of process 0, 1, and so on; one client may write several processes
     */
    public CompletableFuture<Answer<NetId>> create(String name, List<ClientId> writers) {
        return answer(
                client.submit(EventNetService.TAG, EventNetCommands.create(name, writers)),
                result -> new NetId(parseTrusted(NetSummary.parser(), result).getNet()));
    }

    /** Records the next event of one of this client's processes, after the given causes. */
    public CompletableFuture<Answer<RecordedEvent>> append(
            NetId net, int process, NetEvent event, List<EventId> causes) {
        return answer(
                client.submit(EventNetService.TAG, EventNetCommands.append(net, process, event, causes)),
                RecordedEvent::decode);
    }

    /** Deletes a net that this client created, with all its events. */
    public CompletableFuture<Answer<Answer.Done>> delete(NetId net) {
        return answer(client.submit(EventNetService.TAG, EventNetCommands.delete(net)), result -> Answer.Done.DONE);
    }

    public CompletableFuture<Answer<Summary>> summary(NetId net) {
        return answer(client.submitRead(EventNetService.TAG, EventNetCommands.summary(net)), result -> {
            NetSummary summary = parseTrusted(NetSummary.parser(), result);
            return new Summary(
                    summary.getWritersList().stream().map(ClientId::new).toList(), summary.getNewestList());
        });
    }

    public CompletableFuture<Answer<RecordedEvent>> event(NetId net, EventId id) {
        return then(page(net, id, id.number()), page -> done(page.get(0)));
    }

    /** How the first event stands to the second. With both stamps at hand, {@link EventStamp#relationTo} needs no group. */
    public CompletableFuture<Answer<EventStamp.Relation>> relation(NetId net, EventId first, EventId second) {
        return then(
                event(net, first),
                one -> then(event(net, second), other -> done(one.stamp().relationTo(other.stamp()))));
    }

    /**
     * The kept events up to one moment, in {@link EventStamp#TOTAL_ORDER}. Each cause is in the list unless it was forgotten.
     * The answer is {@link EventNetStatus#EVENT_FORGOTTEN} if a process replaces all its events during the call.
     */
    public CompletableFuture<Answer<List<RecordedEvent>>> events(NetId net) {
        return then(summary(net), summary -> collect(net, summary.newest, new EventId(0, 1), new ArrayList<>()));
    }

    /** Reports each net that is deleted, lapses or is displaced from now on. */
    public Client.Subscription onRemovals(Consumer<NetId> listener) {
        return client.subscribe(
                EventNetService.REMOVALS_TOPIC,
                event -> listener.accept(
                        new NetId(event.payload().asReadOnlyByteBuffer().getLong())));
    }

    private CompletableFuture<Answer<List<RecordedEvent>>> collect(
            NetId net, List<Long> newest, EventId next, List<RecordedEvent> found) {
        if (next.process() == newest.size()) {
            found.sort(Comparator.comparing(RecordedEvent::stamp, EventStamp.TOTAL_ORDER));
            return done(List.copyOf(found));
        }
        if (next.number() > newest.get(next.process())) {
            return collect(net, newest, new EventId(next.process() + 1, 1), found);
        }
        return then(page(net, next, newest.get(next.process())), page -> {
            found.addAll(page);
            long last = page.get(page.size() - 1).id().number();
            return collect(net, newest, new EventId(next.process(), last + 1), found);
        });
    }

    private CompletableFuture<Answer<List<RecordedEvent>>> page(NetId net, EventId first, long lastNumber) {
        return answer(
                client.submitRead(EventNetService.TAG, EventNetCommands.page(net, first, lastNumber)),
                result -> parseTrusted(NetPage.parser(), result).getEntriesList().stream()
                        .map(RecordedEvent::decode)
                        .toList());
    }

    private static <T> CompletableFuture<Answer<T>> answer(
            CompletableFuture<Reply> future, Function<ByteString, T> value) {
        return future.thenApply(reply -> reply.isDone()
                ? Answer.done(value.apply(reply.result()))
                : Answer.refused(Statuses.of(reply), reply.text()));
    }

    private static <T, U> CompletableFuture<Answer<U>> then(
            CompletableFuture<Answer<T>> first, Function<T, CompletableFuture<Answer<U>>> next) {
        return first.thenCompose(answer -> answer.isDone()
                ? next.apply(answer.orThrow())
                : CompletableFuture.completedFuture(Answer.refused(answer.status(), answer.explanation())));
    }

    private static <T> CompletableFuture<Answer<T>> done(T value) {
        return CompletableFuture.completedFuture(Answer.done(value));
    }
}
