package org.kingcobra.market;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.market.MarketBench.BELLA;
import static org.kingcobra.market.MarketBench.MINT;
import static org.kingcobra.market.MarketBench.SALLY;
import static org.kingcobra.market.MarketBench.done;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.market.MarketCommands.ListOpenRequests;
import org.kingcobra.market.typed.RequestSchema;
import org.kingcobra.market.typed.TypedMarket;

/** Handlers that run at once need threads, and so an embedded group. */
class ConcurrentSellerTest {
    record Count(int value) {}

    private static final RequestSchema<Count, Count> NEGATION =
            RequestSchema.of(1, "negation", Count.class, Count.class);
    private static final int HANDLERS = 3;
    private static final int ORDERS = 12;

    private final Semaphore started = new Semaphore(0);
    private final Semaphore mayEnd = new Semaphore(0);
    private final AtomicInteger running = new AtomicInteger();
    private final AtomicInteger mostRunning = new AtomicInteger();

    private Count negate(Count order) {
        mostRunning.accumulateAndGet(running.incrementAndGet(), Math::max);
        started.release();
        mayEnd.acquireUninterruptibly();
        running.decrementAndGet();
        return new Count(-order.value());
    }

    @Test
    void aSellerRunsAsManyOrdersAtOnceAsItHasChosen() throws InterruptedException {
        try (ReplicaGroup group = Replicas.embedded(
                4,
                Ledger.mount(LedgerConfiguration.defaults(MINT.id(), 1).withGrant(MarketService.TAG)),
                MarketService.mount(MINT.id()))) {
            Client sally = group.client(SALLY);
            TypedMarket seller = new TypedMarket(sally).withConcurrency(HANDLERS);
            done(seller.define(NEGATION));
            done(seller.serve(NEGATION, 0, Duration.ofHours(1), this::negate));
            TypedMarket buyer = new TypedMarket(group.client(BELLA));
            List<CompletableFuture<Answer<Count>>> goods = IntStream.range(0, ORDERS)
                    .mapToObj(i -> buyer.buy(NEGATION, new Count(i), 0))
                    .toList();
            try {
                assertTrue(started.tryAcquire(HANDLERS, 1, TimeUnit.MINUTES));
                for (int reads = 0;
                        sally.call(new ListOpenRequests(NEGATION.type(), sally.id()))
                                        .size()
                                < ORDERS;
                        reads++) {
                    assertTrue(reads < 100_000, "expected all orders to be open");
                }
            } finally {
                mayEnd.release(ORDERS);
            }
            IntStream.range(0, ORDERS).forEach(i -> assertEquals(new Count(-i), done(goods.get(i))));
            assertEquals(HANDLERS, mostRunning.get());
            assertThrows(IllegalArgumentException.class, () -> seller.withConcurrency(0));
        }
    }
}
