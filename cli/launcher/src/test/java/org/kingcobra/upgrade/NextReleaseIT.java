package org.kingcobra.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.kingcobra.upgrade.FixtureSet.assertContains;
import static org.kingcobra.upgrade.NextRelease.REFUSED_REFERENCE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.testing.FreeAddresses;

/** A group of this build moves to a {@link NextRelease} with other rules, costs, state and messages. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NextReleaseIT {
    private final ReleaseJvm next;
    private final ReleaseJvm current;
    private final List<ReleaseJvm.Running> replicas = new ArrayList<>();

    NextReleaseIT(@TempDir Path folder) throws IOException {
        next = NextRelease.build(folder);
        current = ReleaseJvm.ofThisBuild();
    }

    @AfterEach
    void stopTheReplicas() {
        PartyGroup.stop(replicas);
    }

    @AfterAll
    void killAll() {
        next.close();
        current.close();
    }

    @TestFactory
    Stream<DynamicTest> everyPartOfTheFixturesOfThisBuildOpens(@TempDir Path folder) {
        return Files.exists(FixtureSet.UNRELEASED)
                ? new FixtureChecks(current.number, FixtureSet.UNRELEASED, () -> current, next, folder).all()
                : Stream.empty();
    }

    @Test
    void aRollingRestartConvictsNobodyAndASwitchKeepsTheMoney(@TempDir Path folder) {
        String config = found(folder, 4);
        assertARollingRestartConvictsNobody(config);

        PartyGroup.awaitHalt(next.start("govern", config, "set", "release=" + next.number), replicas);
        start(next, config, 4);
        assertEquals(60, balanceOfBob(next, config));

        assertTheNextLedgerServesThisBuildsClient(config, 60);
        FixtureChecks.assertLibraryIsServed(current, folder, folder, folder.resolve("receipt.cbor"));
        FixtureSet.assertNobodyIsConvicted(next, config);
    }

    /** The next release would answer the payment differently, so it must refuse to start. */
    private void assertARollingRestartConvictsNobody(String config) {
        replicas.remove(0).stop();
        CommandRun refused = next.run("replica", config, "--id=0");
        assertNotEquals(ExitCode.OK, refused.status(), refused::toString);
        assertContains("release " + current.number, refused.err());

        assertContains("sent=30", current.succeed(payment(config, REFUSED_REFERENCE)));
        replicas.add(current.start("replica", config, "--id=0"));
        PartyGroup.awaitReady(current, config, replicas);
        FixtureSet.assertNobodyIsConvicted(current, config);
    }

    @Test
    void aCleanlyStoppedEmbeddedGroupOpensAndRecovers(@TempDir Path folder) {
        List<Object> program = ReleaseJvm.program(EmbeddedLedger.class);
        Path data = folder.resolve("data");
        assertEquals("30", current.succeed(program, data, REFUSED_REFERENCE).strip());

        assertEquals(
                "60",
                next.succeed(program, folder.resolve("recovered"), "rent", data).strip());
        assertEquals("60", next.succeed(program, data, "rent").strip());
    }

    @Test
    @Tag("nightly")
    void anOnlineBackupKeepsAPaymentThatTheNextReleaseWouldRefuse(@TempDir Path folder) throws IOException {
        Path old = folder.resolve("old");
        Path recovered = folder.resolve("recovered");
        Path backup = folder.resolve("backup");
        String oldConfig = found(old, 1);
        current.succeed("backup", oldConfig, "--out", backup);
        PartyGroup.stop(replicas);

        next.succeed("recover", oldConfig, "--from", backup, "--dir", recovered);
        for (String key : List.of("authority.p12", "alice.p12", "bob.p12")) {
            Files.copy(old.resolve(key), recovered.resolve(key));
        }
        String config = "--config=" + recovered.resolve("group.yaml");
        start(next, config, 1);

        assertEquals(30, balanceOfBob(next, config));
        assertTheNextLedgerServesThisBuildsClient(config, 30);
    }

    /** Starts a group of this build, in which alice has paid bob 30 in a way that the next release refuses. */
    private String found(Path folder, int size) {
        String config = "--config=" + folder.resolve("group.yaml");
        current.succeed("init", "--dir", folder, "--hosts", FreeAddresses.hosts(size), "--heap-mb=512");
        start(current, config, size);
        current.succeed("govern", config, "permit", "alice", "bob");
        current.succeed("client", config, "--as=authority", "mint", 200, "alice");
        current.succeed(payment(config, REFUSED_REFERENCE));
        return config;
    }

    private void start(ReleaseJvm release, String config, int size) {
        for (int id = 0; id < size; id++) {
            replicas.add(release.start("replica", config, "--id=" + id));
        }
        PartyGroup.awaitReady(release, config, replicas);
    }

    private void assertTheNextLedgerServesThisBuildsClient(String config, long balance) {
        CommandRun refused = current.run(payment(config, REFUSED_REFERENCE));
        assertContains("AMOUNT_NOT_POSITIVE", refused.out() + refused.err());
        assertContains("sent=30", current.succeed(payment(config, "rent")));
        assertEquals(balance + 30, balanceOfBob(current, config));
    }

    private static List<Object> payment(String config, String reference) {
        return List.of("client", config, "--as=alice", "send", 30, "bob", reference);
    }

    private static long balanceOfBob(ReleaseJvm release, String config) {
        return Long.parseLong(
                release.succeed("client", config, "--as=bob", "balance").strip());
    }
}
