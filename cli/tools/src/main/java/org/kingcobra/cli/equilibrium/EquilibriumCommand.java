package org.kingcobra.cli.equilibrium;

import com.google.common.collect.Lists;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.JsonObject;
import org.kingcobra.cli.JsonOutput;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.equilibrium.MarketFile.NamedMarket;
import org.kingcobra.cli.table.SourceFile;
import org.kingcobra.cli.table.Table;
import org.kingcobra.cli.table.TableOptions;
import org.kingcobra.mac.economy.price.FisherMarket;
import org.kingcobra.mac.economy.price.FisherMarket.Equilibrium;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "equilibrium",
        description = "Computes the equilibrium prices of a linear Fisher market. From the buyers' budgets and"
                + " utilities, it derives the prices, the allocation of goods, and a verified certificate of the"
                + " solution.",
        footer = {
            "",
            "A market in JSON has a utility matrix, or zero-based [buyer, good, utility] entries:",
            "  {\"money\": [1, 2], \"utilities_buyer_by_good\": [[1, 0], [3, 1]]}",
            "  {\"money\": [1, 2], \"utilities_sparse\": [[0, 0, 1], [1, 0, 3], [1, 1, 1]]}",
            "Optional fields: name, goods, supply. Several markets: {\"cases\": [...]}.",
            "A table has the columns buyer,budget and one for each good, with an optional row supply.",
            "Or it has the columns buyer,good,utility,budget and optionally supply.",
            "See docs/how-to/analyze-payments.md#market-equilibrium."
        })
public final class EquilibriumCommand extends Subcommand {
    private static final int ROWS_SHOWN = 12;
    private static final long RANDOM_UTILITIES_MAX = 4_000_000;

    /** How the numbers of a random market are generated. */
    enum Distribution {
        UNIFORM,
        TIES,
        CLOSE,
        SCALED;

        double draw(Random random) {
            return switch (this) {
                case UNIFORM -> 1 + random.nextInt(1_000_000);
                case TIES -> 1 + random.nextInt(3);
                case CLOSE -> 1 + 1e-9 * random.nextDouble();
                case SCALED -> StrictMath.pow(10, 30 * random.nextDouble() - 15);
            };
        }
    }

    /** The options that generate a market. */
    static final class RandomMarket {
        @Option(
                names = "--random",
                required = true,
                paramLabel = "N",
                description = "generate a random market of N buyers and N goods")
        private int size;

        @Option(
                names = "--wants",
                paramLabel = "K",
                defaultValue = "10",
                description = "with --random: the number of goods that each buyer wants (default: 10)")
        private int wants;

        @Option(
                names = "--numbers",
                paramLabel = "KIND",
                defaultValue = "uniform",
                description = "with --random: the distribution of the generated numbers: uniform (1 to 1e6, the"
                        + " default), ties (1 to 3), close (within 1e-9), scaled (1e-15 to 1e15)")
        private Distribution numbers;

        @Option(
                names = "--seed",
                paramLabel = "S",
                defaultValue = "1",
                description = "the random seed; the same seed generates the same market (default: 1)")
        private long seed;

        NamedMarket draw() {
            int each = Math.min(size, wants);
            if (each < 1 || (long) size * each > RANDOM_UTILITIES_MAX) {
                throw new UsageException(
                        "invalid --random or --wants: expected positive numbers with a product of at most "
                                + RANDOM_UTILITIES_MAX + ", got " + size + " and " + wants);
            }
            Random random = new Random(seed);
            FisherMarket.Builder market = FisherMarket.builder(size, size);
            for (int buyer = 0; buyer < size; buyer++) {
                market.budget(buyer, numbers.draw(random));
                for (int good : IntStream.generate(() -> random.nextInt(size))
                        .distinct()
                        .limit(each)
                        .toArray()) {
                    market.utility(buyer, good, numbers.draw(random));
                }
            }
            return new NamedMarket("random-" + numbers.name().toLowerCase(Locale.ROOT) + "-" + seed, market.build());
        }
    }

    @Option(
            names = "--input",
            paramLabel = "FILE",
            description = "a .json file with one or more markets, or a CSV or Parquet table with one market")
    private @Nullable Path input;

    @Option(names = "--input-is-json", description = "read --input as JSON whatever its name, as from a pipe")
    private boolean isJsonInput;

    @ArgGroup(exclusive = false)
    private @Nullable RandomMarket random;

    @Option(names = "--exact", description = "compute with exact fractions; slower on large markets")
    private boolean exact;

    @Option(names = "--json", description = "print one JSON object with all prices, utilities and purchases")
    private boolean json;

    @Option(
            names = "--buyer-column",
            paramLabel = "NAME",
            description = "a table's column with the names of the buyers (default: buyer)")
    private String buyerColumn = "buyer";

    @Option(
            names = "--budget-column",
            paramLabel = "NAME",
            description = "a table's column with the buyers' budgets (default: budget)")
    private String budgetColumn = "budget";

