package org.kingcobra.cli.legacy;

import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.bft.time.EventNetText;
import org.kingcobra.bft.time.EventNetText.Lines;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.cli.legacy.Conversion.Table;
import org.kingcobra.mac.CoinText;
import org.kingcobra.mac.HyperLedgerText;
import org.kingcobra.mac.HyperLedgerText.Edge;
import org.kingcobra.mac.HyperLedgerText.Entry;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "import-ledger",
        description = "Validates and converts a ledger in the legacy HyperLedger text format of KingCobra's"
                + " prototype. It checks that each payer owned the coin that it spent.",
        footer = {"", "Exit status: 1 if a line is rejected or the edges file differs."})
public final class ImportLedgerCommand extends Subcommand {
    @Parameters(
            paramLabel = "FILE",
            description = "a file with lines of the form commodity:buy:#uuid:denomination - buyer,seller -"
                    + " (buyer,seller)#")
    private Path input;

    @Option(names = "--edges", paramLabel = "FILE", description = "an edges file to compare with the accepted lines")
    private Optional<Path> edges = Optional.empty();

    @Option(names = "--strict", description = "reject coin ids that are not valid UUIDs according to RFC 9562")
    private boolean strict;

    @Option(names = "--write-ledger", paramLabel = "FILE", description = "write the accepted lines to this file")
    private Optional<Path> ledgerOutput = Optional.empty();

    @Option(
            names = "--write-edges",
            paramLabel = "FILE",
            description = "write the edges of the accepted lines to this file")
    private Optional<Path> edgesOutput = Optional.empty();

    @Option(
            names = "--write-events",
            paramLabel = "FILE",
            description = "write the accepted lines to this file as EventNet vertices")
    private Optional<Path> eventsOutput = Optional.empty();

    @Option(
            names = "--write-causes",
            paramLabel = "FILE",
            description = "write the EventNet edges among the accepted lines to this file")
    private Optional<Path> causesOutput = Optional.empty();

    @Mixin
    private Conversion run;

    @Override
    public Integer call() {
        String text = run.readText(input);
        HyperLedgerText read = strict ? HyperLedgerText.parseStrictly(text) : HyperLedgerText.parse(text);
        List<Entry> entries = read.entries();
        Table transactions = run.table("transactions", "commodity", "side", "coin", "denomination", "buyer", "seller");
        entries.forEach(entry -> transactions.add(
                entry.commodity(),
                entry.side().word(),
                entry.coin().uuid().toString(),
                entry.coin().denomination(),
                entry.buyer(),
                entry.seller()));
        run.accept("ledger", new Lines<>(entries, read.refused()));
        Table problems = run.table("problems", "reason");
        if (edges.isPresent()) {
            compare(entries, run.accept("edges", HyperLedgerText.parseEdges(run.readText(edges.get()))), problems);
        }
        List<CoinText> coins = entries.stream().map(Entry::coin).distinct().toList();
        run.summarize("transactions", entries.size());
        run.summarize("turnover", read.turnover());
        run.summarize(
                "parties",
                entries.stream()
                        .flatMap(entry -> Stream.of(entry.buyer(), entry.seller()))
                        .distinct()
                        .count());
        run.summarize("coins", coins.size());
        run.summarize(
                "nonstandardIds",
                coins.stream().filter(coin -> !coin.isStandardUuid()).count());
        run.summarize("refused", run.refusals().rows().size());
        run.writeText(ledgerOutput, () -> HyperLedgerText.format(entries));
        run.writeText(edgesOutput, () -> HyperLedgerText.formatEdges(entries));
        run.writeText(eventsOutput, () -> EventNetText.formatVertices(read.events()));
        run.writeText(causesOutput, () -> EventNetText.formatEdges(read.causes()));
        return run.finish(run.refusals(), problems);
    }

    private static void compare(List<Entry> entries, List<Edge> edges, Table problems) {
        Multiset<Edge> unmatched = LinkedHashMultiset.create(edges);
        for (Entry entry : entries) {
            if (!unmatched.remove(entry.edge())) {
                problems.add("the edges file lacks " + entry.edge());
            }
        }
        unmatched.forEach(edge -> problems.add("no accepted transaction has the edge " + edge));
    }
}
