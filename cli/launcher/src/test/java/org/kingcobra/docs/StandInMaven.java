package org.kingcobra.docs;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClasspathRoots;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/**
 * The {@code mvn} of {@link TutorialsIT}. It compiles, runs, tests and jars the project in the working folder with the
 * JDK's tools and this JVM's class path. It reads no POM, and prints only those of Maven's lines that the tutorials show.
 */
public final class StandInMaven {
    private static final Path CLASSES = Path.of("target/classes");
    private static final Path TEST_CLASSES = Path.of("target/test-classes");

    private StandInMaven() {}

    public static void main(String[] arguments) throws IOException, ReflectiveOperationException {
        String command = String.join(" ", arguments);
        switch (command) {
            case "-B -q compile exec:java" -> {
                compile(CLASSES, "src/main");
                loader().loadClass("com.example.Main")
                        .getMethod("main", String[].class)
                        .invoke(null, (Object) new String[0]);
            }
            case "-B test" -> {
                compile(TEST_CLASSES, "src");
                System.exit(test() ? 0 : 1);
            }
            case "-B -q package -DskipTests" -> {
                compile(CLASSES, "src/main");
                run("jar", List.of("-cf", "target/tickets-1.0.jar", "-C", CLASSES.toString(), "."));
            }
            default -> throw new IllegalArgumentException("the stand-in lacks 'mvn " + command + "': add it");
        }
    }

    private static void compile(Path classes, String sources) throws IOException {
        if (Files.exists(Path.of("target"))) {
            MoreFiles.deleteRecursively(Path.of("target"), RecursiveDeleteOption.ALLOW_INSECURE);
        }
        List<String> options = new ArrayList<>(
                List.of("-proc:none", "-cp", System.getProperty("java.class.path"), "-d", classes.toString()));
        try (Stream<Path> files = Files.walk(Path.of(sources))) {
            files.map(Path::toString).filter(file -> file.endsWith(".java")).forEach(options::add);
        }
        run("javac", options);
    }

    private static void run(String tool, List<String> options) {
        if (ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, options.toArray(String[]::new))
                != 0) {
            System.exit(1);
        }
    }

    private static ClassLoader loader() throws IOException {
        URL[] urls = {CLASSES.toUri().toURL(), TEST_CLASSES.toUri().toURL()};
        Thread.currentThread().setContextClassLoader(new URLClassLoader(urls));
        return Thread.currentThread().getContextClassLoader();
    }

    private static boolean test() throws IOException {
        var _ = loader();
        // This build's own filters and listeners must not see the reader's tests.
        LauncherConfig plain = LauncherConfig.builder()
                .enablePostDiscoveryFilterAutoRegistration(false)
                .enableTestExecutionListenerAutoRegistration(false)
                .build();
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create(plain)
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClasspathRoots(Set.of(TEST_CLASSES)))
                                .filters(EngineFilter.includeEngines("junit-jupiter"))
                                .build(),
                        listener);
        TestExecutionSummary summary = listener.getSummary();
        summary.getFailures()
                .forEach(failure -> System.out.println(failure.getException().getMessage()));
        boolean passed = summary.getTotalFailureCount() == 0;
        System.out.printf(
                "[%s] Tests run: %d, Failures: %d, Errors: 0, Skipped: %d%n[INFO] BUILD %s%n",
                passed ? "INFO" : "ERROR",
                summary.getTestsFoundCount(),
                summary.getTotalFailureCount(),
                summary.getTestsSkippedCount(),
                passed ? "SUCCESS" : "FAILURE");
        return passed;
    }
}
