package org.kingcobra.cli.flow;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.testing.FileTrees.contents;

import com.google.common.base.Joiner;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import java.io.File;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.table.Table;
import org.kingcobra.cli.table.TableOptions;
import org.kingcobra.mac.Coin;
import org.kingcobra.mac.Hop;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.LedgerQueries.HoldingsOf;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.MacClient;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.Trail;
import org.kingcobra.mac.economy.flow.MoneyFlowGraph;
import org.kingcobra.testing.ChildJvm;

/**
 * Payments go through a group of four. The test keeps its own books in plain arrays, and compares them with the running
 * group, its folder, its export and the Spark job. Profile spark makes 20,000 payments and runs the job.
 *
 * <p>There are two countries of two industries each. Lots of money circle within an industry, and leak from the first to the
 * second. Only the first country pays tax. Party 0 is exempt. The period starts after the money is minted.
 */
class RecountIT {
    private static final String SPARK = System.getProperty("kingcobra.spark", "");
    private static final long[] VALUES = {1, 20, 5, 100, 2};

    private final int lotCount = isLarge() ? 2_000 : 160;
    private final int roundCount = isLarge() ? 10 : 4;
    private final int industrySize = isLarge() ? 5 : 2;
    private final int hubParty = 4 * industrySize;
    private final int mintParty = hubParty + 1;

    @TempDir
    Path folder;

    private final List<Identity> parties = IntStream.rangeClosed(0, mintParty)
            .mapToObj(i -> Identities.wellKnown("party " + i))
            .toList();
    private final List<String> names = parties.stream()
            .map(party -> HexFormat.of().formatHex(party.id().key().toByteArray()))
            .toList();
    private final int[][] holders = new int[lotCount][roundCount + 1];
    private final ListMultimap<Long, ClientId> coinHolders = ArrayListMultimap.create();
    private final long[][] amounts = new long[mintParty][mintParty];
    private final long[][] counts = new long[mintParty][mintParty];

    /** Whether it makes 20,000 payments. */
    boolean isLarge() {
        return !SPARK.isEmpty();
    }

    @Test
    void trailsFlowsAndTheAuditAgreeWithARecount() throws Exception {
        Path home = folder.resolve("group");
        Path export = folder.resolve("export");
        try (ReplicaGroup group = Replicas.embedded(
                4,
                GroupOptions.DEFAULT.withFolder(home, Durability.ASYNC),
                Ledger.mount(LedgerConfiguration.defaults(id(mintParty), 1L << 40)))) {
            List<Client> clients = parties.stream().map(group::client).toList();
            transfer(clients);
            checkTrails(new MacClient(clients.get(mintParty)));
        }
        Map<Path, Digest> before = contents(home);
        FlowCommandTest.assertHas(
                CommandRun.of("analyse", "export", "--input", home.toString(), "--output", export.toString()),
                "payments.parquet: " + (hubParty + lotCount * roundCount) + " rows");
        assertEquals(before, contents(home));
        assertEquals(
                Lists.transform(edges(), edge -> edge + " coin"),
                rows(export.resolve("edges.parquet")).stream()
                        .filter(row -> !row.startsWith(names.get(mintParty)))
                        .toList());
        checkReport(export);
        if (!SPARK.isEmpty()) {
            checkSpark(export);
        }
        System.out.println(lotCount * roundCount + " transfers, " + edges().size() + " edges, " + evaded()
                + " evaded, Spark compared: " + !SPARK.isEmpty());
    }

    private ClientId id(int party) {
        return parties.get(party).id();
    }

    private long value(int lot) {
        return VALUES[holders[lot][0] % VALUES.length];
    }

    private void transfer(List<Client> clients) {
        for (int party = 0; party < hubParty; party++) {
            clients.get(mintParty).call(new Mint(VALUES[party % VALUES.length] * lotCount / hubParty, 1, id(party)));
        }
        IntStream.range(0, lotCount).forEach(lot -> holders[lot][0] = lot / (lotCount / hubParty));
        Random random = new Random(20);
        for (int round = 0; round < roundCount; round++) {
            List<CompletableFuture<Answer<Payment>>> answers = new ArrayList<>();
            for (int lot = 0; lot < lotCount; lot++) {
                int payer = holders[lot][round];
                int industry = payer / industrySize | (random.nextInt(2 * roundCount) == 0 ? 1 : 0);
                boolean isTax = round == roundCount - 1 && industry < 2 && random.nextInt(15) == 0;
                int payee = isTax
                        ? hubParty
                        : industry * industrySize + (payer + 1 + random.nextInt(industrySize - 1)) % industrySize;
                holders[lot][round + 1] = payee;
                amounts[payer][payee] += value(lot);
                counts[payer][payee]++;
                answers.add(clients.get(payer).submit(new Money.Pay(id(payee), value(lot))));
            }
            answers.forEach(answer -> answer.join().orThrow());
        }
    }

