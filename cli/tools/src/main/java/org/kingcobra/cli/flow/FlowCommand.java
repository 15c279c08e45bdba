package org.kingcobra.cli.flow;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Streams;
import com.google.common.primitives.Longs;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.math.Rational;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.OutputFile;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.flow.PaymentTable.Times;
import org.kingcobra.cli.table.TimeText;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.economy.flow.FlowWindows;
import org.kingcobra.mac.economy.flow.MoneyFlowGraph;
import org.kingcobra.mac.economy.flow.PovertyProgram;
import org.kingcobra.mac.economy.flow.TrailAudit;
import org.kingcobra.picture.HtmlReport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "flow",
        description = "Analyses the flow of money in a ledger or a table of payments. It reports hubs, bottlenecks"
                + " (minimum cuts), cycles, inequality and signs of hidden money.",
        footer = "%nTry: kingcobra analyse flow --sample --html report.html")
public final class FlowCommand extends Subcommand {
    @Mixin
    private PaymentSource input;

    @Mixin
    private AssetFilter asset;

    @Option(
            names = "--from",
            paramLabel = "TIME",
            description = "the start of the period to analyse, inclusive: a date, a payment's number,"
                    + " or a value of the table's time column")
    private Optional<String> from = Optional.empty();

    @Option(
            names = "--until",
            paramLabel = "TIME",
            description = "the end of the period to analyse, exclusive, in the format of --from")
    private Optional<String> until = Optional.empty();

    @Option(
            names = "--window",
            paramLabel = "LENGTH",
            description = "also report on consecutive time windows of this length; in seconds if the times are dates")
    private Optional<Long> window = Optional.empty();

    @Option(
            names = "--max-flow",
            arity = "2",
            hideParamSyntax = true,
            paramLabel = "SOURCE SINK",
            description = "compute the maximum flow and the minimum cuts between two parties")
    private List<String> ends = new ArrayList<>();

    @Option(
            names = "--d-core",
            split = ",",
            hideParamSyntax = true,
            paramLabel = "K,L",
            defaultValue = "1,1",
            description = "report the D-core: the subgraph in which each party has at least K payers and L payees"
                    + " (default: 1,1)")
    private int[] degrees;

    @Option(
            names = "--tax-hub",
            paramLabel = "PARTY",
            description = "look for unpaid tax (colored money); PARTY is the tax collector")
    private Optional<String> hub = Optional.empty();

    @Option(names = "--tax-rate", paramLabel = "R", description = "the tax rate on stored money, from 0 to 1")
    private Optional<BigDecimal> rate = Optional.empty();

    @Option(
            names = "--exempt",
            paramLabel = "PARTY",
            description = "a party to leave out of tax, anomalies and redistribution, like a ledger's mint; repeatable")
    private List<String> exemptNames = new ArrayList<>();

    @Option(
            names = "--redistribute",
            split = ",",
            hideParamSyntax = true,
            paramLabel = "LINE,FLOOR,BUDGET",
            description = "compute an optimal redistribution of money, given a poverty line, a minimum that the rich"
                    + " keep, and a budget")
    private long[] policy = {};

    @Option(
            names = "--exchanges",
            paramLabel = "FILE",
            description = "find arbitrage cycles in a table with the columns from,to,given,received")
    private Optional<Path> exchanges = Optional.empty();

    @Option(
            names = "--prices",
            paramLabel = "FILE",
            description = "plot the prices in a table with the columns good,period,price")
    private Optional<Path> prices = Optional.empty();

    @Option(names = "--html", paramLabel = "FILE", description = "write the report and its charts as one HTML page")
    private Optional<Path> html = Optional.empty();

    @Option(names = "--svg", paramLabel = "FOLDER", description = "write each chart as an SVG file into this folder")
    private Optional<Path> svg = Optional.empty();

    @Option(names = "--json", description = "print one JSON object with all rows")
    private boolean json;

    private final TrailAudit<String> trails = new TrailAudit<>();
    private final Set<String> exempt = new TreeSet<>();

