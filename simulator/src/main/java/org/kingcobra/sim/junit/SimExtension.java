package org.kingcobra.sim.junit;

import java.lang.System.Logger.Level;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.sim.junit.SimRuns.ReportPage;

/** Gives a {@link SimTest} its {@link Sim}, and runs the schedules after the method has returned. */
final class SimExtension implements ParameterResolver, InvocationInterceptor {
    private static final Namespace OURS = Namespace.create(SimExtension.class);

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Sim.class;
    }

    @Override
    public Sim resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return sim(context);
    }

    @Override
    public void interceptTestMethod(
            Invocation<Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        invocation.proceed();
        SimTest test = context.getRequiredTestMethod().getAnnotation(SimTest.class);
        String name = context.getRequiredTestClass().getName() + "."
                + context.getRequiredTestMethod().getName();
        List<String> neverSucceeded = new SimRuns(
                        sim(context),
                        processes(context, test.replicas()),
                        test,
                        new ReportPage(name),
                        SimRuns.SHRINKING_RUNS_MAX)
                .run();
        for (String line : neverSucceeded) {
            context.publishReportEntry("never succeeded", line);
            System.getLogger(SimTest.class.getName()).log(Level.WARNING, name + ": " + line);
        }
    }

    /**
     * Copies of the workload with separate classes, one for each replica. If they cannot be loaded, it warns and
     * returns none.
     */
    @SuppressWarnings("IllegalCatch") // The test's own code runs once more here.
    private static Optional<Processes> processes(ExtensionContext context, int replicas) {
        try {
            return sim(context).separatesClasses()
                    ? Optional.of(
                            new Processes(context.getRequiredTestClass(), context.getRequiredTestMethod(), replicas))
                    : Optional.empty();
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            String why = String.valueOf(e instanceof InvocationTargetException ? e.getCause() : e);
            System.getLogger(SimTest.class.getName())
                    .log(
                            Level.WARNING,
                            context.getRequiredTestMethod()
                                    + ": all replicas share the classes of the test, so a service that follows"
                                    + " the order of a hash table may pass. The method was called once more for each replica, on a"
                                    + " new instance of the test and without its @BeforeEach, and ended with " + why);
            return Optional.empty();
        }
    }

    private static Sim sim(ExtensionContext context) {
        return context.getStore(OURS).getOrComputeIfAbsent(Sim.class, type -> new Sim(), Sim.class);
    }
}
