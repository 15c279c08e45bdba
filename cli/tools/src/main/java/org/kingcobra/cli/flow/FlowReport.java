package org.kingcobra.cli.flow;

import static java.util.Objects.requireNonNull;

import com.google.common.base.CaseFormat;
import com.google.common.base.Splitter;
import com.google.common.base.Strings;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.math.Rational;
import org.kingcobra.cli.JsonObject;
import org.kingcobra.cli.JsonOutput;
import org.kingcobra.cli.TextColumns;
import org.kingcobra.mac.economy.flow.ColoredMoney;
import org.kingcobra.mac.economy.flow.Components;
import org.kingcobra.mac.economy.flow.FlowAnomaly;
import org.kingcobra.mac.economy.flow.FlowWindows;
import org.kingcobra.mac.economy.flow.GainCycles;
import org.kingcobra.mac.economy.flow.HubAnalysis;
import org.kingcobra.mac.economy.flow.LorenzCurve;
import org.kingcobra.mac.economy.flow.MaximumFlow;
import org.kingcobra.mac.economy.flow.MoneyFlowGraph;
import org.kingcobra.mac.economy.flow.MoneyFlowGraph.Edge;
import org.kingcobra.mac.economy.flow.PovertyProgram;
import org.kingcobra.mac.economy.flow.TrailAudit;
import org.kingcobra.mac.economy.flow.VertexCut;
import org.kingcobra.mac.economy.price.PriceSeries;
import org.kingcobra.picture.Charts;
import org.kingcobra.picture.FlowPicture;
import org.kingcobra.picture.HtmlReport;
import org.kingcobra.picture.HtmlReport.Section;

/** The analyses of one graph. Text, JSON and HTML show the same sections. */
final class FlowReport {
    private static final int TEXT_ROWS_MAX = 5;

    /** The text shows all rows of this section, because any of them may invalidate the volume. */
    private static final String IGNORED = "Ignored columns";

    private final MoneyFlowGraph<String> graph;
    private final List<Section> sections = new ArrayList<>();
    private final Set<String> marked = new TreeSet<>();
    private final Map<String, Long> holdings = new TreeMap<>();
    private final Map<String, LorenzCurve> curves = new LinkedHashMap<>();
    private final Map<String, String> charts = new LinkedHashMap<>();

    /** @param ofTable further figures about a table */
    FlowReport(MoneyFlowGraph<String> graph, String source, long warnings, Map<String, ?> ofTable) {
        this.graph = graph;
        graph.parties().stream()
                .filter(party -> graph.storage(party) >= 0)
                .forEach(party -> holdings.put(party, graph.storage(party)));
        LorenzCurve stored = LorenzCurve.of(holdings.values());
        LorenzCurve received = LorenzCurve.of(Lists.transform(graph.parties(), graph::inflow));
        curves.put("storage", stored);
        curves.put("inflow", received);
        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("parties", graph.parties().size());
        figures.put("edges", graph.edges().size());
        figures.put("payments", graph.payments());
        figures.put("volume", graph.volume());
        figures.putAll(ofTable);
        figures.put("Gini of storage", rounded(stored.gini()));
        figures.put("Gini of inflow", rounded(received.gini()));
        figures.put("self payments", graph.selfPayments());
        figures.put("input warnings", warnings);
        add("Money flow", source, figures, "", Stream.empty());
    }

    private void add(String title, String note, Map<String, ?> figures, String columns, Stream<List<?>> rows) {
        sections.add(new Section(title, note, figures, Splitter.on(", ").splitToList(columns), rows.toList()));
    }

    private static BigDecimal rounded(Rational value) {
        return value.toDecimal(MathContext.DECIMAL128).setScale(4, RoundingMode.HALF_EVEN);
    }

    /** For products of an amount and a decimal rate, whose decimal expansion is finite. */
    private static BigDecimal exact(Rational value) {
        return value.toDecimal(MathContext.UNLIMITED);
    }

    void addIgnoredColumns(IgnoredColumns ignored) {
        if (ignored.rows().findAny().isPresent()) {
            add(
                    IGNORED,
                    "The volume adds up all these values. Choose one with --where if they are unlike.",
                    Map.of(),
                    "column, value, volume",
                    ignored.rows());
        }
    }

