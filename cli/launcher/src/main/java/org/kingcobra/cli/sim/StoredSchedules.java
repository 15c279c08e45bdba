package org.kingcobra.cli.sim;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.io.Resources;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.UsageException;
import org.kingcobra.planted.PlantedBug;
import org.kingcobra.planted.PlantedBugs;
import org.kingcobra.sim.scenario.Scenario;

/** For each planted bug, a schedule that shows it. Its text has one line for each bug: the name and a replay string. */
final class StoredSchedules {
    private final SortedMap<String, Scenario> byBug = new TreeMap<>();

    private StoredSchedules(String text) {
        for (String line : text.lines().filter(line -> !line.isBlank()).toList()) {
            List<String> words = Splitter.on(' ').splitToList(line);
            UsageException.check(
                    words.size() == 2,
                    "invalid line of schedules: expected a bug's name and a replay string, got " + SafeText.of(line));
            byBug.put(words.get(0), ReplayString.parse(words.get(1)));
        }
    }

    /** The schedules in this module's jar. */
    static StoredSchedules shipped() {
        try {
            return new StoredSchedules(
                    Resources.toString(Resources.getResource(PlantedBug.class, "/planted/schedules.txt"), UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The schedules in a file; none if it does not exist yet. */
    static StoredSchedules in(Path file) {
        try {
            return new StoredSchedules(Files.exists(file) ? Files.readString(file) : "");
        } catch (IOException e) {
            throw new UsageException("cannot read " + SafeText.of(file.toString()) + ": " + e);
        }
    }

    Optional<Scenario> of(PlantedBug bug) {
        return Optional.ofNullable(byBug.get(bug.name()));
    }

    void put(PlantedBug bug, Scenario scenario) {
        byBug.put(bug.name(), scenario);
    }

    /** The text, without the bugs that no longer exist. */
    @Override
    public String toString() {
        return PlantedBugs.ALL.stream()
                .flatMap(bug -> of(bug).map(scenario -> bug.name() + " " + scenario + "\n").stream())
                .sorted()
                .collect(Collectors.joining());
    }
}
