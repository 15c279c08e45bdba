package org.kingcobra.upgrade;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.testing.FreeAddresses;

/** The four parties of a {@link FixtureSet}, each with its own folder, and what their operators do. */
final class PartyGroup implements AutoCloseable {
    static final List<String> PARTIES = List.of("acme", "bolt", "cedar", "delta");

    private static final int QUORUM = 3;
    private static final Pattern PROPOSAL = Pattern.compile("proposal (\\d+) has");

    private final Path folder;
    private final List<String> service;
    private final List<ReleaseJvm.Running> replicas = new ArrayList<>();

    /** @param service the options that load the user's service */
    PartyGroup(Path folder, List<String> service) {
        this.folder = folder;
        this.service = service;
    }

    /** The stored ports may be taken on this machine. The group's id does not cover them. */
    PartyGroup onFreePorts() throws IOException {
        List<String> hosts =
                PARTIES.stream().map(party -> FreeAddresses.hosts(1)).toList();
        for (String party : PARTIES) {
            Path file = folder(party).resolve(GroupConfig.FILE_NAME);
            Files.writeString(
                    file,
                    Pattern.compile("(?m)^  (\\d): localhost:\\d+$")
                            .matcher(Files.readString(file))
                            .replaceAll(id -> "  $1: " + hosts.get(Integer.parseInt(id.group(1)))));
        }
        return this;
    }

    Path folder(String party) {
        return folder.resolve(party);
    }

    String config(String party) {
        return "--config=" + folder(party).resolve(GroupConfig.FILE_NAME);
    }

    List<Object> replicaCommand(String party) {
        return List.of("replica", config(party), service, "--confirm-date=" + LocalDate.now(ZoneOffset.UTC));
    }

    void start(ReleaseJvm release, List<String> parties) {
        parties.forEach(party -> replicas.add(release.start(replicaCommand(party))));
    }

    void start(ReleaseJvm release) {
        start(release, PARTIES);
        awaitReady(release);
    }

    void awaitReady(ReleaseJvm release) {
        awaitReady(release, config("acme"), replicas);
    }

    /** Fails at once if a replica ends meanwhile. */
    static void awaitReady(ReleaseJvm release, String config, List<ReleaseJvm.Running> replicas) {
        ReleaseJvm.Running status = release.start("status", config, "--wait=" + ReleaseJvm.WAIT.toSeconds() / 2);
        await().atMost(ReleaseJvm.WAIT)
                .until(() -> status.hasEnded() || replicas.stream().anyMatch(ReleaseJvm.Running::hasEnded));
        assertEquals(
                List.of(),
                replicas.stream()
                        .filter(ReleaseJvm.Running::hasEnded)
                        .map(ReleaseJvm.Running::awaitEnd)
                        .toList(),
                "a replica has ended");
        CommandRun ready = status.awaitEnd();
        // Some fixtures hold a conviction. The callers check that there is no other.
        int expected = ready.out().contains("ready, convicted") ? ExitCode.FOUND_WRONG : ExitCode.OK;
        assertEquals(expected, ready.status(), ready::toString);
    }

    /** One party proposes a change, and a second one approves. Returns the last approval, which is still to run. */
    List<Object> propose(ReleaseJvm release, String command, Object... words) {
        CommandRun first = release.run(command, config("acme"), List.of(words));
        Matcher number = PROPOSAL.matcher(first.out() + first.err());
        assertTrue(first.status() == ExitCode.APPROVALS_NEEDED && number.find(), first::toString);
        CommandRun second = release.run("govern", config("bolt"), "approve", number.group(1));
        assertEquals(ExitCode.APPROVALS_NEEDED, second.status(), second::toString);
        return List.of("govern", config("cedar"), "approve", number.group(1));
    }

    /** Halts the running group for a later release, with the command line of that release. */
    void halt(ReleaseJvm commandLine, int next) {
        awaitHalt(commandLine.start(propose(commandLine, "govern", "set", "release=" + next)), replicas);
    }

    /** The halt may cut off the answer to the command. One replica may miss the halt, and is then stopped. */
    static void awaitHalt(ReleaseJvm.Running command, List<ReleaseJvm.Running> replicas) {
        await().atMost(ReleaseJvm.WAIT)
                .untilAsserted(() -> assertTrue(
                        replicas.stream().filter(ReleaseJvm.Running::hasEnded).count() >= QUORUM,
                        () -> "no halt: " + (command.hasEnded() ? command.awaitEnd() : "the command still runs")));
        command.stop();
        stop(replicas);
    }

    static void stop(List<ReleaseJvm.Running> replicas) {
        replicas.forEach(ReleaseJvm.Running::stop);
        replicas.clear();
    }

    /** The parties recover together into another folder, as docs/how-to/recover.md describes. */
    PartyGroup recover(ReleaseJvm release, Path backup, Path to) throws IOException {
        PartyGroup next = prepareRecovery(release, to);
        PARTIES.forEach(party -> release.succeed(recoverCommand(party, backup, next)));
        for (String party : PARTIES) {
            release.succeed(recoverCommand(party, backup, next), "--consents", next.fileOfEach("consent"));
        }
        return next;
    }

    /** Each party copies its own and its clients' keys into a new folder, and writes a new card. */
    PartyGroup prepareRecovery(ReleaseJvm release, Path to) throws IOException {
        PartyGroup next = new PartyGroup(to, service);
        for (String party : PARTIES) {
            Files.createDirectories(next.folder(party));
            for (Path key : files(folder(party), "(?!replica).*\\.(p12|id)")) {
                Files.copy(key, next.folder(party).resolve(key.getFileName()));
            }
        }
        next.writeCards(release);
        return next;
    }

    List<Object> recoverCommand(String party, Path backup, PartyGroup next) {
        return List.of(
                "recover",
                "--from",
                backup,
                config(party),
                "--dir",
                next.folder(party),
                service,
                "--cards",
                next.fileOfEach("card"));
    }

    void writeCards(ReleaseJvm release) {
        PARTIES.forEach(
                party -> release.succeed("party", party, "--dir", folder(party), "--host", FreeAddresses.hosts(1)));
    }

    List<Path> fileOfEach(String extension) {
        return PARTIES.stream()
                .map(party -> folder(party).resolve(party + "." + extension))
                .toList();
    }

    private static List<Path> files(Path parent, String name) throws IOException {
        try (Stream<Path> files = Files.list(parent)) {
            return files.filter(file -> file.toFile().getName().matches(name)).toList();
        }
    }

    /** The words of a client command. The line has the party, the key and the command, such as "acme alice balances". */
    List<Object> client(String line) {
        return client(List.of(line.split(" ", -1)));
    }

    List<Object> client(List<String> words) {
        return List.of("client", config(words.get(0)), "--as", words.subList(1, words.size()));
    }

    @Override
    public void close() {
        stop(replicas);
    }
}
