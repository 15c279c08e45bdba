package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Iterables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.IndeterminateOutcomeException;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.ServiceZone;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.bft.testing.UnreliableNetwork;
import org.kingcobra.testing.ShareOfTries;

/** The code of docs/how-to/run-bulk-jobs.md. */
class BulkWorkTest {
    private static final String PAGE = "docs/how-to/run-bulk-jobs.md";

    // guide
    static final int CHUNK_ROWS = 1_000;

    public record Account(long number, long cents) {}

    public record Balance(long number) implements Query<Long> {}

    enum Refusal {
        NOT_THE_OPERATOR
    }

    static final class Bank {
        Bank(Definition service, ClientId operator) {
            ServiceMap<Long, Long> balances = service.map("balances", Long.class, Long.class);
            service.query(Balance.class, balance -> balances.getOrDefault(balance.number(), -1L));

            Definition restricted =
                    service.guardedBy(call -> call.require(call.client().equals(operator), Refusal.NOT_THE_OPERATOR));
            defineImport(service, restricted, balances);
            defineDeletion(restricted, balances);
            new NightlyInterest(service, restricted, balances);
        }
    }
    // end

    // guide
    public record ImportRows(String job, long firstRow, List<Account> rows) implements Command<Long> {}

    public record ImportedRows(String job) implements Query<Long> {}

    static void defineImport(Definition service, Definition restricted, ServiceMap<Long, Long> balances) {
        ServiceMap<String, Long> imported = service.map("imported", String.class, Long.class);
        service.query(ImportedRows.class, query -> imported.getOrDefault(query.job(), 0L));
        restricted.command(ImportRows.class, (chunk, call) -> {
            long nextRow = imported.getOrDefault(chunk.job(), 0L);
            if (chunk.firstRow() != nextRow) {
                return nextRow; // a repeated or delayed chunk
            }
            chunk.rows().forEach(row -> balances.put(row.number(), row.cents()));
            return imported.update(chunk.job(), 0L, rows -> rows + chunk.rows().size());
        });
    }
    // end

    // guide
    static void importTable(Client client, String job, Iterable<Account> table) {
        long nextRow = client.call(new ImportedRows(job));
        long firstRow = 0;
        for (List<Account> chunk : Iterables.partition(table, CHUNK_ROWS)) {
            long endRow = firstRow + chunk.size();
            while (nextRow < endRow) {
                List<Account> missing = chunk.subList(Math.toIntExact(nextRow - firstRow), chunk.size());
                nextRow = client.call(new ImportRows(job, nextRow, missing));
            }
            firstRow = endRow;
        }
    }
    // end

    // guide
    public record Cursor(Optional<Long> nextKey) {}

    public record DeleteEmpty(long fromKey) implements Command<Cursor> {}

    /** Visits one chunk of entries, and returns the key at which the next chunk begins. */
    static Cursor visitChunk(ServiceMap<Long, Long> map, long fromKey, BiConsumer<Long, Long> visitor) {
        List<Map.Entry<Long, Long>> entries =
                map.from(fromKey).entries().limit(CHUNK_ROWS + 1).toList();
        entries.stream().limit(CHUNK_ROWS).forEach(entry -> visitor.accept(entry.getKey(), entry.getValue()));
        return new Cursor(entries.stream().skip(CHUNK_ROWS).findFirst().map(Map.Entry::getKey));
    }

    static void defineDeletion(Definition restricted, ServiceMap<Long, Long> balances) {
        restricted.command(
                DeleteEmpty.class,
                (delete, call) -> visitChunk(balances, delete.fromKey(), (number, cents) -> {
                    if (cents == 0) {
                        balances.remove(number);
                    }
                }));
    }

    static void deleteEmptyAccounts(Client client) {
        Optional<Long> nextKey = Optional.of(Long.MIN_VALUE);
        while (nextKey.isPresent()) {
            nextKey = client.call(new DeleteEmpty(nextKey.get())).nextKey();
        }
    }
    // end

    public record ScheduleInterest() implements Command<Done> {}

    public record UnfinishedNights() implements Query<Integer> {}

    public record Midnight() {}

    public record NextChunk() {}

    static final class NightlyInterest {
        private static final Duration PERIOD = Duration.ofMillis(200);

        private final ServiceMap<Long, Long> balances;
        private final ServiceMap<LocalDate, Long> nextKeys;

        NightlyInterest(Definition service, Definition restricted, ServiceMap<Long, Long> balances) {
            this.balances = balances;
            nextKeys = service.map("nextKeys", LocalDate.class, Long.class);
            ServiceZone zurich = service.zone("Europe/Zurich", "CET-1CEST,M3.5.0,M10.5.0/3");
            ServiceCell<Boolean> isScheduled = service.cell("isScheduled", Boolean.class, false);

            restricted.action(ScheduleInterest.class, (schedule, call) -> {
                if (!isScheduled.get()) {
                    isScheduled.set(true);
                    call.advanced().withoutClient().every(zurich.daily(LocalTime.MIDNIGHT), new Midnight());
                }
            });
            service.timer(Midnight.class, (midnight, call) -> begin(zurich.dateAt(call.scheduledTime()), call));
            service.timer(NextChunk.class, (next, call) -> payChunk(call));
            service.query(UnfinishedNights.class, query -> nextKeys.size());
        }

        private void begin(LocalDate night, Invocation call) {
            if (nextKeys.isEmpty()) {
                call.every(PERIOD, new NextChunk());
            }
            nextKeys.put(night, Long.MIN_VALUE);
        }

