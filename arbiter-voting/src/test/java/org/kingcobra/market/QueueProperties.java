package org.kingcobra.market;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.market.MarketBench.bytes;
import static org.kingcobra.market.MarketBench.done;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.statistics.Statistics;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Statuses;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.market.MarketCommands.Acknowledge;
import org.kingcobra.market.MarketCommands.ClaimItem;
import org.kingcobra.market.MarketCommands.ClaimedItem;
import org.kingcobra.market.MarketCommands.CreateQueue;
import org.kingcobra.market.MarketCommands.Enqueue;
import org.kingcobra.market.MarketCommands.EnqueuedItem;

/** The replicated queue against an {@link ArrayDeque} that knows leases. */
class QueueProperties {
    private static final int CAPACITY = 6;
    private static final List<Identity> CLIENTS = List.of(MarketBench.BELLA, MarketBench.BORIS, MarketBench.SALLY);

    private enum Kind {
        ENQUEUE,
        CLAIM,
        ACKNOWLEDGE,
        ADVANCE
    }

    /** One action of one client. The meaning of {@code number} depends on the action. */
    record Action(Kind kind, int client, int number) {}

    private record Held(int client, long until) {}

    private static final class Model {
        private final ArrayDeque<Long> ready = new ArrayDeque<>();
        private final TreeMap<Long, Held> held = new TreeMap<>();
        private long last;
        private long now = MarketBench.START;

        int size() {
            return ready.size() + held.size();
        }

        void advance(long micros) {
            now += micros;
            TreeSet<Long> returned = new TreeSet<>(ready);
            for (Map.Entry<Long, Held> entry : List.copyOf(held.entrySet())) {
                if (entry.getValue().until <= now) {
                    returned.add(entry.getKey());
                    held.remove(entry.getKey());
                }
            }
            ready.clear();
            ready.addAll(returned);
        }
    }

    @Property(tries = 200, edgeCases = EdgeCasesMode.NONE)
    @Tag("heavy")
    void theQueueBehavesLikeADequeWithLeases(@ForAll("actions") List<Action> actions) {
        MarketBench bench = MarketBench.empty();
        done(bench.client(MarketBench.AUTHORITY).submit(new CreateQueue("other", 1)));
        done(bench.client(MarketBench.AUTHORITY).submit(new CreateQueue("work", CAPACITY)));
        done(bench.client(MarketBench.AUTHORITY).submit(new Enqueue("other", bytes("not to be mixed up"))));
        Model model = new Model();
        for (Action action : actions) {
            Client queue = bench.client(CLIENTS.get(action.client));
            switch (action.kind) {
                case ENQUEUE -> enqueue(queue, model);
                case CLAIM -> claim(queue, model, action);
                case ACKNOWLEDGE -> acknowledge(queue, model, action);
                case ADVANCE -> {
                    model.advance(action.number);
                    bench.harness.runTo(model.now);
                }
            }
        }
        bench.harness.restoredCopy();
    }

    private static void enqueue(Client queue, Model model) {
        Answer<EnqueuedItem> answer =
                queue.submit(new Enqueue("work", bytes("item"))).join();
        if (model.size() == CAPACITY) {
            met(MarketStatus.QUEUE_FULL, answer);
            return;
        }
        model.ready.addLast(++model.last);
        assertEquals(new EnqueuedItem(model.last, CAPACITY - model.size()), answer.orThrow());
    }

    private static void claim(Client queue, Model model, Action action) {
        Answer<ClaimedItem> answer =
                queue.submit(new ClaimItem("work", action.number)).join();
        if (model.ready.isEmpty()) {
            met(MarketStatus.QUEUE_EMPTY, answer);
            return;
        }
        long number = model.ready.removeFirst();
        model.held.put(number, new Held(action.client, model.now + action.number));
        assertEquals(number, answer.orThrow().item().number());
        assertEquals(model.now + action.number, answer.orThrow().leaseUntilMicros());
        if (answer.orThrow().item().deliveries() > 1) {
            Statistics.label("again").collect("delivered again");
        }
    }

    private static void acknowledge(Client queue, Model model, Action action) {
        long number = 1 + action.number % (model.last + 1);
        Answer<Answer.Done> answer =
                queue.submit(new Acknowledge("work", number)).join();
        Held held = model.held.get(number);
        if (held == null) {
            met(MarketStatus.ITEM_NOT_CLAIMED, answer);
        } else if (held.client != action.client) {
            met(MarketStatus.NOT_THE_CLAIMANT, answer);
        } else {
            assertTrue(answer.isDone());
            model.held.remove(number);
        }
    }

    private static void met(MarketStatus status, Answer<?> answer) {
        Statistics.label("refusals").collect(status.name());
        assertEquals(Statuses.of(status), answer.status());
    }

    @Provide
    Arbitrary<List<Action>> actions() {
        Arbitrary<Kind> kinds = Arbitraries.of(
                Kind.ENQUEUE, Kind.ENQUEUE, Kind.ENQUEUE, Kind.CLAIM, Kind.CLAIM, Kind.ACKNOWLEDGE, Kind.ADVANCE);
        return Combinators.combine(
                        kinds,
                        Arbitraries.integers().between(0, CLIENTS.size() - 1),
                        Arbitraries.integers().between(1, 60))
                .as(Action::new)
                .list()
                .ofMinSize(10)
                .ofMaxSize(60);
    }
}
