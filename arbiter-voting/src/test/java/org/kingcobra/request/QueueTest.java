package org.kingcobra.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.request.MarketBench.BELLA;
import static org.kingcobra.request.MarketBench.BORIS;
import static org.kingcobra.request.MarketBench.SALLY;
import static org.kingcobra.request.MarketBench.START;
import static org.kingcobra.request.MarketBench.bytes;
import static org.kingcobra.request.MarketBench.done;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.request.MarketCommands.ClaimItem;
import org.kingcobra.request.MarketCommands.Enqueue;
import org.kingcobra.request.MarketCommands.QueueItem;
import org.kingcobra.request.MarketEvents.Removal;

class QueueTest {
    private final MarketBench bench = MarketBench.empty();
    private final QueueClient bella = bench.client(BELLA).queues();
    private final QueueClient boris = bench.client(BORIS).queues();

    @Test
    void anUnacknowledgedItemIsDeliveredAgainBeforeLaterItems() {
        done(bella.create("work", 3));
        done(bella.enqueue("work", bytes("first")));
        done(bella.enqueue("work", bytes("second")));
        assertEquals(
                new QueueItem(1, BELLA.id(), 1, bytes("first")),
                done(boris.claim("work", 10)).item());
        bench.harness.advanceTo(START + 10);
        bench.refused(MarketStatus.ITEM_NOT_CLAIMED, () -> boris.acknowledge("work", 1));
        assertEquals(
                new QueueItem(1, BELLA.id(), 2, bytes("first")),
                done(bella.claim("work", 10)).item());
        bench.refused(MarketStatus.NOT_THE_CLAIMANT, () -> boris.acknowledge("work", 1));
        done(bella.acknowledge("work", 1));
        bench.refused(MarketStatus.ITEM_NOT_CLAIMED, () -> bella.acknowledge("work", 1));
        assertEquals(2, done(boris.claim("work", 10)).item().number());
    }

    @Test
    void anUnknownOrDuplicateQueueIsRefused() {
        bench.refused(MarketStatus.QUEUE_UNKNOWN, () -> bella.enqueue("work", bytes("x")));
        bench.refused(MarketStatus.QUEUE_UNKNOWN, () -> bella.claim("work", 1));
        bench.refused(MarketStatus.QUEUE_UNKNOWN, () -> bella.acknowledge("work", 1));
        done(bella.create("work", 1));
        bench.refused(MarketStatus.QUEUE_ALREADY_EXISTS, () -> boris.create("work", 2));
    }

    @Test
    void aFullQueuePushesBackUntilSomethingIsAcknowledgedNotOnlyClaimed() {
        done(bella.create("work", 2));
        assertEquals(1, done(bella.enqueue("work", bytes("1"))).freeItems());
        assertEquals(0, done(bella.enqueue("work", bytes("2"))).freeItems());
        bench.refused(MarketStatus.QUEUE_FULL, () -> bella.enqueue("work", bytes("3")));
        done(boris.claim("work", 10));
        bench.refused(MarketStatus.QUEUE_FULL, () -> bella.enqueue("work", bytes("3")));
        done(boris.acknowledge("work", 1));
        assertEquals(3, done(bella.enqueue("work", bytes("3"))).number());
    }

    @Test
    void anEmptyQueueGivesNothingAndNeitherDoesItsNeighbour() {
        done(bella.create("a", 1));
        done(bella.create("b", 1));
        done(bella.enqueue("b", bytes("of b")));
        bench.refused(MarketStatus.QUEUE_EMPTY, () -> bella.claim("a", 1));
    }

    @Test
    void aLeaseThatLapsedButWasNotYetSweptTakesNoAcknowledgement() {
        int each = MarketLimits.CLAIMS_PER_CLIENT;
        int queues = 16; // Their leases end together, and need more work than one clock reading may do.
        for (int i = 0; i < queues; i++) {
            Identity worker = i == queues - 1 ? BORIS : ServiceHarness.identity("worker " + i);
            done(bella.create("work" + i, each));
            bench.repeat(BELLA, each, new Enqueue("work" + i, bytes("x")));
            bench.repeat(worker, each, new ClaimItem("work" + i, 5));
        }
        String last = "work" + (queues - 1);
        bench.harness.advanceTo(START + 5);
        bench.refused(MarketStatus.LEASE_LAPSED, () -> boris.acknowledge(last, each));
        for (int i = 1; i < queues; i++) {
            bench.harness.advanceTo(START + 5 + i);
        }
        bench.refused(MarketStatus.ITEM_NOT_CLAIMED, () -> boris.acknowledge(last, each));
        assertEquals(1, done(bella.claim(last, 5)).item().number());
    }