    @Mixin
    private TableOptions tableOptions;

    @Override
    public Integer call() {
        List<NamedMarket> markets = markets();
        if (json) {
            show(JsonOutput.of(JsonObject.document("kingcobra.equilibrium", 1).withEach("cases", markets, this::json)));
        } else {
            out().print(markets.stream().map(this::text).collect(Collectors.joining("\n")));
        }
        return ExitCode.OK;
    }

    private List<NamedMarket> markets() {
        if (random != null && input == null) {
            checkNoTableOptions();
            return List.of(random.draw());
        }
        if (random != null || input == null) {
            throw new UsageException(
                    "exactly one source is needed: give either --input FILE or --random N; try: kingcobra analyse help "
                            + "equilibrium");
        }
        if (isJsonInput || input.toString().matches("(?is).*\\.json(\\.gz|\\.zst)?")) {
            return readJson(input);
        }
        try (Table table = Table.open(input, tableOptions, buyerColumn, budgetColumn)) {
            MarketTable market = new MarketTable(table, buyerColumn, budgetColumn);
            warn("read as: " + market.description());
            return List.of(market.read());
        }
    }

    private void checkNoTableOptions() {
        if (!buyerColumn.equals("buyer") || !budgetColumn.equals("budget") || !tableOptions.areDefault()) {
            throw new UsageException("--where and the other table options need a table: specify one with --input");
        }
    }

    private List<NamedMarket> readJson(Path path) {
        checkNoTableOptions();
        Set<String> ignored = new TreeSet<>();
        try (SourceFile file = SourceFile.open(path)) {
            List<NamedMarket> markets = MarketFile.read(file, ignored::add);
            if (!ignored.isEmpty()) {
                warn("ignored fields: " + String.join(", ", ignored));
            }
            return markets;
        }
    }

    private Equilibrium<?> solve(NamedMarket named) {
        return exact ? named.market().solveExactly() : named.market().solve();
    }

    private JsonObject json(NamedMarket market) {
        Equilibrium<?> result = solve(market);
        var residuals = result.certificate();
        JsonObject certificate = new JsonObject()
                .with("budget", residuals.budget())
                .with("clearing", residuals.clearing())
                .with("optimality", residuals.optimality());
        Optional<NamedMarket> named =
                Optional.of(market).filter(_ -> !market.goods().isEmpty());
        return new JsonObject()
                .with("name", market.name())
                .withPresent("good_names", named.map(NamedMarket::goods))
                .withPresent("buyer_names", named.map(NamedMarket::buyers))
                .with("prices", numbers(result.prices()))
                .with("utilities", numbers(result.utilities()))
                .with("objective", result.objective())
                .with("residual", residuals.max())
                .with("certificate", certificate)
                .withEach(
                        "allocation_sparse",
                        result.allocation(),
                        each -> numbers(List.of(each.buyer(), each.good(), each.quantity())));
    }

    /** An exact fraction is written as text. */
    private static List<?> numbers(List<?> numbers) {
        return Lists.transform(numbers, number -> number instanceof Number ? number : number.toString());
    }

    private String text(NamedMarket market) {
        Equilibrium<?> result = solve(market);
        int buyers = result.utilities().size();
        int goods = result.prices().size();
        List<String> lines = new ArrayList<>();
        lines.add(String.format(
                Locale.ROOT,
                "%s: %d buyers, %d goods, objective %.12g, certified with residual %.1e",
                SafeText.line(market.name()),
                buyers,
                goods,
                result.objective(),
                result.certificate().max()));
        lines.add(row("good", "price", ""));
        IntStream.range(0, Math.min(goods, ROWS_SHOWN))
                .forEach(good ->
                        lines.add(row(market.good(good), number(result.prices().get(good)), "")));
        lines.add(row("buyer", "utility", "buys"));
        IntStream.range(0, Math.min(buyers, ROWS_SHOWN))
                .forEach(buyer -> lines.add(row(
                        market.buyer(buyer), number(result.utilities().get(buyer)), bundle(market, result, buyer))));
        if (Math.max(buyers, goods) > ROWS_SHOWN) {
            lines.add("Each table shows at most " + ROWS_SHOWN + " rows; --json prints all.");
        }
        return String.join("\n", lines) + "\n";
    }

    private static String bundle(NamedMarket market, Equilibrium<?> result, int buyer) {
        List<String> parts = result.allocation().stream()
                .filter(one -> one.buyer() == buyer)
                .map(one -> number(one.quantity()) + " of good " + market.good(one.good()))
                .toList();
        return parts.isEmpty() ? "nothing" : String.join(", ", parts);
    }

    private static String row(Object index, String number, String rest) {
        return String.format(Locale.ROOT, "%7s  %18s  %s", index, number, rest).stripTrailing();
    }

    private static String number(Object number) {
        return number instanceof Double value ? String.format(Locale.ROOT, "%.10g", value) : number.toString();
    }
}