    private boolean hasDatedHops;

    @Override
    public Integer call() {
        try {
            checkOptions();
            FlowReport report = analyse();
            if (html.isPresent()) {
                Files.writeString(html.get(), report.html());
            }
            if (svg.isPresent()) {
                for (Map.Entry<String, String> picture : report.pictures().entrySet()) {
                    Files.writeString(svg.get().resolve(picture.getKey() + ".svg"), picture.getValue());
                }
            }
            out().print(json ? report.json() : report.text());
            return input.warnings() == 0 && trails.gaps() == 0 ? ExitCode.OK : ExitCode.FOUND_WRONG;
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            warn("cannot write the pictures: " + e);
            return ExitCode.GROUP_FAILED;
        }
    }

    private void checkOptions() throws IOException {
        checkArgument(
                hub.isPresent() == rate.isPresent(),
                "the tax audit is incomplete: give --tax-hub and --tax-rate together");
        rate.ifPresent(given -> checkArgument(
                given.scale() >= 0 && given.scale() <= 18 && Rational.of(given).isProbability(),
                "invalid --tax-rate: expected a number from 0 to 1 with at most 18 decimals, got %s",
                given));
        checkArgument(ends.size() <= 2, "--max-flow is repeated: give it once");
        checkArgument(degrees.length == 2, "expected --d-core K,L");
        checkArgument(policy.length == 0 || policy.length == 3, "expected --redistribute LINE,FLOOR,BUDGET");
        if (svg.isPresent()) {
            Files.createDirectories(svg.get());
        }
        if (html.isPresent()) {
            OutputFile.check(html.get());
            for (Path read : Streams.concat(input.paths(), exchanges.stream(), prices.stream())
                    .toList()) {
                checkArgument(
                        !OutputFile.isSame(read, html.get()), "%s is an input: choose another file for --html", read);
            }
        }
    }

    private MoneyFlowGraph<String> read(Optional<FlowWindows<String>> windows) {
        long first = from.map(FlowCommand::time).orElse(0L);
        long last = until.map(text -> Math.max(0, time(text)) - 1).orElse(Long.MAX_VALUE);
        input.times = from.isPresent() || until.isPresent() || window.isPresent() ? Times.REQUIRED : Times.IGNORED;
        checkArgument(first <= last, "the time range is empty: give --from before --until");
        MoneyFlowGraph.Builder<String> graph = MoneyFlowGraph.builder();
        List<String> bounds = Stream.concat(from.stream(), until.stream()).toList();
        boolean isByDate = bounds.stream().anyMatch(bound -> Longs.tryParse(bound) == null);
        hasDatedHops = isByDate && input.isLedger();
        input.read(row -> {
            if (!asset.admit(row)) {
                return;
            }
            row.trace().ifPresent(trace -> audit(row, trace));
            Optional<Long> date = row.trace()
                    .filter(trace -> isByDate)
                    .map(trace -> trace.date().getEpochSecond());
            hasDatedHops |= date.isPresent();
            long time = date.orElse(row.time());
            if (time >= first && time <= last && row.payments() > 0) {
                graph.add(row.payer(), row.payee(), row.amount(), row.payments());
                if (row.cells().isPresent() && !row.payer().equals(row.payee())) {
                    input.table().orElseThrow().ignored.add(row.cells().get(), row.amount());
                }
                windows.ifPresent(timed -> timed.add(time, row.payer(), row.payee(), row.amount(), row.payments()));
            }
        });
        asset.omission().ifPresent(input::note);
        bounds.forEach(this::checkKindOfTime);
        return graph.build();
    }

    private void audit(PaymentRow row, PaymentRow.Trace trace) {
        trace.taken().forEach(coin -> trails.take(coin.serial(), coin.hop(), row.payer(), coin.value()));
        trace.paid().forEach(coin -> trails.give(coin.serial(), coin.hop(), row.payee()));
        trace.change().forEach(coin -> trails.give(coin.serial(), coin.hop(), row.payer()));
        if (trace.kind() == Payment.Kind.MINTED) {
            exempt.add(row.payer());
        }
    }

