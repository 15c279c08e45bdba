package org.kingcobra.bft.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Throwables;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.GroupClosedException;
import org.kingcobra.bft.IndeterminateOutcomeException;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.events.EventFollower;
import org.kingcobra.bft.events.EventsUnavailableException;
import org.kingcobra.bft.idempotency.RequestIds;
import org.kingcobra.bft.internal.util.TestEffort;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.UnreliableNetwork.Fault;

class UnreliableNetworkTest {
    public record Add() implements Command<Long> {}

    public record AddLater() implements Command<Done> {}

    public record Crash() implements Command<Done> {}

    public record Total() implements Query<Long> {}

    public record Added(long total) {}

    public record Due() {}

    private static final Mount COUNTER = Services.mount("counter", service -> {
        ServiceCell<Long> total = service.cell("total", Long.class, 0L);
        service.event(Added.class);
        service.retainEvents(1_000, 1 << 20);
        service.command(Add.class, (add, call) -> {
            call.publish(new Added(total.update(old -> old + 1)));
            return total.get();
        });
        service.timer(Due.class, (due, call) -> call.publish(new Added(total.update(old -> old + 1))));
        service.action(AddLater.class, (add, call) -> call.afterRunningTime(Duration.ofSeconds(10), new Due()));
        service.action(Crash.class, (crash, call) -> {
            throw new IllegalStateException("a bug");
        });
        service.query(Total.class, query -> total.get());
        return total;
    });

    private final ServiceHarness harness = ServiceHarness.with(COUNTER);
    private final UnreliableNetwork network = harness.unreliableNetwork(1).faultRate(0);

    private long total() {
        return harness.client("a").call(new Total());
    }

    private OperationId timeOut(Client client, Fault fault) {
        network.inject(fault);
        return assertThrows(IndeterminateOutcomeException.class, () -> client.call(new Add()))
                .operation();
    }

    @ParameterizedTest
    @CsvSource({"LOSE_REQUEST, 0, 0", "LOSE_ANSWER, 1, 1", "DELAY_REQUEST, 0, 1", "DELAY_ANSWER, 1, 1"})
    void aRetryExecutesOnceAfterEachFault(Fault fault, long atTimeout, long settled) {
        Client client = network.client("a");
        OperationId operation = timeOut(client, fault);
        assertEquals(15_000, network.clock().millis());
        assertEquals(atTimeout, total());
        network.settle();
        assertEquals(settled, total());
        for (int i = 0; i < 2; i++) {
            assertEquals(1, client.retry(operation, new Add()).join().orThrow());
        }
        assertEquals(1, total());
    }

    @Test
    void aDelayedRequestExecutesAfterLaterCallsAndAfterItsClientHasClosed() {
        Client client = network.client("a");
        OperationId operation = timeOut(client, Fault.DELAY_REQUEST);
        assertEquals(1, client.call(new Add()));
        assertEquals(2, network.client("a").call(new Add()));
        assertEquals(3, harness.client("a").call(new Add()));
        client.close();
        network.settle();
        assertEquals(4, total());
        assertThrows(GroupClosedException.class, () -> client.retry(operation));
        assertThrows(GroupClosedException.class, () -> client.submit(new Add()));
    }

    @Test
    void aRetryNeedsItsOwnInstanceAndMustMeetTheDeadline() {
        Client client = network.client("a");
        OperationId operation = timeOut(client, Fault.LOSE_REQUEST);
        assertThrows(IllegalArgumentException.class, () -> network.client("a").retry(operation));
        assertThrows(IllegalArgumentException.class, () -> client.retry(new OperationId(operation.sender(), 99)));
        network.advance(Duration.ofMinutes(10));
        assertTrue(client.retry(operation).join().is(CoreStatus.DEADLINE_EXCEEDED));
        assertEquals(0, total());
    }

    @Test
    void queriesReceiptsAndFuturesTimeOutAsThoseOfARealClient() {
        Client client = network.timeout(Duration.ofSeconds(2)).client("a");
        network.inject(Fault.LOSE_ANSWER, Fault.LOSE_ANSWER, Fault.LOSE_ANSWER, Fault.SLOW);
        assertThrows(NotSentException.class, () -> client.call(new Total()));
        assertThrows(IndeterminateOutcomeException.class, () -> client.receipt(new Add()));
        CompletableFuture<Void> all = CompletableFuture.allOf(client.submit(new Add()));
        assertInstanceOf(
                IndeterminateOutcomeException.class,
                assertThrows(CompletionException.class, all::join).getCause());
        assertEquals(6_000, network.clock().millis());
        assertEquals(2, client.receipt(new Total()).answer().orThrow());
    }