    @Test
    void oneClientCannotClaimEverything() {
        done(bella.create("work", 3_000));
        for (int i = 0; i <= MarketLimits.CLAIMS_PER_CLIENT; i++) {
            done(bella.enqueue("work", bytes("x")));
        }
        for (int i = 0; i < MarketLimits.CLAIMS_PER_CLIENT; i++) {
            done(boris.claim("work", 5));
        }
        bench.refused(MarketStatus.QUOTA_EXHAUSTED, () -> boris.claim("work", 5));
        done(bella.claim("work", 5));
    }

    @Test
    void everyQueueKeepsItsCapacityWhenTheOthersAreFull() {
        ByteString large = ByteString.copyFrom(new byte[MarketLimits.BODY_BYTES]);
        int fit = MarketLimits.QUEUE_BYTES / (MarketLimits.BODY_BYTES + MarketLimits.MESSAGE_OVERHEAD_BYTES);
        done(bella.create("work", MarketLimits.QUEUE_ITEMS));
        for (int i = 1; i <= fit; i++) {
            assertEquals(fit - i, done(bella.enqueue("work", large)).freeItems());
        }
        bench.refused(MarketStatus.QUEUE_FULL, () -> boris.enqueue("work", large));
        done(boris.create("play", MarketLimits.QUEUE_ITEMS));
        assertEquals(fit - 1, done(boris.enqueue("play", large)).freeItems());
        done(boris.claim("work", 5));
        done(boris.acknowledge("work", 1));
        done(boris.enqueue("work", large));
    }

    @Test
    void theOwnerDeletesAQueueWithItsItems() {
        done(bella.create("work", 3));
        done(bella.enqueue("work", bytes("claimed")));
        done(bella.enqueue("work", bytes("ready")));
        done(boris.claim("work", 5));
        bench.refused(MarketStatus.NOT_THE_OWNER, () -> boris.delete("work"));
        done(bella.delete("work"));
        bench.refused(MarketStatus.QUEUE_UNKNOWN, () -> boris.acknowledge("work", 1));
        bench.refused(MarketStatus.QUEUE_UNKNOWN, () -> bella.delete("work"));
        done(boris.create("work", 3));
        bench.refused(MarketStatus.QUEUE_EMPTY, () -> boris.claim("work", 5));
        bench.harness.advanceTo(START + 5);
        assertEquals(1, done(boris.enqueue("work", bytes("new"))).number());
    }

    @Test
    void queuesOfKeysThatCostNothingLockOutNobodyWithAStake() {
        bench.crowd(MarketLimits.QUEUES, (somebody, i) -> done(somebody.queues().create("q" + i, 1)));
        bench.refused(MarketStatus.MARKET_FULL, () -> bella.create("work", 1));
        bench.stakes.put(BELLA.id(), 1L);
        List<Removal> heard = new ArrayList<>();
        bench.crowd(1, (somebody, i) -> somebody.onRemovals(heard::add));
        done(bella.create("work", 1));
        assertEquals(List.of("q0"), heard.stream().map(Removal::name).toList());
        bench.refused(MarketStatus.QUEUE_UNKNOWN, () -> boris.enqueue("q0", bytes("x")));
    }

    @Test
    void aQueueThatNobodyUsesKeepsItsItems() {
        done(bella.create("work", 1));
        done(boris.enqueue("work", bytes("x")));
        bench.harness.advance(Duration.ofDays(400));
        done(boris.claim("work", 5));
    }

    @Test
    void oneClientHasABoundedNumberOfQueues() {
        for (int i = 0; i < MarketLimits.QUEUES_PER_CLIENT; i++) {
            done(bella.create("q" + i, 1));
        }
        bench.refused(MarketStatus.QUOTA_EXHAUSTED, () -> bella.create("more", 1));
        done(bench.client(SALLY).queues().create("more", 1));
    }
}
