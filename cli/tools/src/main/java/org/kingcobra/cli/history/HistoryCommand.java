package org.kingcobra.cli.history;

import com.google.common.primitives.Booleans;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.Execution;
import org.kingcobra.bft.internal.history.HistoryException;
import org.kingcobra.bft.internal.history.HistoryReplay;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.ProgressPrinter;
import org.kingcobra.cli.ServiceOptions;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.group.GroupFileOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "history",
        description = "Checks a group's whole history offline, executes it again, and lists its commands.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
@SuppressWarnings("NullAway.Init") // picocli sets the fields before the call
public final class HistoryCommand implements Callable<Integer> {
    private static final int BAR_STEPS = 1_000;

    @Spec
    private CommandSpec spec;

    @Parameters(
            paramLabel = "FOLDER",
            arity = "1..*",
            description = "the --history folder of a replica, or a copy. Several folders complete each other")
    private List<Path> folders = new ArrayList<>();

    @Option(
            names = "--config",
            paramLabel = "FILE",
            defaultValue = "${env:KINGCOBRA_CONFIG:-group/group.yaml}",
            description = "the newest group.yaml that you trust (default: KINGCOBRA_CONFIG, or group/group.yaml)")
    private Path configFile;

    @Mixin
    private ServiceOptions services;

    @Mixin
    private CallFilter filter;

    @Option(
            names = "--to-batch",
            paramLabel = "N",
            description = "stop after this batch, and fail if the history does not reach it")
    private long lastBatch = HistoryReplay.TO_THE_END;

    @Option(
            names = "--tables",
            paramLabel = "FOLDER",
            description = "write commands, events and maps as Parquet files into this new folder, instead of the list")
    private Optional<Path> tablesFolder = Optional.empty();

    @Option(
            names = "--receipt",
            paramLabel = "FILE",
            description = "confirm a receipt, also one of retired keys or of a group before a recovery")
    private Optional<Path> receiptFile = Optional.empty();

    @Option(names = "--json", description = "print one JSON object for each command, and one for the verdict")
    private boolean json;

    private enum Finding {
        VALID(ExitCode.OK),
        CONFIRMED(ExitCode.OK),
        UNPROVEN(ExitCode.UNPROVEN),
        REFUSED(ExitCode.FOUND_WRONG);

        private final int exitCode;

        Finding(int exitCode) {
            this.exitCode = exitCode;
        }
    }

    @Override
    public Integer call() throws UsageException {
        checkOptions();
        GroupConfig config = GroupFileOptions.checked(() -> GroupConfig.load(configFile));
        List<Mount> mounts = services.mounts(config.services(), config.genesis());
        Predicate<AuditedCall> wanted = filter.of(config);
        try (HistoryTables tables = tablesFolder.isPresent() ? new HistoryTables(tablesFolder.get(), mounts) : null) {
            if (receiptFile.isPresent()) {
                return confirm(ReceiptClaim.read(receiptFile.get(), config), config, mounts);
            }
            Listing listing = new Listing(mounts, wanted, Optional.ofNullable(tables), Optional.empty());
            HistoryReplay.Result result = HistoryReplay.run(folders, config, mounts, lastBatch, listing);
            List<String> notes = new ArrayList<>(result.notes());
            if (listing.matches == 0 && !filter.isEmpty()) {
                notes.add("No command matches the filters: check the spelling of their names.");
            }
            if (tables != null) {
                notes.add(
                        result.shortfall().isEmpty()
                                ? tables.finish(result.executor())
                                : "No tables were written: add --to-batch "
                                        + result.executor().sequence() + " for the proven part.");
            }
            notes.add("The group may have later batches: compare the last one with kingcobra status.");
            return report(
                    result.shortfall().isEmpty() ? Finding.VALID : Finding.UNPROVEN,
                    result.shortfall().orElse("executed " + listing.commands + " commands again, from the founding on"),
                    Optional.of(result),
                    notes);
        } catch (HistoryException e) {
            return report(Finding.REFUSED, String.valueOf(e.getMessage()), Optional.empty(), List.of());
        } catch (IOException | UncheckedIOException e) {
            throw new UsageException(
                    SafeText.line("cannot read or write a file (" + e + "): check its path, and the free space"));
        }
    }

    private void checkOptions() throws UsageException {
        for (Path folder : folders) {
            if (!Files.isDirectory(folder)) {
                throw new UsageException(
                        SafeText.line(folder + " is no folder: name the one that a replica got with --history"));
            }
        }
        if (lastBatch < 0) {
            throw new UsageException("invalid --to-batch: expected a number from 0");
        } else if (tablesFolder.filter(Files::exists).isPresent()) {
            throw new UsageException(SafeText.line(tablesFolder.get() + " exists: name a new folder with --tables"));
        } else if (Booleans.countTrue(tablesFolder.isPresent(), receiptFile.isPresent(), !filter.isEmpty()) > 1) {
            throw new UsageException("--tables, --receipt and the filters exclude each other: give one of them");
        }
    }