    @Test
    void pendingFuturesOvertakeEachOtherAndWaitInVirtualTime() {
        Client client = network.pendingFutures().timeout(Duration.ofDays(1)).client("a");
        network.inject(Fault.LOSE_REQUEST);
        CompletableFuture<Answer<Long>> lost = client.submit(new Add());
        assertEquals(1, RequestIds.submit(client, "id", new Add()).join().orThrow());
        assertThrows(TimeoutException.class, () -> lost.get(1, TimeUnit.HOURS));
        CompletableFuture<Answer<Long>> limited = lost.copy().orTimeout(1, TimeUnit.HOURS);
        assertInstanceOf(
                TimeoutException.class,
                assertThrows(CompletionException.class, limited::join).getCause());
        client.close();
        assertInstanceOf(
                IndeterminateOutcomeException.class,
                assertThrows(CompletionException.class, lost::join).getCause());
    }

    @Test
    void aCanceledCommandIsIndeterminateAndCanBeRetried() {
        Client client = network.pendingFutures().client("a");
        CompletableFuture<Answer<Long>> call = client.submit(new Add());
        call.cancel(false);
        var unknown = assertInstanceOf(
                IndeterminateOutcomeException.class,
                Throwables.getRootCause(assertThrows(CancellationException.class, call::join)));
        client.retry(unknown.operation()).join();
        assertEquals(1, client.call(new Total()));
    }

