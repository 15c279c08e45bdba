package org.kingcobra.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.kingcobra.upgrade.FixtureSet.assertContains;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.testing.FileTrees;

/**
 * Opens each part of an archive of fixtures with a later release. What ends on a checkpoint must open directly. A log tail must
 * be refused untouched, and must open after one step of the release that wrote it.
 *
 * @param number the release that has written the archive
 * @param writer that release. The checks of direct opening do not ask for it
 * @param reader the release under test
 */
record FixtureChecks(int number, Path archive, Callable<ReleaseJvm> writer, ReleaseJvm reader, Path temporary) {
    private static final String MAKE_CAROL_A_CUSTOMER =
            "cedar authority call clients.AssignRole {\"client\":\"carol\",\"role\":\"CUSTOMER\"}";

    /** Each check gets its own copy of the files. */
    Stream<DynamicTest> all() {
        return Stream.of(
                check(
                        "a cleanly stopped embedded group opens",
                        set -> set.assertEmbeddedAnswers(reader, "embedded-clean")),
                check("a killed embedded group opens after a clean stop", this::killedEmbeddedGroup),
                check("a rehearsal passes, and changes no file", this::rehearsal),
                check("a halted group continues", this::haltedGroup),
                check("a stopped group opens after its switch", this::stoppedGroup),
                check("a backup is recovered", this::backup));
    }

    private DynamicTest check(String name, ThrowingConsumer<FixtureSet> check) {
        return DynamicTest.dynamicTest(
                name,
                () -> check.accept(FixtureSet.unpack(number, archive, Files.createTempDirectory(temporary, "set"))));
    }

    /** A patch release has the number of its predecessor, and needs no switch. */
    private boolean isSwitch() {
        return reader.number > number;
    }

    private void killedEmbeddedGroup(FixtureSet set) throws Exception {
        if (isSwitch()) {
            List<Object> start = set.application("check", "embedded-killed");
            set.assertRefused(() -> reader.run(start));
            writer.call().succeed(set.application("stop", "embedded-killed"));
        }
        set.assertEmbeddedAnswers(reader, "embedded-killed");
    }

    /** The stopped replica and the backup of release 1 have a tail. */
    private void rehearsal(FixtureSet set) throws IOException {
        Map<Path, Digest> before = FileTrees.contents(set.folder());
        String config = "--config=" + set.resolve("group/acme/group.yaml");
        for (String part : List.of("group.backup", "group/cedar/replica-2", "halted/acme/replica-0")) {
            assertContains(
                    "Nothing would stop a replica",
                    reader.succeed("rehearse-upgrade", "--from", set.resolve(part), config, set.service()));
        }
        CommandRun without = reader.run("rehearse-upgrade", "--from", set.resolve("group.backup"), config);
        assertEquals(ExitCode.FOUND_WRONG, without.status(), without::toString);
        assertContains("of the service shop", without.out());
        assertEquals(before, FileTrees.contents(set.folder()));
    }

    /** Its service is compiled again, to other instructions. */
    private void haltedGroup(FixtureSet set) throws IOException {
        assumeTrue(isSwitch(), "the group has halted for a later release");
        try (PartyGroup group = new PartyGroup(set.resolve("halted"), set.recompiledService()).onFreePorts()) {
            Path data = group.folder("acme").resolve("replica-0");
            CommandRun rehearsal =
                    reader.run("recover", "--rehearse", "--from", data, group.config("acme"), set.service());
            assertEquals(ExitCode.OK, rehearsal.status(), rehearsal::toString);
            assertFalse(rehearsal.toString().contains("Clients may have been told"), rehearsal::toString);
            group.start(reader);
            set.assertAnswers(reader, group);
            set.assertContinues(reader, group);
            assertConvictionStays(set, group);
        }
        assertAuditCrossesTheSwitch(set);
    }

