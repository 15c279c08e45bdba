package org.kingcobra.picture;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.kingcobra.mac.economy.flow.Components;
import org.kingcobra.mac.economy.flow.MoneyFlowGraph;
import org.kingcobra.mac.economy.flow.MoneyFlowGraph.Edge;

/**
 * Draws a money-flow graph. Up to ten parties are nodes with arrows and amounts. More become a directed chord diagram.
 * It names the largest and the marked parties, and groups the others by their main trading partner.
 */
public final class FlowPicture {
    private static final int ARROW_NODES_MAX = 10;
    private static final int NODES_MAX = 40;
    private static final int LARGEST = 16;
    private static final int MARKED_MAX = 8;
    private static final int GROUPS_MAX = 6;
    private static final int WIDTH = 1120;
    private static final int TOP = 76;
    private static final double RING = 14;
    private static final double LINE = 17;

    /** A party, or a group of parties. */
    private record Node(String label, String name, String color, boolean isMarked) {}

    private record Point(double x, double y) {
        Point towards(Point other, double distance) {
            double share = distance / Math.hypot(other.x - x, other.y - y);
            return new Point(x + (other.x - x) * share, y + (other.y - y) * share);
        }

        /** At a right angle to the direction of another point. */
        Point beside(Point other, double distance) {
            return towards(new Point(x + other.y - y, y - other.x + x), distance);
        }

        @Override
        public String toString() {
            return Svg.fill("%s,%s", x, y);
        }
    }

    private final List<Node> nodes = new ArrayList<>();
    private final MoneyFlowGraph<Integer> graph;
    private final int height;
    private final double radius;
    private final Svg svg;

    private FlowPicture(MoneyFlowGraph<String> whole, Set<String> marked) {
        graph = group(whole, marked);
        boolean isSmall = nodes.size() <= ARROW_NODES_MAX;
        height = isSmall ? 660 : 830;
        radius = isSmall ? 215 : 280;
        svg = new Svg(
                WIDTH,
                height,
                "Who paid whom",
                String.format(
                        Locale.ROOT,
                        "%,d parties · %,d payments · volume %,d",
                        whole.parties().size(),
                        whole.payments(),
                        whole.volume()));
        if (graph.volume() == 0) {
            svg.label(WIDTH / 2.0, height / 2.0, "middle", "dim", "No payments between two parties");
        } else if (isSmall) {
            drawArrows();
        } else {
            drawChords();
        }
        long hidden = whole.volume() - graph.volume();
        svg.label(
                24,
                height - 18,
                "start",
                "dim",
                "Money has its payer's color and points to its payee. Width shows the amount."
                        + (isSmall ? "" : " Numbers are turnover.")
                        + (hidden == 0
                                ? ""
                                : " Not drawn: " + Svg.compact(100.0 * hidden / whole.volume(), 3)
                                        + "% of the volume, within groups."));
        if (nodes.stream().anyMatch(Node::isMarked)) {
            svg.label(WIDTH - 24, 36, "end", "flag", "▲ statistical finding, not proof");
        }
    }

    /** The picture as an SVG document, with the names of marked parties in red. Its size is bounded for any graph. */
    public static String svg(MoneyFlowGraph<String> graph, Set<String> marked) {
        return new FlowPicture(graph, marked).svg.end();
    }

    /** The text of each picture's style element. A page's Content-Security-Policy needs its hash. */
    public static String styleSheet() {
        return Svg.STYLE;
    }

    private MoneyFlowGraph<Integer> group(MoneyFlowGraph<String> whole, Set<String> marked) {
        List<String> bySize = whole.parties().stream()
                .sorted(Comparator.comparingLong(party -> -whole.turnover(party)))
                .toList();
        Set<String> named = new HashSet<>(bySize.size() <= NODES_MAX ? bySize : bySize.subList(0, LARGEST));
        bySize.stream().filter(marked::contains).limit(MARKED_MAX).forEach(named::add);
        Map<String, List<String>> followers =
                followers(whole, bySize.stream().limit(GROUPS_MAX).toList(), named);
        List<String> order = Components.of(whole).strong().stream()
                .flatMap(List::stream)
                .filter(named::contains)
                .toList();
        Map<String, Integer> places = new HashMap<>();
        for (String party : order) {
            String color = Svg.color(order.indexOf(party));
            boolean isMarked = marked.contains(party);
            places.put(party, nodes.size());
            nodes.add(new Node((isMarked ? "▲ " : "") + Svg.shorten(party, 22), party, color, isMarked));
            addGroup(followers.getOrDefault(party, List.of()), " near " + Svg.shorten(party, 14), color + "88", places);
        }
        addGroup(bySize.stream().filter(party -> !places.containsKey(party)).toList(), " others", "#aab3bf", places);
        return whole.contract(party -> requireNonNull(places.get(party)));
    }

