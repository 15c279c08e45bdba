package org.kingcobra.cli.flow;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Lists;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.table.TableWriter;
import org.kingcobra.mac.economy.flow.MoneyFlowGraph;
import org.kingcobra.mac.economy.flow.MoneyFlowGraph.Edge;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "export",
        description = "Writes a ledger's hops and edges as Parquet or CSV, for Spark and other tools.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
@SuppressWarnings("NullAway.Init") // picocli sets the fields before the call
public final class ExportCommand implements Callable<Integer> {
    private static final String EDGE =
            "required binary payer (STRING); required binary payee (STRING); required int64 amount; required int64 payments;";
    private static final String HOP = "required int64 time; " + EDGE
            + " optional int64 batch; optional int64 coin; optional int64 position; optional binary kind (STRING);";

    private enum Format {
        PARQUET,
        CSV
    }

    @Spec
    private CommandSpec spec;

    @Mixin
    private PaymentSource source;

    @Option(
            names = "--output",
            required = true,
            paramLabel = "FOLDER",
            description = "the output folder for the tables hops and edges; existing files are never replaced")
    private Path output;

    @Option(names = "--format", paramLabel = "NAME", description = "parquet (default) or csv")
    private Format format = Format.PARQUET;

    private long hops;

    @Override
    public Integer call() throws UsageException {
        try {
            for (Path file : List.of(file("hops"), file("edges"))) {
                checkArgument(!Files.exists(file), "%s exists: remove it, or choose another --output", file);
            }
            Files.createDirectories(output);
            export();
            return source.warnings() == 0 ? ExitCode.OK : ExitCode.FOUND_WRONG;
        } catch (IllegalArgumentException e) {
            throw new UsageException(SafeText.line(String.valueOf(e.getMessage())));
        } catch (IOException | UncheckedIOException e) {
            spec.commandLine().getErr().println(SafeText.line("kingcobra: cannot write to " + output + ": " + e));
            return ExitCode.GROUP_FAILED;
        }
    }

    private Path file(String table) {
        return output.resolve(table + "." + format.name().toLowerCase(Locale.ROOT));
    }

    /** The tables get their names only when both are complete. */
    private void export() throws IOException, UsageException {
        Path hopsDraft = file(".partial-hops");
        Path edgesDraft = file(".partial-edges");
        try {
            List<Edge<String>> edges = writeHops(hopsDraft).edges();
            try (TableWriter table = TableWriter.create(edgesDraft, EDGE)) {
                edges.forEach(edge -> table.write(List.of(edge.payer(), edge.payee(), edge.amount(), edge.payments())));
            }
            Files.move(edgesDraft, file("edges"));
            Files.move(hopsDraft, file("hops"));
            spec.commandLine()
                    .getOut()
                    .print(file("hops") + ": " + hops + " rows\n" + file("edges") + ": " + edges.size() + " rows\n");
        } finally {
            Files.deleteIfExists(hopsDraft);
            Files.deleteIfExists(edgesDraft);
        }
    }

    private MoneyFlowGraph<String> writeHops(Path file) throws IOException, UsageException {
        MoneyFlowGraph.Builder<String> graph = MoneyFlowGraph.builder();
        try (TableWriter table = TableWriter.create(file, HOP)) {
            source.read(row -> {
                graph.add(row.payer(), row.payee(), row.amount(), row.payments());
                List<Object> cells =
                        Lists.newArrayList(row.time(), row.payer(), row.payee(), row.amount(), row.payments());
                row.trace()
                        .ifPresent(trace ->
                                Collections.addAll(cells, trace.batch(), trace.coin(), trace.position(), trace.kind()));
                table.write(cells);
                hops++;
            });
        }
        return graph.build();
    }
}
