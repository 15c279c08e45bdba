package org.kingcobra.sim.service;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Sets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.kingcobra.bft.internal.execution.typed.Dispatcher;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.sim.service.Sequences.Goal;

/** The handlers, postconditions and conditions of {@link ServiceSim#sometimes} that one run has not reached yet. */
final class OpenGoals {
    private final TestSpec test;
    private final Map<String, Predicate<ServiceView>> conditions;
    private final Set<String> metConditions = new LinkedHashSet<>();
    private final List<Class<?>> postconditions;

    OpenGoals(TestSpec test, List<ServiceModel.Checks> models) {
        this.test = test;
        conditions = new LinkedHashMap<>(test.checks().sometimes());
        models.forEach(model -> conditions.putAll(model.sometimes()));
        postconditions = new ArrayList<>(test.requiredPostconditions());
    }

    /** Evaluates the conditions that have not been true in this run. */
    void evaluate(ServiceView view) {
        for (String name : conditions.keySet()) {
            if (!metConditions.contains(name) && isTrue(name, view)) {
                metConditions.add(name);
            }
        }
    }

    /** The names of the conditions that are true in the last evaluated state. */
    List<String> trueConditions(ServiceView view) {
        return metConditions.stream().filter(name -> isTrue(name, view)).toList();
    }

    private boolean isTrue(String name, ServiceView view) {
        boolean[] result = {false};
        test.cost()
                .time(
                        "sometimes",
                        () -> result[0] = requireNonNull(conditions.get(name)).test(view));
        return result[0];
    }

    void notePostconditionsOf(Object request) {
        postconditions.removeIf(type -> type.isInstance(request));
    }

    /** @param tested the instance that has executed this run */
    Set<Goal> remaining(Service tested) {
        Set<Goal> open = new LinkedHashSet<>();
        if (tested instanceof Dispatcher typed) {
            Dispatcher.IdleHandlers idle = typed.idleHandlers();
            idle.commands().forEach(name -> open.add(new Goal(Goal.Kind.COMMAND, name)));
            idle.listeners().forEach(event -> open.add(new Goal(Goal.Kind.LISTENER, event.getSimpleName())));
            idle.timers().forEach(name -> open.add(new Goal(Goal.Kind.TIMER, name)));
        }
        postconditions.forEach(type -> open.add(new Goal(Goal.Kind.POSTCONDITION, type.getSimpleName())));
        Sets.difference(conditions.keySet(), metConditions)
                .forEach(name -> open.add(new Goal(Goal.Kind.CONDITION, name)));
        return open;
    }
}
