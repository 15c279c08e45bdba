package org.kingcobra.cli.sim;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.OutputFile;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.sim.PlantedSearch.Outcome;
import org.kingcobra.planted.PlantedBug;
import org.kingcobra.planted.PlantedBugs;
import org.kingcobra.sim.scenario.Scenario;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "planted",
        description = "Checks that the simulator finds known bugs (mutation testing). It plants one bug at a time in a"
                + " copy of KingCobra's code, and runs random schedules until one exposes the bug.",
        footer = {
            "",
            "Prints one line per bug: whether it was found, its name, the number of schedules run,%nthe"
                    + " seconds taken, and the number of faults left after shrinking.",
            "",
            "Exit status: 0 if every bug was found, 1 if one was not, 2 for invalid usage or without a"
                    + " Java compiler."
        })
final class SimPlantedCommand extends Subcommand {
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
            description = "run only this workload (default: varies from schedule to schedule)")
    private @Nullable String workload;

    @Option(
            names = "--renew",
            paramLabel = "FILE",
            description = "store a failing schedule for each bug in this file, and search again only if the stored"
                    + " schedule no longer exposes its bug")
    private @Nullable Path renewed;

    @Option(
            names = "--no-shrink",
            description = "do not reduce failing schedules to fewer faults; shrinking one can take many minutes")
    private boolean noShrink;

    @Override
    public Integer call() {
        UsageException.checkAtLeast("--schedules", schedules, 1);
        PlantedSearch search = new PlantedSearch(
                seed, schedules, ScheduleOptions.threads(threads), ScheduleOptions.workload(workload), !noShrink);
        List<PlantedBug> bugs = bugs();
        if (renewed != null) {
            OutputFile.check(renewed);
        }
        List<Integer> faults = new ArrayList<>();
        for (PlantedBug bug : bugs) {
            Outcome outcome = renewed == null ? search.find(bug) : renew(search, bug, renewed);
            outcome.shownBy().ifPresent(found -> faults.add(faults(found)));
            show(line(outcome));
        }
        Collections.sort(faults);
        out().print("found " + faults.size() + " of " + bugs.size()
                + (noShrink ? ", median plan " : ", median shrunk plan ")
                + (faults.isEmpty() ? 0 : faults.get((faults.size() - 1) / 2)) + " faults\n");
        return faults.size() == bugs.size() ? ExitCode.OK : ExitCode.FOUND_WRONG;
    }

    /** The file is written after each bug, so an interrupted search keeps its results. */
    private static Outcome renew(PlantedSearch search, PlantedBug bug, Path file) {
        Optional<Scenario> old = StoredSchedules.in(file).of(bug);
        Outcome outcome = old.isPresent() ? search.renew(bug, old.get()) : search.find(bug);
        StoredSchedules stored = StoredSchedules.in(file);
        outcome.shownBy().ifPresent(found -> stored.put(bug, found));
        OutputFile.write(file, stored.toString());
        return outcome;
    }

    private static int faults(Scenario scenario) {
        return scenario.plan().faults().size();
    }

    private List<PlantedBug> bugs() {
        names.forEach(PatchedClasses::bug);
        return PlantedBugs.ALL.stream()
                .filter(bug -> names.isEmpty() || names.contains(bug.name()))
                .toList();
    }

    private static String line(Outcome outcome) {
        return String.format(
                Locale.ROOT,
                "%s %s %d %.1f %d",
                outcome.shownBy().isPresent() ? "FOUND" : "MISSED",
                outcome.bug().name(),
                outcome.schedules(),
                outcome.seconds(),
                outcome.shownBy().map(SimPlantedCommand::faults).orElse(0));
    }
}
