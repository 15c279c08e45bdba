package org.kingcobra.cli.legacy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.base.Strings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.cli.CommandRun;

class LegacyCommandsTest {
    private static final String LEDGER = """
            tea:buy:#ff1f984d-ab18-4e69-9a3b-85ddd3c2cce7:10 - ann,bob - (ann,bob)#
            rice:sell:#ff1f984d-ab18-4e79-1a3b-85ddd3c6cde7:20 - cy,di - (cy,di)#
            salt:buy:#ff1f984d-ab18-4e69-9a3b-85ddd3c2cce7:10 - bob,cy - (bob,cy)#
            """;

    private final Path folder;

    LegacyCommandsTest(@TempDir Path folder) {
        this.folder = folder;
    }

    /** A word that begins with a slash is a file in the folder. */
    private CommandRun run(String line) {
        return CommandRun.of(Stream.of(("analyse " + line).split(" "))
                .map(word -> word.startsWith("/") ? folder + word : word)
                .toArray(String[]::new));
    }

    private void write(String name, String text) throws IOException {
        Files.writeString(folder.resolve(name), text);
    }

    private String read(String name) throws IOException {
        return Files.readString(folder.resolve(name));
    }

    private static void prints(CommandRun run, int status, String... parts) {
        assertEquals(status, run.status(), run::toString);
        Stream.of(parts)
                .forEach(part -> assertTrue(run.out().contains(part.replace('`', '"')), () -> part + " in " + run));
    }

    private static String record(String text) {
        return Strings.padEnd(text, 256, '\0');
    }

    @Test
    void theRealQueueFileHasThreeIdsIn35Records() {
        Optional<Path> file = Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
                .map(parent -> parent.resolve("shared/data/queue/REQUEST_REPLY.queue.17April2017"))
                .filter(Files::isReadable)
                .findFirst();
        assumeTrue(file.isPresent(), "skipped: no shared/data/queue beside the checkout");
        prints(
                CommandRun.of("analyse", "import-queue", file.get().toString()),
                0,
                "records: 35\ndistinct ids: 3\n",
                "duplicates: 32\n",
                "duplicate of REQUEST#1000000#1408964032:335925644");
    }

    @Test
    void aRepeatedMessageIsAHarmlessDuplicateWhateverFollowsItsEnd() throws IOException {
        write("q", record("REQUEST#a#1:2#one $$\n") + record("REQUEST#a#1:2#one $$\n\0garbage"));
        prints(run("import-queue /q"), 0, "duplicates: 1\n", "duplicate of REQUEST#a#1:2");
    }

    @Test
    void aQueueIsCleanedAndEveryRefusalHasItsReason() throws IOException {
        String request = "REQUEST#a#1:2#one\u001b $$\n";
        String reply = record("REPLY#a#1:2 :--- done");
        write("q", record(request + "\0SECRET") + record("REQUEST#a#1:2#two $$\n") + reply + "torn");
        prints(
                run("import-queue /q --json --write-queue /clean"),
                1,
                "{`schema`:`kingcobra.import-queue`,`version`:1,`summary`:{`records`:4,`distinctIds`:1,",
                "`other content under the id of REQUEST#a#1:2`,`records`:[2]",
                "`expected 256 bytes, got 4`,`records`:[4]");
        assertEquals(record(request) + reply, read("clean"));
        prints(run("import-queue /clean"), 0, "one\\u{1b}\n", "garbage tails: 0");
    }

    @Test
    void aLedgerIsWrittenBackAndBecomesAnEventNet() throws IOException {
        write("l", LEDGER);
        prints(
                run("import-ledger /l --write-ledger /l2 --write-edges /e --write-events /v --write-causes /c"),
                0,
                "turnover: 40\n",
                "nonstandard ids: 1\n");
        assertEquals(LEDGER, read("l2"));
        prints(run("import-ledger /l --edges /e --json"), 0, "`turnover`:40,", "`problems`:[]");
        prints(
                run("import-ledger /l --edges /e --strict"),
                1,
                "RFC 9562",
                "no accepted transaction has the edge (cy,di)");
        prints(
                run(
                        "eventnet /c --vertices /v --compare 1:tea 2:rice --write-order /o --zero-based --write-vertices /v2 --write-edges /c2 --json"),
                0,
                "`relation`:`CONCURRENT`",
                "`name`:`3:salt`,`lamport`:2,`chain`:0,`vector`:{`0`:2,`1`:1},`causes`:[`1:tea`,`2:rice`]");
        assertEquals("0 - 1:tea\n1 - 2:rice\n2 - 3:salt\n", read("o"));
        assertEquals(read("v") + read("c"), read("v2") + read("c2"));
        prints(run("eventnet /c --check-order /o"), 0, "order is valid: true");
    }

    @Test
    void cyclesAndFilesThatDisagreeAreFoundWrong() throws IOException {
        write("cycle", "a,b\nb,a\n");
        prints(run("eventnet /cycle --write-order /o"), 1, "cycle: a, b, a");
        assertFalse(Files.exists(folder.resolve("o")));
        write("e", "a,b\n");
        write("o", "1 - b\n2 - a\n");
        prints(run("eventnet /e --check-order /o"), 1, "b does not follow its cause a");
        prints(run("eventnet /e --vertices /o"), 1, "refused: 2", "a has no accepted vertex line");
    }

    @Test
    void unusableArgumentsPrintAndOverwriteNothing() throws IOException {
        write("e", "a,b\n");
        for (String line : List.of(
                "import-queue /absent",
                "import-ledger /",
                "eventnet /e --compare a x",
                "eventnet /e --write-order /./e",
                "eventnet /e --write-order /o --write-edges /o")) {
            CommandRun run = run(line);
            assertEquals(2, run.status(), line);
            assertEquals("", run.out());
        }
        assertEquals("a,b\n", read("e"));
        assertFalse(Files.exists(folder.resolve("o")));
    }
}
