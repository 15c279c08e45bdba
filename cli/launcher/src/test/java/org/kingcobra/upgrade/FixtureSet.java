package org.kingcobra.upgrade;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Ascii;
import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.testing.FileTrees;
import org.kingcobra.testing.Programs;
import org.kingcobra.testing.PublishedRelease;

/**
 * An unpacked copy of the files that one release has written, and the checks of their recorded answers. The file
 * {@code README.txt} in each archive describes its parts.
 *
 * @param number the release that has written the files
 */
record FixtureSet(int number, Path folder) {
    private static final Pattern WORD = Pattern.compile("(?:[^\\s\"]|\"[^\"]*\")+");
    private static final Pattern BODY = Pattern.compile("\"body\":\"(\\w+)\"");

    /** The name that {@code convictions --proofs} gives to the first proof. */
    static final String PROOF = "conviction-1.cbor";

    /** The archive of this build, which exists from the preparation of its release until that is published. */
    static final Path UNRELEASED = Path.of("src/test/fixtures/fixtures-unreleased.tar.gz");

    static Path archiveOf(PublishedRelease release) {
        return Path.of("src/test/fixtures/fixtures-" + release.commit().substring(0, 9) + ".tar.gz");
    }

    static FixtureSet unpack(PublishedRelease release, Path into) throws IOException {
        return unpack(release.number(), archiveOf(release), into);
    }

    static FixtureSet unpack(int number, Path archive, Path into) throws IOException {
        Programs.run(0, new ProcessBuilder("tar", "-xzf", archive.toString(), "-C", into.toString()));
        return new FixtureSet(number, into.resolve("fixtures"));
    }

    Path resolve(String part) {
        return folder.resolve(part);
    }

    /** The options that load the user's service, as its release has compiled it. */
    List<String> service() {
        return servicesIn(resolve("app/app.jar"));
    }

    private List<String> servicesIn(Path classes) {
        return hasDesk()
                ? List.of("--service=Shop", "--service=Desk", "--class-path=" + classes)
                : List.of("--service=Shop", "--class-path=" + classes);
    }

    /** Release 3 has introduced what this service stores. */
    private boolean hasDesk() {
        return number >= 3;
    }

    /** The same source, as another compiler might translate it. */
    List<String> recompiledService() throws IOException {
        Path classes = Files.createDirectory(resolve("recompiled"));
        Programs.javac(resolve("app"), classes, "-XDstringConcat=inline");
        return servicesIn(classes);
    }

    PartyGroup group(String part) throws IOException {
        return new PartyGroup(resolve(part), service()).onFreePorts();
    }

    /** The history that the party acme has kept. */
    Path history(String part) {
        return resolve(part).resolve("acme/replica-0/history");
    }

    String seed() throws IOException {
        Matcher seed = Pattern.compile("(?m)^seed=(\\d+)$").matcher(Files.readString(resolve("README.txt")));
        assertTrue(seed.find(), "expected a seed in README.txt");
        return seed.group(1);
    }

    /** The words that run the user's application on an embedded group. */
    List<Object> application(String mode, String part) throws IOException {
        return List.of(ReleaseJvm.program(resolve("app/app.jar"), "Embedded"), mode, resolve(part), seed());
    }

    void assertEmbeddedAnswers(ReleaseJvm release, String part) throws IOException {
        assertEquals(Files.readString(resolve(part + ".txt")), release.succeed(application("check", part)));
    }

    /** The command must fail, say which release it needs and where the steps are, and change no file of the set. */
    void assertRefused(Supplier<CommandRun> command) throws IOException {
        Map<Path, Digest> before = FileTrees.contents(folder);
        CommandRun run = command.get();
        assertNotEquals(ExitCode.OK, run.status(), run::toString);
        assertContains("release " + number, run.err());
        assertContains("docs/how-to/upgrade-kingcobra.md", run.err());
        var difference = Maps.difference(before, FileTrees.contents(folder));
        assertTrue(difference.areEqual(), () -> difference + " after " + run);
    }

    /** Asks each question of answers.txt. A later release may add fields to a line, but must keep the recorded ones. */
    void assertAnswers(ReleaseJvm commandLine, PartyGroup group) throws IOException {
        List<String> entries = Splitter.onPattern("(?m)^\\? ")
                .omitEmptyStrings()
                .splitToList(Files.readString(resolve("answers.txt")));
        assertFalse(entries.isEmpty());
        for (String entry : entries) {
            List<String> recorded = entry.lines().toList();
            String answer = commandLine.succeed(group.client(recorded.get(0)));
            List<String> lines = answer.lines().toList();
            String message = "expected " + entry + "got\n" + answer;
            assertEquals(recorded.size() - 1, lines.size(), message);
            for (int i = 0; i < lines.size(); i++) {
                assertTrue(words(lines.get(i)).containsAll(words(recorded.get(i + 1))), message);
            }
        }
    }

