package org.kingcobra.cli.sim;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.OutputFile;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.sim.PlantedSearch.Outcome;
import org.kingcobra.planted.PlantedBug;
import org.kingcobra.planted.PlantedBugs;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "planted",
        description = "Plants bugs in the product, one at a time, and searches for each with the schedules of sim run.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "A line for each bug: whether it was found, its name, the schedules and seconds, and the faults after shrinking.",
            "",
            "Exit status: 0 if every bug was found, 1 if one was not, 2 for wrong usage or without a Java compiler."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before the call
final class SimPlantedCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(
            names = "--seed",
            paramLabel = "S",
            defaultValue = "1",
            description = "the random seed of the schedules (default: 1)")
    private long seed;

    @Option(
            names = "--schedules",
            paramLabel = "N",
            defaultValue = "20000",
            description = "the maximum number of schedules for one bug (default: 20,000)")
    private int schedules;

    @Option(
            names = "--threads",
            paramLabel = "T",
            description = "the number of parallel runs (default: one for each processor)")
    private int threads = Runtime.getRuntime().availableProcessors();

    @Option(names = "--bug", paramLabel = "NAME", split = ",", description = "plant only these bugs")
    private List<String> names = List.of();

    @Option(
            names = "--workload",
            paramLabel = "NAME",
            description = "run only this workload (default: drawn for each schedule)")
    private @Nullable String workload;

    @Option(names = "--docs", paramLabel = "FILE", description = "also write the table as Markdown")
    private @Nullable Path docs;

    @Option(names = "--no-shrink", description = "do not shrink the schedules; shrinking one can take many minutes")
    private boolean noShrink;

    @Override
    public Integer call() throws UsageException {
        if (noShrink && docs != null) {
            throw new UsageException("the table of --docs lists shrunk schedules: remove --no-shrink");
        }
        PlantedSearch search = new PlantedSearch(
                seed,
                ScheduleOptions.positive("--schedules", schedules),
                ScheduleOptions.threads(threads),
                ScheduleOptions.workload(workload));
        List<PlantedBug> bugs = bugs();
        if (docs != null) {
            OutputFile.check(docs); // checked now, because the file is written hours later
        }
        PrintWriter out = spec.commandLine().getOut();
        List<Outcome> outcomes = new ArrayList<>();
        for (PlantedBug bug : bugs) {
            Outcome outcome = search.find(bug, !noShrink);
            outcomes.add(outcome);
            out.print(line(outcome) + "\n");
            out.flush();
        }
        long missed = outcomes.stream().filter(outcome -> !outcome.found()).count();
        out.print("found " + (outcomes.size() - missed) + " of " + outcomes.size()
                + (noShrink ? ", median plan " : ", median shrunk plan ") + PlantedTable.medianFaults(outcomes)
                + " faults\n");
        if (docs != null) {
            OutputFile.write(docs, PlantedTable.of(search, outcomes));
        }
        return missed == 0 ? ExitCode.OK : ExitCode.FOUND_WRONG;
    }

    private List<PlantedBug> bugs() throws UsageException {
        for (String name : names) {
            PatchedClasses.bug(name);
        }
        return PlantedBugs.ALL.stream()
                .filter(bug -> names.isEmpty() || names.contains(bug.name()))
                .toList();
    }

    private static String line(Outcome outcome) {
        return String.format(
                Locale.ROOT,
                "%s %s %d %.1f %d",
                outcome.found() ? "FOUND" : "MISSED",
                outcome.bug().name(),
                outcome.schedules(),
                outcome.seconds(),
                outcome.faults());
    }
}