    @Test
    void randomFaultsNeverLetARetryExecuteTwice() {
        UnreliableNetwork.forEachSeed(20, () -> ServiceHarness.with(COUNTER), each -> {
            Client client = each.pendingFutures().client("a");
            List<Long> answers = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
                var _ = untilAnswered(client, client.submit(new Add()))
                        .thenAccept(answer -> answers.add(answer.orThrow()));
            }
            each.settle();
            assertEquals(List.of(1L, 2L, 3L, 4L, 5L), answers.stream().sorted().toList());
            assertEquals(5, each.harness().client("a").call(new Total()));
        });
    }

    private static CompletableFuture<Answer<Long>> untilAnswered(
            Client client, CompletableFuture<Answer<Long>> attempt) {
        return attempt.exceptionallyCompose(failure -> untilAnswered(
                client,
                failure.getCause() instanceof IndeterminateOutcomeException unknown
                        ? client.retry(unknown.operation(), new Add())
                        : client.submit(new Add())));
    }

    @Test
    void aListenerHearsEachEventOnceAndInOrderAlthoughHintsAndReadsAreLost() {
        List<Long> heard = new ArrayList<>();
        network.faultRate(0.5).inject(Fault.NONE);
        network.client("a").on(Added.class, added -> heard.add(added.total()));
        for (int i = 0; i < 30; i++) {
            harness.client("b").call(new Add());
            network.advance(Duration.ofSeconds(1));
        }
        network.settle();
        assertEquals(LongStream.rangeClosed(1, 30).boxed().toList(), heard);
    }

    private Client.Subscription listenAndFailOnce(List<Long> heard) {
        Client client = network.client("a");
        return client.on(Added.class, added -> {
            if (added.total() == 2) {
                network.inject(Fault.LOSE_ANSWER);
                client.call(new Add());
            }
            heard.add(added.total());
        });
    }

    private void addThreeTimes() {
        LongStream.range(0, 3).forEach(_ -> harness.client("b").call(new Add()));
        network.settle();
    }

    @Test
    void aListenerWhoseCallFailsEndsInsteadOfSkippingItsEvent() {
        List<Long> heard = new ArrayList<>();
        Client.Subscription subscription = listenAndFailOnce(heard);
        addThreeTimes();
        List<RuntimeException> failures = new ArrayList<>();
        subscription.onFailure(failures::add);
        assertEquals(List.of(1L), heard);
        assertInstanceOf(IndeterminateOutcomeException.class, failures.get(0).getCause());
    }

    @Test
    void aCallbackLearnsOfTheFailedEventAndItsListenerGetsTheNext() {
        List<Long> heard = new ArrayList<>();
        listenAndFailOnce(heard).onFailure(failure -> heard.add(failure instanceof ClientException ? -1L : 0L));
        addThreeTimes();
        assertEquals(List.of(1L, 0L, 3L, 4L), heard);
    }

    @Test
    void aFollowerWaitsInVirtualTimeWhileTimersFire() throws InterruptedException {
        try (EventFollower<Added> follower = EventFollower.of(network.client("a"), "counter", Added.class)) {
            network.inject(Fault.LOSE_ANSWER);
            assertEquals(List.of(), follower.next().events());
            assertEquals(16, network.clock().instant().getEpochSecond());
            harness.client("a").call(new AddLater());
            assertEquals(Optional.empty(), follower.poll(Duration.ofSeconds(5)));
            assertEquals(new Added(1), follower.next().events().get(0).value());
            assertEquals(26, network.clock().instant().getEpochSecond());
        }
    }

    @Test
    void aPollTellsNothingNewFromAFailedRead() throws InterruptedException {
        try (EventFollower<Added> follower = EventFollower.of(network.client("a"), "counter", Added.class)) {
            network.inject(Fault.LOSE_ANSWER);
            assertThrows(EventsUnavailableException.class, () -> follower.poll(Duration.ofSeconds(6)));
            assertEquals(List.of(), follower.next().events());
            assertEquals(Optional.empty(), follower.poll(Duration.ofSeconds(6)));
        }
    }

    @Test
    void clientCodeCannotHideTheExceptionOfAService() {
        assertThrows(AssertionError.class, () -> network.client("a").call(new Crash()));
        assertInstanceOf(
                IllegalStateException.class,
                assertThrows(AssertionError.class, network::settle).getCause());
    }

    @Test
    void anEndlessLoopFails() {
        Client client = network.client("a");
        assertThrows(AssertionError.class, () -> {
            for (int i = 0; i <= 10_000; i++) {
                client.call(new Total());
            }
        });
    }

    @Test
    void aFailureIsOneLineWhoseSeedReplaysIt() {
        String report = reportOf(seeds("1", "1"));
        assertTrue(
                report.matches("two lines .* seed (\\d+), faults: #1 a \\S*Add \\(id x\\): request lost .*seed=\\1"),
                report);
        assertEquals(report, reportOf(seeds(report.substring(report.lastIndexOf('=') + 1), "0.001")));
    }

    private static String reportOf(TestEffort seeds) {
        UnreliableNetwork.SeededTest test = each -> {
            var _ = RequestIds.submit(each.client("a"), "x", new Add());
            assertFalse(each.toString().contains("request lost"), "two\nlines");
        };
        return String.valueOf(assertThrows(
                        AssertionError.class,
                        () -> UnreliableNetwork.forEachSeed(100, seeds, () -> ServiceHarness.with(COUNTER), test))
                .getMessage());
    }

    private static TestEffort seeds(String seed, String effort) {
        Properties properties = new Properties();
        properties.setProperty("kingcobra.sim.seed", seed);
        properties.setProperty("kingcobra.sim.effort", effort);
        return TestEffort.of(properties, 1);
    }

    @Test
    void systemPropertiesSetTheFirstSeedAndTheEffort() {
        assertEquals(-7, seeds("-7", "2.5").seed());
        assertEquals(250, seeds("-7", "2.5").scale(100));
        assertNotEquals(seeds("random", "1"), seeds("random", "1"));
        assertThrows(IllegalArgumentException.class, () -> seeds("x", "1"));
        assertThrows(IllegalArgumentException.class, () -> seeds("1", "0"));
    }

    @Test
    void aRestoredCopyKeepsRequestIdsAndReusesNoInstance() {
        assertEquals(1, RequestIds.call(network.client("a"), "x", new Add()));
        Client client =
                harness.restoredCopy(COUNTER).unreliableNetwork(1).faultRate(0).client("a");
        assertEquals(2, client.call(new Add()));
        assertEquals(1, RequestIds.call(client, "x", new Add()));
    }
}
