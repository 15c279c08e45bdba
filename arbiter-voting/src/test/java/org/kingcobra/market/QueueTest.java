package org.kingcobra.market;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.market.MarketBench.BELLA;
import static org.kingcobra.market.MarketBench.BORIS;
import static org.kingcobra.market.MarketBench.SALLY;
import static org.kingcobra.market.MarketBench.START;
import static org.kingcobra.market.MarketBench.bytes;
import static org.kingcobra.market.MarketBench.done;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.market.MarketCommands.Acknowledge;
import org.kingcobra.market.MarketCommands.ClaimItem;
import org.kingcobra.market.MarketCommands.CreateQueue;
import org.kingcobra.market.MarketCommands.DeleteQueue;
import org.kingcobra.market.MarketCommands.Enqueue;
import org.kingcobra.market.MarketCommands.QueueItem;
import org.kingcobra.market.MarketEvents.Removal;

class QueueTest {
    private final MarketBench bench = MarketBench.empty();
    private final Client bella = bench.client(BELLA);
    private final Client boris = bench.client(BORIS);

    @Test
    void anUnacknowledgedItemIsDeliveredAgainBeforeLaterItems() {
        done(bella.submit(new CreateQueue("work", 3)));
        done(bella.submit(new Enqueue("work", bytes("first"))));
        done(bella.submit(new Enqueue("work", bytes("second"))));
        assertEquals(
                new QueueItem(1, BELLA.id(), 1, bytes("first")),
                done(boris.submit(new ClaimItem("work", 10))).item());
        bench.harness.advanceTo(START + 10);
        bench.refused(MarketStatus.ITEM_NOT_CLAIMED, () -> boris.submit(new Acknowledge("work", 1)));
        assertEquals(
                new QueueItem(1, BELLA.id(), 2, bytes("first")),
                done(bella.submit(new ClaimItem("work", 10))).item());
        bench.refused(MarketStatus.NOT_THE_CLAIMANT, () -> boris.submit(new Acknowledge("work", 1)));
        done(bella.submit(new Acknowledge("work", 1)));
        bench.refused(MarketStatus.ITEM_NOT_CLAIMED, () -> bella.submit(new Acknowledge("work", 1)));
        assertEquals(2, done(boris.submit(new ClaimItem("work", 10))).item().number());
    }

    @Test
    void anUnknownOrDuplicateQueueIsRefused() {
        bench.refused(MarketStatus.QUEUE_UNKNOWN, () -> bella.submit(new Enqueue("work", bytes("x"))));
        bench.refused(MarketStatus.QUEUE_UNKNOWN, () -> bella.submit(new ClaimItem("work", 1)));
        bench.refused(MarketStatus.QUEUE_UNKNOWN, () -> bella.submit(new Acknowledge("work", 1)));
        done(bella.submit(new CreateQueue("work", 1)));
        bench.refused(MarketStatus.QUEUE_ALREADY_EXISTS, () -> boris.submit(new CreateQueue("work", 2)));
    }

    @Test
    void aFullQueuePushesBackUntilSomethingIsAcknowledgedNotOnlyClaimed() {
        done(bella.submit(new CreateQueue("work", 2)));
        assertEquals(1, done(bella.submit(new Enqueue("work", bytes("1")))).freeItems());
        assertEquals(0, done(bella.submit(new Enqueue("work", bytes("2")))).freeItems());
        bench.refused(MarketStatus.QUEUE_FULL, () -> bella.submit(new Enqueue("work", bytes("3"))));
        done(boris.submit(new ClaimItem("work", 10)));
        bench.refused(MarketStatus.QUEUE_FULL, () -> bella.submit(new Enqueue("work", bytes("3"))));
        done(boris.submit(new Acknowledge("work", 1)));
        assertEquals(3, done(bella.submit(new Enqueue("work", bytes("3")))).number());
    }

    @Test
    void anEmptyQueueGivesNothingAndNeitherDoesItsNeighbor() {
        done(bella.submit(new CreateQueue("a", 1)));
        done(bella.submit(new CreateQueue("b", 1)));
        done(bella.submit(new Enqueue("b", bytes("of b"))));
        bench.refused(MarketStatus.QUEUE_EMPTY, () -> bella.submit(new ClaimItem("a", 1)));
    }

    @Test
    void aLeaseThatExpiredButWasNotYetSweptTakesNoAcknowledgment() {
        int each = MarketLimits.CLAIMS_PER_CLIENT;
        int queues = 16; // Their leases end together, and need more work than one clock reading may do.
        for (int i = 0; i < queues; i++) {
            Identity worker = i == queues - 1 ? BORIS : ServiceHarness.identity("worker " + i);
            done(bella.submit(new CreateQueue("work" + i, each)));
            bench.repeat(BELLA, each, new Enqueue("work" + i, bytes("x")));
            bench.repeat(worker, each, new ClaimItem("work" + i, 5));
        }
        String last = "work" + (queues - 1);
        bench.harness.advanceTo(START + 5);
        bench.refused(MarketStatus.LEASE_LAPSED, () -> boris.submit(new Acknowledge(last, each)));
        for (int i = 1; i < queues; i++) {
            bench.harness.advanceTo(START + 5 + i);
        }
        bench.refused(MarketStatus.ITEM_NOT_CLAIMED, () -> boris.submit(new Acknowledge(last, each)));
        assertEquals(1, done(bella.submit(new ClaimItem(last, 5))).item().number());
    }

