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
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.platform.engine.reporting.ReportEntry;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;
import org.kingcobra.cli.MainMethod;
import org.kingcobra.testing.Programs;

/** An example with the folder layout of Maven, compiled against the class path of this build. */
final class CompiledExample implements AutoCloseable {
    private final URLClassLoader loader;

    CompiledExample(Path sources, Path classes) throws IOException {
        Programs.javac(sources, classes);
        loader = new URLClassLoader(new URL[] {classes.toUri().toURL()}, CompiledExample.class.getClassLoader());
    }

    /** Runs a program, and returns what it has printed. */
    String run(String mainClass, String... arguments) throws ReflectiveOperationException {
        PrintStream standard = System.out;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        try {
            System.setOut(new PrintStream(printed, true, UTF_8));
            MainMethod.run(loader.loadClass(mainClass), arguments);
        } finally {
            System.setOut(standard);
        }
        return printed.toString(UTF_8);
    }

    /** Also fails if a simulation warns that it has not reached a request, a listener or a timer. */
    void assertPasses(String testClass) throws ClassNotFoundException {
        // This build's own filters and listeners must not see the example's test.
        LauncherConfig plain = LauncherConfig.builder()
                .enablePostDiscoveryFilterAutoRegistration(false)
                .enableTestExecutionListenerAutoRegistration(false)
                .build();
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        List<ReportEntry> warnings = new ArrayList<>();
        LauncherFactory.create(plain)
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClass(loader.loadClass(testClass)))
                                .filters(EngineFilter.includeEngines("junit-jupiter"))
                                .build(),
                        listener,
                        new TestExecutionListener() {
                            @Override
                            public void reportingEntryPublished(TestIdentifier test, ReportEntry entry) {
                                if (!entry.getKeyValuePairs().containsKey("cost")) {
                                    warnings.add(entry);
                                }
                            }
                        });
        TestExecutionSummary summary = listener.getSummary();
        assertEquals(
                List.of(),
                summary.getFailures().stream()
                        .map(TestExecutionSummary.Failure::getException)
                        .toList());
        assertTrue(summary.getTestsSucceededCount() > 0);
        assertEquals(List.of(), warnings);
    }

    @Override
    public void close() throws IOException {
        loader.close();
    }
}
