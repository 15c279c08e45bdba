package org.kingcobra.testing;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Lets {@code .ci/run} run no test twice in the same way. Its first build records each Jupiter method that has passed
 * without asking {@link ShareOfTries}. Its second build leaves out exactly the recorded methods. A record that is lost
 * only makes a test run again. Without the two system properties, nothing is recorded or left out.
 */
public final class PassedTests {
    private static final Set<String> METHODS = Set.of("method", "test-template", "test-factory");

    /** A test may start a launcher of its own, whose tests are neither recorded nor left out. */
    private static volatile boolean isRunning;

    private PassedTests() {}

    /** Each module has its own folder below the one that a property names. */
    private static Optional<Path> folder(String property) {
        return Optional.ofNullable(isRunning ? null : System.getProperty(property))
                .map(root -> Path.of(root).resolve(Path.of("").toAbsolutePath().getFileName()));
    }

    /** Writes the unique ids of the passed methods to a file for each process. */
    public static final class Recorder implements TestExecutionListener {
        private final Optional<Path> folder;
        private boolean isOutermost;
        private long requestsSeen;
        private boolean mustRepeatClass;
        private boolean mustRepeatMethod;

        public Recorder() {
            folder = folder("kingcobra.passed.record");
        }

        public Recorder(Path folder) {
            this.folder = Optional.of(folder);
        }

        @Override
        public void testPlanExecutionStarted(TestPlan plan) {
            isOutermost = !isRunning;
            isRunning = true;
        }

        @Override
        public void testPlanExecutionFinished(TestPlan plan) {
            isRunning = !isOutermost;
        }

        @Override
        public void executionStarted(TestIdentifier test) {
            UniqueId id = test.getUniqueIdObject();
            if (id.getLastSegment().getType().equals("class")) {
                requestsSeen = ShareOfTries.requests();
                mustRepeatClass = false;
            } else if (isMethod(id)) {
                mustRepeatClass |= wasShareRequested(); // A constructor or a @BeforeAll method has asked.
                mustRepeatMethod = false;
            }
        }

        @Override
        public void executionFinished(TestIdentifier test, TestExecutionResult result) {
            mustRepeatMethod |= result.getStatus() != TestExecutionResult.Status.SUCCESSFUL;
            if (isMethod(test.getUniqueIdObject()) && !wasShareRequested() && !mustRepeatMethod && !mustRepeatClass) {
                folder.ifPresent(present -> append(present, test.getUniqueId()));
            }
        }

        private boolean wasShareRequested() {
            long before = requestsSeen;
            requestsSeen = ShareOfTries.requests();
            return requestsSeen != before;
        }

        private static boolean isMethod(UniqueId id) {
            return id.getEngineId().equals(Optional.of("junit-jupiter"))
                    && METHODS.contains(id.getLastSegment().getType());
        }

        private static void append(Path folder, String id) {
            try {
                Path file = Files.createDirectories(folder).resolve(ProcessHandle.current().pid() + ".txt");
                Files.write(file, List.of(id), CREATE, APPEND);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Leaves out the methods that a {@link Recorder} has written down, and all modules but one that a property names. */
    public static final class Filter implements PostDiscoveryFilter {
        private final Set<String> passed = new HashSet<>();
        private boolean isOtherModule;

        public Filter() {
            String only = System.getProperty("kingcobra.only.module");
            Path here = Path.of("").toAbsolutePath();
            // Maven also applies this filter in its own process, in the root folder, where it lists the test classes.
            isOtherModule = only != null && !Path.of(only).equals(here) && !Files.isDirectory(here.resolve(".mvn"));
            folder("kingcobra.passed.omit").filter(Files::isDirectory).ifPresent(this::read);
        }

        public Filter(Path folder) {
            read(folder);
        }

        private void read(Path folder) {
            try (Stream<Path> files = Files.list(folder)) {
                for (Path file : files.toList()) {
                    passed.addAll(Files.readAllLines(file));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public FilterResult apply(TestDescriptor test) {
            if (isOtherModule) {
                return FilterResult.excluded("only another module is tested");
            }
            return passed.contains(test.getUniqueId().toString())
                    ? FilterResult.excluded("it has passed in the first tier")
                    : FilterResult.included(null);
        }
    }
}
