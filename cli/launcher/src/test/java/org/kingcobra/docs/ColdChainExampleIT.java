package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.properties.HasAnnotations;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apiguardian.api.API;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.cli.TestedCommands;

/** The cold-chain example works as its tutorial says, and needs only the stable API. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ColdChainExampleIT {
    private static final Path EXAMPLE = Path.of("../../docs/examples/cold-chain");
    private static final Path SERVICE = EXAMPLE.resolve("src/main/java/com/example/coldchain/ColdChain.java");
    private static final Path TEST = EXAMPLE.resolve("src/test/java/com/example/coldchain/ColdChainTest.java");
    private static final Path TUTORIAL = Path.of("../../docs/tutorial/cold-chain.md");

    private final CompiledExample example;
    private final JavaClasses classes;
    private final Path classFolder;

    ColdChainExampleIT(@TempDir Path folder) throws IOException {
        example = new CompiledExample(EXAMPLE.resolve("src"), folder);
        classes = new ClassFileImporter().importPath(folder);
        classFolder = folder;
    }

    @AfterAll
    void close() throws IOException {
        example.close();
    }

    @Test
    void theReplayPrintsWhatTheTutorialShows() throws IOException, ReflectiveOperationException {
        String printed = example.run(
                "com.example.coldchain.Replay", EXAMPLE.resolve("readings.csv").toString(), "8");

        assertTrue(Files.readString(TUTORIAL).contains("```text\n" + printed + "```"), printed);
    }

    /** In the arguments, a semicolon separates lines. A time of day gets a date. */
    private String replay(Path folder, String lines) throws IOException, ReflectiveOperationException {
        String text = lines.replace(';', '\n').replaceAll("(?m)^(?=\\d\\d:)", "2030-03-01 ");
        Path file = Files.writeString(folder.resolve("readings.csv"), text);
        return example.run("com.example.coldchain.Replay", file.toString(), "8");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "time,a,b,c;08:01:00,4,4,4;08:00:00,20,20,20 | line 3: expected a later minute",
                "time,a,b,c;08:00:00,4,4,4;08:00:30,20,20,20 | line 3: expected a later minute",
                "time,a,b,c;08:00:00,NaN,4,4 | line 2: expected a time",
                "time,a,b,c;08:00:00,4,4 | line 2: expected 4 cells",
                "time,a,b;08:00:00,4,4 | line 1: expected a header",
                "08:00:00,20,20,20;08:01:00,4,4,4 | line 1: expected a header"
            })
    void theReplayNamesTheLineOfAMistake(String lines, String message, @TempDir Path folder) {
        Throwable thrown = assertThrows(InvocationTargetException.class, () -> replay(folder, lines));

        assertTrue(String.valueOf(thrown.getCause()).contains(message), String.valueOf(thrown.getCause()));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "time,a,b,c;08:00:00,4,4,4;08:01:00,20,20,;; | peak 20.00 C, faulty probes [], refunded",
                "time,a,b,c;08:00:00,,, | 0 minutes, peak unknown"
            })
    void theReplayReportsADayWithLostMessagesTruthfully(String lines, String expected, @TempDir Path folder)
            throws IOException, ReflectiveOperationException {
        String printed = replay(folder, lines);

        assertTrue(printed.contains(expected), printed);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ColdChainTest", "BacklogTest", "PayoutTest", "RealGroupTest"})
    void itsTestsPass(String test) throws ClassNotFoundException {
        example.assertPasses("com.example.coldchain." + test);
    }

    @Test
    void theLibraryAndTheCommandMeasureTheConsortiumOfTheTests() throws ReflectiveOperationException {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        try {
            int status = TestedCommands.ALL.run(
                    new PrintWriter(out, true),
                    new PrintWriter(err, true),
                    "bench",
                    "--class-path=" + classFolder,
                    "--consortium=com.example.coldchain.Haulage",
                    "--operation=com.example.coldchain.Shipping",
                    "--rate=20",
                    "--duration=200ms",
                    "--warmup=0");
            assertEquals(0, status, err::toString);
        } finally {
            Thread.currentThread().setContextClassLoader(loader);
        }

        for (String report : List.of(out.toString(), example.run("com.example.coldchain.Shipping", "PT0.2S"))) {
            for (String request : List.of("Book", "PickUp", "Deliver", "Claim", "court.Concede")) {
                assertTrue(report.matches("(?s).*\\n" + request + " +4 +\\S+ +\\S+ +0 +0 +\\d.*"), report);
            }
        }
    }

    @Test
    void theServiceHasAtMost320Lines() throws IOException {
        assertTrue(Files.readAllLines(SERVICE).size() <= 320);
    }

    @Test
    void theTutorialQuotesTheSources() throws IOException {
        String sources = (Files.readString(SERVICE)
                        + Files.readString(TEST)
                        + Files.readString(TEST.resolveSibling("Haulage.java"))
                        + Files.readString(TEST.resolveSibling("PayoutTest.java")))
                .replaceAll("\\s", "");
        List<String> blocks = Pattern.compile("(?s)```java\n(.*?)```")
                .matcher(Files.readString(TUTORIAL))
                .results()
                .map(block -> block.group(1))
                .toList();

        assertTrue(blocks.size() > 3);
        blocks.forEach(block -> assertTrue(sources.contains(block.replaceAll("\\s", "")), block));
    }

    @Test
    void everyTypeAndMemberThatItUsesIsStable() {
        Set<String> unstable = new TreeSet<>();
        for (JavaClass user : classes) {
            user.getDirectDependenciesFromSelf().stream()
                    .map(dependency -> dependency.getTargetClass().getBaseComponentType())
                    .filter(used -> used.getName().startsWith("org.kingcobra.") && !isStable(used))
                    .forEach(used -> unstable.add(used.getName()));
            user.getAccessesFromSelf().stream()
                    .flatMap(access -> access.getTarget().resolveMember().stream())
                    .filter(member -> member.getOwner().getName().startsWith("org.kingcobra."))
                    .filter(member -> !isMarkedStable(member).orElse(true))
                    .forEach(member -> unstable.add(member.getFullName()));
        }

        assertEquals(Set.of(), unstable);
    }

    /** A nested type without an annotation has the status of the type around it. */
    private static boolean isStable(JavaClass type) {
        return isMarkedStable(type)
                .orElseGet(() -> type.getEnclosingClass()
                        .filter(ColdChainExampleIT::isStable)
                        .isPresent());
    }

    private static Optional<Boolean> isMarkedStable(HasAnnotations<?> element) {
        return element.tryGetAnnotationOfType(API.class).map(api -> api.status() == API.Status.STABLE);
    }
}
