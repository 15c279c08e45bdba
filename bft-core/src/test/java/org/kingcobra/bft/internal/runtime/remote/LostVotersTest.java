package org.kingcobra.bft.internal.runtime.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.internal.util.EpochMicros;

class LostVotersTest {
    private static final Instant START = Instant.parse("2027-03-01T12:00:00Z");
    private static final LocalDate TODAY = LocalDate.parse("2027-03-01");

    private final Path data;
    private final List<String> log = new ArrayList<>();
    private Instant clock = START;
    private long nanos;

    LostVotersTest(@TempDir Path data) throws IOException {
        this.data = data;
        Files.createDirectory(data.resolve("boots"));
    }

    private LostVoters start(Map<Integer, LocalDate> dated) throws IOException {
        LostVoters replica = new LostVoters(0, data, dated, () -> clock, () -> nanos, log::add);
        replica.begin(List.of(0, 1, 2, 3));
        return replica;
    }

    private void pass(Duration time) {
        clock = clock.plus(time);
        nanos += time.toNanos();
    }

    private void assertLogged(String... parts) {
        assertTrue(log.stream().anyMatch(line -> List.of(parts).stream().allMatch(line::contains)), log::toString);
    }

    @Test
    void aCorrectedClockMovesTheStartAndTheLogShowsBothTimes() throws IOException {
        clock = START.minus(Duration.ofHours(1));
        LostVoters replica = start(Map.of());
        long folder = EpochMicros.of(START.minusSeconds(3));
        pass(Duration.ofMinutes(20));
        replica.await(List.of(3), folder);
        assertLogged("waits for the voters [3]", "2027-03-01T11:59:57Z", "2027-03-01T11:00:00Z");

        clock = clock.plus(Duration.ofHours(1));

        assertEquals(START, replica.began());
        replica.await(List.of(), folder);
        assertLogged("has ended its wait", "2027-03-01T11:59:57Z", "2027-03-01T12:00:00Z");
    }

    @Test
    void aWrongOrExpiredDeclarationSaysSo() throws IOException {
        LostVoters replica = start(Map.of(0, TODAY, 1, TODAY.minusDays(1), 2, TODAY.minusDays(2), 7, TODAY));

        assertTrue(replica.isLost(1));
        assertFalse(replica.isLost(2));
        assertLogged("2=2027-02-27", "no effect", "today is 2027-03-01");
        assertLogged("7=2027-03-01", "no effect", "[1, 2, 3]");
        assertLogged("0=2027-03-01", "no effect");
        assertEquals(3, log.size(), log::toString);
    }

    @Test
    void aDeclarationThatNoReplicaTakesIsWithdrawn() throws Exception {
        LostVoters hung = start(Map.of());
        hung.await(List.of(2, 3), 0);

        assertFalse(LostVoters.declare(data, 3, Duration.ZERO));

        hung.poll();
        assertFalse(hung.isLost(3));
        assertEquals(List.of(2, 3), LostVoters.awaitedIn(data));
    }

    @Test
    void aDeclarationInACopiedFolderDoesNotCoverTheNextStart() throws IOException {
        start(Map.of()).await(List.of(2, 3), 0);
        Files.move(data.resolve("boots/awaits-3"), data.resolve("boots/lost-3"));

        LostVoters next = start(Map.of());
        assertEquals(List.of(), LostVoters.awaitedIn(data));
        next.await(List.of(3), 0);
        next.poll();

        assertFalse(next.isLost(3));
    }
}
