package org.kingcobra.court;

import static com.google.common.base.Preconditions.checkState;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.court.CourtFixture.HONEST;
import static org.kingcobra.court.CourtFixture.POOR;

import com.google.common.reflect.Reflection;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.court.CourtCommands.Contest;
import org.kingcobra.court.CourtCommands.Dispute;
import org.kingcobra.court.CourtCommands.RevealVote;
import org.kingcobra.court.CourtFixture.Trader;
import org.kingcobra.court.client.Arbiter;
import org.kingcobra.court.client.Judge;
import org.kingcobra.court.client.ManualRetries;

/** The requests of an arbiter that events wake. The other four take their turns when a test says so. */
class BackgroundArbiterTest {
    private final CourtFixture court = CourtFixture.withRoll(5, 0);
    private final Trader seller = court.seller("seller", 10_000);
    private final Trader buyer = court.member("buyer", 10_000);
    private final Identity identity = CourtFixture.identity("arbiter 0");
    private final ManualRetries retries = new ManualRetries();
    private final List<String> sent = new ArrayList<>();
    private CompletableFuture<Boolean> revealsMayPass = CompletableFuture.completedFuture(true);

    private void start(Judge judge) {
        Client client = court.harness.client(identity);
        Client observed = Reflection.newProxy(Client.class, (_, method, arguments) -> {
            if (arguments != null && arguments[0] instanceof Request<?> request) {
                sent.add(request.getClass().getSimpleName());
                if (request instanceof RevealVote reveal) {
                    return revealsMayPass.thenCompose(_ -> client.submit(reveal));
                }
            }
            return method.invoke(client, arguments);
        });
        court.programs.remove(identity.id());
        var _ = retries.start(new Arbiter(observed, identity, judge));
        sent.clear();
    }

    private long contestedCase() {
        long number = buyer.client.call(new Dispute(buyer.buy(seller, POOR)));
        seller.client.call(new Contest(number));
        return number;
    }

    private void assertUpheld(List<Long> numbers) {
        numbers.forEach(number -> assertEquals(Verdict.Outcome.UPHELD, court.outcome(number)));
    }

    @Test
    void eachTurnTakesOneRead() {
        start(HONEST);
        long number = contestedCase();
        court.run();

        assertUpheld(List.of(number));
        assertEquals(List.of("ListCases", "SealVote", "ListCases", "RevealVote"), sent);
    }

    @Test
    void dueRevealsAreSentTogether() {
        start(HONEST);
        List<Long> numbers = Stream.generate(this::contestedCase).limit(4).toList();
        CompletableFuture<Boolean> first = new CompletableFuture<>();
        revealsMayPass = first;
        court.run(); // The other three reveals fall due while the first is held back.
        revealsMayPass = new CompletableFuture<>();
        sent.clear();

        first.complete(true);

        assertEquals(List.of("ListCases", "RevealVote", "RevealVote", "RevealVote"), sent);
        revealsMayPass.complete(true);
        assertUpheld(numbers);
    }

    @Test
    void retriesReachTurnsBeyondTheFirstPage() {
        AtomicBoolean isRepaired = new AtomicBoolean();
        start(matter -> {
            checkState(isRepaired.get(), "the judge is down");
            return HONEST.judge(matter);
        });
        List<Long> numbers = Stream.generate(this::contestedCase)
                .limit(CourtLimits.LISTED_CASES + 2)
                .toList();
        isRepaired.set(true);

        assertTrue(IntStream.range(0, 100).anyMatch(_ -> !retries.fire()), "the retries end");
        court.run();
        assertUpheld(numbers);
    }

    @Test
    void aFullPageOfFailingCasesHidesNoLaterOne() {
        AtomicBoolean isRepaired = new AtomicBoolean();
        start(matter -> {
            checkState(isRepaired.get(), "the judge is down");
            return HONEST.judge(matter);
        });
        IntStream.range(0, CourtLimits.LISTED_CASES).forEach(_ -> contestedCase());
        isRepaired.set(true);

        assertTrue(court.openCase(contestedCase()).hasSealed(identity.id()));
    }
}
