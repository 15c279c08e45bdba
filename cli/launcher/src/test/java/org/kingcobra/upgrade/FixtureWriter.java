package org.kingcobra.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.upgrade.PartyGroup.PARTIES;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.testing.ChildJvm;
import org.kingcobra.testing.FileTrees;
import org.kingcobra.testing.Programs;
import org.kingcobra.testing.PublishedRelease;

/** Writes the {@link FixtureSet} of this build. Extend {@link #TRADE} and {@link #QUESTIONS} when a release stores something new. */
final class FixtureWriter {
    /** The party of each key. */
    private static final Map<String, String> KEYS =
            Map.of("alice", "acme", "bob", "bolt", "carol", "cedar", "judge", "cedar", "bank", "delta");

    /** Each line needs the approval of three parties. */
    private static final String VOTED = """
            mint 4000 alice
            mint 900 bob
            define-asset WHEAT bank 1
            enroll judge
            """;

    /** Each line has a party, a key and a client's command. REQUEST is the market's newest request, and ~ is the set's folder. */
    private static final String TRADE = """
            delta bank in WHEAT mint 750 carol
            cedar carol in WHEAT send 125 alice harvest
            delta bank in WHEAT freeze alice
            acme alice --id once --receipt ~/paid.cbor send 45 bob order
            acme alice send 20 carol coffee
            acme alice call Deposit {"name":"key","payee":"bob","amount":80}
            acme alice call StartTicking
            acme alice call OpenTicket {"name":"door"}
            bolt bob join Bob
            bolt bob define 1 translation 86400
            bolt bob offer 1 german 15 3600 500
            acme alice request 1 40 morning
            bolt bob reply REQUEST Abend
            acme alice dispute REQUEST
            acme alice request 1 40 evening
            bolt bob reply REQUEST Morgen
            acme alice dispute REQUEST
            bolt bob concede 1
            delta bank channel cellar Cel 168h 1 1 alice floor=bob shelf@bank
            acme alice reading cellar alice 11
            bolt bob reading cellar floor 12
            delta bank reading cellar shelf 60
            """;

    /**
     * Item 1 of each queue becomes a dead letter, and item 2 stays leased. Bob has read the first message, and his subscription
     * {@code archive} has read both.
     */
    private static final String MESSAGING = """
            acme alice call market.CreateQueue {"queue":"jobs","capacityItems":100}
            acme alice call market.ConfigureQueue {"queue":"jobs","deliveriesMax":1}
            acme alice call market.GrantRight {"name":"jobs","right":"CLAIM","grantee":{"PartyStaff":{"party":"bolt"}}}
            acme alice call market.Enqueue {"queue":"jobs","body":"a1"}
            acme alice call market.Enqueue {"queue":"jobs","body":"a2"}
            acme alice call market.Enqueue {"queue":"jobs","body":"a3"}
            bolt bob call market.ClaimItems {"queue":"jobs","most":2,"lease":"PT1H"}
            bolt bob call market.RetryItems {"queue":"jobs","numbers":[1],"delay":"PT0S"}
            acme alice call market.CreateTopic {"topic":"news"}
            acme alice call market.SetRetention {"topic":"news","retention":"PT876000H"}
            acme alice call market.GrantRight {"name":"news","right":"SUBSCRIBE","grantee":{"Everybody":{}}}
            bolt bob call market.Subscribe {"topic":"news"}
            acme alice call market.PublishMessage {"topic":"news","body":"b1","type":""}
            acme alice call market.PublishMessage {"topic":"news","body":"b2","type":"warning"}
            bolt bob call market.StorePosition {"topic":"news","nextNumber":2}
            bolt bob call market.OpenTopicSubscription {"topic":"news","subscription":"archive"}
            bolt bob call market.StorePosition {"topic":"news","nextNumber":3,"subscription":"archive"}
            acme alice call market.CreateQueue {"queue":"mail","capacityItems":100}
            acme alice call market.ConfigureQueue {"queue":"mail","deliveriesMax":1}
            acme alice call market.Enqueue {"queue":"mail","body":"c1"}
            acme alice call market.ClaimItems {"queue":"mail","most":1,"lease":"PT1H"}
            acme alice call market.RetryItems {"queue":"mail","numbers":[1],"delay":"PT0S","error":"bounced"}
            """;

    /** These commands follow a checkpoint, so only the logs have them. */
    private static final String TAIL = """
            acme alice --id late --receipt ~/late.cbor send 9 bob reminder
            cedar carol-2 in WHEAT send 30 bob seed
            acme alice call Deposit {"name":"bike","payee":"bob","amount":25}
            acme alice call market.Enqueue {"queue":"jobs","body":"a4"}
            acme alice call market.PublishMessage {"topic":"news","body":"b3","type":"warning"}
            """;

