package org.kingcobra.sim.internal.session;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.request.ReadEvents;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.sim.internal.session.Actor.EventOracle;

/**
 * Checks {@code events-in-order} for one listener. It starts at some time during its first read, and then hears each event of
 * its topic once. After a read that has caught up, it has heard all that were published before that read.
 */
final class ListenerCheck {
    private final EventOracle oracle;
    private final String topic;

    /** The indexes that the next event may have among those of the topic. The list is empty until the first answer. */
    private List<Integer> candidates = List.of();

    private boolean isClosed;

    ListenerCheck(EventOracle oracle, String topic) {
        this.oracle = oracle;
        this.topic = topic;
    }

    /** Watches a read. The executor runs its tasks in order, so the check follows the listener's handling of the page. */
    CompletableFuture<Reply> reading(CompletableFuture<Reply> read, Consumer<Runnable> executor) {
        int before = oracle.published(topic).size();
        CompletableFuture<Reply> passedOn = new CompletableFuture<>();
        var _ = read.whenComplete((reply, failure) -> {
            if (failure != null) {
                passedOn.completeExceptionally(failure);
                return;
            }
            if (candidates.isEmpty()) {
                candidates = IntStream.rangeClosed(
                                before, oracle.published(topic).size())
                        .boxed()
                        .toList();
            }
            passedOn.complete(reply);
            executor.accept(() -> answered(reply, before));
        });
        return passedOn;
    }

    /** A listener that its program has closed owes no event, although a read may still be under way. */
    void closed() {
        isClosed = true;
    }

    private void answered(Reply reply, int publishedBefore) {
        Answer<ReadEvents.Page> page = Answer.of(reply, RecordCodec.of(ReadEvents.Page.class));
        if (!isClosed && page.isDone() && page.orThrow().outcome() == ReadEvents.Outcome.CAUGHT_UP) {
            keep(beyondDeleted().filter(next -> next >= publishedBefore).toList(), "has missed an event");
        }
    }

    void heard(ByteString event) {
        List<ByteString> published = oracle.published(topic);
        oracle.delivered();
        keep(
                beyondDeleted()
                        .filter(next ->
                                next < published.size() && published.get(next).equals(event))
                        .map(next -> next + 1)
                        .toList(),
                "hears another event than the next one");
    }

    /** The candidates, and those that follow if the listener has skipped deleted events. */
    private Stream<Integer> beyondDeleted() {
        List<ByteString> published = oracle.published(topic);
        return candidates.stream()
                .flatMap(first -> Stream.iterate(
                        first,
                        next -> next.equals(first)
                                || (next <= published.size() && oracle.mayBeDeleted(topic, published.get(next - 1))),
                        next -> next + 1))
                .distinct();
    }

    private void keep(List<Integer> left, String fault) {
        if (left.isEmpty()) {
            oracle.violate("its listener of " + topic + " " + fault);
        }
        candidates = left;
    }
}