    /** For each hub, the unnamed parties that trade more with it than with any other hub. */
    private static Map<String, List<String>> followers(
            MoneyFlowGraph<String> whole, List<String> hubs, Set<String> named) {
        Map<String, List<String>> followers = new HashMap<>();
        whole.parties().stream().filter(party -> !named.contains(party)).forEach(party -> {
            ToLongFunction<String> trade = hub -> whole.amount(party, hub) + whole.amount(hub, party);
            hubs.stream()
                    .max(Comparator.comparingLong(trade))
                    .filter(hub -> trade.applyAsLong(hub) > 0)
                    .ifPresent(hub -> followers
                            .computeIfAbsent(hub, absent -> new ArrayList<>())
                            .add(party));
        });
        return followers;
    }

    private void addGroup(List<String> members, String suffix, String color, Map<String, Integer> places) {
        if (!members.isEmpty()) {
            members.forEach(member -> places.put(member, nodes.size()));
            String label = members.size() == 1
                    ? Svg.shorten(members.getFirst(), 22)
                    : HtmlReport.cell(members.size()) + suffix;
            nodes.add(new Node(label, label, color, false));
        }
    }

    /** Angles run clockwise from the top. */
    private Point at(double angle, double distance) {
        return new Point(
                WIDTH / 2.0 + distance * StrictMath.sin(angle), height / 2.0 + 14 - distance * StrictMath.cos(angle));
    }

    private String tooltip(Edge<Integer> edge) {
        return nodes.get(edge.payer()).label + " → " + nodes.get(edge.payee()).label + ": "
                + HtmlReport.cell(edge.amount());
    }

    private void beginItem(int node) {
        svg.add(
                "<g class='item' fill='%s'><title>%s: in %s, out %s</title>",
                nodes.get(node).color,
                nodes.get(node).name,
                HtmlReport.cell(graph.inflow(node)),
                HtmlReport.cell(graph.outflow(node)));
    }

    /** From left to right on an ellipse, alternating above and below. So money mostly runs to the right. */
    private Point center(int node) {
        int step = node % 2 == 1 ? (node + 1) / 2 : -node / 2;
        Point round = at(Math.PI * (2.0 * step / nodes.size() - 0.5), radius);
        return new Point(WIDTH / 2.0 + (round.x - WIDTH / 2.0) * 1.6, round.y);
    }

    private double size(int node) {
        long largest = graph.parties().stream().mapToLong(graph::turnover).max().orElseThrow();
        return 9 + 19 * Math.sqrt((double) graph.turnover(node) / largest);
    }

    private void drawArrows() {
        long largest = graph.edges().stream().mapToLong(Edge::amount).max().orElseThrow();
        Map<Edge<Integer>, Point> middles = new LinkedHashMap<>();
        for (int node : graph.parties()) {
            beginItem(node);
            graph.edgesFrom(node)
                    .forEach(edge -> middles.put(edge, drawArrow(edge, Math.max(1.2, 14.0 * edge.amount() / largest))));
            Point center = center(node);
            svg.add("<circle cx='%s' cy='%s' r='%s'/>", center.x, center.y, size(node));
            Point label = center.towards(at(0, 0), -size(node) - 24);
            String anchor = Math.abs(label.x - WIDTH / 2.0) < 90 ? "middle" : label.x < WIDTH / 2.0 ? "end" : "start";
            svg.label(label.x, label.y - 3, anchor, nodes.get(node).isMarked ? "flag" : "halo", nodes.get(node).label);
            svg.label(
                    label.x,
                    label.y + 13,
                    anchor,
                    "dim",
                    (graph.storage(node) > 0 ? "net +" : "net ") + Svg.compact((double) graph.storage(node), 3));
            svg.add("</g>");
        }
        middles.entrySet().stream()
                .sorted(Comparator.comparingLong(entry -> -entry.getKey().amount()))
                .limit(2L * ARROW_NODES_MAX)
                .forEach(entry -> svg.label(
                        entry.getValue().x,
                        entry.getValue().y + 4,
                        "middle",
                        "halo",
                        Svg.compact((double) entry.getKey().amount(), 3)));
    }

    /** Returns the position of its label. */
    private Point drawArrow(Edge<Integer> edge, double width) {
        Point from = center(edge.payer());
        Point to = center(edge.payee());
        double bend = graph.amount(edge.payee(), edge.payer()) > 0 ? 56 : 0;
        Point control = new Point((from.x + to.x) / 2, (from.y + to.y) / 2).beside(to, bend);
        Point start = from.towards(control, size(edge.payer()) + 3);
        Point tip = to.towards(control, size(edge.payee()) + 4);
        Point base = tip.towards(control, 10 + width);
        svg.add(
                "<g class='mark' opacity='.6'><title>%s</title><path d='M%sQ%s %s' fill='none' stroke='%s' stroke-width='%s'/><path d='M%sL%s %sZ'/></g>",
                tooltip(edge),
                start,
                control,
                base,
                nodes.get(edge.payer()).color,
                width,
                tip,
                base.beside(tip, 4 + width * 0.7),
                base.beside(tip, -4 - width * 0.7));
        return new Point(
                0.18 * start.x + 0.49 * control.x + 0.33 * base.x, 0.18 * start.y + 0.49 * control.y + 0.33 * base.y);
    }

