package org.kingcobra.bft.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.common.base.Throwables;
import com.google.common.reflect.Reflection;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.status.Breaker;
import org.slf4j.Logger;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;

/** The handlers call the watchdog's timer themselves, so no time passes. */
class HandlerWatchdogTest {
    private static final Identity REPLICA = Identities.wellKnown("replica");
    private static final Identity CLIENT = Identities.wellKnown("client");
    private static final Genesis GENESIS = new Genesis(Digest.ZERO.bytes(), List.of(REPLICA.id()));

    record PlanLoan(int seconds) implements Command<Answer.Done> {}

    record Forecast(int seconds) implements Query<Integer> {}

    record Remind(int seconds) {}

    private final List<String> lines = new ArrayList<>();
    private final List<String> givenUp = new ArrayList<>();
    private final List<Breaker> votes = new ArrayList<>();
    private long cpuNanos;
    private long cpuNanosPerSecond = 1_000_000_000;
    private double factor = 1;

    private final class Owner implements HandlerWatchdog.Owner {
        @Override
        public double limitFactor(Breaker run) {
            return factor;
        }

        @Override
        public void giveUp(Breaker run, String symptom) {
            votes.add(run);
            givenUp.add(run.handler() + " in batch " + run.batch() + " " + symptom);
        }
    }

    private final HandlerWatchdog watchdog = new HandlerWatchdog(
            "replica 2",
            new HandlerWatchdog.Limit(10, 1, thread -> cpuNanos),
            new Owner(),
            Reflection.newProxy(Logger.class, (proxy, method, arguments) -> {
                FormattingTuple line = MessageFormatter.arrayFormat((String) arguments[0], (Object[]) arguments[1]);
                lines.add(line.getMessage() + Throwables.getStackTraceAsString(line.getThrowable()));
                return null;
            }));
    private final BatchExecutor executor = new BatchExecutor(
                    GENESIS,
                    new EnvelopeCheck(GENESIS.groupId(), Ed25519.fastest()),
                    List.of(Services.mount("loans", service -> {
                        service.action(
                                PlanLoan.class,
                                (plan, call) -> call.at(Instant.EPOCH, new Remind(countMonths(plan.seconds()))));
                        service.query(Forecast.class, forecast -> countMonths(forecast.seconds()));
                        service.timer(Remind.class, (remind, call) -> countMonths(remind.seconds()));
                        return service;
                    })))
            .observedBy(watchdog);

    private int countMonths(int seconds) {
        IntStream.rangeClosed(0, seconds).forEach(second -> {
            cpuNanos += cpuNanosPerSecond;
            watchdog.onSecond();
        });
        if (seconds < 0) {
            throw new OutOfMemoryError("Java heap space");
        }
        return seconds;
    }

    private void runCommandTimerAndQuery(int seconds) {
        RequestedOperation plan =
                new RequestedOperation(NamedRequest.TAG, NamedRequest.payloadOf(new PlanLoan(seconds)));
        RequestedOperation reading = new RequestedOperation(CoreRequests.TAG, CoreCommands.clockReading(1_000_000));
        executor.apply(new DecidedBatch(
                1,
                List.of(
                        new EnvelopeSigner(GENESIS.groupId(), CLIENT).sign(1, 1, List.of(plan)),
                        new EnvelopeSigner(GENESIS.groupId(), REPLICA).sign(1, 1, List.of(reading)))));
        countMonths(100);
        executor.state().read(CLIENT.id(), NamedRequest.TAG, NamedRequest.payloadOf(new Forecast(seconds)));
        countMonths(100);
    }

    @Test
    void aHandlerThatRunsForFiveSecondsIsLoggedWithItsRequestClientAndStack() {
        runCommandTimerAndQuery(5);

        assertLinesMatch(
                Stream.of("PlanLoan", "the timer Remind", "Forecast")
                        .map(request -> "(?s)replica 2 has been running " + request + ".*" + CLIENT.id()
                                + ".* for 5 s.*countMonths.*"),
                lines.stream());
    }