    void addStructure(int payersMin, int payeesMin) {
        HubAnalysis<String> cores = HubAnalysis.of(graph);
        Components<String> components = Components.of(graph);
        add(
                "Parties",
                "By turnover. Storage is inflow minus outflow.",
                Map.of(),
                "party, inflow, outflow, storage, core",
                graph.parties().stream()
                        .sorted(Comparator.comparingLong(party -> -graph.turnover(party)))
                        .map(party -> List.of(
                                party,
                                graph.inflow(party),
                                graph.outflow(party),
                                graph.storage(party),
                                requireNonNull(cores.numbers().get(party)))));
        Map<String, List<String>> cycles = Maps.uniqueIndex(components.cycles(graph), cycle -> cycle.getFirst());
        add(
                "Components",
                "Within a strong component, money gets from each party to each other.",
                ImmutableMap.of(
                        "strong",
                        components.strong().size(),
                        "weak",
                        components.weak().size()),
                "size, parties, cycle",
                components.strong().stream()
                        .filter(members -> members.size() > 1)
                        .sorted(Comparator.comparingInt(members -> -members.size()))
                        .map(members ->
                                List.of(members.size(), members, requireNonNull(cycles.get(members.getFirst())))));
        List<String> inner = cores.core(cores.degeneracy());
        List<String> directed =
                HubAnalysis.directed(graph, payersMin, payeesMin).parties();
        add(
                "Cores",
                "Each member has k partners in a k-core, and k payers and l payees in a (k,l) D-core.",
                Map.of("degeneracy", cores.degeneracy()),
                "core, size, parties",
                Stream.of(
                        List.of(cores.degeneracy() + "-core", inner.size(), inner),
                        List.of("(" + payersMin + "," + payeesMin + ") D-core", directed.size(), directed)));
    }

    void addAnomalies(Set<String> exempt) {
        List<String> peers = graph.parties().stream()
                .filter(party -> !exempt.contains(party))
                .toList();
        List<FlowAnomaly<String>> found = FlowAnomaly.among(graph, peers);
        found.forEach(anomaly -> marked.add(anomaly.party()));
        add(
                "Anomalies",
                "Parties that pass far more of their turnover around a ring than their peers. Statistics, not proof.",
                Map.of("found", found.size()),
                "party, ring, percent, median percent, score",
                found.stream()
                        .map(anomaly -> List.of(
                                anomaly.party(),
                                anomaly.ring(),
                                BigDecimal.valueOf(anomaly.sharePpm() / 1_000, 1),
                                BigDecimal.valueOf(anomaly.medianPpm() / 1_000, 1),
                                BigDecimal.valueOf(anomaly.scoreThousandths(), 3))));
    }

    void addTrails(TrailAudit<String> trails) {
        add(
                "Trails",
                "A gap is a coin that its payer has spent, although no payment of the input gave it that coin.",
                ImmutableMap.of("coins", trails.coins(), "gaps", trails.gaps(), "hidden amount", trails.hiddenAmount()),
                "coin, position, payer, amount",
                trails.firstGaps().stream().map(gap -> List.of(gap.coin(), gap.position(), gap.payer(), gap.amount())));
    }

    void addMaximumFlow(String source, String sink, Optional<FlowWindows<String>> windows) {
        MaximumFlow<String> flow = MaximumFlow.of(graph, source, sink);
        Map<String, Object> figures =
                new LinkedHashMap<>(ImmutableMap.of("source", source, "sink", sink, "value", flow.value()));
        windows.ifPresent(timed -> figures.put("in time order", timed.maximumFlow(source, sink)));
        VertexCut.of(graph, source, sink)
                .ifPresentOrElse(
                        cut -> figures.put("vertex cut", cut.parties()),
                        () -> figures.put("paid directly", graph.amount(source, sink)));
        add(
                "Maximum flow",
                "The most that can have gone from source to sink, and a minimum cut of that value.",
                figures,
                "payer, payee, amount",
                edges(flow.cut()));
    }

    private static Stream<List<?>> edges(List<Edge<String>> edges) {
        return edges.stream()
                .sorted(Comparator.comparingLong(edge -> -edge.amount()))
                .map(edge -> List.of(edge.payer(), edge.payee(), edge.amount()));
    }

    void addColoredMoney(String hub, BigDecimal rate, Set<String> exempt) {
        ColoredMoney<String> audit = ColoredMoney.audit(graph, hub, Rational.of(rate), exempt);
        audit.assessments().stream()
                .filter(taxed -> taxed.shortfall().compareTo(Rational.ONE) >= 0)
                .forEach(taxed -> marked.add(taxed.party()));
        add(
                "Colored money",
                "Tax on stored money that never reached the hub. Statistics, not proof.",
                new JsonObject()
                        .with("evaded", exact(audit.evaded()))
                        .with("estimate", exact(audit.estimate().signed()))
                        .with("difference", exact(audit.difference()))
                        .with("overpaid", exact(audit.overpaid()))
                        .with("loss offset", exact(audit.lossOffset()))
                        .with("rate", rate),
                "party, base, due, paid, shortfall",
                audit.assessments().stream()
                        .map(taxed -> List.of(
                                taxed.party(),
                                taxed.base(),
                                rate.multiply(BigDecimal.valueOf(Math.max(0, taxed.base()))),
                                taxed.paid(),
                                exact(taxed.shortfall()).setScale(Math.max(0, rate.scale())))));
    }

