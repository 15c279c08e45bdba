package org.kingcobra.sim.internal.check;

import static org.kingcobra.sim.check.InvariantId.SERVICE_NEVER_THROWS;

import com.google.common.base.Throwables;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.execution.ServiceFailure;
import org.kingcobra.sim.check.InvariantId;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.Violations;

/**
 * Checks {@code service-never-throws}: no service throws an unexpected exception, in a command, a read, a timer, a
 * listener or a snapshot.
 */
public record ServiceExceptionCheck(Predicate<Throwable> isExpected, Violations findings) implements Check {
    private static final InvariantId ID = SERVICE_NEVER_THROWS;
    private static final int FRAMES_MAX = 12;
    /** The packages of the code that calls services and tests. Their frames end a stack. */
    private static final List<String> CALLERS = List.of(
            "org.kingcobra.bft.internal.execution.",
            "org.kingcobra.bft.internal.execution.governance.",
            "org.kingcobra.bft.internal.execution.session.",
            "org.kingcobra.sim.service.");

    @Override
    public void on(SimEvent event) {
        if (event instanceof Executed executed) {
            for (ServiceFailure failure : executed.execution().failures()) {
                if (!findings.has(ID) && !isExpected.test(failure.thrown())) {
                    String what = failure.service() + " threw " + failure.thrown() + " during " + failure.during();
                    findings.add(new Violation(
                            ID,
                            executed.atMicros(),
                            executed.replicaId(),
                            executed.sequence(),
                            what,
                            stack(failure.thrown())));
                }
            }
        }
    }

    /** As {@link Class#isInstance}, by name, because each replica of a test may have loaded the class for itself. */
    public static boolean isOf(Class<? extends Throwable> type, Throwable thrown) {
        return Stream.<Class<?>>iterate(thrown.getClass(), Objects::nonNull, Class::getSuperclass)
                .anyMatch(each -> each.getName().equals(type.getName()));
    }

    /** The lines of a stack trace with its causes, without the frames of the simulator and of JUnit. */
    public static List<String> stack(Throwable thrown) {
        List<String> lines = new ArrayList<>();
        for (Throwable cause : Throwables.getCausalChain(thrown)) {
            if (!lines.isEmpty()) {
                lines.add("caused by " + cause);
            }
            List<StackTraceElement> frames = List.of(cause.getStackTrace());
            frames.stream()
                    .dropWhile(ServiceExceptionCheck::isCaller)
                    .takeWhile(frame -> !isCaller(frame))
                    .filter(frame -> !frame.getClassName().startsWith("org.junit."))
                    .limit(FRAMES_MAX)
                    .forEach(frame -> lines.add("    at " + frame));
        }
        return lines;
    }

    private static boolean isCaller(StackTraceElement frame) {
        return CALLERS.stream().anyMatch(frame.getClassName()::startsWith);
    }
}