    @Test
    void oneClientCannotClaimEverything() {
        done(bella.submit(new CreateQueue("work", 3_000)));
        for (int i = 0; i <= MarketLimits.CLAIMS_PER_CLIENT; i++) {
            done(bella.submit(new Enqueue("work", bytes("x"))));
        }
        for (int i = 0; i < MarketLimits.CLAIMS_PER_CLIENT; i++) {
            done(boris.submit(new ClaimItem("work", 5)));
        }
        bench.refused(MarketStatus.QUOTA_EXHAUSTED, () -> boris.submit(new ClaimItem("work", 5)));
        done(bella.submit(new ClaimItem("work", 5)));
    }

    @Test
    void everyQueueKeepsItsCapacityWhenTheOthersAreFull() {
        ByteString large = ByteString.copyFrom(new byte[MarketLimits.BODY_BYTES]);
        int fit = MarketLimits.QUEUE_BYTES / (MarketLimits.BODY_BYTES + MarketLimits.MESSAGE_OVERHEAD_BYTES);
        done(bella.submit(new CreateQueue("work", MarketLimits.QUEUE_ITEMS)));
        for (int i = 1; i <= fit; i++) {
            assertEquals(fit - i, done(bella.submit(new Enqueue("work", large))).freeItems());
        }
        bench.refused(MarketStatus.QUEUE_FULL, () -> boris.submit(new Enqueue("work", large)));
        done(boris.submit(new CreateQueue("play", MarketLimits.QUEUE_ITEMS)));
        assertEquals(fit - 1, done(boris.submit(new Enqueue("play", large))).freeItems());
        done(boris.submit(new ClaimItem("work", 5)));
        done(boris.submit(new Acknowledge("work", 1)));
        done(boris.submit(new Enqueue("work", large)));
    }

    @Test
    void theOwnerDeletesAQueueWithItsItems() {
        done(bella.submit(new CreateQueue("work", 3)));
        done(bella.submit(new Enqueue("work", bytes("claimed"))));
        done(bella.submit(new Enqueue("work", bytes("ready"))));
        done(boris.submit(new ClaimItem("work", 5)));
        bench.refused(MarketStatus.NOT_THE_OWNER, () -> boris.submit(new DeleteQueue("work")));
        done(bella.submit(new DeleteQueue("work")));
        bench.refused(MarketStatus.QUEUE_UNKNOWN, () -> boris.submit(new Acknowledge("work", 1)));
        bench.refused(MarketStatus.QUEUE_UNKNOWN, () -> bella.submit(new DeleteQueue("work")));
        done(boris.submit(new CreateQueue("work", 3)));
        bench.refused(MarketStatus.QUEUE_EMPTY, () -> boris.submit(new ClaimItem("work", 5)));
        bench.harness.advanceTo(START + 5);
        assertEquals(1, done(boris.submit(new Enqueue("work", bytes("new")))).number());
    }

    @Test
    void queuesOfKeysThatCostNothingLockOutNobodyWithAStake() {
        bench.crowd(MarketLimits.QUEUES, (somebody, i) -> done(somebody.submit(new CreateQueue("q" + i, 1))));
        bench.refused(MarketStatus.MARKET_FULL, () -> bella.submit(new CreateQueue("work", 1)));
        bench.stakes.put(BELLA.id(), 1L);
        List<Removal> heard = new ArrayList<>();
        bench.crowd(1, (somebody, i) -> new MarketClient(somebody).onRemovals(heard::add));
        done(bella.submit(new CreateQueue("work", 1)));
        assertEquals(List.of("q0"), heard.stream().map(Removal::name).toList());
        bench.refused(MarketStatus.QUEUE_UNKNOWN, () -> boris.submit(new Enqueue("q0", bytes("x"))));
    }

    @Test
    void aQueueThatNobodyUsesKeepsItsItems() {
        done(bella.submit(new CreateQueue("work", 1)));
        done(boris.submit(new Enqueue("work", bytes("x"))));
        bench.harness.advance(Duration.ofDays(400));
        done(boris.submit(new ClaimItem("work", 5)));
    }

    @Test
    void oneClientHasABoundedNumberOfQueues() {
        for (int i = 0; i < MarketLimits.QUEUES_PER_CLIENT; i++) {
            done(bella.submit(new CreateQueue("q" + i, 1)));
        }
        bench.refused(MarketStatus.QUOTA_EXHAUSTED, () -> bella.submit(new CreateQueue("more", 1)));
        done(bench.client(SALLY).submit(new CreateQueue("more", 1)));
    }
}