    /** The answers must not depend on the date. ROUND is the channel's round with the readings. */
    private static final String QUESTIONS = """
            acme alice --id once send 45 bob order
            acme alice --id late send 9 bob reminder
            acme alice balances
            acme alice statement
            bolt bob balances
            bolt bob statement
            cedar carol-2 balances
            cedar carol-2 in WHEAT statement
            delta bank in WHEAT supply
            acme alice supply
            acme alice assets
            acme alice holds
            acme alice call Show {"name":"key"}
            acme alice call Show {"name":"bike"}
            acme alice call DeadlineOf {"name":"door"}
            acme alice offers 1
            acme alice cases
            acme alice verdicts 1
            delta bank fuse cellar ROUND
            acme alice call market.ListGrantees {"name":"jobs","right":"CLAIM"}
            bolt bob call market.LookUpPosition {"topic":"news"}
            bolt bob call market.LookUpPosition {"topic":"news","subscription":"archive"}
            acme alice call market.FetchDeadLetters {"queue":"mail","afterNumber":0}
            bolt bob call market.FetchMessages {"topic":"news","fromNumber":1,"most":10,"types":[]}
            bolt bob call market.FetchMessages {"topic":"news","fromNumber":1,"most":10,"types":["warning"]}
            """;

    @SuppressWarnings("InlineFormatString") // It is too long for that.
    private static final String README = """
            Release %d of KingCobra has written these files with Java %d. Never change them.
            The keys protect nothing, and the password of the parties' key files is throwaway.
            seed=%s

            app/              a user's service and application, and app.jar as this release has compiled them
            embedded-clean/   an embedded group after close(). 'Embedded check FOLDER SEED' prints embedded-clean.txt
            embedded-killed/  that group after more commands and kill -9. The same check prints embedded-killed.txt
            group/            four parties with the services Shop and Desk, after kill -9. Their logs have payments after the last checkpoint
            halted/           that group after the conviction of delta's replica, and 'govern set release=%d'
            proofs/           the proof of that conviction
            group.backup      an online backup of that group, with the conviction
            paid.cbor         a receipt from before the last checkpoint of group/, and late.cbor one from after it
            answers.txt       client commands in the form '? PARTY KEY WORDS', each with its answer. They hold for group/,
                              halted/ and group.backup. A later release may add fields

            The replaced key carol is refused, Settle releases a deposit, Ticks grows, and case 2 can be conceded.
            The queue jobs has the dead letter a1, the leased item a2, and the ready items a3 and a4.
            RenewTicket ends the deadline of the ticket door, whose job and message wait in desk:work and desk:opened.
            """;

    private final FixtureSet set;
    private final Path scratch;
    private String request = "";

    private FixtureWriter(Path scratch) throws IOException {
        this.scratch = scratch;
        set = new FixtureSet(Release.NUMBER, Files.createDirectory(scratch.resolve("fixtures")));
    }

    static void write(Path archive, Path scratch) throws IOException {
        FixtureWriter writer = new FixtureWriter(scratch);
        writer.writeApplication();
        writer.writeEmbeddedGroups();
        writer.writeKilledGroup();
        writer.writeBackupAndHaltedGroup();
        Programs.run(
                0,
                new ProcessBuilder(
                        "tar",
                        "-czf",
                        archive.toString(),
                        "--owner=0",
                        "--group=0",
                        "--numeric-owner",
                        "-C",
                        scratch.toString(),
                        "fixtures"));
    }