    void addRedistribution(PovertyProgram.Policy policy, Set<String> exempt) {
        PovertyProgram.Plan<String> plan = new PovertyProgram<>(
                        Maps.filterKeys(holdings, party -> !exempt.contains(party)), Map.of(), policy)
                .solve();
        Map<String, Long> balances = new TreeMap<>(holdings);
        balances.putAll(plan.balances());
        LorenzCurve after = LorenzCurve.of(balances.values());
        curves.put("after redistribution", after);
        add(
                "Redistribution",
                "An optimum of the poverty program. It is a proposal: no coin was moved.",
                new JsonObject()
                        .with("moved", plan.moved())
                        .with(
                                "Gini before",
                                rounded(LorenzCurve.of(holdings.values()).gini()))
                        .with("Gini after", rounded(after.gini())),
                "payer, payee, amount",
                edges(plan.transfers()));
    }

    void addGainCycles(List<GainCycles.Exchange<String>> exchanges) {
        List<GainCycles.Cycle<String>> cycles = GainCycles.of(exchanges).cycles();
        cycles.forEach(cycle -> marked.addAll(cycle.nodes()));
        add(
                "Gain cycles",
                "Exchanges that return more than was put in. Statistics, not proof.",
                Map.of("found", cycles.size()),
                "cycle, gain, exact gain",
                cycles.stream()
                        .map(cycle -> List.of(
                                cycle.nodes(),
                                rounded(cycle.gain()),
                                cycle.gain().toString())));
    }

    void addWindows(SortedMap<Long, MoneyFlowGraph<String>> windows) {
        add(
                "Windows",
                "One graph for each window with payments.",
                Map.of(),
                "start, parties, edges, payments, volume",
                windows.entrySet().stream()
                        .map(window -> List.of(
                                window.getKey(),
                                window.getValue().parties().size(),
                                window.getValue().edges().size(),
                                window.getValue().payments(),
                                window.getValue().volume())));
        List<PriceSeries.Point> volumes = windows.entrySet().stream()
                .map(window -> new PriceSeries.Point(
                        window.getKey(), (double) window.getValue().volume()))
                .toList();
        charts.put("volume", Charts.series("Volume by window", "time", List.of(new PriceSeries("volume", volumes))));
    }

    void addPrices(List<PriceSeries> prices) {
        charts.put("prices", Charts.series("Prices", "period", prices));
    }

    /** SVG documents by name. */
    Map<String, String> pictures() {
        return ImmutableMap.<String, String>builder()
                .put("flow", FlowPicture.svg(graph, marked))
                .put("lorenz", Charts.lorenz(curves))
                .putAll(charts)
                .buildOrThrow();
    }

    String html() {
        return HtmlReport.html(sections, pictures().values());
    }

    String text() {
        return sections.stream().map(FlowReport::text).collect(Collectors.joining("\n"));
    }

    private static String text(Section section) {
        StringBuilder text = new StringBuilder(section.title() + ": " + SafeText.line(section.note()) + "\n");
        section.figures()
                .forEach((label, value) -> text.append("  ")
                        .append(Strings.padEnd(label, 17, ' '))
                        .append(shown(value))
                        .append('\n'));
        if (section.rows().isEmpty()) {
            return text.toString();
        }
        int most = section.title().equals(IGNORED) ? section.rows().size() : TEXT_ROWS_MAX;
        List<List<String>> table = Stream.<List<?>>concat(
                        Stream.of(section.columns()), section.rows().stream().limit(most))
                .map(row -> row.stream().map(FlowReport::shown).toList())
                .toList();
        TextColumns.align(table, section::isNumeric).forEach(line -> text.append("    " + line + "\n"));
        int more = section.rows().size() - most;
        return text + (more > 0 ? "    and " + more + " more; --json lists all\n" : "");
    }

    private static String shown(Object value) {
        return SafeText.line(HtmlReport.cell(value));
    }

    String json() {
        JsonObject json = JsonObject.document("kingcobra.flow", 1);
        for (Section section : sections) {
            Map<String, Object> fields =
                    fields(section.figures().keySet(), section.figures().values());
            fields.put("rows", Lists.transform(section.rows(), row -> fields(section.columns(), row)));
            json.put(key(section.title()), fields);
        }
        return JsonOutput.of(json) + "\n";
    }

    private static Map<String, Object> fields(Collection<String> labels, Collection<?> values) {
        return JsonOutput.row(labels.stream().map(FlowReport::key).toList(), List.copyOf(values));
    }

    private static String key(String label) {
        return CaseFormat.LOWER_HYPHEN.to(
                CaseFormat.LOWER_CAMEL, label.toLowerCase(Locale.ROOT).replace(' ', '-'));
    }
}
