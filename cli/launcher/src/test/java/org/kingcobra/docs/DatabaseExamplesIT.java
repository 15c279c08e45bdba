package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The ports to RocksDB and H2 work as their guide says, and their tests find the usual mistakes of a port. */
class DatabaseExamplesIT {
    private static final Path SOURCES = Path.of("../../docs/examples/databases/com/example");
    private static final Path GUIDE = Path.of("../../docs/how-to/use-a-state-machine.md");

    private final Path folder;

    DatabaseExamplesIT(@TempDir Path folder) {
        this.folder = folder;
    }

    private void assertPasses(Path sources, String test) throws IOException, ClassNotFoundException {
        try (CompiledExample example = new CompiledExample(sources, Files.createDirectory(folder.resolve("classes")))) {
            example.assertPasses("com.example." + test);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"RocksStore", "SqlNotes"})
    void aPortIsShortNeedsNoExemptionAndPassesItsTest(String port) throws IOException, ClassNotFoundException {
        String source = Files.readString(SOURCES.resolve(port + ".java"));

        assertTrue(source.lines().count() < 120);
        assertFalse(source.contains("DeterminismExemption"));
        assertPasses(SOURCES, port + "Test");
    }

    /** A snapshot without a table, a query without an order, a change without a report, and what the static check refuses. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SqlNotes   | List.of("notes", "tags")      | List.of("notes")                          | agreement
            SqlNotes   | ' ORDER BY id LIMIT'          | ' LIMIT'                                  | agreement
            RocksStore | context.changed(partOf(key)); | ''                                        | without a call of Context.changed
            SqlNotes   | ' | SQLDataException e'       | ' e'                                      | has failed in a request
            RocksStore | return Reply.DONE;            | return Reply.done("" + System.nanoTime()); | reads the clock
            SqlNotes   | return Reply.DONE;            | return Reply.done("" + Math.random());    | is random
            SqlNotes   | return Reply.DONE;            | return Reply.done("" + new java.net.Socket().isBound()); | or the network
            """)
    @Tag("nightly")
    void theTestOfAPortFindsAMistake(String port, String right, String wrong, String report) throws IOException {
        Path sources = Files.createDirectory(folder.resolve("sources"));
        String source = Files.readString(SOURCES.resolve(port + ".java"));
        assertTrue(source.contains(right), right);
        Files.writeString(sources.resolve(port + ".java"), source.replace(right, wrong));
        Files.copy(SOURCES.resolve(port + "Test.java"), sources.resolve(port + "Test.java"));

        String failure = assertThrows(AssertionError.class, () -> assertPasses(sources, port + "Test"))
                .toString();

        assertTrue(failure.contains(report), failure);
    }

    @Test
    void theGuideQuotesTheSources() throws IOException {
        StringBuilder sources = new StringBuilder();
        for (Path file : MoreFiles.listFiles(SOURCES)) {
            sources.append(Files.readString(file).replaceAll("\\s", ""));
        }
        String guide = Files.readString(GUIDE);
        List<String> blocks = Pattern.compile("(?s)```java\n(.*?)```")
                .matcher(guide.substring(guide.indexOf("\n## Keep the state in a database\n")))
                .results()
                .map(block -> block.group(1))
                .toList();

        assertFalse(blocks.isEmpty());
        assertEquals(
                List.of(),
                blocks.stream()
                        .filter(block -> sources.indexOf(block.replaceAll("\\s", "")) < 0)
                        .toList());
    }
}