    /** Every edge, every balance, and the trail of a coin of each party. */
    private void checkTrails(MacClient reader) {
        List<Hop> hops = reader.hops().toList();
        for (Hop hop : hops) {
            Stream.concat(hop.paid().stream(), hop.change().stream())
                    .forEach(coin -> coinHolders.put(
                            coin.serial(), hop.receiverOf(coin.id()).orElseThrow()));
        }
        MoneyFlowGraph<ClientId> graph =
                MoneyFlowGraph.of(Lists.transform(hops, Hop::payment).iterator());
        for (int party = 0; party < mintParty; party++) {
            for (int payee = 0; payee < mintParty; payee++) {
                assertEquals(amounts[party][payee], graph.amount(id(party), id(payee)));
            }
            assertEquals(reader.balance(id(party)).join().orThrow(), graph.storage(id(party)));
            Coin coin = reader.client().call(new HoldingsOf(id(party))).get(0);
            Trail trail = reader.client().call(new TrailOf(coin.id(), 0));
            List<ClientId> expected = Lists.reverse(coinHolders.get(coin.serial()));
            int compared = Math.min(expected.size(), Trail.HOPS_MAX);
            assertEquals("", trail.reasonAgainst(trail.head()));
            assertEquals(expected.subList(0, compared), trail.holders().subList(0, compared));
        }
    }

    private long inflow(int party) {
        return Arrays.stream(amounts).mapToLong(row -> row[party]).sum();
    }

    private long outflow(int party) {
        return Arrays.stream(amounts[party]).sum();
    }

    /** From the lots that the party held at both ends of the period, not from the edges. */
    private long base(int party) {
        return amounts[party][hubParty]
                + IntStream.range(0, lotCount)
                        .mapToLong(lot -> (holders[lot][roundCount] == party ? value(lot) : 0)
                                - (holders[lot][0] == party ? value(lot) : 0))
                        .sum();
    }

    private BigDecimal shortfall(int party) {
        return BigDecimal.valueOf(Math.max(0, base(party)) - 10 * amounts[party][hubParty], 1);
    }

    private String evaded() {
        return IntStream.range(1, hubParty)
                .mapToObj(party -> shortfall(party).max(BigDecimal.ZERO))
                .reduce(BigDecimal.ZERO, BigDecimal::add)
                .stripTrailingZeros()
                .toPlainString();
    }

    private List<String> members(IntPredicate isMember) {
        return IntStream.range(0, mintParty)
                .filter(isMember)
                .mapToObj(names::get)
                .sorted()
                .toList();
    }

    private List<String> industry(int party) {
        return members(other -> other / industrySize == party / industrySize);
    }

    private List<String> country(int party) {
        return members(other -> other % hubParty / (2 * industrySize) == party % hubParty / (2 * industrySize));
    }

    private List<String> edges() {
        return table(
                IntStream.range(0, mintParty * mintParty).filter(i -> counts[i / mintParty][i % mintParty] > 0),
                i -> List.of(
                        names.get(i / mintParty),
                        names.get(i % mintParty),
                        amounts[i / mintParty][i % mintParty],
                        counts[i / mintParty][i % mintParty]));
    }

    /** The least of all cuts in the first country between its first and its last party. The hub pays nobody. */
    private long minimumCut() {
        int size = 2 * industrySize;
        return IntStream.range(0, 1 << (size - 1))
                .filter(side -> side % 2 == 1)
                .mapToLong(side -> IntStream.range(0, size * size)
                        .filter(i -> ((side >> (i / size)) & 1) > ((side >> (i % size)) & 1))
                        .mapToLong(i -> amounts[i / size][i % size])
                        .sum())
                .min()
                .orElseThrow();
    }

