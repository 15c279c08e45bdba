package org.kingcobra.cli.sim;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.kingcobra.cli.UsageException;
import org.kingcobra.planted.PlantedBug;
import org.kingcobra.planted.PlantedBugs;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.scenario.Scenario;

/** The simulator sees every planted bug. */
class PlantedBugsTest {
    static final List<PlantedBug> BUGS = PlantedBugs.ALL;

    private static final String RENEW =
            "./kingcobra sim planted --no-shrink --renew simulator/workloads/src/main/resources/planted/schedules.txt --bug ";
    private static final Path PAGE = Path.of("../..", "docs/reference/planted-bugs.md");
    private static final String TABLE_HEAD = "| bug | defect | in |\n|---|---|---|\n";
    private static final long SEED = Long.getLong("kingcobra.seed", 2);
    private static final int SCHEDULES_MAX = 20_000;
    private static final int THREADS = Runtime.getRuntime().availableProcessors();

    /** These bugs break different parts of the product, and their stored faults show them under many seeds. */
    private static final List<String> SAMPLE = List.of(
            "same-vote-counts-again",
            "silent-new-leader-waited-for",
            "log-never-deleted",
            "chunk-not-verified",
            "undo-keeps-the-counts",
            "first-boot-token-kept",
            "command-executed-again",
            "time-of-one-clock",
            "spare-approval-stays",
            "coin-moves-without-its-owner",
            "one-sensor-too-few-agrees",
            "vote-counted-twice");

    @Test
    @Tag("full")
    void twelveBugsOfDifferentKindsShowUnderTheirStoredFaults() throws UsageException {
        List<PlantedBug> bugs = new ArrayList<>();
        for (String name : SAMPLE) {
            bugs.add(PatchedClasses.bug(name));
        }
        assertAllShow(bugs);
    }

    @Test
    @Tag("nightly")
    void everyBugShowsUnderItsStoredFaults() throws UsageException {
        assertAllShow(BUGS);
        System.out.println("found " + BUGS.size());
    }

    /** Any change of timing can make a stored schedule stale. That is no fault while a search still finds the bug. */
    private static void assertAllShow(List<PlantedBug> bugs) throws UsageException {
        StoredSchedules stored = StoredSchedules.shipped();
        Queue<PlantedBug> stale = new ConcurrentLinkedQueue<>();
        ScheduleWorkers.run(THREADS, number -> number < bugs.size(), number -> {
            PlantedBug bug = bugs.get((int) number);
            Scenario scenario = stored.of(bug).orElseThrow();
            if (!shows(bug, scenario)) {
                assertEquals(
                        List.of(), Simulation.run(scenario).violations(), "The shipped classes fail in " + scenario);
                System.out.println("A stored schedule is stale. Renew it to save the search: " + RENEW + bug.name());
                stale.add(bug);
            }
        });
        assertAll(stale.stream()
                .map(bug -> () -> assertFound(bug, stored.of(bug).orElseThrow())));
    }

    private static void assertFound(PlantedBug bug, Scenario first) throws UsageException {
        PlantedSearch search = new PlantedSearch(SEED, SCHEDULES_MAX, THREADS, Optional.empty(), /* shrinks= */ false);
        assertTrue(search.renew(bug, first).shownBy().isPresent(), "The simulator no longer finds " + bug.name());
    }

    private static boolean shows(PlantedBug bug, Scenario scenario) {
        try {
            return PlantedSearch.shows(PatchedClasses.with(bug), scenario);
        } catch (UsageException e) {
            throw new AssertionError(bug.name(), e);
        }
    }

    /** The search takes turns between random schedules and the stored faults, and never runs the stored seed. */
    @ParameterizedTest
    @FieldSource("BUGS")
    @Tag("release")
    void everyBugIsFoundAgainUnderOtherSeeds(PlantedBug bug) throws UsageException {
        Scenario stored = StoredSchedules.shipped().of(bug).orElseThrow();

        assertFound(bug, stored.withSeed(stored.seed() + 1));
    }

    @Test
    void everyBugHasAStoredSchedule() throws UsageException {
        StoredSchedules stored = StoredSchedules.shipped();

        BUGS.forEach(bug -> assertTrue(stored.of(bug).isPresent(), "A schedule is missing. Run " + RENEW + bug.name()));
    }

    @Test
    void thePageEndsWithTheTableOfAllBugs() throws IOException {
        String old = Files.readString(PAGE);
        String page = old.substring(0, old.indexOf(TABLE_HEAD))
                + BUGS.stream().map(PlantedBugsTest::row).collect(joining("", TABLE_HEAD, ""));
        if (Boolean.getBoolean("kingcobra.renew")) {
            Files.writeString(PAGE, page);
        }
        assertEquals(page, Files.readString(PAGE), PAGE + " is out of date. Run .ci/renew.");
    }

    private static String row(PlantedBug bug) {
        String classes = bug.edits().stream()
                .map(edit -> "`" + edit.type().substring(edit.type().lastIndexOf('.') + 1) + "`")
                .distinct()
                .collect(joining(", "));
        String size = bug.replicas() == 4 ? "" : ", with " + bug.replicas() + " replicas";
        return "| " + bug.name() + " | " + bug.slip() + " | " + classes + size + " |\n";
    }
}
