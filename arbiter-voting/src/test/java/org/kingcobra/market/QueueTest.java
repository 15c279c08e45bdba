package org.kingcobra.market;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.market.MarketBench.BELLA;
import static org.kingcobra.market.MarketBench.BORIS;
import static org.kingcobra.market.MarketBench.SALLY;
import static org.kingcobra.market.MarketBench.START;
import static org.kingcobra.market.MarketBench.bytes;
import static org.kingcobra.market.MarketBench.done;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.storage.state.StorageBudget;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.market.MarketCommands.Acknowledge;
import org.kingcobra.market.MarketCommands.ClaimItem;
import org.kingcobra.market.MarketCommands.CreateQueue;
import org.kingcobra.market.MarketCommands.DeleteQueue;
import org.kingcobra.market.MarketCommands.Enqueue;
import org.kingcobra.market.MarketCommands.QueueItem;
import org.kingcobra.market.MarketEvents.Removal;
import org.kingcobra.market.MessagingCommands.AcknowledgeItems;
import org.kingcobra.market.MessagingCommands.ClaimItems;
import org.kingcobra.market.MessagingCommands.ClaimedItems;
import org.kingcobra.market.MessagingCommands.ConfigureQueue;
import org.kingcobra.market.MessagingCommands.DeadLetter;
import org.kingcobra.market.MessagingCommands.DiscardDeadLetters;
import org.kingcobra.market.MessagingCommands.ExtendLeases;
import org.kingcobra.market.MessagingCommands.FetchDeadLetters;
import org.kingcobra.market.MessagingCommands.GiveBackItems;
import org.kingcobra.market.MessagingCommands.LeasedQueueItem;
import org.kingcobra.market.MessagingCommands.ListDeadLetters;
import org.kingcobra.market.MessagingCommands.ListLeasedItems;
import org.kingcobra.market.MessagingCommands.ListQueues;
import org.kingcobra.market.MessagingCommands.LookUpQueue;
import org.kingcobra.market.MessagingCommands.QueueBacklog;
import org.kingcobra.market.MessagingCommands.RequeueDeadLetters;
import org.kingcobra.market.MessagingCommands.RetryItems;