    private void checkReport(Path export) {
        CommandRun run = CommandRun.of(
                "analyse",
                "flow",
                "--json",
                "--input",
                export.toString(),
                "--from=" + (hubParty + 1),
                "--tax-hub",
                names.get(hubParty),
                "--tax-rate=0.1",
                "--exempt",
                names.get(0),
                "--max-flow",
                names.get(0),
                names.get(2 * industrySize - 1));
        long estimate = IntStream.range(1, hubParty)
                .mapToLong(party -> base(party) - 10 * amounts[party][hubParty])
                .sum();
        FlowCommandTest.assertHas(
                run,
                "payments:" + lotCount * roundCount + ",",
                "coins:" + coinHolders.keySet().size() + ",gaps:0,",
                "strong:5,weak:2,",
                "value:" + minimumCut() + ",",
                "evaded:" + evaded() + ",estimate:"
                        + BigDecimal.valueOf(estimate, 1).stripTrailingZeros().toPlainString() + ",");
        for (int party = 1; party < hubParty; party++) {
            FlowCommandTest.assertHas(
                    run,
                    names.get(party) + ",inflow:" + inflow(party) + ",outflow:" + outflow(party) + ",",
                    names.get(party) + ",base:" + base(party) + ",due:"
                            + BigDecimal.valueOf(Math.max(0, base(party)), 1) + ",paid:" + amounts[party][hubParty]
                            + ",shortfall:" + shortfall(party) + "}",
                    "parties:[" + String.join(",", industry(party)) + "],cycle");
        }
    }

    private void checkSpark(Path export) throws Exception {
        Path result = folder.resolve("spark");
        Path log = Path.of(SPARK, "spark.log");
        ChildJvm jvm = ChildJvm.quick("-Xmx2g", "-XX:ReservedCodeCacheSize=200m");
        Stream.of("java.lang", "java.lang.invoke", "java.nio", "java.util", "sun.nio.ch", "sun.security.action")
                .forEach(name -> jvm.with("--add-opens=java.base/" + name + "=ALL-UNNAMED"));
        Stream.of("master=local[1]", "ui.enabled=false", "driver.host=127.0.0.1", "sql.shuffle.partitions=2")
                .forEach(setting -> jvm.with("-Dspark." + setting));
        ProcessBuilder command = jvm.classPath(Path.of(SPARK, "classes")
                        + File.pathSeparator
                        + Files.readString(Path.of(SPARK, "spark.classpath")))
                .command(
                        "org.kingcobra.spark.FlowJob",
                        export.resolve("hops.parquet").toString(),
                        result.toString(),
                        Integer.toString(hubParty + 1),
                        names.get(hubParty),
                        "0.1",
                        names.get(0));
        Process job = command.directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertEquals(0, job.waitFor(), "see " + log);
        } finally {
            job.destroyForcibly();
        }
        assertEquals(edges(), rows(result.resolve("edges")));
        assertEquals(
                table(
                        IntStream.range(0, mintParty),
                        party -> List.of(
                                names.get(party),
                                inflow(party),
                                outflow(party),
                                industry(party).get(0),
                                country(party).get(0))),
                rows(result.resolve("parties")));
        assertEquals(
                coinHolders.asMap().entrySet().stream()
                        .map(coin -> coin.getKey() + " " + coin.getValue().size() + " "
                                + requireNonNull(Iterables.getLast(coin.getValue()))
                                        .toHex() + " 0")
                        .sorted()
                        .toList(),
                rows(result.resolve("trails")));
        assertEquals(
                table(
                        IntStream.range(1, hubParty),
                        party -> List.of(names.get(party), base(party), amounts[party][hubParty], shortfall(party))),
                rows(result.resolve("tax")));
    }

    private static List<String> table(IntStream keys, IntFunction<List<?>> row) {
        return keys.mapToObj(row).map(Joiner.on(' ')::join).sorted().toList();
    }

    private static List<String> rows(Path table) throws IOException, UsageException {
        List<String> rows = new ArrayList<>();
        for (Path file : contents(table).keySet()) {
            if (file.toString().endsWith(".parquet")) {
                try (Table part = Table.open(file, new TableOptions())) {
                    part.forEach(
                            IntStream.range(0, part.header().size()).boxed().toList(),
                            row -> rows.add(String.join(" ", row.cells())));
                }
            }
        }
        return rows.stream().sorted().toList();
    }
}
