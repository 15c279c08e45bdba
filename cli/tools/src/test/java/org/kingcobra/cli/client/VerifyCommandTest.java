package org.kingcobra.cli.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Receipt;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.util.wire.Attestation;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.membership.ConfigurationChain.ChainLink;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.verify.ProofFile;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.StandardServices;
import org.kingcobra.cli.UsageException;
import org.kingcobra.fusion.service.FusionRequests.GetChannel;
import org.kingcobra.fusion.service.FusionRequests.GetLatest;
import org.kingcobra.fusion.service.FusionRequests.ShowReading;
import org.kingcobra.fusion.service.Reading;
import org.kingcobra.fusion.service.SignedReading;
import org.kingcobra.http.internal.JsonDecoder;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.Transfer;
import org.kingcobra.mac.MacClient;
import org.kingcobra.mac.MacCoin;
import org.kingcobra.mac.PaymentSlip;
import org.kingcobra.mac.Spend;
import org.kingcobra.shop.Inventory;

/** A group of four gives receipts through the verbs of the command line, and {@code verify} explains them. */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // start sets the fields
class VerifyCommandTest {
    private static final List<Identity> REPLICAS = IntStream.range(0, 4)
            .mapToObj(replicaId -> Identities.wellKnown("replica " + replicaId))
            .toList();
    private static final Map<String, ClientId> NAMES = Maps.toMap(
            StandardServices.CLIENTS, name -> Identities.wellKnown(name).id());

    private final Map<String, Client> clients = new TreeMap<>();
    private Path folder;
    private GroupConfig config;
    private ReplicaGroup group;

    record Nest(List<Nest> inner) implements Query<Integer> {}

    @BeforeAll
    void start(@TempDir Path temporary) throws UsageException {
        folder = temporary;
        GroupConfig.Rules rules = GroupConfig.Rules.forHeap(1L << 30);
        Genesis genesis = new Genesis(
                rules.commitIn(Digest.ZERO.bytes()),
                REPLICAS.stream().map(Identity::id).toList(),
                Optional.of(Identities.wellKnown("authority").id()));
        config = new GroupConfig(
                genesis,
                ConfigurationChain.of(genesis),
                rules,
                ImmutableSortedMap.of(0, new Address("localhost", 1)),
                new TreeMap<>(StandardServices.settings(NAMES)),
                folder);
        config.save(folder.resolve("group.yaml"));
        NAMES.forEach(config.keys()::saveName);
        List<Mount> mounts = new ArrayList<>(StandardServices.mounts(config.services()));
        mounts.add(Services.mount(Inventory::new));
        group = Replicas.embedded(
                4,
                GroupOptions.DEFAULT
                        .withGenesis(genesis.nonce(), REPLICAS)
                        .withAuthority(Identities.wellKnown("authority").id()),
                mounts.toArray(Mount[]::new));
    }

    @AfterAll
    void stop() {
        group.close();
    }

    private Client client(String name) {
        return clients.computeIfAbsent(name, _ -> group.client(Identities.wellKnown(name)));
    }

    private TextClient.Recorded run(String name, String command, Optional<String> id) {
        return new TextClient(
                        client(name), Identities.wellKnown(name), new AddressBook(NAMES), EnumSet.allOf(Verb.class))
                .executeWithReceipt(TextCommand.ofLine(command), id);
    }

    private ByteString receipt(String name, String command) {
        return run(name, command, Optional.empty())
                .receipts()
                .last()
                .orElseThrow()
                .file();
    }

    private CommandRun verify(ByteString file, String... options) throws IOException {
        Files.write(folder.resolve("file"), file.toByteArray());
        return verify("group.yaml", options);
    }

    private CommandRun verify(String configName, String... options) {
        Stream<String> words = Stream.of(
                "verify",
                folder.resolve("file").toString(),
                "--config",
                folder.resolve(configName).toString());
        return CommandRun.of(Stream.concat(words, Stream.of(options)).toArray(String[]::new));
    }

    private static void assertSays(int status, String expected, CommandRun run) {
        assertTrue(run.out().contains(expected), run.out() + run.err());
        assertEquals(status, run.status());
    }

