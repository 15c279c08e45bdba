package org.kingcobra.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.kingcobra.upgrade.FixtureSet.assertContains;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.kingcobra.testing.FreeAddresses;
import org.kingcobra.testing.PublishedRelease;

/** This build opens the files of each published release, and serves its clients. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PublishedReleasesIT {
    private final ReleaseJvm current = ReleaseJvm.ofThisBuild();
    private final Map<PublishedRelease, ReleaseJvm> published = new HashMap<>();

    PublishedReleasesIT() throws IOException {}

    @AfterAll
    void killAll() {
        current.close();
        published.values().forEach(ReleaseJvm::close);
    }

    private ReleaseJvm jvmOf(PublishedRelease release) throws IOException {
        assumeTrue(PublishedRelease.built().contains(release), "the remaining steps need the build of " + release);
        if (!published.containsKey(release)) {
            published.put(
                    release,
                    ReleaseJvm.onJavaOfFixtures(release, Files.createTempDirectory(Path.of("target"), "classes")));
        }
        return published.get(release);
    }

    /** Without a release's build, its checkpoints must still open, and its log tails must still be refused untouched. */
    @TestFactory
    @Tag("scaled")
    Stream<DynamicContainer> everyPartOfTheFixturesOpens(@TempDir Path folder) throws IOException {
        return PublishedRelease.all().stream()
                .map(release -> DynamicContainer.dynamicContainer(
                        release.version(),
                        new FixtureChecks(
                                        release.number(),
                                        FixtureSet.archiveOf(release),
                                        () -> jvmOf(release),
                                        current,
                                        folder)
                                .all()));
    }

    @ParameterizedTest
    @MethodSource("org.kingcobra.testing.PublishedRelease#built")
    @Tag("scaled")
    void aHistoryHasTheHashThatItsOwnReleaseComputes(PublishedRelease release, @TempDir Path folder)
            throws IOException {
        FixtureSet set = FixtureSet.unpack(release, folder);
        List<Object> history =
                List.of("history", set.history("halted"), "--config", set.resolve("halted/acme/group.yaml"));
        String head = "(?s).*chain head ([0-9a-f]{64}).*";

        assertEquals(
                jvmOf(release).succeed(history).replaceAll(head, "$1"),
                current.succeed(history).replaceAll(head, "$1"));
    }

    @ParameterizedTest
    @MethodSource("org.kingcobra.testing.PublishedRelease#built")
    @Tag("scaled")
    void leasesRetriesAndPositionsGoOnAfterTheSwitch(PublishedRelease release, @TempDir Path parent)
            throws IOException {
        assumeTrue(release.number() > 1, "MarketOfReleaseOneIT has the queues of release 1");
        List<Object> program = ReleaseJvm.program(EmbeddedConsumers.class);
        Path folder = parent.resolve("group");
        var _ = jvmOf(release).succeed(program, folder, "open");
        assertEquals(
                List.of("not held []", "items [b2, c2, d1]", "messages bcd", "depth 0"),
                current.succeed(program, folder, "continue").lines().toList());
    }

    /** The fixtures have an offer, a closed trade and the open case 2. The released command line does all the trading. */
    @ParameterizedTest
    @MethodSource("org.kingcobra.testing.PublishedRelease#built")
    @Tag("scaled")
    void tradesInEachStateGoOnAfterTheSwitch(PublishedRelease release, @TempDir Path folder) throws IOException {
        assumeTrue(current.number > release.number(), "a patch release needs no switch");
        ReleaseJvm old = jvmOf(release);
        try (PartyGroup group = FixtureSet.unpack(release, folder).group("group")) {
            UnaryOperator<String> run = line -> old.succeed(group.client(line)).strip();
            UnaryOperator<String> order =
                    text -> run.apply("acme alice request 1 40 " + text).replaceAll("request=|\\s.*", "");
            group.start(old);
            String delivered = order.apply("noon");
            String open = order.apply("night");
            var _ = run.apply("bolt bob reply " + delivered + " Mittag");
            group.halt(current, current.number);
            group.start(current);

            assertContains("text=\"Mittag\"", run.apply("acme alice show " + delivered));
            assertContains("text=\"night\"", run.apply("bolt bob show " + open));
            assertContains(
                    "GOODS_TOO_LARGE",
                    current.run(group.client("bolt bob reply " + open + " " + "x".repeat(4_097)))
                            .err());
            long balance = Long.parseLong(run.apply("bolt bob balance"));
            var _ = run.apply("bolt bob reply " + open + " Nacht");
            var _ = run.apply("acme alice accept " + open);
            var _ = run.apply("acme alice accept " + delivered);
            // Bob gets both prices, and the warranty of twice the price that he has locked before the switch.
            long price = release.number() == 1 ? 11 : 15;
            assertEquals(balance + 4 * price, Long.parseLong(run.apply("bolt bob balance")));
            var _ = run.apply("bolt bob concede 2");
            assertContains("outcome=CONCEDED", run.apply("acme alice verdicts 2"));
            assertContains("text=\"dawn\"", run.apply("bolt bob show " + order.apply("dawn")));
        }
    }

    @ParameterizedTest
    @MethodSource("org.kingcobra.testing.PublishedRelease#built")
    @Tag("scaled")
    void aNewGroupServesTheReleasedClients(PublishedRelease release, @TempDir Path folder) throws IOException {
        ReleaseJvm old = jvmOf(release);
        String config = "--config=" + folder.resolve("group.yaml");
        current.succeed("init", "--dir", folder, "--hosts", FreeAddresses.hosts(1), "--heap-mb=512");
        List<ReleaseJvm.Running> replicas = new ArrayList<>(List.of(current.start("replica", config, "--id=0")));
        try {
            PartyGroup.awaitReady(old, config, replicas);
            old.succeed("govern", config, "permit", "alice", "bob");
            old.succeed("client", config, "--as=authority", "mint", 100, "alice");
            assertContains("sent=30", old.succeed("client", config, "--as=alice", "send", 30, "bob"));
            FixtureChecks.assertLibraryIsServed(old, folder, folder, folder.resolve("receipt.cbor"));

            assertEquals(
                    "42",
                    current.succeed("client", config, "--as=bob", "balance").strip());
        } finally {
            PartyGroup.stop(replicas);
        }
    }
}
