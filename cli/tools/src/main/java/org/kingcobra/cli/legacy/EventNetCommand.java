package org.kingcobra.cli.legacy;

import com.google.common.collect.Lists;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.kingcobra.bft.time.CausalGraph;
import org.kingcobra.bft.time.EventNetText;
import org.kingcobra.bft.time.EventStamp;
import org.kingcobra.bft.time.NetEvent;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.legacy.Conversion.Table;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "eventnet",
        description = "Sorts a graph of events in causal order, and computes each event's Lamport clock and vector"
                + " clock.",
        footer = {"", "Exit status: 1 if a line is rejected, the edges form a cycle, or the files disagree."})
public final class EventNetCommand extends Subcommand {
    @Parameters(
            paramLabel = "EDGES",
            description = "the edges of the graph: a file with lines of the form 'cause,effect'")
    private Path input;

    @Option(
            names = "--vertices",
            paramLabel = "FILE",
            description =
                    "the events with their participants and interactions: a file with lines of the form 'event - a,b,c -"
                            + " (a,b)#(b,c)'")
    private Optional<Path> vertices = Optional.empty();

    @Option(
            names = "--check-order",
            paramLabel = "FILE",
            description = "check an existing order against the edges: a file with lines of the form 'index - event'")
    private Optional<Path> order = Optional.empty();

    @Option(
            names = "--compare",
            arity = "2",
            paramLabel = "EVENT",
            description = "report whether one event happened before another; repeatable")
    private List<String> compared = new ArrayList<>();

    @Option(names = "--write-order", paramLabel = "FILE", description = "write the computed order to this file")
    private Optional<Path> orderOutput = Optional.empty();

    @Option(names = "--zero-based", description = "number the events from 0 instead of 1")
    private boolean zeroBased;

    @Option(names = "--write-vertices", paramLabel = "FILE", description = "write the sorted events to this file")
    private Optional<Path> verticesOutput = Optional.empty();

    @Option(names = "--write-edges", paramLabel = "FILE", description = "write the sorted edges to this file")
    private Optional<Path> edgesOutput = Optional.empty();

    @Mixin
    private Conversion run;

    @Override
    public Integer call() {
        Table events = run.table("events", "index", "name", "lamport", "chain", "vector", "causes", "partakers");
        Table comparisons = run.table("comparisons", "first", "relation", "second");
        Table problems = run.table("problems", "reason");
        Optional<CausalGraph> acyclic = read(problems);
        if (acyclic.isPresent()) {
            CausalGraph graph = acyclic.get();
            describe(graph, events);
            compare(graph, comparisons);
            if (order.isPresent()) {
                List<String> reasons =
                        graph.reasonsAgainst(run.accept("order", EventNetText.parseOrder(run.readText(order.get()))));
                reasons.forEach(reason -> problems.add("in the order, " + reason));
                run.summarize("orderIsValid", reasons.isEmpty());
            }
            run.writeText(orderOutput, () -> EventNetText.formatOrder(graph.order(), firstIndex()));
            run.writeText(verticesOutput, () -> EventNetText.formatVertices(graph.events()));
            run.writeText(edgesOutput, () -> EventNetText.formatEdges(graph.edges()));
        }
        run.summarize("refused", run.refusals().rows().size());
        return run.finish(run.refusals(), problems);
    }

    private Optional<CausalGraph> read(Table problems) {
        List<CausalGraph.Edge> edges = run.accept("edges", EventNetText.parseEdges(run.readText(input)));
        List<NetEvent> declared = List.of();
        if (vertices.isPresent()) {
            declared = run.accept("vertices", EventNetText.parseVertices(run.readText(vertices.get())));
            Set<String> undeclared = new TreeSet<>();
            edges.forEach(edge -> undeclared.addAll(List.of(edge.cause(), edge.effect())));
            declared.forEach(event -> undeclared.remove(event.name()));
            undeclared.forEach(
                    name -> problems.add(name + " has no accepted vertex line; it is sorted without partakers"));
        }
        try {
            return Optional.of(CausalGraph.of(declared, edges));
        } catch (CausalGraph.CycleException e) {
            run.summarize("cycle", e.cycle());
            problems.add("the edges form a cycle, so no order exists and no file is written; remove one of its edges");
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    private void describe(CausalGraph graph, Table events) {
        int index = firstIndex();
        for (NetEvent event : graph.events()) {
            EventStamp stamp = graph.stamp(event.name());
            events.add(
                    index++,
                    event.name(),
                    stamp.lamport(),
                    stamp.process(),
                    stamp.vector(),
                    graph.causes(event.name()),
                    event.partakers());
        }
        run.summarize("events", events.rows().size());
        run.summarize("edges", graph.edges().size());
        run.summarize("chains", graph.chains());
        run.summarize("orderedPairs", graph.orderedPairs());
        run.summarize("concurrentPairs", graph.concurrentPairs());
    }

    private void compare(CausalGraph graph, Table comparisons) {
        for (List<String> pair : Lists.partition(compared, 2)) {
            var relation = UsageException.checked(
                    "--compare: ", () -> graph.stamp(pair.get(0)).relationTo(graph.stamp(pair.get(1))));
            comparisons.add(pair.get(0), relation.name(), pair.get(1));
        }
    }

    private int firstIndex() {
        return zeroBased ? 0 : 1;
    }
}
