package org.kingcobra.sim.service;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Lists;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.schema.Lazy;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Declaration;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.SimulatedParticipants;
import org.kingcobra.sim.internal.check.ServiceExceptionCheck;
import org.kingcobra.sim.workload.Workload;

/**
 * The settings of one test of a typed service, as {@link ServiceSim} has collected them. All runs of the test share it.
 *
 * @param participantKeysByName the keys of the simulated participants, in the order of their numbers
 * @param setUp each function receives the clients of a run
 * @param untested the classes of the commands, timers and events that the test need not reach
 * @param listedValues by type, the values to which the generator must keep
 * @param idleMicros the running time that passes after the last command
 * @param clientsMin each run has at least this many clients that generate requests
 */
record TestSpec(
        Deployment deployment,
        Function<Draw, ?> generator,
        List<SimulatedParticipants> participants,
        ImmutableMap<String, Identity> participantKeysByName,
        List<String> partyNames,
        List<Function<List<ClientId>, List<SetUpRequest>>> setUp,
        Checks checks,
        List<Class<?>> untested,
        List<Class<? extends Throwable>> expectedExceptions,
        Map<Class<?>, List<?>> listedValues,
        long idleMicros,
        int clientsMin,
        TestCost cost) {
    static final List<String> DEFAULT_PARTIES = List.of("a", "b", "c", "d");

    /** A request of the set-up. Its sender is a number as in {@link SequenceStep.Send#client}: the operator, or a party. */
    record SetUpRequest(int sender, Object request) {
        RequestedOperation operation() {
            return ServiceWorkload.operationOf(request);
        }
    }

    /**
     * The checks that the test has declared.
     *
     * @param sometimes by name, the conditions that some run must make true
     * @param models each supplier creates a model for one run
     * @param checkedRequests the classes for which the test or one of its models has a postcondition
     * @param waitForTimers whether the test or one of its models checks the final state
     */
    record Checks(
            List<Consumer<ServiceView>> always,
            List<Consumer<Call<?, ?>>> afterEach,
            List<Consumer<ServiceView>> atEnd,
            Map<String, Predicate<ServiceView>> sometimes,
            List<Supplier<ServiceModel.Checks>> models,
            List<Class<?>> checkedRequests,
            boolean waitForTimers) {}

    /** The services of the simulated group. Decoding their declarations and checking their code are slow, so each happens once. */
    static final class Deployment {
        private final List<Mount> mounts;
        private final Optional<Mount> earlier;
        private final Supplier<RecordText> text;
        private boolean isChecked;

        /**
         * @param mounts the service under test comes first
         * @param earlier the release of that service from which the group is upgraded
         */
        Deployment(List<Mount> mounts, Optional<Mount> earlier, Map<String, Identity> participants) {
            this.mounts = List.copyOf(mounts);
            this.earlier = earlier;
            text = Lazy.of(() -> new RecordText(this.mounts, participants));
        }
    }

    /** The service under test. */
    Mount mount() {
        return mounts().getFirst();
    }

    List<Mount> mounts() {
        return deployment.mounts;
    }

    List<Mount> earlierMounts() {
        List<Mount> all = new ArrayList<>(mounts());
        deployment.earlier.ifPresent(release -> all.set(0, release));
        return List.copyOf(all);
    }

    boolean isUpgraded() {
        return deployment.earlier.isPresent();
    }

    RecordText text() {
        return deployment.text.get();
    }

    void checkServices() {
        if (!deployment.isChecked) {
            Services.checkDeterminism(mounts());
            deployment.isChecked = true;
        }
        for (Class<?> checked : requiredPostconditions()) {
            List<Class<?>> declared = text().requestClasses();
            checkArgument(
                    declared.stream().anyMatch(checked::isAssignableFrom),
                    "the check after(%s.class, ...) can never run, because no service of this test declares %s. %s",
                    checked.getSimpleName(),
                    checked.getName(),
                    declared.stream()
                            .filter(other -> other.getSimpleName().equals(checked.getSimpleName()))
                            .map(other -> "Import " + other.getName() + " instead")
                            .findFirst()
                            .orElse("Add its service with .with(...), or remove the check"));
        }
    }

    /** The classes of the requests whose postconditions must run. */
    List<Class<?>> requiredPostconditions() {
        return checks.checkedRequests.stream()
                .filter(type -> !untested.contains(type))
                .distinct()
                .toList();
    }

    Workload workload() {
        return new ServiceWorkload(() -> this);
    }

    List<String> participantNames() {
        return participantKeysByName.keySet().asList();
    }

    List<Identity> participantKeys() {
        return participantKeysByName.values().asList();
    }

    List<ClientId> participantIds() {
        return Lists.transform(participantKeys(), Identity::id);
    }

    Object generate(Draw draw) {
        return requireNonNull(generator.apply(draw), "expected a request from the generator, got null");
    }

    List<SetUpRequest> setUpRequests(List<ClientId> clients) {
        return setUp.stream().flatMap(step -> step.apply(clients).stream()).toList();
    }

    /** The default party names are among the default strings, so they add none. */
    List<String> furtherTexts() {
        return partyNames.equals(DEFAULT_PARTIES) ? List.of() : partyNames;
    }

    void checkAlways(ServiceView view) {
        checks.always.forEach(check -> cost.time("always", () -> check.accept(view)));
    }

    void checkAfter(Call<?, ?> call) {
        checks.afterEach.forEach(check -> cost.time("after", () -> check.accept(call)));
    }

    void checkAtEnd(ServiceView view) {
        checks.atEnd.forEach(check -> cost.time("atEnd", () -> check.accept(view)));
    }

    List<ServiceModel.Checks> beginModels() {
        return checks.models.stream().map(Supplier::get).toList();
    }

    /** A listener is known by the simple name of its event, and a command or a timer by the name of its declaration. */
    Set<String> untestedNames() {
        Set<String> names = new TreeSet<>(Lists.transform(untested, Class::getSimpleName));
        for (Declaration declaration : untested.isEmpty() ? List.<Declaration>of() : Services.declarations(mount())) {
            if (untested.contains(ValueGenerator.classOf(declaration.type().shape()))) {
                names.add(declaration.name());
            }
        }
        return names;
    }

    boolean expects(Throwable thrown) {
        return expectedExceptions.stream().anyMatch(each -> ServiceExceptionCheck.isOf(each, thrown));
    }
}