    /** The history now has batches of both releases. Hashes prove all of it, but no release can replay all of it. */
    private void assertAuditCrossesTheSwitch(FixtureSet set) {
        List<Object> history =
                List.of("history", set.history("halted"), "--config", set.resolve("halted/acme/group.yaml"));
        assertContains("VALID: the group has certified batches 1 to", reader.succeed(history));
        assertContains("CONFIRMED", reader.succeed(history, "--receipt", set.resolve("late.cbor")));
        CommandRun replay = reader.run(history, set.service());
        assertEquals(ExitCode.UNPROVEN, replay.status(), replay::toString);
    }

    /** The released command line and library are the clients here. */
    private void stoppedGroup(FixtureSet set) throws Exception {
        try (PartyGroup group = set.group("group")) {
            if (isSwitch()) {
                // The first was stopped with SIGTERM, and the second was killed.
                for (String party : List.of("acme", "cedar")) {
                    set.assertRefused(() -> reader.run(group.replicaCommand(party)));
                }
                group.start(writer.call());
                CommandRun backup = reader.run("backup", group.config("acme"), "--out", set.resolve("before.backup"));
                assertEquals(ExitCode.OK, backup.status(), backup::toString);
                assertEquals(number == 1, backup.err().contains("does not end on a checkpoint"), backup::toString);
                var _ = writer.call().succeed(group.client(MAKE_CAROL_A_CUSTOMER));
                group.halt(reader, reader.number);
            }
            group.start(reader);
            set.assertAnswers(reader, group);
            set.assertAnswers(writer.call(), group);
            set.assertContinues(writer.call(), group);
            FixtureSet.assertNobodyIsConvicted(writer.call(), group.config("acme"));
            assertLibraryIsServed(
                    writer.call(), group.folder("acme"), group.folder("bolt"), set.resolve("library.cbor"));
            if (isSwitch()) {
                assertCustomerGoesOn(writer.call(), group);
            }
        }
    }

    /** The ledger still serves her. The shop has never opened its commands to customers. */
    private static void assertCustomerGoesOn(ReleaseJvm commandLine, PartyGroup group) {
        assertContains("sent=1", commandLine.succeed(group.client("cedar carol-2 send 1 bob")));
        assertContains(
                "NOT_A_READER",
                commandLine.run(group.client("cedar carol-2 call StartTicking")).toString());
    }

    /** The folders hold a group file and the key of alice or bob. The release must also verify the receipt that it gets. */
    static void assertLibraryIsServed(ReleaseJvm release, Path alice, Path bob, Path receipt) {
        Path config = alice.resolve("group.yaml");
        assertEquals(
                List.of("repeated true", "received 5", "refused", "gained 12"),
                release.succeed(ReleaseJvm.program(LibraryClient.class), config, bob.resolve("group.yaml"), receipt)
                        .lines()
                        .toList());
        assertContains("alice paid bob 5", release.succeed("verify", receipt, "--config", config));
    }

    /** Only the backups of release 1 have a tail. */
    private void backup(FixtureSet set) throws Exception {
        Path backup = set.resolve("group.backup");
        PartyGroup lost = set.group("group");
        boolean hasTail = number == 1 && isSwitch();
        if (hasTail) {
            set.assertRefused(
                    () -> reader.run("recover", "--rehearse", "--from", backup, lost.config("acme"), set.service()));
            PartyGroup refused = lost.prepareRecovery(reader, set.resolve("refused"));
            set.assertRefused(() -> reader.run(lost.recoverCommand("acme", backup, refused)));
        }
        try (PartyGroup group = lost.recover(hasTail ? writer.call() : reader, backup, set.resolve("recovered"))) {
            if (hasTail) {
                group.start(writer.call());
                group.halt(reader, reader.number);
            }
            group.start(reader);
            set.assertAnswers(reader, group);
            set.assertContinues(reader, group);
            assertConvictionStays(set, group);
        }
    }

    /** No other replica may be convicted. */
    private void assertConvictionStays(FixtureSet set, PartyGroup group) {
        if (set.hasMessagingAndConviction()) {
            set.assertConvictionIsProven(reader, group, set.resolve("exported"));
        } else {
            FixtureSet.assertNobodyIsConvicted(reader, group.config("acme"));
        }
    }
}