    @Test
    void aHandlerBeyondTheLimitIsGivenUpAndNeverAnsweredAlthoughItReturns() {
        assertThrows(VirtualMachineError.class, () -> runCommandTimerAndQuery(12));

        assertEquals(List.of("PlanLoan in batch 1 has run for 10 s"), givenUp);
    }

    private void runBatchOfPlans(int count, int seconds) {
        RequestedOperation plan =
                new RequestedOperation(NamedRequest.TAG, NamedRequest.payloadOf(new PlanLoan(seconds)));
        long batch = executor.state().sequence() + 1;
        long first = (batch - 1) * count + 1;
        executor.apply(new DecidedBatch(
                batch,
                List.of(new EnvelopeSigner(GENESIS.groupId(), CLIENT)
                        .sign(first, first, Collections.nCopies(count, plan)))));
    }

    @Test
    void eachRunIsTimedAlone() {
        runBatchOfPlans(60, 3);

        assertEquals(List.of(), givenUp);
        assertEquals(List.of(), lines);
    }

    @Test
    void aClientThatHoldsUpOneBatchForMinutesIsGivenUpWithAllItsRequests() {
        assertThrows(VirtualMachineError.class, () -> runBatchOfPlans(40, 8));

        assertEquals(List.of("PlanLoan in batch 1 has run for 300 s in total"), givenUp);
        assertEquals(Optional.empty(), votes.getFirst().request());
    }

    @Test
    void theTimeOfAHandlerStartsAnewInEachBatch() {
        IntStream.range(0, 5).forEach(batch -> runBatchOfPlans(60, 3));

        assertEquals(List.of(), givenUp);
    }

    @ParameterizedTest
    @CsvSource({"false, 4, true", "true, 4, false", "false, 1, false", "'', 4, false"})
    void aJvmWhoseLoopsCanFreezeTheWatchdogIsToldTheOption(String hasSafepoints, String level, boolean isTold) {
        Map<String, String> options =
                Map.of("UseCompiler", "true", "UseCountedLoopSafepoints", hasSafepoints, "TieredStopAtLevel", level);

        Optional<String> warning = SafepointCheck.warning(name -> options.getOrDefault(name, ""));

        assertEquals(isTold, warning.orElse("").contains("-XX:+UseCountedLoopSafepoints"));
    }

    @Test
    void onlyAHandlerWithALimitKeepsItsReplicaFromBeingStuck() {
        factor = 0;
        runCommandTimerAndQuery(5);
        assertEquals(0, watchdog.limitedSeconds());

        factor = 10;
        executor.state().read(CLIENT.id(), NamedRequest.TAG, NamedRequest.payloadOf(new Forecast(70)));

        assertEquals(71, watchdog.limitedSeconds());
    }

    @Test
    void aStoppedWatchdogStoresNoVote() {
        watchdog.stop();

        assertThrows(OutOfMemoryError.class, () -> runCommandTimerAndQuery(-1));

        assertEquals(List.of(), givenUp);
    }

    @Test
    void aHandlerThatWaitsGetsFiveTimesTheLimit() {
        cpuNanosPerSecond = 0;

        assertThrows(VirtualMachineError.class, () -> runCommandTimerAndQuery(55));

        assertEquals(List.of("PlanLoan in batch 1 has run for 50 s"), givenUp);
    }

    @Test
    void aHandlerWithoutALimitIsOnlyLogged() {
        factor = 0;

        runCommandTimerAndQuery(200);

        assertEquals(List.of(), givenUp);
    }

    @Test
    void aQueryThatExhaustsTheHeapIsGivenUp() {
        assertThrows(
                VirtualMachineError.class,
                () -> executor.state().read(CLIENT.id(), NamedRequest.TAG, NamedRequest.payloadOf(new Forecast(-1))));

        assertEquals(List.of("Forecast in batch 0 has exhausted the heap"), givenUp);
    }

    @Test
    void shorterHandlersAndIdleTimeAreNotLogged() {
        runCommandTimerAndQuery(4);

        assertEquals(List.of(), lines);
    }
}