    @Test
    void aTypedCallIsShownAsRecordsOnlyIfTheServiceIsKnown() throws IOException {
        ByteString file = receipt("alice", "call Restock {\"sku\":\"tea\",\"amount\":5}");
        assertLinesMatch(
                List.of(
                        "VALID: a receipt of group "
                                + config.genesis().groupId().abbreviated() + ".",
                        "",
                        "It proves:",
                        "  The key alice sent the command Restock: {\"sku\":\"tea\",\"amount\":5}",
                        "  The group answered it in batch \\d+, at the agreed time 2\\S+Z: \\{\"free\":\"5\",\"held\":\"0\"}",
                        "  Of the 4 voters of configuration 0, replicas \\d, \\d, \\d signed this. That is a quorum.",
                        "",
                        "Its limits:",
                        ">> the limits >>"),
                verify(file, "--service", Inventory.class.getName()).lines());
        assertSays(
                ExitCode.OK,
                "\"isQuery\":false,\"name\":\"Restock\",\"request\":{\"sku\":\"tea\",\"amount\":5},\"status\":\"DONE\","
                        + "\"effective\":true,\"answer\":{\"free\":\"5\",\"held\":\"0\"},\"signers\":{\"configuration\":0,",
                verify(file, "--json", "--service", Inventory.class.getName()));
        assertSays(ExitCode.OK, "{\"undecoded\":\"0a037465611005\"}", verify(file));
        assertSays(ExitCode.OK, "It withstands 2 faulty of the 3 signers", verify(file));
        assertSays(
                ExitCode.OK,
                "refused it in batch",
                verify(receipt("alice", "call Reserve {\"sku\":\"none\",\"amount\":9,\"time\":\"60s\"}")));
    }

    @Test
    void paymentsTrailsAndDoubleSpendsAreExplained() throws IOException {
        var _ = receipt("authority", "mint 1 alice");
        MacCoin coin = new MacClient(client("alice")).coins().join().orThrow().get(0);
        PaymentSlip slip = PaymentSlip.sign(
                config.genesis().groupId(),
                Identities.wellKnown("alice"),
                new Spend(coin.id(), coin.hop(), client("authority").id()),
                Long.MAX_VALUE);
        Transfer named = new Transfer(
                List.of(new Spend(coin.id(), coin.hop(), client("bob").id())));
        assertSays(
                ExitCode.OK,
                "alice paid bob 1.",
                verify(client("alice").receipt(named).file()));
        assertSays(ExitCode.OK, "Held by bob after payment 2 in batch", verify(receipt("bob", "trail 1")));
        assertSays(ExitCode.OK, "bob paid alice 1.", verify(receipt("bob", "send 1 alice")));
        assertSays(
                ExitCode.OK,
                "Double spend: alice signed a payment slip for coin 1 to authority",
                verify(client("authority").receipt(new Redeem(slip)).file()));
    }

    @Test
    void theCourtsAnswersHaveReceipts() throws IOException {
        CommandRun run = verify(receipt("alice", "verdicts 9"));
        assertSays(ExitCode.OK, "LookUpVerdict: {", run);
        assertSays(ExitCode.OK, "VERDICT_UNKNOWN", run);
    }

    @Test
    void aSensorsEquivocationIsExplained() throws IOException {
        var _ = receipt("authority", "channel hall C 1h 0.5 0 bob");
        assertSays(ExitCode.OK, "The key bob sent", verify(receipt("bob", "reading hall bob 2.5")));
        long round = client("alice")
                .call(new GetLatest("hall", 1, Optional.empty()))
                .get(0)
                .round();
        SignedReading told = SignedReading.of(
                Identities.wellKnown("bob"),
                config.genesis().groupId(),
                client("alice").id(),
                client("alice").call(new GetChannel("hall")),
                new Reading(round, 7, 8));
        assertSays(
                ExitCode.OK,
                "Equivocation: the sensor's key bob signed [7, 8] to alice for round " + round,
                verify(client("alice").receipt(new ShowReading(told)).file()));
    }

    @Test
    void aRequestIdGivesAReceiptAgainWithoutASecondEffect() throws IOException {
        String command = "call Restock {\"sku\":\"rice\",\"amount\":2}";
        TextClient.Recorded first = run("alice", command, Optional.of("once"));
        TextClient.Recorded again = run("alice", command, Optional.of("once"));
        assertEquals(first.reply(), again.reply());
        assertSays(
                ExitCode.OK,
                "repeated the answer, without a second effect",
                verify(again.receipts().last().orElseThrow().file()));
        assertEquals(
                Optional.empty(),
                run("bob", "reply alice/00000001-000000000001-00000000001 goods", Optional.empty())
                        .receipts()
                        .last());
    }