    private static List<String> words(String line) {
        return WORD.matcher(line).results().map(MatchResult::group).toList();
    }

    /** Checks the last lines of README.txt. This changes the group's answers. */
    void assertContinues(ReleaseJvm commandLine, PartyGroup group) {
        CommandRun replaced = commandLine.run(group.client("cedar carol send 1 bob"));
        assertEquals(ExitCode.FOUND_WRONG, replaced.status(), replaced::toString);
        assertContains("replaced", replaced.out() + replaced.err());

        Supplier<Long> ticks = () -> number(commandLine.succeed(group.client("acme alice call Ticks")));
        Supplier<Long> balance = () -> number(commandLine.succeed(group.client("bolt bob balance")));
        long firstTicks = ticks.get();
        long firstBalance = balance.get();
        long deposit = number(commandLine.succeed(group.client("acme alice call Settle {\"name\":\"key\"}")));
        assertTrue(deposit > 0);
        assertEquals(firstBalance + deposit, balance.get());

        commandLine.succeed(group.client("bolt bob concede 2"));
        assertContains("outcome=CONCEDED", commandLine.succeed(group.client("acme alice verdicts 2")));
        await().atMost(ReleaseJvm.WAIT).until(() -> ticks.get() > firstTicks);
        if (hasMessagingAndConviction()) {
            assertQueueContinues(commandLine, group);
        }
        if (hasDesk()) {
            assertDeskContinues(commandLine, group);
        }
    }

    /** The delayed jobs are not ready yet. */
    private static void assertDeskContinues(ReleaseJvm commandLine, PartyGroup group) {
        UnaryOperator<String> call = line -> commandLine.succeed(group.client(line));
        assertContains("true", call.apply("acme alice call RenewTicket {\"name\":\"door\"}"));
        assertContains("desk:work", call.apply("acme alice call OpenTicket {\"name\":\"window\"}"));
        assertContains(
                "\"ready\":\"2\"", call.apply("bolt authority call market.LookUpQueue {\"queue\":\"desk:work\"}"));
    }

    /** Release 1 has written neither. */
    boolean hasMessagingAndConviction() {
        return number > Release.FIRST;
    }

    /** The lease of the second item may have expired, which has made it a dead letter too. */
    private static void assertQueueContinues(ReleaseJvm commandLine, PartyGroup group) {
        UnaryOperator<String> call = line -> commandLine.succeed(group.client("bolt bob call market." + line));
        assertEquals(
                List.of("a3", "a4"),
                bodies(call.apply("ClaimItems {\"queue\":\"jobs\",\"most\":9,\"lease\":\"PT1M\"}")));
        var _ = call.apply("RetryItems {\"queue\":\"jobs\",\"numbers\":[2],\"delay\":\"PT0S\"}");
        assertEquals(
                List.of("a1", "a2"),
                bodies(commandLine.succeed(group.client(
                        "acme alice call market.ListDeadLetters {\"queue\":\"jobs\",\"afterNumber\":0}"))));
    }

    private static List<String> bodies(String items) {
        return BODY.matcher(items).results().map(body -> body.group(1)).toList();
    }

    /** The running group must export a valid proof against delta's replica into a new folder. */
    void assertConvictionIsProven(ReleaseJvm commandLine, PartyGroup group, Path proofs) {
        CommandRun listed = commandLine.run("convictions", group.config("acme"), "--proofs", proofs);
        assertContains("replica 3 of delta voted twice", listed.toString());
        assertFalse(Files.exists(proofs.resolve("conviction-2.cbor")), listed::toString);
        // After a recovery, the proof is a receipt of the old conviction.
        assertContains(
                "replica 3 of delta",
                Ascii.toLowerCase(commandLine.succeed("verify", proofs.resolve(PROOF), group.config("acme"))));
    }

    static void assertNobodyIsConvicted(ReleaseJvm commandLine, String config) {
        assertContains(
                "\"convictions\":[]",
                commandLine.succeed("convictions", config, "--json").replaceAll("\\s", ""));
    }

    private static long number(String answer) {
        return Long.parseLong(answer.replace("\"", "").strip());
    }

    static void assertContains(String expected, String text) {
        assertTrue(text.contains(expected), () -> "expected '" + expected + "' in: " + text);
    }
}
