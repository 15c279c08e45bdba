package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Compiles and runs the code of {@code docs/examples/project}, without its build tools. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ExampleProjectIT {
    private static final Path SOURCES = Path.of("../../docs/examples/project/src");

    private final CompiledExample project;

    ExampleProjectIT(@TempDir Path classes) throws IOException {
        project = new CompiledExample(SOURCES, classes);
    }

    @AfterAll
    void close() throws IOException {
        project.close();
    }

    @Test
    void theProgramPrintsTheOutputInItsComment() throws IOException, ReflectiveOperationException {
        String comment = "// prints: " + project.run("com.example.Main").strip() + "\n";
        assertTrue(
                Files.readString(SOURCES.resolve("main/java/com/example/Main.java"))
                        .contains(comment),
                comment);
    }

    @Test
    void theBenchmarkOfTheGuideMeasuresTheService() throws IOException, ReflectiveOperationException {
        String source = Files.readString(SOURCES.resolve("test/java/com/example/TicketsBenchmark.java"));
        String code = source.substring(source.indexOf("public final class"));
        assertTrue(code.lines().count() <= 15, code);
        assertTrue(Files.readString(Path.of("../../docs/how-to/measure.md")).contains(code), code);

        String result = project.run("com.example.TicketsBenchmark", "PT0.2S");
        assertTrue(
                result.startsWith("200.0 offered/s") && result.contains("p99") && !result.contains("failures"), result);
        assertTrue(result.matches("(?s).*\\nOffer +40 .* 100\\s*"), result);
    }

    @Test
    @Tag("nightly")
    void theSimTestPasses() throws ClassNotFoundException {
        project.assertPasses("com.example.TicketsTest");
    }
}