class QueueTest {
    private static final Duration LEASE = Duration.ofSeconds(30);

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
    @Tag("full")
    void aLeaseThatExpiredButWasNotYetSweptTakesNoAcknowledgment() {
        int each = MarketLimits.BATCH_ITEMS;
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
    @Tag("full")
    void oneClientCannotClaimEverything() {
        done(bella.submit(new CreateQueue("work")));
        for (int i = 0; i < MarketLimits.CLAIMS_PER_CLIENT / MarketLimits.BATCH_ITEMS; i++) {
            bench.repeat(BELLA, MarketLimits.BATCH_ITEMS, new Enqueue("work", bytes("x")));
            boris.call(new ClaimItems("work", MarketLimits.BATCH_ITEMS, LEASE));
        }
        done(bella.submit(new Enqueue("work", bytes("x"))));

        bench.refused(MarketStatus.QUOTA_EXHAUSTED, () -> boris.submit(new ClaimItem("work", 5)));
        done(bella.submit(new ClaimItem("work", 5)));
    }

    @Test
    void theLargestItemsPassInBatchesThatFitAnAnswer() {
        ByteString large = ByteString.copyFrom(new byte[MarketLimits.MESSAGE_BYTES]);
        bella.call(new CreateQueue("work"));
        IntStream.range(0, 5).forEach(i -> bella.call(new Enqueue("work", large)));

        ClaimedItems first = boris.call(new ClaimItems("work", 5, LEASE));

        assertEquals(
                List.of(large, large),
                first.items().stream().map(QueueItem::body).toList());
        assertTrue(first.hasMore());
        assertEquals(List.of(), boris.call(new AcknowledgeItems("work", List.of(1L, 2L))));
        assertThrows(IllegalArgumentException.class, () -> new Enqueue("work", large.concat(bytes("x"))));
    }

    @Test
    void aBatchCommandAppliesToTheHeldItemsAndNamesTheOthers() {
        fill(5);
        boris.call(new ClaimItems("work", 3, LEASE));
        bella.call(new ClaimItems("work", 1, LEASE));

        assertEquals(List.of(4L, 5L, 9L), boris.call(new AcknowledgeItems("work", List.of(1L, 1L, 4L, 5L, 9L))));
        assertEquals(List.of(1L), boris.call(new GiveBackItems("work", List.of(1L, 3L))));

        assertEquals(
                List.of(new QueueItem(3, BELLA.id(), 1, bytes("x")), new QueueItem(5, BELLA.id(), 1, bytes("x"))),
                bella.call(new ClaimItems("work", 9, LEASE)).items());
        assertEquals(4, bella.call(new LookUpQueue("work")).claimed());
    }

    @Test
    void aCommandOfAnEarlierDeliveryHasNoEffectOnALaterOneOfTheSameKey() {
        fill(1);
        List<Long> first = List.of(1L);
        List<Long> late = List.of(boris.call(new ClaimItems("work", 1, LEASE)).token());
        bench.harness.advance(LEASE);
        List<Long> valid = List.of(boris.call(new ClaimItems("work", 1, LEASE)).token());

        assertEquals(first, boris.call(new RetryItems("work", first, LEASE, late, "", /* isUncounted= */ false)));
        assertEquals(first, boris.call(new GiveBackItems("work", first, late)));
        assertEquals(first, boris.call(new ExtendLeases("work", first, Duration.ofNanos(1_000), late)));
        assertEquals(first, boris.call(new AcknowledgeItems("work", first, late)));
        assertEquals(first, boris.call(new RetryItems("work", first, LEASE)), "it may come from the late worker");
        assertEquals(first, boris.call(new GiveBackItems("work", first)));
        assertEquals(first, bella.call(new AcknowledgeItems("work", first, valid)), "a token is no right");

        assertEquals(List.of(), boris.call(new ExtendLeases("work", first, LEASE, valid)));
        assertEquals(List.of(), boris.call(new AcknowledgeItems("work", first, valid)));
        assertThrows(IllegalArgumentException.class, () -> new AcknowledgeItems("work", List.of(1L, 2L), valid));
    }

    @Test
    void aLateExtensionWithoutATokenCannotShortenALaterLease() {
        fill(1);
        claimAll();
        bench.harness.advance(LEASE);
        claimAll();
        boris.call(new ExtendLeases("work", List.of(1L), Duration.ofSeconds(1)));
        bench.harness.advance(Duration.ofSeconds(2));
        assertEquals(List.of(), boris.call(new AcknowledgeItems("work", List.of(1L))));
    }

    @Test
    void aRequeuedDeadLetterRepeatsItsDeliveriesButNotItsToken() {
        fill(1);
        bella.call(new ConfigureQueue("work", Optional.empty(), Optional.of(1)));
        ClaimedItems late = boris.call(new ClaimItems("work", 1, LEASE));
        bench.harness.advance(LEASE);
        bella.call(new RequeueDeadLetters("work", List.of(1L)));
        assertEquals(late.items(), boris.call(new ClaimItems("work", 1, LEASE)).items());
        assertEquals(List.of(1L), boris.call(new GiveBackItems("work", List.of(1L), List.of(late.token()))));
    }

    @Test
    @Tag("full")
    void itemsThatWaitForARetryCountForNoWorker() {
        fill(MarketLimits.CLAIMS_PER_CLIENT + 1);
        for (int i = 0; i < MarketLimits.CLAIMS_PER_CLIENT / MarketLimits.BATCH_ITEMS; i++) {
            boris.call(new RetryItems("work", claimAll(), LEASE));
        }
        assertEquals(1, claimAll().size());
    }

    @Test
    void aDeadLetterKeepsTheLastReportedError() {
        fill(2);
        bella.call(new ConfigureQueue("work", Optional.empty(), Optional.of(2)));
        claimAll();
        boris.call(new RetryItems("work", List.of(1L), Duration.ZERO, List.of(), "no paper", /* isUncounted= */ false));
        for (int i = 0; i < 3; i++) {
            claimAll();
            bench.harness.advance(LEASE);
        }
        assertEquals(
                List.of(Optional.of("no paper"), Optional.empty()),
                bella.call(new FetchDeadLetters("work", 0)).stream()
                        .map(DeadLetter::lastError)
                        .toList());
        bench.refused(MarketStatus.NOT_THE_OWNER, () -> boris.submit(new FetchDeadLetters("work", 0)));
    }

    @Test
    void anExtendedLeaseOutlastsTheOthersOfItsClaim() {
        fill(2);
        boris.call(new ClaimItems("work", 2, LEASE));
        bench.harness.advance(LEASE.dividedBy(2));
        boris.call(new ExtendLeases("work", List.of(1L), LEASE));
        bench.harness.advance(LEASE.dividedBy(2));

        assertEquals(List.of(2L), claimAll());
        assertEquals(List.of(), boris.call(new AcknowledgeItems("work", List.of(1L))));
    }

    @Test
    void theOwnerSeesWhoHoldsAnItemAndAFullPageFitsAQuery() {
        fill(MarketLimits.BATCH_ITEMS);
        claimAll();
        boris.call(new RetryItems("work", List.of(1L), LEASE));
        List<LeasedQueueItem> leases = bella.call(new ListLeasedItems("work", 0));
        assertEquals(MarketLimits.BATCH_ITEMS, leases.size());
        assertEquals(
                List.of(Optional.empty(), Optional.of(BORIS.id())),
                List.of(leases.getFirst().holder(), leases.getLast().holder()));
    }

    @Test
    void aRetriedItemWaitsForItsDelayAndBelongsToNobody() {
        fill(1);
        claimAll();
        boris.call(new RetryItems("work", List.of(1L), Duration.ofSeconds(5)));

        bench.refused(MarketStatus.ITEM_NOT_CLAIMED, () -> boris.submit(new Acknowledge("work", 1)));
        assertEquals(List.of(), claimAll());
        bench.harness.advance(Duration.ofSeconds(5));
        assertEquals(List.of(1L), claimAll());
    }

    @Test
    void anItemThatCrashesItsWorkerBecomesADeadLetterWithoutTheRestOfItsBatch() {
        fill(3);
        int crashes = 0;
        for (List<Long> batch = claimAll(); batch.contains(1L); batch = claimAll()) {
            assertEquals(crashes++ < MarketLimits.DEFAULT_DELIVERIES / 2 ? 3 : 1, batch.size());
            bench.harness.advance(LEASE);
        }

        assertEquals(MarketLimits.DEFAULT_DELIVERIES, crashes);
        assertEquals(
                List.of(new QueueItem(1, BELLA.id(), crashes, bytes("x"))), bella.call(new ListDeadLetters("work", 0)));
        assertEquals(List.of(3L), claimAll());
        assertEquals(List.of(), boris.call(new AcknowledgeItems("work", List.of(2L, 3L))));
    }

    @Test
    void theOwnerRequeuesAndDiscardsDeadLetters() {
        fill(3);
        bella.call(new ConfigureQueue("work", Optional.empty(), Optional.of(1)));
        boris.call(new ClaimItems("work", 2, LEASE));
        boris.call(new RetryItems("work", List.of(1L, 2L), LEASE));
        assertEquals(2, bella.call(new LookUpQueue("work")).deadLetters());
        assertEquals(1, bella.call(new ListDeadLetters("work", 1)).size());
        bench.refused(MarketStatus.NOT_THE_OWNER, () -> boris.submit(new DiscardDeadLetters("work", List.of(1L))));

        assertEquals(List.of(3L), bella.call(new DiscardDeadLetters("work", List.of(1L, 3L))));
        assertEquals(List.of(1L), bella.call(new RequeueDeadLetters("work", List.of(1L, 2L))));

        assertEquals(
                new QueueItem(2, BELLA.id(), 1, bytes("x")),
                boris.call(new ClaimItem("work", 5)).item());
        assertEquals(0, bella.call(new LookUpQueue("work")).deadLetters());
    }

    @Test
    void theBacklogFollowsTheOldestItemThatIsNotAcknowledged() {
        fill(1);
        Instant first = bench.harness.agreedTime();
        bench.harness.advance(Duration.ofMinutes(1));
        bella.call(new Enqueue("work", bytes("x")));
        bella.call(new CreateQueue("empty"));
        boris.call(new ClaimItems("work", 1, LEASE));

        assertEquals(
                List.of(
                        new QueueBacklog("work", BELLA.id(), false, 1, 1, 0, Optional.of(first)),
                        new QueueBacklog("empty", BELLA.id(), false, 0, 0, 0, Optional.empty())),
                bella.call(new ListQueues()));
        boris.call(new Acknowledge("work", 1));
        assertEquals(
                Optional.of(first.plusSeconds(60)),
                bella.call(new LookUpQueue("work")).oldest());
        assertEquals(bella.call(new ListQueues()), boris.call(new ListQueues()), "the group is open");
    }

    @Test
    @Tag("full")
    void tenThousandItemsWaitForTheirWorkerAndArriveInOrder() {
        fill(10_000);
        List<Long> arrived = new ArrayList<>();
        for (List<Long> batch = claimAll(); !batch.isEmpty(); batch = claimAll()) {
            arrived.addAll(batch);
            boris.call(new AcknowledgeItems("work", batch));
        }

        assertEquals(LongStream.rangeClosed(1, 10_000).boxed().toList(), arrived);
    }

    @Test
    void aLongQueueIsDeletedGraduallyAndItsSuccessorSeesNothingOfIt() {
        StorageBudget storage =
                bench.harness.unwrap(BatchExecutor.class).state().storage();
        long before = storage.usedBytes();
        fill(3_000);
        claimAll();
        bella.call(new DeleteQueue("work"));
        bella.call(new CreateQueue("work"));

        assertEquals(List.of(), claimAll());
        assertEquals(3_001, bella.call(new Enqueue("work", bytes("new"))).number());
        bench.harness.advance(LEASE);
        assertEquals(List.of(3_001L), claimAll());
        assertTrue(storage.usedBytes() - before < 4_000, "the old items take " + (storage.usedBytes() - before));
    }

    private void fill(int items) {
        bella.call(new CreateQueue("work"));
        for (int left = items; left > 0; left -= 500) {
            bench.repeat(BELLA, Math.min(left, 500), new Enqueue("work", bytes("x")));
        }
    }

    private List<Long> claimAll() {
        return boris.call(new ClaimItems("work", MarketLimits.BATCH_ITEMS, LEASE)).items().stream()
                .map(QueueItem::number)
                .toList();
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
        assertEquals(3, done(boris.submit(new Enqueue("work", bytes("new")))).number());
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
