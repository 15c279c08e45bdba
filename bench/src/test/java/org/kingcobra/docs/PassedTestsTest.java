package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import net.jqwik.api.Example;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.kingcobra.testing.PassedTests;
import org.kingcobra.testing.ShareOfTries;

/** The second build of {@code .ci/run} leaves out only the tests that the first has run in full. */
class PassedTestsTest {
    /** Its name keeps the build from running it. */
    static class Mixed {
        @Test
        void passes() {}

        @ParameterizedTest
        @ValueSource(ints = {1, 2})
        void passesTwice(int number) {}

        @ParameterizedTest
        @ValueSource(ints = {1, 2})
        void isAbortedOnce(int number) {
            assumeTrue(number == 2);
        }

        @Test
        void asks() {
            assertTrue(ShareOfTries.of(10) > 0);
        }

        @ParameterizedTest
        @MethodSource("seeds")
        void hasSeeds(int seed) {}

        static IntStream seeds() {
            return IntStream.range(0, ShareOfTries.of(10));
        }
    }

    static class Prepared {
        @BeforeAll
        static void prepare() {
            assertTrue(ShareOfTries.of(10) > 0);
        }

        @Test
        void isPrepared() {}

        @Test
        void isPreparedToo() {}
    }

    static class Drawn {
        @Example
        void isRunByJqwik() {}
    }

    private static final class Cached {
        static final int SEEDS = ShareOfTries.of(10);
    }

    @Test
    void onlyMethodsThatPassedWithoutAShareAreLeftOut(@TempDir Path folder) {
        LauncherFactory.create().execute(request().build(), new PassedTests.Recorder(folder));

        Set<String> repeated = new TreeSet<>();
        TestExecutionListener names = new TestExecutionListener() {
            @Override
            public void executionStarted(TestIdentifier test) {
                test.getSource()
                        .filter(source -> !(source instanceof ClassSource))
                        .ifPresent(source -> repeated.add(
                                ((org.junit.platform.engine.support.descriptor.MethodSource) source).getMethodName()));
            }
        };
        LauncherFactory.create()
                .execute(request().filters(new PassedTests.Filter(folder)).build(), names);

        assertEquals(
                Set.of("asks", "hasSeeds", "isAbortedOnce", "isPrepared", "isPreparedToo", "isRunByJqwik"), repeated);
    }

    @Test
    void aStaticFieldCannotKeepAShare() {
        assertThrows(ExceptionInInitializerError.class, () -> assertTrue(Cached.SEEDS > 0));
    }

    private static LauncherDiscoveryRequestBuilder request() {
        return LauncherDiscoveryRequestBuilder.request()
                .selectors(
                        DiscoverySelectors.selectClass(Mixed.class),
                        DiscoverySelectors.selectClass(Prepared.class),
                        DiscoverySelectors.selectClass(Drawn.class));
    }
}
