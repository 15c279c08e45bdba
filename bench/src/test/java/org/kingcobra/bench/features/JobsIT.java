package org.kingcobra.bench.features;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.court.CourtCommands.LookUpVerdict;
import org.kingcobra.court.Verdict;
import org.kingcobra.fusion.service.FusionRequests.GetLatest;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.market.MessagingCommands.LookUpQueue;

/** The jobs of the Java and HTTP doors at a tiny size, on one group. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class JobsIT {
    private static final int SIZE = 3;

    private final Map<DoorKind, Door> doors = new HashMap<>();
    private Site site;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        site = new Site(folder);
        for (DoorKind kind : List.of(DoorKind.JAVA, DoorKind.HTTP)) {
            doors.put(kind, kind.open(site));
        }
    }

    @AfterAll
    void stop() {
        site.close();
    }

    private Door door(DoorKind kind) {
        return Objects.requireNonNull(doors.get(kind));
    }

    private long balance() {
        return site.caller()
                .call(new BalancesOf(List.of(site.caller().id())))
                .getFirst()
                .value();
    }

    /** A payroll pays 1, 2 and 3, and a trade costs 5. */
    @ParameterizedTest
    @CsvSource({
        "JAVA, PAY, 6",
        "HTTP, PAY, 6",
        "JAVA, PAY_WITH_ID, 6",
        "JAVA, PAY_AS_USER, 0",
        "JAVA, RECEIPT, 6",
        "HTTP, RECEIPT, 6",
        "HTTP, ESCROW, 6",
        "HTTP, STATEMENT, 0",
        "HTTP, TRADE, 15",
        "HTTP, QUEUE, 0",
        "HTTP, TOPIC, 0",
        "JAVA, FOLLOW, 0",
        "HTTP, FOLLOW, 0"
    })
    void eachRunOfAJobCostsTheCallerItsPrice(DoorKind kind, Job job, long price) throws Exception {
        Job.Run run = job.prepare(site, door(kind), SIZE);
        long before = balance();
        run.run();
        run.run();
        assertEquals(2 * price, before - balance());
    }

    @Test
    void aDisputeEndsWithAVerdictForTheCaller() throws Exception {
        Job.DISPUTE.prepare(site, door(DoorKind.JAVA), 1).run();
        Verdict verdict = site.caller().call(new LookUpVerdict(1));
        assertEquals(Optional.of(site.caller().id()), verdict.victim());
        assertEquals(Optional.of(Verdict.Outcome.UPHELD), verdict.outcome());
    }

    @Test
    void aJobOfTimersEndsWhenAllHaveRun() throws Exception {
        Job.TIMERS.prepare(site, door(DoorKind.JAVA), 101).run();
        assertEquals(101, site.caller().call(new Chores.AlarmsRung()));
    }

    @Test
    void eachRunOfTheSensorsClosesARound() throws Exception {
        SensorJob job = new SensorJob(site, door(DoorKind.HTTP), 100);
        job.run();
        job.run();
        assertEquals(
                List.of(2, 2),
                job.channels().stream()
                        .map(channel -> site.caller()
                                .call(new GetLatest(channel, 5, Optional.empty()))
                                .size())
                        .toList());
    }

    @Test
    void aRefusalOverHttpFailsTheRow() {
        assertThrows(LoadFailedException.class, () -> door(DoorKind.HTTP).call(new LookUpQueue("absent")));
    }
}