    private void drawChords() {
        int count = nodes.size();
        double gap = 0.035;
        double scale = (2 * Math.PI - count * gap) / (2.0 * graph.volume());
        double[][] outgoing = new double[count][count];
        double[][] incoming = new double[count][count];
        double[] middles = new double[count];
        double angle = gap / 2;
        for (int node = 0; node < count; node++) {
            middles[node] = angle + scale * graph.turnover(node) / 2;
            for (int step = 1; step < count; step++) { // counter-clockwise, so that a node's ribbons do not cross
                int other = Math.floorMod(node - step, count);
                outgoing[node][other] = angle;
                incoming[node][other] = angle + scale * graph.amount(node, other);
                angle = incoming[node][other] + scale * graph.amount(other, node);
            }
            angle += gap;
        }
        double[] rows = labelRows(middles);
        for (int node = 0; node < count; node++) {
            beginItem(node);
            for (Edge<Integer> edge : graph.edgesFrom(node)) {
                drawRibbon(
                        edge,
                        outgoing[node][edge.payee()],
                        incoming[edge.payee()][node],
                        Math.max(0.001, scale * edge.amount()));
            }
            double half = Math.max(0.003, scale * graph.turnover(node) / 2);
            svg.add(
                    "<path d='M%s' fill='none' stroke='%s' stroke-width='%s'/>",
                    arc(middles[node] - half, 2 * half, radius + RING / 2), nodes.get(node).color, RING);
            drawLabel(node, middles[node], rows[node]);
            svg.add("</g>");
        }
    }

    /** A node has at most half of all turnover, so no arc exceeds half a turn. */
    private String arc(double start, double span, double distance) {
        return Svg.fill("%sA%s,%s 0 0 1 %s", at(start, distance), distance, distance, at(start + span, distance));
    }

    private void drawRibbon(Edge<Integer> edge, double from, double to, double span) {
        double inner = radius - 2;
        double base = inner - Math.min(24, 8 + 80 * span);
        svg.add(
                "<path class='mark' opacity='%s' d='M%s%sQ%s %s %s %s%sZ'><title>%s</title></path>",
                span < 0.006 ? ".22" : ".6",
                arc(from, span, inner),
                curve(from + span, to, base),
                at(to + span / 4, (base + inner) / 2 / StrictMath.cos(span / 4)),
                at(to + span / 2, inner - 2),
                at(to + span * 3 / 4, (base + inner) / 2 / StrictMath.cos(span / 4)),
                at(to + span, base),
                curve(to + span, from, inner),
                tooltip(edge));
    }

    /** Near ends get a shallow curve, which keeps the center free. */
    private String curve(double from, double to, double endDistance) {
        double pull = radius * (0.85 - 0.6 * Math.abs(StrictMath.sin((to - from) / 2)));
        return Svg.fill("C%s %s %s", at(from, pull), at(to, pull), at(to, endDistance));
    }

    private double[] labelRows(double[] middles) {
        return Stream.of(true, false)
                .map(isRight -> Arrays.stream(middles)
                        .filter(angle -> (angle < Math.PI) == isRight)
                        .map(angle -> at(angle, radius + 3 * RING).y)
                        .toArray())
                .flatMapToDouble(wanted -> Arrays.stream(Svg.spread(wanted, LINE, TOP, height - 48)))
                .toArray();
    }

    private void drawLabel(int node, double angle, double y) {
        int side = angle < Math.PI ? 1 : -1;
        double reach = radius + 3 * RING;
        double rise = y - at(0, 0).y;
        double offset =
                Math.max(Math.sqrt(Math.max(0, reach * reach - rise * rise)), reach * Math.abs(StrictMath.sin(angle)));
        double x = WIDTH / 2.0 + side * (offset + 8);
        svg.add(
                "<path d='M%sQ%s %s' fill='none' stroke='%s' stroke-width='.8'/>",
                at(angle, radius + RING),
                at(angle, radius + 2 * RING),
                new Point(x - side * 4, y),
                nodes.get(node).color);
        svg.add(
                "<text x='%s' y='%s' text-anchor='%s'><tspan class='%s'>%s</tspan> <tspan class='dim' font-size='11'>· %s</tspan></text>",
                x,
                y + 4,
                side > 0 ? "start" : "end",
                nodes.get(node).isMarked ? "flag" : "",
                nodes.get(node).label,
                Svg.compact((double) graph.turnover(node), 3));
    }
}
