package org.kingcobra.sim.junit;

import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.Optional;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.sim.junit.SimRuns.ReportPage;
import org.kingcobra.sim.service.TestCost;

/** Gives a {@link SimTest} its {@link Sim}, and runs both stages after the method has returned. */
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
        TestMethod described = new TestMethod(
                context.getRequiredTestClass(),
                context.getRequiredTestMethod(),
                context.getRequiredTestInstances().getAllInstances());
        invocation.proceed();
        SimTest test = context.getRequiredTestMethod().getAnnotation(SimTest.class);
        Sim sim = sim(context);
        Optional<TestCost> cost = sim.hasTypedService()
                ? Optional.of(TestCost.measure(sim.workload(), System::nanoTime))
                : Optional.empty();
        try {
            ReportPage page = new ReportPage(described.toString());
            for (String line : new SimRuns(
                            sim, ProcessIsolation.of(sim, described), test, page, SimRuns.SHRINKING_RUNS_MAX)
                    .reportingTo(Progress.logged(described))
                    .runUntilAllIsChecked()) {
                context.publishReportEntry("never succeeded", line);
                System.getLogger(SimTest.class.getName()).log(Level.WARNING, described + ": " + line);
            }
        } finally {
            described.tearDown();
            cost.map(TestCost::summary).ifPresent(line -> {
                context.publishReportEntry("cost", line);
                System.getLogger(SimTest.class.getName()).log(Level.INFO, described + ": " + line);
            });
        }
    }

    private static Sim sim(ExtensionContext context) {
        // JUnit 5 and 6 share no method that computes an absent value: the one of 5 is deprecated in 6.
        ExtensionContext.Store store = context.getStore(OURS);
        Sim sim = store.get(Sim.class, Sim.class);
        if (sim == null) {
            sim = new Sim();
            store.put(Sim.class, sim);
        }
        return sim;
    }
}
