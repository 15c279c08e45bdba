package org.kingcobra.court;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.court.CourtFixture.POOR;
import static org.kingcobra.court.CourtFixture.assertRefused;
import static org.kingcobra.court.CourtFixture.withRoll;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Standing;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.Services;
import org.kingcobra.court.CourtCommands.Leave;
import org.kingcobra.court.CourtFixture.Trader;
import org.kingcobra.court.Verdict.Outcome;

/** A user's service brings its own offenses before the court. */
class OffenseTest {
    private static final Offense LITTERING = Offense.named("littering").withSuspension(Duration.ofDays(1));

    record Watch(ClientId key, boolean isBad) implements Command<Standing> {}

    record Catch(ClientId key, String where) implements Command<Done> {}

    record Suspect(ClientId key, String question) implements Command<Long> {}

    record Heard() implements Query<Long> {}

    private static final class Park {
        Park(Definition service) {
            ServiceCell<Long> heard = service.cell("heard", Long.class, 0L);
            service.command(Watch.class, (watch, call) -> {
                LITTERING.observe(call, watch.key, watch.isBad);
                return call.standing(watch.key);
            });
            service.action(
                    Catch.class,
                    (caught, call) -> LITTERING.prove(
                            call, caught.key, caught.where, POOR, new Offense.Damage(call.client(), 7)));
            service.command(Suspect.class, (suspect, call) -> LITTERING.ask(call, suspect.key, suspect.question, POOR));
            service.on(Verdict.class, (verdict, call) -> heard.update(count -> count + 1));
            service.query(Heard.class, query -> heard.get());
        }
    }

    private final CourtFixture court = withRoll(9, 2, Services.mount(Park::new));
    private final Trader suspect = court.seller("suspect", 0);
    private final Trader warden = court.trader("warden", 100);

    @AfterEach
    void theBooksAreRight() {
        court.assertSound();
    }

    @Test
    void sixBadObservationsSuspendForTheTimeOfTheOffense() {
        List<Standing> standings = Stream.generate(() -> warden.client.call(new Watch(suspect.key, true)))
                .limit(6)
                .toList();
        assertEquals(5, standings.indexOf(Standing.SUSPENDED));
        assertEquals(
                "Statistical alarm for littering: 6 of the last 6 observations were bad. An honest key raises such an alarm at most once in 2^20 observations."
                        + " The premise is that an observation of an honest key is bad with a probability of at most 2.2 %, given any history.",
                court.verdicts().get(0).explanation());
        suspect.client.call(new Leave());
        court.pass(Duration.ofDays(1));
        assertEquals(
                List.of(Standing.UNBONDED, 100L, 1L),
                List.of(suspect.record().standing(), suspect.record().bond(), warden.client.call(new Heard())));
    }

    @Test
    void scoreRestartsAfterAnAlarm() {
        IntStream.range(0, 7).forEach(seen -> warden.client.call(new Watch(suspect.key, true)));
        assertEquals(58, suspect.points("littering"));
    }

    @Test
    void oneSubjectConvictsOnce() {
        warden.client.call(new Catch(suspect.key, "at the pond"));
        warden.client.call(new Catch(suspect.key, "at the pond"));
        warden.client.call(new Catch(suspect.key, "at the gate"));
        court.run();
        assertEquals(List.of(114L, 2L), List.of(warden.balance(), warden.client.call(new Heard())));
    }

    @Test
    void upheldQuestionsAreNoObservationsAndSuspendNobody() {
        for (int i = 0; i < 6; i++) {
            long number = warden.client.call(new Suspect(suspect.key, "Is this litter?"));
            suspect.client.call(new CourtCommands.Contest(number));
            court.run();
            assertEquals(Outcome.UPHELD, court.outcome(number));
        }

        assertEquals(List.of(Standing.GOOD, 0), List.of(suspect.record().standing(), suspect.points("littering")));
    }

    @Test
    void clientCannotBringAChargeItself() {
        assertRefused(CourtStatus.ONLY_FOR_SERVICES, warden.client, new Offense.Observe(LITTERING, suspect.key, true));
        assertRefused(
                CourtStatus.ONLY_FOR_SERVICES,
                warden.client,
                new Offense.Prove(LITTERING, suspect.key, "trust me", POOR, Optional.empty()));
        assertRefused(
                CourtStatus.ONLY_FOR_SERVICES,
                warden.client,
                new Offense.Ask(
                        "littering",
                        suspect.key,
                        "Well?",
                        POOR,
                        Duration.ZERO,
                        /* allowsSplit= */ false,
                        Offense.About.NO_MONEY));
    }
}