    /** A date as seconds since 1970, or another whole number as it is. */
    private static long time(String text) {
        return TimeText.parse(text)
                .map(time -> time.instant().getEpochSecond())
                .or(() -> Optional.ofNullable(Longs.tryParse(text)))
                .orElseThrow(() -> new IllegalArgumentException(
                        "invalid time: expected a whole number or an ISO 8601 date, got " + SafeText.of(text)));
    }

    /** A date would lie after all hops and steps, and a year such as 2026 before all dates. */
    private void checkKindOfTime(String bound) {
        if (hasDatedHops) {
            checkArgument(
                    Longs.tryParse(bound) == null,
                    "a date is mixed with the payment number %s: give two dates or two numbers",
                    bound);
        } else if (input.table().filter(PaymentTable::hasDates).isPresent()) {
            checkArgument(
                    TimeText.parse(bound).isPresent(),
                    "the table has dates, and %s is not one: give a date such as 2026-01-31 after --from and --until",
                    bound);
        } else {
            checkArgument(
                    Longs.tryParse(bound) != null,
                    "the input has no dates, so %s is invalid: give a whole number after --from and --until; "
                            + "for a table, see --time-column",
                    bound);
        }
    }

    private FlowReport analyse() {
        Optional<FlowWindows<String>> windows = window.map(FlowWindows<String>::new);
        MoneyFlowGraph<String> graph = read(windows);
        if (input.isSample && graph.contains(SampleEconomy.MINT) && graph.contains(SampleEconomy.TAX_OFFICE)) {
            hub = hub.or(() -> Optional.of(SampleEconomy.TAX_OFFICE));
            rate = rate.or(() -> Optional.of(BigDecimal.valueOf(SampleEconomy.TAX_PERCENT, 2)));
            ends = ends.isEmpty() ? List.of(SampleEconomy.MINT, SampleEconomy.TAX_OFFICE) : ends;
        }
        Stream.concat(exemptNames.stream(), hub.stream()).forEach(name -> exempt.add(party(graph, name)));
        FlowReport report = new FlowReport(
                graph,
                input.description() + asset.label(),
                input.warnings(),
                input.table().map(PaymentTable::figures).orElse(Map.of()));
        input.table().ifPresent(table -> report.addIgnoredColumns(table.ignored));
        hub.ifPresent(name -> report.addColoredMoney(party(graph, name), rate.orElseThrow(), exempt));
        if (!ends.isEmpty()) {
            report.addMaximumFlow(party(graph, ends.get(0)), party(graph, ends.get(1)), windows);
        }
        if (policy.length > 0) {
            report.addRedistribution(new PovertyProgram.Policy(policy[0], policy[1], policy[2]), exempt);
        }
        report.addStructure(degrees[0], degrees[1]);
        report.addAnomalies(exempt);
        if (exchanges.isPresent()) {
            report.addGainCycles(SideTables.exchanges(exchanges.get(), input.sideOptions()));
        }
        if (trails.coins() > 0) {
            report.addTrails(trails);
        }
        if (prices.isPresent() || input.isSample) {
            report.addPrices(input.prices(prices));
        }
        windows.ifPresent(timed -> report.addWindows(timed.graphs()));
        return report;
    }

    /** By its name, or by the start of its name if no other party shares that. */
    private static String party(MoneyFlowGraph<String> graph, String name) {
        List<String> matches = graph.contains(name)
                ? List.of(name)
                : graph.parties().stream()
                        .filter(party -> party.startsWith(name))
                        .toList();
        checkArgument(
                matches.size() == 1,
                "unknown or ambiguous party: expected one party named %s, found %s; choose from %s",
                SafeText.of(name),
                matches.size(),
                HtmlReport.cell(matches.isEmpty() ? graph.parties() : matches));
        return matches.getFirst();
    }
}