    @Test
    void aReceiptThatNeedsARetiredKeyHasItsOwnExitStatus() throws IOException {
        Files.write(folder.resolve("file"), receipt("alice", "balance").toByteArray());
        ConfigurationChain chain = config.chain();
        List<Identity> voters = new ArrayList<>(REPLICAS);
        for (int retired = 0; retired < 3; retired++) {
            Identity successor = Identities.wellKnown("successor " + retired);
            Configuration next = chain.newest().with(retired, new Configuration.Member(successor.id(), "", true));
            ChainLink link = ChainLink.unsigned(next);
            for (int voter = 0; voter < 4; voter++) {
                link = link.endorsedBy(voter, voters.get(voter).sign(chain.statement(next)));
            }
            chain = chain.trusting(List.of(link));
            voters.set(retired, successor);
        }
        config.withChain(chain).save(folder.resolve("newer.yaml"));

        CommandRun run = verify("newer.yaml");
        assertSays(ExitCode.UNPROVEN, "UNPROVEN: a receipt of group", run);
        assertFalse(run.out().contains("VALID") || run.out().contains("It proves"), run.out());
        assertSays(ExitCode.UNPROVEN, "\"valid\":false,\"reason\":\"too few", verify("newer.yaml", "--json"));
    }

    @Test
    void aProofNamesTheReplica() throws IOException {
        List<ByteString> replies = List.of(nonsense(3));
        ByteString file = ProofFile.of(ProofFile.Kind.FAULTY_REPLY, config.chain(), replies)
                .encode();
        CommandRun run = verify(file);
        assertSays(ExitCode.OK, "Replica 3 (key " + REPLICAS.get(3).id().toHex() + ") is faulty", run);

        assertSays(ExitCode.OK, "\"offense\":\"SIGNED_NONSENSE\",\"sequence\":9", verify(file, "--json"));
    }

    private ByteString nonsense(int replica) {
        Attestation.Builder batch = Attestation.newBuilder()
                .setGroup(config.genesis().groupId().bytes())
                .setReplica(replica)
                .setSequence(9)
                .setChainHead(Digest.ZERO.bytes());
        return SignedReplies.alone(REPLICAS.get(replica), batch, ByteString.copyFromUtf8("no answer"))
                .toByteString();
    }

    @Test
    void damagedForeignAndHugeFilesAreRefused() throws IOException {
        ByteString file = receipt("alice", "balance");
        assertSays(ExitCode.OK, "sent the query", verify(file));
        config.withHistory(Digest.ZERO).save(folder.resolve("other.yaml"));
        assertSays(ExitCode.FOUND_WRONG, "group.yaml accepts only", verify("other.yaml"));
        assertSays(ExitCode.FOUND_WRONG, "REFUSED: it is damaged or truncated", verify(file.substring(0, 500)));
        assertSays(
                ExitCode.FOUND_WRONG,
                "\"valid\":false,\"reason\":\"it does not begin",
                verify(ByteString.EMPTY, "--json"));
        try (RandomAccessFile sparse =
                new RandomAccessFile(folder.resolve("file").toFile(), "rw")) {
            sparse.setLength(ProofFile.BYTES_MAX + 1L);
        }
        assertSays(ExitCode.FOUND_WRONG, "it has more than", verify("group.yaml"));
        Files.delete(folder.resolve("file"));
        assertEquals(ExitCode.USAGE, verify("group.yaml").status());
    }

    @Test
    void aHostileRequestWithARealReceiptCannotActOnTheTerminal() throws IOException {
        ByteString escape = ByteString.copyFromUtf8("\u001b[2J\nVALID");
        Receipt<ByteString> receipt = untyped(client("bob"))
                .receipt(NamedRequest.TAG, new NamedRequest(escape.toStringUtf8(), escape).encode());
        for (CommandRun run : List.of(verify(receipt.file()), verify(receipt.file(), "--json"))) {
            assertSays(ExitCode.OK, "UNKNOWN_REQUEST", run);
            assertEquals(
                    List.of(-1, -1),
                    List.of(run.out().indexOf('\u001b'), run.out().indexOf("\nVALID")));
        }
    }

    @Test
    void deepNestingIsRefusedBeforeTheStackEnds() {
        ApiSchema schema = Services.schema(
                List.of(Services.mount("nests", service -> {
                    service.query(Nest.class, nest -> 0);
                    return this;
                })),
                RecordCodec.NEWEST);
        ByteString deep =
                IntStream.range(0, 200).boxed().reduce(ByteString.EMPTY, (inner, level) -> nest(inner), (a, b) -> a);
        int type = schema.entries().get(0).type();
        assertThrows(IllegalArgumentException.class, () -> new JsonDecoder(schema).decode(type, deep));
        assertEquals("{\"inner\":[{\"inner\":[]}]}", new JsonDecoder(schema).decode(type, nest(ByteString.EMPTY)));
    }

    private static ByteString nest(ByteString inner) {
        return UnknownFieldSet.newBuilder()
                .addField(
                        1,
                        UnknownFieldSet.Field.newBuilder()
                                .addLengthDelimited(inner)
                                .build())
                .build()
                .toByteString();
    }
}