    /** The application's sources pass from each set to the next, and {@code src/test/fixtures/app} adds to them. */
    private void writeApplication() throws IOException {
        FixtureSet last = FixtureSet.unpack(PublishedRelease.last(), Files.createDirectory(scratch.resolve("last")));
        Path app = FileTrees.copy(last.resolve("app"), set.resolve("app"));
        try (Stream<Path> added = Files.list(Path.of("src/test/fixtures/app"))) {
            for (Path source : added.toList()) {
                Files.copy(source, app.resolve(source.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        Path classes = Files.createDirectory(scratch.resolve("classes"));
        Programs.javac(app, classes);
        String[] options = {"--create", "--file", app.resolve("app.jar").toString(), "-C", classes.toString(), "."};
        assertEquals(0, ToolProvider.findFirst("jar").orElseThrow().run(System.out, System.err, options));
        Files.writeString(
                set.resolve("README.txt"),
                README.formatted(Release.NUMBER, Runtime.version().feature(), last.seed(), Release.NUMBER + 1));
    }

    private void writeEmbeddedGroups() throws IOException {
        runApplication("fill", "embedded-clean", 0);
        FileTrees.copy(set.resolve("embedded-clean"), set.resolve("embedded-killed"));
        runApplication("more", "embedded-killed", 128 + 9); // It kills itself.
    }

    /** The application's check prints the same lines as its other modes, and one more. */
    private void runApplication(String mode, String part, int status) throws IOException {
        String classPath = set.resolve("app/app.jar") + File.pathSeparator + System.getProperty("java.class.path");
        String printed = Programs.run(
                status,
                ChildJvm.quick(ReleaseJvm.NO_LOG)
                        .with("--enable-native-access=ALL-UNNAMED", "-Dsun.misc.unsafe.memory.access=allow")
                        .classPath(classPath)
                        .command("Embedded", mode, set.resolve(part), set.seed()));
        Files.writeString(
                set.resolve(part + ".txt"), printed + "afterwards: escrow and payment arrive true, timer runs true\n");
    }

    /** Closing the JVM kills the replicas. */
    private void writeKilledGroup() throws IOException {
        PartyGroup group = new PartyGroup(set.resolve("group"), set.service());
        try (ReleaseJvm jvm = ReleaseJvm.ofThisBuild()) {
            found(jvm, group);
            VOTED.lines()
                    .forEach(line ->
                            jvm.succeed(group.propose(jvm, "client", "--as=authority", List.of(line.split(" ")))));
            (TRADE + MESSAGING).lines().forEach(line -> send(jvm, group, line));
            jvm.succeed("govern", group.config("cedar"), "--as=carol", "replace-key", "carol", "carol-2");
            jvm.succeed("backup", group.config("acme"), "--out", scratch.resolve("forces-a-checkpoint"));
            TAIL.lines().forEach(line -> send(jvm, group, line));

            String round = send(jvm, group, "delta bank fuse cellar").replaceFirst("(?s).*?round=(\\d+).*", "$1");
            StringBuilder answers = new StringBuilder();
            for (String question : QUESTIONS.replace("ROUND", round).lines().toList()) {
                // An outage extends the deadline of a case.
                answers.append(
                        "? " + question + "\n" + send(jvm, group, question).replaceAll(" until=\\S+", ""));
            }
            Files.writeString(set.resolve("answers.txt"), answers);
        }
    }

    private void found(ReleaseJvm jvm, PartyGroup group) throws IOException {
        group.writeCards(jvm);
        List<String> settings = List.of(
                "--set=requestIdSeconds=315360000", "--set=paymentRetention=36500d", "--set=responseSeconds=2592000");
        for (String party : PARTIES) {
            jvm.succeed(
                    "init",
                    "--dir",
                    group.folder(party),
                    "--standard-services",
                    "--heap-mb=512",
                    settings,
                    "--cards",
                    group.fileOfEach("card"));
        }
        group.start(jvm);
        pinHistory(jvm, group);
        jvm.succeed("client", group.config("cedar"), "key", "carol-2");
        for (Map.Entry<String, String> key : KEYS.entrySet()) {
            jvm.succeed("client", group.config(key.getValue()), "key", key.getKey());
            jvm.succeed("govern", group.config(key.getValue()), "permit", key.getKey());
            String name = key.getKey() + ".id";
            for (String party : PARTIES) {
                if (!party.equals(key.getValue())) {
                    Files.copy(
                            group.folder(key.getValue()).resolve(name),
                            group.folder(party).resolve(name));
                }
            }
        }
    }

    /** Each party adds the line that {@code status} prints, as docs/how-to/deploy.md advises. */
    private static void pinHistory(ReleaseJvm jvm, PartyGroup group) throws IOException {
        String status = jvm.run("status", group.config("acme")).toString();
        Matcher line = Pattern.compile("history: [0-9a-f]{64}").matcher(status);
        assertTrue(line.find(), status);
        for (String party : PARTIES) {
            Files.write(
                    group.folder(party).resolve(GroupConfig.FILE_NAME),
                    List.of(line.group()),
                    StandardOpenOption.APPEND);
        }
    }

    private String send(ReleaseJvm jvm, PartyGroup group, String line) {
        List<String> words = List.of(line.replace("REQUEST", request).split(" ", -1)).stream()
                .map(word -> word.replace("~", set.folder().toString()))
                .toList();
        String answer = jvm.succeed(group.client(words));
        request = line.contains(" request ") ? answer.strip().replaceAll("request=|\\s.*", "") : request;
        return answer;
    }

    private void writeBackupAndHaltedGroup() throws IOException {
        FileTrees.copy(set.resolve("group"), set.resolve("halted"));
        try (ReleaseJvm jvm = ReleaseJvm.ofThisBuild();
                ReleaseJvm next = NextRelease.build(Files.createTempDirectory(Path.of("target"), "next"));
                PartyGroup group = new PartyGroup(set.resolve("halted"), set.service())) {
            group.start(jvm);
            jvm.succeed(
                    ReleaseJvm.program(Equivocator.class), group.folder("delta").resolve(GroupConfig.FILE_NAME), 3);
            set.assertConvictionIsProven(jvm, group, set.resolve("proofs"));
            jvm.succeed("backup", group.config("acme"), "--out", set.resolve("group.backup"));
            group.halt(next, next.number);
        }
    }
}
