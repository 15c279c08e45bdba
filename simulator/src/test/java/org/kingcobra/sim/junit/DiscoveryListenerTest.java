package org.kingcobra.sim.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary.Failure;
import org.kingcobra.sim.Counting;

/** A test that JUnit would leave out with a warning is a failure. */
class DiscoveryListenerTest {
    /** Written as one expression in another language, or by mistake. */
    static class Expression {
        @SimTest
        Sim clock(Sim sim) {
            return sim.stateMachine(Counting::new, (client, number, random) -> ByteString.EMPTY);
        }

        @Test
        void another() {}
    }

    /**
     * Methods without {@code @SimTest}, which JUnit alone reports.
     */
    static class OfOthers {
        @Test
        int four() {
            return 4;
        }

        @Test
        void another() {}
    }

    private static SummaryGeneratingListener run(Class<?> test) {
        LauncherDiscoveryRequest request = LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClass(test))
                .build();
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create().execute(request, listener);
        return listener;
    }

    @Test
    void aSimulationTestThatReturnsAValueFailsTheBuild() {
        List<Failure> failures = run(Expression.class).getSummary().getFailures();
        assertEquals(1, failures.size());
        String message = Throwables.getStackTraceAsString(failures.get(0).getException());
        assertTrue(message.contains("a @SimTest would not be run") && message.contains("clock"), message);
    }

    @Test
    void otherTestsAreLeftToJUnit() {
        assertEquals(1, run(OfOthers.class).getSummary().getTestsSucceededCount());
        assertEquals(0, run(OfOthers.class).getSummary().getTotalFailureCount());
    }
}
