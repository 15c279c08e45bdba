package org.kingcobra.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Compiles and runs the code of {@code docs/examples/project}, without its build tools. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ExampleProjectIT {
    private static final Path SOURCES = Path.of("../../docs/examples/project/src");

    private final URLClassLoader project;

    ExampleProjectIT(@TempDir Path classes) throws IOException {
        Stream<String> options =
                Stream.of("-proc:none", "-cp", System.getProperty("java.class.path"), "-d", classes.toString());
        try (Stream<Path> files = Files.walk(SOURCES)) {
            String[] arguments = Stream.concat(
                            options, files.map(Path::toString).filter(file -> file.endsWith(".java")))
                    .toArray(String[]::new);
            assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments));
        }
        project = new URLClassLoader(new URL[] {classes.toUri().toURL()}, ExampleProjectIT.class.getClassLoader());
    }

    @AfterAll
    void close() throws IOException {
        project.close();
    }

    @Test
    void theProgramPrintsTheOutputInItsComment() throws IOException, ReflectiveOperationException {
        PrintStream standard = System.out;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        try {
            System.setOut(new PrintStream(printed, true, UTF_8));
            project.loadClass("com.example.Main")
                    .getMethod("main", String[].class)
                    .invoke(null, (Object) null);
        } finally {
            System.setOut(standard);
        }
        String comment = "// prints: " + printed.toString(UTF_8).strip() + "\n";
        assertTrue(
                Files.readString(SOURCES.resolve("main/java/com/example/Main.java"))
                        .contains(comment),
                comment);
    }

    @Test
    void theSimTestPasses() throws ClassNotFoundException {
        // This build's own filters and listeners must not see the example's test.
        LauncherConfig plain = LauncherConfig.builder()
                .enablePostDiscoveryFilterAutoRegistration(false)
                .enableTestExecutionListenerAutoRegistration(false)
                .build();
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create(plain)
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClass(project.loadClass("com.example.TicketsTest")))
                                .filters(EngineFilter.includeEngines("junit-jupiter"))
                                .build(),
                        listener);
        TestExecutionSummary summary = listener.getSummary();
        assertEquals(
                List.of(),
                summary.getFailures().stream()
                        .map(TestExecutionSummary.Failure::getException)
                        .toList());
        assertTrue(summary.getTestsSucceededCount() > 0);
    }
}