        private void payChunk(Invocation call) {
            Map.Entry<LocalDate, Long> oldest = nextKeys.first().orElseThrow();
            LocalDate night = oldest.getKey();
            visitChunk(balances, oldest.getValue(), (number, cents) -> balances.put(number, cents + cents / 10_000))
                    .nextKey()
                    .ifPresentOrElse(key -> nextKeys.put(night, key), () -> nextKeys.remove(night));
            if (nextKeys.isEmpty()) {
                call.cancelCurrentTimer();
            }
        }
    }

    private static final Instant NOON = Instant.parse("2030-01-15T11:00:00Z");
    private static final int ROWS = 2 * CHUNK_ROWS + 500;
    private static final Mount BANK = Services.mount(
            service -> new Bank(service, ServiceHarness.identity("operator").id()));

    /** Only the last thousand accounts and every second one before them have money. */
    private static List<Account> table(int rows) {
        return LongStream.range(0, rows)
                .mapToObj(number -> new Account(number, number % 2 == 0 && number < rows - 1_000 ? 0 : 1_000_000))
                .toList();
    }

    private static void assertBalances(Client client, long ofEmpty, long ofOthers) {
        List<Account> table = table(ROWS);
        for (int row : List.of(0, 1, 999, 1_000, 1_001, 1_498, 1_999, 2_000, 2_001, ROWS - 1)) {
            assertEquals(table.get(row).cents() == 0 ? ofEmpty : ofOthers, client.call(new Balance(row)), "row " + row);
        }
    }

    @Test
    @Tag("scaled")
    void anImportAndADeletionResumeAfterLostAndDelayedMessages() {
        UnreliableNetwork.forEachSeed(ShareOfTries.of(20), () -> ServiceHarness.with(BANK), network -> {
            untilDone(network, client -> importTable(client, "accounts.csv", table(ROWS)));
            untilDone(network, BulkWorkTest::deleteEmptyAccounts);
            untilDone(network, client -> importTable(client, "accounts.csv", table(ROWS)));

            network.settle();
            assertBalances(network.harness().client("reader"), -1, 1_000_000);
        });
    }

    private static void untilDone(UnreliableNetwork network, Consumer<Client> job) {
        while (true) {
            try (Client client = network.client("operator")) {
                job.accept(client);
                return;
            } catch (IndeterminateOutcomeException | NotSentException e) {
                network.advance(Duration.ofSeconds(1));
            }
        }
    }

    @Test
    void aRepeatedChunkDoesNotUndoLaterChanges() {
        Client operator = ServiceHarness.with(BANK).client("operator");
        ImportRows chunk = new ImportRows("accounts.csv", 0, List.of(new Account(7, 0)));
        operator.call(chunk);
        deleteEmptyAccounts(operator);

        assertEquals(1, operator.call(chunk));
        assertEquals(-1, operator.call(new Balance(7)));
    }

    @Test
    void eachAccountGetsItsInterestOnceForEachNightOfAnOutage() {
        ServiceHarness harness = ServiceHarness.with(BANK);
        harness.advanceTo(NOON);
        Client operator = harness.client("operator");
        importTable(operator, "accounts.csv", table(ROWS));
        operator.call(new ScheduleInterest());
        operator.call(new ScheduleInterest());

        harness.advanceTo(NOON.plus(Duration.ofDays(2)));
        assertEquals(2, operator.call(new UnfinishedNights()));
        harness.restartReplica();
        harness.advance(Duration.ofMinutes(1));

        assertEquals(0, operator.call(new UnfinishedNights()));
        assertBalances(operator, 0, 1_000_200);
        harness.advance(Duration.ofDays(1));
        assertBalances(operator, 0, 1_000_300);
    }

    @Test
    void theNightlyJobOutlastsTheKeyThatHasStartedIt() {
        ServiceHarness harness = ServiceHarness.ofParties(List.of("acme"), 1, BANK);
        harness.advanceTo(NOON);
        GroupAuthority party = new GroupAuthority(harness.client("acme"));
        party.permit(ServiceHarness.identity("operator"));
        Client operator = harness.client("operator");
        importTable(operator, "accounts.csv", List.of(new Account(7, 1_000_000)));
        operator.call(new ScheduleInterest());

        party.revoke(operator.id());
        harness.advance(Duration.ofDays(3));

        assertEquals(1_000_300, harness.client("acme").call(new Balance(7)));
    }

    @Test
    void aRefusalForTooMuchWorkNamesTheLimitAndThisPage() throws IOException {
        Client operator = ServiceHarness.with(BANK).client("operator");
        ImportRows whole = new ImportRows("accounts.csv", 0, table(20_000));

        RefusedException refusal = assertThrows(RefusedException.class, () -> operator.call(whole));

        assertTrue(refusal.is(CoreStatus.TOO_MUCH_WORK));
        assertTrue(refusal.explanation().contains(PAGE), refusal::explanation);
        assertTrue(refusal.explanation().contains(" 2097152 steps"), refusal::explanation);
        assertTrue(Files.readString(Path.of("../..", PAGE)).contains("2,097,152 steps"));
    }

    @Test
    void theGuideShowsThisCode() throws IOException {
        String page = Files.readString(Path.of("../..", PAGE));

        ClientCodeTest.assertShowsCode(page, BulkWorkTest.class);
    }
}
