package org.kingcobra.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.kingcobra.cli.UsageException;
import org.kingcobra.planted.PlantedBug;
import org.kingcobra.planted.PlantedBugs;
import org.kingcobra.sim.scenario.Scenario;

/** The simulator sees every planted bug. */
class PlantedBugsTest {
    static final List<PlantedBug> BUGS = PlantedBugs.ALL;

    private static final String RENEW =
            "./kingcobra sim planted --no-shrink --renew bench/src/main/resources/planted/schedules.txt --bug ";
    private static final Pattern ROW =
            Pattern.compile("^\\| (?!bug )([a-z0-9-]+) \\| ([^|]*) \\|.*$", Pattern.MULTILINE);
    private static final int THREADS = Runtime.getRuntime().availableProcessors();

    @Test
    @Tag("full")
    void everyBugShowsInItsStoredScheduleWhichTheShippedClassesPass() throws UsageException {
        StoredSchedules stored = StoredSchedules.shipped();
        Set<String> hidden = new ConcurrentSkipListSet<>();
        ScheduleWorkers.run(THREADS, number -> number < BUGS.size(), number -> {
            PlantedBug bug = BUGS.get((int) number);
            if (stored.of(bug).filter(scenario -> shows(bug, scenario)).isEmpty()) {
                hidden.add(bug.name());
            }
        });
        assertTrue(hidden.isEmpty(), () -> "some bugs do not show; search again: " + RENEW + String.join(",", hidden));
    }

    private static boolean shows(PlantedBug bug, Scenario scenario) {
        try {
            return PlantedSearch.shows(PatchedClasses.with(bug), scenario);
        } catch (UsageException e) {
            throw new AssertionError(bug.name(), e);
        }
    }

    /** The search takes turns between drawn schedules and the stored faults, and never runs the stored seed. */
    @ParameterizedTest
    @FieldSource("BUGS")
    @Tag("nightly")
    void everyBugIsFoundAgainUnderOtherSeeds(PlantedBug bug) throws UsageException {
        Scenario stored = StoredSchedules.shipped().of(bug).orElseThrow();
        PlantedSearch search = new PlantedSearch(2, 20_000, THREADS, Optional.empty(), /* shrinks= */ false);
        assertTrue(
                search.renew(bug, stored.withSeed(stored.seed() + 1)).shownBy().isPresent(), bug.name());
    }

    @Test
    void thePageListsExactlyTheBugsThatExist() throws IOException {
        Map<String, String> listed = new TreeMap<>();
        ROW.matcher(Files.readString(Path.of("..", "docs/reference/planted-bugs.md")))
                .results()
                .forEach(row -> listed.put(row.group(1), row.group(2)));
        Map<String, String> planted = new TreeMap<>();
        BUGS.forEach(bug -> planted.put(bug.name(), bug.slip()));
        assertEquals(planted, listed);
    }
}
