package org.kingcobra.cli.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.internal.execution.governance.Platform;
import org.kingcobra.bft.internal.execution.governance.ReleaseState;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.Services;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.ExitCode;

/** {@code PublishedReleasesIT} rehearses the files of earlier releases. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RehearseUpgradeTest {
    public record Add() implements Command<Long> {}

    public record Mark() implements Command<Long> {}

    public static final class Counter {
        public Counter(Definition service) {
            ServiceCell<Long> count = service.cell("count", Long.class, 0L);
            service.command(Add.class, (_, _) -> count.update(old -> old + 1));
        }
    }

    public static final class CounterOfText {
        public CounterOfText(Definition service) {
            ServiceCell<String> count = service.cell("count", String.class, "");
            service.command(
                    Add.class, (_, _) -> (long) count.update(old -> old + 1).length());
        }
    }

    public static final class Marks {
        public Marks(Definition service) {
            service.command(Mark.class, (_, _) -> 1L);
        }
    }

    public static final class MarksByTheClock {
        public MarksByTheClock(Definition service) {
            service.command(Mark.class, (_, _) -> System.nanoTime());
        }
    }

    private Path data = Path.of("");

    @BeforeAll
    void runAGroup(@TempDir Path folder) throws IOException {
        data = folder.resolve("data");
        try (ReplicaGroup group = Replicas.embedded(
                1,
                GroupOptions.in(data),
                Services.mount("counter", Counter::new),
                Services.mount("marks", Marks::new))) {
            assertEquals(1, group.client(Identities.generate()).call(new Add()));
        }
    }

    /** A tilde stands for the start of this class's nested names. */
    private void expect(int status, String options, String... parts) {
        CommandRun run = CommandRun.of(Stream.concat(
                        Stream.of("rehearse-upgrade", "--from", data.toString()),
                        Splitter.on(' ')
                                .splitToStream(options.replace("~", getClass().getName() + "$")))
                .toArray(String[]::new));
        assertEquals(status, run.status(), run::toString);
        List.of(parts).forEach(part -> assertTrue((run.out() + run.err()).contains(part), run::toString));
    }

    @Test
    void theSameServicesPassWithAllOptionsOfAReplica() {
        expect(
                ExitCode.OK,
                "--service counter=~Counter --service marks=~Marks --id 2 --keys /keys --monitor localhost:1",
                "Nothing would stop a replica");
    }

    @Test
    void allObstaclesAreReportedAtOnce() {
        expect(
                ExitCode.FOUND_WRONG,
                "--service counter=~CounterOfText --service marks=~MarksByTheClock --service Gone --history-max-age 6m",
                "history age",
                "cannot load Gone",
                "nanoTime",
                "version 1 of the service counter",
                "obstacle 4:");
    }

    @Test
    void eachServiceThatIsLeftOutIsNamed() {
        expect(ExitCode.FOUND_WRONG, "--service Gone", "of the service counter", "of the service marks");
    }

    private static String obstacle(long last, long ordered, long java, Platform own) {
        return new ReleaseState(last, ordered, java).obstacleTo(own).orElse("");
    }

    @Test
    void aWrongReleaseOfJavaOrKingCobraIsAnObstacle() {
        Platform own = new Platform(3, 25);
        assertTrue(obstacle(2, 0, 27, own).contains("on Java 27"));
        assertTrue(obstacle(1, 0, 17, new Platform(3, 27)).contains("on Java 25"));
        assertTrue(obstacle(2, 4, 25, own).contains("has ordered release 4"));
        assertTrue(obstacle(2, 0, 25, new Platform(11, 25)).contains("release 10 first"));
        for (ReleaseState fit : List.of(
                new ReleaseState(1, 0, 17),
                new ReleaseState(1, 0, 26),
                new ReleaseState(2, 3, 25),
                new ReleaseState(2, 0, 0))) {
            assertEquals(Optional.empty(), fit.obstacleTo(own), fit::toString);
        }
    }
}
