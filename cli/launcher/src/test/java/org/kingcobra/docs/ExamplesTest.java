package org.kingcobra.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.kingcobra.cli.MainMethod;
import org.kingcobra.testing.Programs;
import org.kingcobra.testing.ShareOfTries;

/** Each program in {@code docs/examples} is short, uses the public API alone, and prints the output in its comments. */
@Tag("scaled")
class ExamplesTest {
    private static final Pattern PRINTS = Pattern.compile("// prints: (.*)");

    static List<Path> examples() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("../..", "docs", "examples"))) {
            return ShareOfTries.of(files.filter(file -> file.toString().endsWith(".java"))
                    .sorted()
                    .toList());
        }
    }

    @ParameterizedTest
    @MethodSource("examples")
    void anExamplePrintsTheOutputInItsComments(Path example, @TempDir Path classes) throws Exception {
        String source = Files.readString(example);
        String file = example.toFile().getName();
        assertTrue(source.lines().count() <= 50);
        assertFalse(source.contains(".internal."));
        assertTrue(Files.readString(example.resolveSibling("README.md")).contains("(" + file + ")"));
        Programs.javac(example, classes);
        assertEquals(
                PRINTS.matcher(source).results().map(line -> line.group(1)).toList(),
                output(classes, file.replace(".java", "")));
    }

    private static List<String> output(Path classes, String name) throws Exception {
        PrintStream standard = System.out;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {classes.toUri().toURL()}, ExamplesTest.class.getClassLoader())) {
            System.setOut(new PrintStream(printed, true, UTF_8));
            MainMethod.run(loader.loadClass(name));
        } finally {
            System.setOut(standard);
        }
        return printed.toString(UTF_8).lines().toList();
    }
}
