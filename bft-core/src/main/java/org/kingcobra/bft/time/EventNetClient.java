package org.kingcobra.bft.time;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.time.EventNetRequests.GetEvents;
import org.kingcobra.bft.time.EventNetRequests.GetNet;

/**
 * Reads the events of a group's {@link EventNetService}. Safe to use from any thread.
 * A customer may read only the nets that it owns or writes to, and any other client every net.
 * A refusal is an {@link Answer} with an {@link EventNetStatus}. Futures fail as those of {@link Client} do.
 * An argument beyond the limits in {@link EventNetRequests} throws an {@link IllegalArgumentException}.
 */
public final class EventNetClient {
    private final Client client;

    /** Uses a client, and does not close it. */
    public EventNetClient(Client client) {
        this.client = client;
    }

    /** Reads one event that the net still keeps. */
    public CompletableFuture<Answer<RecordedEvent>> event(NetId net, EventId id) {
        return then(client.submit(new GetEvents(net, id, id.number())), page -> done(page.getFirst()));
    }

    /**
     * The causal relation of the first event to the second. With both stamps at hand, {@link EventStamp#relationTo}
     * needs no group.
     */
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
        return then(
                client.submit(new GetNet(net)),
                summary -> collect(net, summary.newest(), new EventId(0, 1), new ArrayList<>()));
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
        return then(client.submit(new GetEvents(net, next, newest.get(next.process()))), page -> {
            found.addAll(page);
            long last = page.getLast().id().number();
            return collect(net, newest, new EventId(next.process(), last + 1), found);
        });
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