    private int confirm(Decoded<ReceiptClaim> read, GroupConfig config, List<Mount> mounts) throws IOException {
        Optional<ReceiptClaim> claim = read.toOptional();
        if (claim.isEmpty()) {
            return report(
                    Finding.REFUSED,
                    "the receipt is invalid, because " + read.match(valid -> "", reason -> reason),
                    Optional.empty(),
                    List.of());
        }
        long batch = claim.get().entry().sequence();
        Listing listing = new Listing(mounts, claim.get()::isAbout, Optional.empty(), claim);
        HistoryReplay.Result result = HistoryReplay.run(folders, config, mounts, lastBatch, listing);
        if (listing.isConfirmed) {
            return report(
                    Finding.CONFIRMED,
                    "batch " + batch + " holds the receipt's request and answer",
                    Optional.of(result),
                    result.notes());
        } else if (batch > result.executor().sequence()) {
            return report(
                    Finding.UNPROVEN,
                    "the receipt names batch " + batch + ", but "
                            + result.shortfall().orElse("the history ends earlier: add a newer history folder"),
                    Optional.of(result),
                    result.notes());
        }
        return report(
                Finding.REFUSED,
                "the history has no such request and answer in batch " + batch
                        + ", so the receipt is forged, or a recovery has dropped its batch",
                Optional.of(result),
                result.notes());
    }

    private int report(Finding finding, String reason, Optional<HistoryReplay.Result> result, List<String> notes) {
        PrintWriter out = spec.commandLine().getOut();
        Optional<BatchExecutor> end = result.map(HistoryReplay.Result::executor);
        if (json) {
            out.print("{\"schema\":\"kingcobra.history\",\"version\":1,\"verdict\":\"" + finding + "\",\"reason\":"
                    + CallDecoder.quoted(reason)
                    + end.map(state -> ",\"lastBatch\":" + state.sequence() + ",\"lastTime\":\""
                                    + AuditedCall.instant(state.agreedTimeMicros()) + "\",\"chainHead\":\""
                                    + state.chainHead() + "\"")
                            .orElse("")
                    + notes.stream().map(CallDecoder::quoted).collect(Collectors.joining(",", ",\"notes\":[", "]}\n")));
        } else {
            out.print(finding + ": " + SafeText.line(reason) + ".\n");
            end.ifPresent(state -> out.print("The history is proven up to batch " + state.sequence() + " of "
                    + CallDecoder.TIME.format(AuditedCall.instant(state.agreedTimeMicros())) + ", with the chain head "
                    + state.chainHead() + ".\n"));
            notes.forEach(note -> out.print(SafeText.line(note) + "\n"));
        }
        out.flush();
        return finding.exitCode;
    }

    /** Passes the wanted calls of each batch to the list or the tables. */
    private final class Listing implements HistoryReplay.Listener {
        private final PrintWriter out = spec.commandLine().getOut();
        private final ProgressPrinter bar =
                new ProgressPrinter(spec.commandLine().getErr());
        private final CallDecoder decoder;
        private final Predicate<AuditedCall> wanted;
        private final Optional<HistoryTables> tables;
        private final Optional<ReceiptClaim> claim;
        private long commands;
        private long matches;
        private boolean isConfirmed;

        Listing(
                List<Mount> mounts,
                Predicate<AuditedCall> wanted,
                Optional<HistoryTables> tables,
                Optional<ReceiptClaim> claim) {
            this.decoder = new CallDecoder(mounts);
            this.wanted = wanted;
            this.tables = tables;
            this.claim = claim;
        }

        @Override
        public void executed(Execution batch, List<HistoryReplay.Call> calls, long agreedTimeMicros) {
            isConfirmed |= claim.filter(receipt -> receipt.isIn(batch)).isPresent();
            long position = 0;
            for (AuditedCall call : AuditedCall.of(batch.sequence(), calls)) {
                commands += call.kind() == AuditedCall.Kind.CORE ? 0 : 1;
                if (wanted.test(call)) {
                    add(position, decoder.show(call));
                }
                position++;
            }
            tables.ifPresent(open -> open.addEvents(batch, agreedTimeMicros));
        }

        private void add(long position, CallDecoder.Shown shown) {
            if (tables.isPresent()) {
                tables.get().addCall(position, shown);
            } else if (filter.admitsType(shown.type())) {
                matches++;
                out.print((json ? shown.json() : shown.text()) + "\n");
            }
        }

        @Override
        public void progress(String unit, long done, long total) {
            if (done == total || done % (1 + total / BAR_STEPS) == 0) {
                out.flush(); // So the bar never lands within a line.
                bar.bar(unit, done, total);
            }
        }
    }
}
