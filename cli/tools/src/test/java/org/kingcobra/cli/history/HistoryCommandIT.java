package org.kingcobra.cli.history;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Governance.MoreApprovalsNeededException;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Receipt;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.admin.Backups;
import org.kingcobra.bft.admin.Consent;
import org.kingcobra.bft.admin.Consortium;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.admin.PartyCard;
import org.kingcobra.bft.admin.Proposal;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.idempotency.RequestIds;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.BatchReplies;
import org.kingcobra.bft.internal.request.BatchEntry;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.CoseReceipt;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.runtime.remote.LostGroup;
import org.kingcobra.bft.internal.util.wire.CoreCommandProto;
import org.kingcobra.bft.internal.util.wire.Leaf;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.internal.wire.AuthorityCommandProto;
import org.kingcobra.bft.internal.wire.AuthorityProto;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.bft.verify.ProofFile;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.testing.FreeAddresses;
import org.kingcobra.testing.LoopbackGroup;

/** One past for all tests: four parties trade, upgrade, replace all replicas, lose their disks, recover, and trade again. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // livePast sets the fields
class HistoryCommandIT {
    private static final List<String> PARTIES = List.of("acme", "bank", "cargo", "depot");
    private static final Duration WAIT = Duration.ofMinutes(2);
    private static final Identity CLERK = Identities.wellKnown("clerk");
    private static final Mount BOOKS = Services.mount(Books::new);
    private static final Map<String, String> SETTINGS = Map.of(IdempotencyService.RETENTION_SETTING, "86400");
    private static final Mount IDS = IdempotencyService.mount(SETTINGS);

    public record Terms(LocalDate due, BigDecimal rate, List<String> tags) {}

    public record Book(String account, long amount, Optional<Terms> terms) implements Command<Long> {}

    public record Grant(long amount) implements Command<Long> {}

    public record Close() implements Command<Long> {}

    public record Total() implements Query<Long> {}

    public record Booked(long amount, Instant at) {}

    public record Account(long balance, String party) {}

    public enum Refusal {
        NOT_POSITIVE
    }

    public static final class Books {
        public Books(Definition service) {
            this(service, 0, "");
        }

        /** A fee changes the answers, and a suffix only the state. */
        Books(Definition service, long fee, String suffix) {
            ServiceMap<String, Account> accounts = service.map("accounts", String.class, Account.class);
            ServiceCell<Long> total = service.cell("total", Long.class, 0L);
            BiFunction<Book, Invocation, Long> add = (book, call) -> {
                call.require(book.amount() > 0, Refusal.NOT_POSITIVE);
                long before = accounts.get(book.account()).map(Account::balance).orElse(0L);
                accounts.put(
                        book.account(),
                        new Account(before + book.amount(), call.party().orElse("") + suffix));
                total.set(total.get() + book.amount() - fee);
                call.publish(book.account(), new Booked(book.amount(), call.now()));
                return total.get();
            };
            service.command(Book.class, add);
            service.governed().command(Grant.class, (grant, call) -> add.apply(book(grant.amount()), call));
            service.query(Total.class, (query, reader) -> total.get());
            service.event(Booked.class);
            service.since(2).command(Close.class, (close, call) -> total.get());
        }
    }

    public static final class Dearer {
        public Dearer(Definition service) {
            var _ = new Books(service, 1, "");
        }
    }

    private long droppedBatch;
    private LoopbackGroup group;
    private Path folder;
    private GroupConfig config;
    private GroupConfig lost;
    private long firstBatch;
    private long total;

    private static Book book(long amount) {
        return new Book("account " + amount % 3, amount, Optional.empty());
    }

    private static Identity replicaKey(String era, int id) {
        return Identities.wellKnown(era + id);
    }

    private static Consortium cards(String era) {
        return new Consortium(
                IntStream.range(0, 4)
                        .mapToObj(id -> PartyCard.sign(
                                PARTIES.get(id),
                                Identities.wellKnown(PARTIES.get(id)),
                                replicaKey(era, id),
                                FreeAddresses.next(),
                                Instant.now()))
                        .toList(),
                3);
    }

    /** The successor takes the address and the history folder of the party's stopped replica. */
    private void rotate(int id, List<GroupAuthority> parties) {
        ClientId key = replicaKey("next", id).id();
        Address address = requireNonNull(config.addresses().get(id));
        for (int other : List.of(id + 1, id + 2)) {
            assertThrows(
                    MoreApprovalsNeededException.class,
                    () -> parties.get(other % 4).replace(id, key, address.toString()));
        }
        int successor = parties.get(id).replace(id, key, address.toString()).replicaIdOf(key);
        config = config.withChain(parties.get(id).chain(config.chain())).withAddress(successor, address);
        group.crash(id);
        join("next", id, BOOKS);
        parties.get(id).awaitVoting(successor);
    }

    private void join(String era, int id, Mount books) {
        int replicaId = config.chain().newest().replicaIdOf(replicaKey(era, id).id());

        ReplicaOptions options = ReplicaOptions.DEFAULT
                .withIdentity(replicaKey(era, id))
                .withData(folder.resolve(era + id + "/replica-" + id))
                .withHistory(folder.resolve("history-" + id));
        group.adopt(Replicas.join(config, replicaId, options, IDS, books));
    }

    private void start(String era, Mount books) throws InterruptedException {
        group = new LoopbackGroup(config);
        IntStream.range(0, 4).forEach(id -> join(era, id, books));
        group.awaitReady();
    }

    private Client client(Identity key) {
        return group.client(config, key);
    }

    private Receipt<Long> save(String name, Receipt<Long> receipt) throws IOException {
        Files.write(folder.resolve(name), receipt.file().toByteArray());
        return receipt;
    }

    /** Replica 0 may lag, or may have to fill a hole. */
    private void stopAfter(long batch) {
        Awaitility.await()
                .atMost(WAIT)
                .untilAsserted(() -> assertTrue(assertDoesNotThrow(() -> replay(config, Long.MAX_VALUE, BOOKS))
                                .sequence()
                        >= batch));
        stop();
    }

    @AfterAll
    void stop() {
        group.close();
    }

    @BeforeAll
    void livePast(@TempDir Path temporary) throws Exception {
        folder = temporary;
        GroupConfig.Rules defaults = GroupConfig.Rules.forHeap(256L << 20);
        GroupConfig.Rules rules = new GroupConfig.Rules(
                defaults.window(),
                16,
                defaults.clientsMax(),
                defaults.rememberedBytesMax(),
                defaults.pageBytes(),
                defaults.batchEnvelopesMax(),
                defaults.envelopeBytesMax(),
                defaults.storedMebibytesMax());
        config = cards("old").found(rules, SETTINGS, folder);
        start("old", BOOKS.withVersions(1, 1));
        List<GroupAuthority> parties = PARTIES.stream()
                .map(name -> new GroupAuthority(client(Identities.wellKnown(name)), WAIT))
                .toList();
        parties.get(1).permit(CLERK);
        Client clerk = client(CLERK);
        trade(clerk, parties);
        for (int id = 0; id < 4; id++) {
            group.crash(id);
            join("old", id, BOOKS);
        }
        group.awaitReady();
        for (int id : List.of(2, 3, 1, 0)) {
            rotate(id, parties);
        }
        assertEquals(1_120, clerk.call(new Close()));
        LongStream.rangeClosed(1, 40).forEach(amount -> clerk.call(book(amount)));
        config = config.withChain(parties.get(0).chain(config.chain()));
        lost = config;
        lost.save(folder.resolve("lost.yaml"));
        Backups.take(lost, Identities.wellKnown("acme"), folder.resolve("backup"));
        renewReceipts(clerk);
        droppedBatch = save("dropped.cbor", clerk.receipt(book(5_000))).sequence();
        stopAfter(droppedBatch);
        recover(rules);
    }

    private void recover(GroupConfig.Rules rules) throws IOException, InterruptedException {

        Backups.Rebuilt rebuilt = Backups.rebuild(
                List.of(folder.resolve("backup")), Backups.OldGroup.of(lost), cards("new"), rules, IDS, BOOKS);
        List<Consent> consents = IntStream.range(0, 4)
                .mapToObj(id -> rebuilt.consent(Identities.wellKnown(PARTIES.get(id)), replicaKey("new", id)))
                .toList();
        for (int id = 0; id < 4; id++) {
            config = rebuilt.complete(
                    consents, replicaKey("new", id).id(), Files.createDirectory(folder.resolve("new" + id)));
        }
        config.save(folder.resolve("group.yaml"));
        start("new", BOOKS);
        Client again = client(CLERK);
        long last = save("last.cbor", again.receipt(book((1L << 53) + 1))).sequence();
        total = again.call(new Total());
        stopAfter(last);
    }

    private void renewReceipts(Client clerk) throws IOException, InterruptedException {
        forge();
        ByteString first = ByteString.copyFrom(Files.readAllBytes(folder.resolve("first.cbor")));
        Awaitility.await("the new replicas have filled their histories")
                .atMost(WAIT)
                .until(() -> clerk.renewReceipt(first).isPresent());
        Files.write(
                folder.resolve("renewed-first.cbor"),
                clerk.renewReceipt(first).orElseThrow().toByteArray());
        assertEquals(
                Optional.empty(),
                clerk.renewReceipt(ByteString.copyFrom(Files.readAllBytes(folder.resolve("forged.cbor")))));
        assertThrows(IllegalArgumentException.class, () -> clerk.renewReceipt(ByteString.copyFromUtf8("no receipt")));
        lost.saveIdentity("clerk", CLERK);
        CommandRun.of(
                "client",
                "--config",
                path("lost.yaml"),
                "--as",
                "clerk",
                "renew",
                path("total.cbor"),
                path("renewed-total.cbor"));
    }

    private void trade(Client clerk, List<GroupAuthority> parties) throws IOException {
        Terms terms = new Terms(LocalDate.of(2030, 12, 31), new BigDecimal("0.10"), List.of("a", "b\n"));
        firstBatch = save("first.cbor", clerk.receipt(new Book("007", 100, Optional.of(terms))))
                .sequence();
        assertEquals(120, RequestIds.call(clerk, "order-1", book(20)));
        assertEquals(120, RequestIds.call(clerk, "order-1", book(20)));
        assertThrows(RefusedException.class, () -> clerk.call(book(-3)));
        save("total.cbor", clerk.receipt(new Total()));
        assertThrows(
                MoreApprovalsNeededException.class,
                () -> parties.get(0).proposeRequest(NamedRequest.payloadOf(new Grant(1_000))));
        Proposal grant = parties.get(1).proposals().get(0);
        assertThrows(MoreApprovalsNeededException.class, () -> parties.get(1).approve(grant));
        assertTrue(parties.get(2).approve(grant).isDone());
        assertTrue(parties.get(0).approve(grant).isDone());
        ByteString noKeys = CoreCommandProto.newBuilder()
                .setAuthority(AuthorityCommandProto.newBuilder().setAuthority(AuthorityProto.getDefaultInstance()))
                .build()
                .toByteString();
        assertFalse(untyped(clerk).execute(CoreRequests.TAG, noKeys).isDone());
        assertFalse(untyped(clerk)
                .execute(NamedRequest.TAG, new NamedRequest("x\nVALID: forged", ByteString.EMPTY).encode())
                .isDone());
    }

    private String path(String name) {
        return folder.resolve(name).toString();
    }

    private List<String> history(int status, String trusted, String... options) {
        CommandRun run = CommandRun.of(Stream.concat(
                        Stream.of(
                                "history",
                                path("history-0"),
                                "--config",
                                path(trusted),
                                "--service",
                                Books.class.getName()),
                        Stream.of(options))
                .toArray(String[]::new));

        assertEquals(status, run.status(), run.toString());
        return run.lines();
    }

    private List<String> calls(String... options) {
        return lines(options).stream().filter(line -> !line.startsWith(" ")).toList();
    }

    /** The listed calls and their effects, without batch, time and key. */
    private List<String> lines(String... options) {
        return history(ExitCode.OK, "group.yaml", options).stream()
                .takeWhile(line -> !line.startsWith("VALID: the group"))
                .map(line -> line.replaceFirst("^\\d+ \\S+Z (\\w+)/\\S+", "$1"))
                .toList();
    }

    private ServiceHarness replay(GroupConfig trusted, long batch, Mount books) throws IOException {
        return ServiceHarness.replay(folder.resolve("history-0"), trusted, batch, IDS, books);
    }

    @Test
    void theListShowsPartiesAndTheRequestsWithinIdsReadsAndApprovals() {
        List<String> calls = calls();
        """
        bank Book {"account":"account 2","amount":"20","terms":null} -> DONE "120" (id "order-1")
        bank Book {"account":"account 2","amount":"20","terms":null} -> DONE "120" (repeats id "order-1")
        bank Book {"account":"account 0","amount":"-3","terms":null} -> NOT_POSITIVE
        bank Total {} -> DONE "120"
        acme Grant {"amount":"1000"} -> APPROVAL_RECORDED "proposal 1 has 1 of 3 approvals"
        cargo Grant {"amount":"1000"} -> DONE "1120" (approves proposal 1)
        acme Grant {"amount":"1000"} -> DONE "1120" (repeats proposal 1)
        bank Close {} -> DONE "1120"
        """.lines().forEach(line -> assertTrue(calls.contains(line), line + " in " + calls));
        assertTrue(calls.stream().noneMatch(line -> line.startsWith("VALID") || line.contains("\"5000\"")));
    }

    @Test
    void filtersChooseByCallerTypeAndTime() {
        assertEquals(4, calls("--type", "Grant", "--since", "2020-01-01").size());
        assertEquals(1, calls("--type", "Grant", "--party", "cargo").size());
        assertEquals(
                1,
                calls("--type", "Grant", "--type", "Close", "--key", CLERK.id().abbreviated())
                        .size());
        assertEquals(List.of(), calls("--before", "2020-01-01T00:00:00Z"));
        assertEquals(List.of(), calls("--since", "2999-01-01"));
        assertEquals(List.of(), history(ExitCode.USAGE, "group.yaml", "--key", "nobody"));
    }

    @Test
    void anEventFollowsTheApprovalThatRanItsCommand() {
        assertLinesMatch(
                List.of(
                        ">> 2 >>",
                        "cargo Grant .*",
                        "  books publishes Booked about \"account 1\" .\"amount\":\"1000\".*",
                        "acme Grant .*"),
                lines("--type", "Grant"));
    }

    @Test
    void aMapOrCellIsPrintedAsOfABatchOrOfTheEnd() {
        assertLinesMatch(
                List.of(
                        "{\"batch\":" + firstBatch
                                + ",\"key\":\"007\",\"value\":{\"balance\":\"100\",\"party\":\"bank\"}}",
                        ".*\"REPRODUCED\".*"),
                history(ExitCode.OK, "group.yaml", "--map", "books.accounts", "--to-batch", Long.toString(firstBatch)));
        assertTrue(history(ExitCode.OK, "group.yaml", "--map", "books.total")
                .get(0)
                .endsWith("\"key\":null,\"value\":\"" + total + "\"}"));
    }

    private List<String> sql(String query) throws SQLException {
        try (Connection duckDb = DriverManager.getConnection("jdbc:duckdb:");
                Statement statement = duckDb.createStatement();
                ResultSet row = statement.executeQuery(query.replace("from '", "from '" + folder + "/"))) {
            assertTrue(row.next());
            List<String> cells = new ArrayList<>();
            while (cells.size() < row.getMetaData().getColumnCount()) {
                cells.add(row.getString(cells.size() + 1));
            }
            return cells;
        }
    }

    @Test
    void theSumsOfDuckDbEqualTheAnswerOfTheService() throws Exception {
        assertEquals(List.of(), calls("--tables", path("t")));
        Files.write(folder.resolve("calls.json"), history(ExitCode.OK, "group.yaml", "--json"));
        assertEquals(Collections.nCopies(6, Long.toString(total)), sql("""
                select (select sum(value_balance) from 't/map.books.accounts.parquet'),
                  (select value from 't/cell.books.total.parquet'),
                  (select sum(event_amount) from 't/event.Booked.parquet'),
                  (select sum(command_amount) from 't/command.Book.parquet') + (select sum(command_amount) from 't/command.Grant.parquet'),
                  (select sum((request->>'amount')::bigint) from 't/commands.parquet' where status = 'DONE' and not is_repeat),
                  (select sum((request->>'amount')::bigint) from 'calls.json' where status = 'DONE' and not isRepeat)
                """));
        assertEquals(List.of("007", "bank", "2031-01-01", "0.10", "b\n", "TIMESTAMP WITH TIME ZONE", "true"), sql("""
                select command_account, party, command_terms_due + 1, command_terms_rate, command_terms_tags->>1, typeof(time),
                  time = (select min(event_at) from 't/event.Booked.parquet')
                from 't/command.Book.parquet' where command_terms_due is not null
                """));
        assertEquals(
                List.of("batch,ordinal,time,subject,type,event"),
                sql("select string_agg(column_name) from (describe select * from 't/events.parquet')"));
    }

    @Test
    void theHistoryConfirmsReceiptsOfRetiredKeysAndOfAPredecessor() {
        assertEquals(
                ExitCode.UNPROVEN,
                CommandRun.of("verify", path("first.cbor"), "--config", path("lost.yaml"))
                        .status());
        for (String trusted : List.of("lost.yaml", "group.yaml")) {
            assertTrue(history(ExitCode.OK, trusted, "--receipt", path("first.cbor"))
                    .get(1)
                    .startsWith("CONFIRMED: batch " + firstBatch));
        }
        assertTrue(history(ExitCode.FOUND_WRONG, "group.yaml", "--receipt", path("dropped.cbor"))
                .get(0)
                .contains("no such request"));
        assertTrue(history(ExitCode.UNPROVEN, "group.yaml", "--receipt", path("last.cbor"), "--to-batch", "1")
                .get(0)
                .contains("ends earlier"));
    }

    /** All retired keys sign a false answer, under the true chain head. */
    private void forge() throws IOException {
        ProofFile real = ProofFile.decode(ByteString.copyFrom(Files.readAllBytes(folder.resolve("first.cbor"))))
                .toOptional()
                .orElseThrow();
        BatchEntry entry = BatchEntry.decode(real.parts().get(1));
        Leaf.Builder leaf = Leaf.parseFrom(entry.leaf()).toBuilder();
        leaf.getReplyBuilder()
                .getResultsBuilder(0)
                .setResult(RecordCodec.of(Long.class).encode(999L));
        List<BatchOutcome.Answer> answers = List.of(new BatchOutcome.Answer(
                Optional.empty(),
                Optional.empty(),
                leaf.build().toByteString(),
                entry.request(),
                entry.agreedTimeMicros()));
        BatchOutcome batch = new BatchOutcome(
                firstBatch,
                new Digest(CoseReceipt.decode(real.parts().get(2), entry.group())
                        .batch()
                        .getChainHead()),
                answers,
                BatchOutcome.tree(real.group(), firstBatch, answers));
        List<CoseReceipt> signatures = new ArrayList<>();
        for (int id = 0; id < 4; id++) {
            ByteString attestation = BatchReplies.attestation(
                    lost.genesis(),
                    new Digest(CoseReceipt.decode(real.parts().get(2), entry.group())
                            .batch()
                            .getHistory()),
                    id,
                    batch);
            SignedReply reply =
                    BatchReplies.reply(batch, 0, attestation, SignedReplies.sign(replicaKey("old", id), attestation));
            signatures.add(CoseReceipt.of(replicaKey("old", id).id(), SignedReplies.attestationOf(reply), reply));
            entry = SignedReplies.entry(SignedReplies.attestationOf(reply), reply);
        }
        Files.write(
                folder.resolve("forged.cbor"),
                ProofFile.of(
                                real.kind(),
                                lost.chain(),
                                CoseReceipt.fileParts(real.parts().get(0), entry, signatures))
                        .encode()
                        .toByteArray());
    }

    @Test
    void aClientRenewsATrueReceiptOfRetiredKeys() {
        for (String name : List.of("renewed-first.cbor", "renewed-total.cbor")) {
            CommandRun run = CommandRun.of("verify", path(name), "--config", path("lost.yaml"));
            assertTrue(run.out().startsWith("VALID") && run.out().contains("of the party bank"), run.toString());
        }
    }

    @Test
    void theFirstVerdictNeedsNoServiceAndSurvivesAWrongOne() {
        List<String> words = List.of("history", path("history-0"), "--config", path("group.yaml"), "--type", "Close");
        CommandRun plain = CommandRun.of(words.toArray(String[]::new));
        CommandRun wrong =
                CommandRun.of(Stream.concat(words.stream(), Stream.of("--service", "books=" + Dearer.class.getName()))
                        .toArray(String[]::new));

        assertEquals(List.of(ExitCode.OK, ExitCode.FOUND_WRONG), List.of(plain.status(), wrong.status()));
        // The clerk resends this command to the new voters, and the list shows each time that it was ordered.
        String close = CLERK.id().abbreviated() + " Close (0 bytes)";
        assertTrue(plain.lines().get(0).endsWith(close), plain.toString());
        assertEquals(
                plain.lines().stream()
                        .dropWhile(line -> line.endsWith(close))
                        .findFirst()
                        .orElseThrow(),
                wrong.lines().get(0));
        assertTrue(wrong.lines().get(1).startsWith("DIFFERS: in batch " + firstBatch), wrong.toString());
        assertTrue(wrong.out().contains("DONE \"99\""), wrong.toString());
    }

    @Test
    void aReplayBeginsAtABackupAndARecoveryGoesBeyondIt() throws IOException {
        List<String> calls = calls("--backup", path("backup"));
        assertTrue(
                calls.stream().noneMatch(line -> line.contains("Grant"))
                        && calls.get(calls.size() - 1).contains(Long.toString(total)),
                calls::toString);

        Path torn = Files.createDirectories(folder.resolve("torn")
                .resolve(lost.genesis().groupId().toString().substring(0, 16) + "-"
                        + config.succession()
                                .orElseThrow()
                                .predecessor()
                                .historyId()
                                .orElseThrow()));
        Files.writeString(torn.resolve("000000000009999999-00000000.batches"), "torn");
        Path later = folder.resolve("later.backup");
        new LostGroup(List.of(folder.resolve("backup")), Optional.of(lost), List.of(IDS, BOOKS))
                .convert(List.of(folder.resolve("history-0"), folder.resolve("torn")), later, warning -> {});
        assertTrue(Backups.rebuild(
                                List.of(later, folder.resolve("backup")),
                                Backups.OldGroup.of(lost),
                                cards("later"),
                                lost.rules(),
                                IDS,
                                BOOKS)
                        .recovery()
                        .sequence()
                >= droppedBatch);
    }

    @Test
    void aFalseAnswerThatAllRetiredKeysHaveSignedIsRefused() {
        assertTrue(history(ExitCode.FOUND_WRONG, "group.yaml", "--receipt", path("forged.cbor"))
                .get(0)
                .contains("no such request and answer"));
    }

    @Test
    void aShortHistoryIsNotTakenForAWholeOne() throws IOException {
        assertTrue(history(ExitCode.FOUND_WRONG, "group.yaml", "--to-batch", "999999999", "--tables", path("none"))
                .get(0)
                .contains("proven only up to"));
        assertFalse(Files.exists(folder.resolve("none")));
        Backups.Rebuilt unstarted = Backups.rebuild(
                List.of(folder.resolve("backup")), Backups.OldGroup.of(lost), cards("other"), lost.rules(), IDS, BOOKS);
        unstarted.complete(
                IntStream.range(0, 4)
                        .mapToObj(
                                id -> unstarted.consent(Identities.wellKnown(PARTIES.get(id)), replicaKey("other", id)))
                        .toList(),
                replicaKey("other", 0).id(),
                Files.createDirectory(folder.resolve("other")));
        assertTrue(history(ExitCode.UNPROVEN, "other/group.yaml", "--type", "None")
                .get(0)
                .contains("hold no batch of group"));
    }

    @Test
    void aHistoryThatOnlyTheFolderHasChosenIsNamed() {
        String id = config.succession()
                .orElseThrow()
                .predecessor()
                .historyId()
                .orElseThrow()
                .toString();
        assertTrue(history(ExitCode.OK, "lost.yaml", "--to-batch", "1").stream()
                .anyMatch(line -> line.contains("specifies no history") && line.contains(id)));
    }

    private void assertIncompatible(String expected, GroupConfig trusted, Mount books) {
        String message = String.valueOf(assertThrows(IOException.class, () -> replay(trusted, Long.MAX_VALUE, books))
                .getMessage());
        assertTrue(message.contains(expected), message);
    }

    @Test
    void otherCodeIsNoticedByItsAnswersOrItsState() {
        assertIncompatible(
                "in batch " + firstBatch + " the given services answer",
                config,
                Services.mount(service -> new Books(service, 1, "")));
        Mount otherState = Services.mount(service -> new Books(service, 0, "!"));
        assertIncompatible("differs from the one that the group signed", lost, otherState);
        assertIncompatible("differs from the recovered state", config, otherState);
        assertIncompatible("runs only version 2", config, BOOKS.withVersions(2, 2));
    }

    @Test
    void aHarnessContinuesFromAnyBatchAndTriesTheNextVersion() throws IOException {
        ServiceHarness harness = replay(config, firstBatch, BOOKS);
        Client clerk = harness.impersonate(CLERK.id());
        assertEquals(101, clerk.call(book(1)));
        assertThrows(RefusedException.class, () -> clerk.call(new Close()));
        long before = harness.agreedTimeMicros();
        harness.advance(Duration.ofHours(1));
        assertEquals(before + 3_600_000_000L, harness.agreedTimeMicros());
        harness.switchTo(BOOKS.tag(), 2);
        assertEquals(101, harness.restoredCopy().impersonate(CLERK.id()).call(new Close()));
        assertEquals(
                total + 1,
                replay(config, Long.MAX_VALUE, BOOKS).impersonate(CLERK.id()).call(book(1)));
    }
}
