package org.kingcobra.cli.legacy;

import com.google.common.collect.ImmutableListMultimap;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.cli.legacy.Conversion.Table;
import org.kingcobra.market.LegacyImport;
import org.kingcobra.market.LegacyImport.LegacyMessage;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "import-queue",
        description = "Validates a legacy queue file of 256-byte records, and removes duplicate messages.",
        footer = {"", "Exit status: 1 if a record is malformed or reuses an id for other content."})
public final class ImportQueueCommand extends Subcommand {
    @Parameters(paramLabel = "FILE", description = "a REQUEST_REPLY.queue file")
    private Path input;

    @Option(
            names = "--write-queue",
            paramLabel = "FILE",
            description = "write the accepted records to this file, padded with zeros")
    private Optional<Path> output = Optional.empty();

    @Mixin
    private Conversion run;

    @Override
    public Integer call() {
        ByteString file = run.read(input);
        LegacyImport read = LegacyImport.of(file);
        run.summarize("records", read.records());
        run.summarize(
                "distinctIds",
                read.applied().stream().map(LegacyMessage::id).distinct().count());
        run.summarize("accepted", read.applied().size());
        run.summarize("duplicates", read.duplicates().size());
        run.summarize("malformed", read.malformed().size());
        run.summarize("refused", read.records() - read.applied().size());
        run.summarize("replies", read.replies());
        run.summarize("garbageTails", read.garbageTails());
        Table messages = run.table("messages", "kind", "id", "body");
        read.applied()
                .forEach(message ->
                        messages.add(message.kind().name(), message.id().toString(), message.body()));
        Table refusals = run.table("refusals", "count", "reason", "records");
        byReason(read).forEach((reason, records) -> refusals.add(records.size(), reason, records));
        run.write(output, () -> LegacyImport.clean(file));
        run.finish();
        boolean losesNothing =
                read.malformed().isEmpty() && read.duplicates().stream().allMatch(LegacyImport.Duplicate::sameContent);
        return losesNothing ? ExitCode.OK : ExitCode.FOUND_WRONG;
    }

    /** The numbers of the refused records, from 1. */
    private static Map<String, Collection<Integer>> byReason(LegacyImport read) {
        ImmutableListMultimap.Builder<String, Integer> records = ImmutableListMultimap.builder();
        for (LegacyImport.Duplicate again : read.duplicates()) {
            String reason = again.sameContent() ? "duplicate of " : "other content under the id of ";
            records.put(reason + again.name().kind() + "#" + again.name().id(), again.record() + 1);
        }
        read.malformed().forEach(malformed -> records.put(malformed.expected(), malformed.record() + 1));
        return records.build().asMap();
    }
}
