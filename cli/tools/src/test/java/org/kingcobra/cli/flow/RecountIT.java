package org.kingcobra.cli.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.testing.FileTrees.contents;

import com.google.common.base.Joiner;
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
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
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
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.MacClient;
import org.kingcobra.mac.Spend;
import org.kingcobra.mac.Trail;
import org.kingcobra.mac.economy.flow.MoneyFlowGraph;
import org.kingcobra.testing.ChildJvm;

/**
 * Transfers go through a group of four. The test keeps its own books in plain arrays, and compares them with the running
 * group, its folder, its export and the Spark job. Profile spark makes a million transfers and runs the job.
 *
 * <p>There are two countries of two industries each. Coins circle within an industry, and leak from the first to the
 * second. Only the first country pays tax. Party 0 is exempt. The period starts after the coins are minted.
 */
class RecountIT {
    private static final String SPARK = System.getProperty("kingcobra.spark", "");
    private static final long[] VALUES = {1, 20, 5, 100, 2};

    private final int coinCount = isLarge() ? 20_000 : 800;
    private final int roundCount = isLarge() ? 50 : 4;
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
    private final int[][] holders = new int[coinCount][roundCount + 1];
    private final long[][] amounts = new long[mintParty][mintParty];
    private final long[][] counts = new long[mintParty][mintParty];

    /** Whether it makes a million transfers. */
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
            checkTrails(new MacClient(clients.get(hubParty)));
        }
        Map<Path, Digest> before = contents(home);
        FlowCommandTest.assertHas(
                CommandRun.of("analyse", "export", "--input", home.toString(), "--output", export.toString()),
                ": " + coinCount * (roundCount + 1) + " rows");
        assertEquals(before, contents(home));
        assertEquals(
                edges(),
                rows(export.resolve("edges.parquet")).stream()
                        .filter(row -> !row.startsWith(names.get(mintParty)))
                        .toList());
        checkReport(export);
        if (!SPARK.isEmpty()) {
            checkSpark(export);
        }
        System.out.println(coinCount * roundCount + " transfers, " + edges().size() + " edges, " + evaded()
                + " evaded, Spark compared: " + !SPARK.isEmpty());
    }

    private ClientId id(int party) {
        return parties.get(party).id();
    }

    private long value(int coin) {
        return VALUES[holders[coin][0] % VALUES.length];
    }

    private void transfer(List<Client> clients) {
        for (int party = 0; party < hubParty; party++) {
            clients.get(mintParty).call(new Mint(VALUES[party % VALUES.length], coinCount / hubParty, id(party)));
        }
        IntStream.range(0, coinCount).forEach(coin -> holders[coin][0] = coin / (coinCount / hubParty));
        Random random = new Random(20);
        for (int round = 0; round < roundCount; round++) {
            Map<Integer, List<Spend>> spends = new TreeMap<>();
            for (int coin = 0; coin < coinCount; coin++) {
                int payer = holders[coin][round];
                int industry = payer / industrySize | (random.nextInt(2 * roundCount) == 0 ? 1 : 0);
                boolean isTax = round == roundCount - 1 && industry < 2 && random.nextInt(30) == 0;
                int payee = isTax
                        ? hubParty
                        : industry * industrySize + (payer + 1 + random.nextInt(industrySize - 1)) % industrySize;
                holders[coin][round + 1] = payee;
                amounts[payer][payee] += value(coin);
                counts[payer][payee]++;
                spends.computeIfAbsent(payer, absent -> new ArrayList<>())
                        .add(new Spend(new CoinId(coin + 1L), round, id(payee)));
            }
            spends.forEach((payer, all) -> assertTrue(clients.get(payer)
                    .submit(Ledger.TAG, LedgerCommands.transfer(all))
                    .join()
                    .isDone()));
        }
    }

    /** Every hop of every coin, every balance, and the proofs of some trails. */
    private void checkTrails(MacClient reader) {
        int[] seen = new int[coinCount];
        MoneyFlowGraph.Builder<ClientId> builder = MoneyFlowGraph.builder();
        reader.hops().forEachRemaining(move -> {
            int coin = (int) move.coin().serial() - 1;
            int position = seen[coin]++;
            assertEquals(
                    List.of(
                            position,
                            id(position == 0 ? mintParty : holders[coin][position - 1]),
                            id(holders[coin][position]),
                            value(coin)),
                    List.of(move.position(), move.payer(), move.payee(), move.value()));
            builder.add(move.payer(), move.payee(), move.value());
        });
        assertTrue(Arrays.stream(seen).allMatch(hops -> hops == roundCount + 1));
        MoneyFlowGraph<ClientId> graph = builder.build();
        IntStream.range(0, mintParty)
                .forEach(party -> assertEquals(reader.balance(id(party)).join().orThrow(), graph.storage(id(party))));
        for (int coin = 0; coin < coinCount; coin += 499) {
            CoinId serial = new CoinId(coin + 1L);
            Trail trail = reader.client().call(new TrailOf(serial, 0));
            assertEquals("", trail.reasonAgainst(serial, trail.roots()));
            assertEquals(Arrays.stream(holders[coin]).mapToObj(this::id).toList(), Lists.reverse(trail.holders()));
        }
    }

    private long inflow(int party) {
        return Arrays.stream(amounts).mapToLong(row -> row[party]).sum();
    }

    private long outflow(int party) {
        return Arrays.stream(amounts[party]).sum();
    }

    /** From the coins that the party held at both ends of the period, not from the edges. */
    private long base(int party) {
        return amounts[party][hubParty]
                + IntStream.range(0, coinCount)
                        .mapToLong(coin -> (holders[coin][roundCount] == party ? value(coin) : 0)
                                - (holders[coin][0] == party ? value(coin) : 0))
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
                "--from=" + (coinCount + 1),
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
                "payments:" + coinCount * roundCount + ",",
                "coins:" + coinCount + ",gaps:0,",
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
                        Integer.toString(coinCount + 1),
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
                table(
                        IntStream.range(0, coinCount),
                        coin -> List.of(coin + 1, roundCount + 1, names.get(holders[coin][roundCount]), 0)),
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
