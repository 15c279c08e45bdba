package org.kingcobra.sim.junit;

import java.lang.System.Logger.Level;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.sim.junit.SimRuns.ReportPage;
import org.kingcobra.sim.workload.Workload;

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
                        copies(context, test.replicas()),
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
    private static List<Workload> copies(ExtensionContext context, int replicas) {
        List<Workload> copies = new ArrayList<>();
        try {
            while (sim(context).separatesClasses() && copies.size() < replicas) {
                copies.add(SeparateClasses.workload(context.getRequiredTestClass(), context.getRequiredTestMethod()));
            }
            return copies;
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            String why = String.valueOf(e instanceof InvocationTargetException ? e.getCause() : e);
            System.getLogger(SimTest.class.getName())
                    .log(
                            Level.WARNING,
                            context.getRequiredTestMethod()
                                    + ": all replicas share the classes of the test, so a service that follows"
                                    + " the order of a hash table may pass. The method was called once more for each replica, on a"
                                    + " new instance of the test and without its @BeforeEach, and ended with " + why);
            return List.of();
        }
    }

    private static Sim sim(ExtensionContext context) {
        return context.getStore(OURS).getOrComputeIfAbsent(Sim.class, type -> new Sim(), Sim.class);
    }
}
