package org.kingcobra.sim.service;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ImmutableMap;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.kingcobra.bft.Request;

/**
 * Declares checks that remember earlier calls, for model-based testing. {@link ServiceSim#model} returns an instance.
 *
 * <pre>{@code
 * sim.service(Tickets::new)
 *         .model(TreeMap<String, Long>::new)
 *         .after(Offer.class, (left, call) -> call.answer().value()
 *                 .ifPresent(answer -> left.put(call.request().show(), answer.tickets())))
 *         .after(Buy.class, (left, call) -> call.answer().value().ifPresent(answer -> {
 *             long expected = left.merge(call.request().show(), (long) -call.request().tickets(), Long::sum);
 *             assertEquals(expected, answer.tickets());
 *         }));
 * }</pre>
 *
 * <p>Each run gets a new model, and so does each attempt to shrink a failure. The model sees every command once, in the
 * order of execution, beginning with the setup. Its checks run in the order of their declaration, and may modify it.
 *
 * <p>This class is not thread-safe. Finish the configuration before the simulation starts.
 *
 * @param <M> the type of the model, which is any mutable object
 */
@API(status = API.Status.STABLE)
public final class ServiceModel<M> {
    /** The checks of one run, which share its model. */
    record Checks(
            Consumer<Call<?, ?>> afterEach,
            Consumer<ServiceView> always,
            Consumer<ServiceView> atEnd,
            Map<String, Predicate<ServiceView>> sometimes) {}

    private final Supplier<? extends M> initial;
    private final Runnable onChange;
    private final Consumer<String> checkNewCondition;
    private final Map<String, BiPredicate<? super M, ServiceView>> sometimes = new LinkedHashMap<>();
    private final List<Class<?>> checkedRequests = new ArrayList<>();
    private final List<BiConsumer<? super M, Call<?, ?>>> afterEach = new ArrayList<>();
    private final List<BiConsumer<? super M, ServiceView>> always = new ArrayList<>();
    private final List<BiConsumer<? super M, ServiceView>> atEnd = new ArrayList<>();

    ServiceModel(Supplier<? extends M> initial, Runnable onChange, Consumer<String> checkNewCondition) {
        this.checkNewCondition = checkNewCondition;
        this.initial = initial;
        this.onChange = onChange;
    }

    /**
     * Updates or checks the model after each request of one type, whether it succeeded or was refused.
     *
     * @param <Q> the type of the request
     * @param <R> the type of its answer
     * @param request the class of the commands or queries
     * @param check receives the model and the call; it throws to fail the test
     * @return this configuration
     */
    @SuppressWarnings("unchecked") // The request is a Q, so its answer is an R.
    public <Q extends Request<R>, R> ServiceModel<M> after(
            Class<Q> request, BiConsumer<? super M, ? super Call<Q, R>> check) {
        checkedRequests.add(request);
        return afterEach((model, call) -> {
            if (request.isInstance(call.request())) {
                check.accept(model, (Call<Q, R>) call);
            }
        });
    }

    /**
     * Updates or checks the model after every typed request to any service. In a simulated group, a query may get its
     * answer from a state that later commands have already changed. The model does not see such a query.
     *
     * @param check receives the model and the call; it throws to fail the test
     * @return this configuration
     */
    public ServiceModel<M> afterEach(BiConsumer<? super M, Call<?, ?>> check) {
        afterEach.add(check);
        onChange.run();
        return this;
    }

    /**
     * Compares the model with the services, at the same points as {@link ServiceSim#always(Consumer)}. After a command,
     * it runs when the model has seen that command.
     *
     * @param check receives the model and a view of all services; it throws to fail the test
     * @return this configuration
     */
    public ServiceModel<M> always(BiConsumer<? super M, ServiceView> check) {
        always.add(check);
        onChange.run();
        return this;
    }

    /**
     * Compares the model with the final state, at the same point as {@link ServiceSim#atEnd(Consumer)}.
     *
     * @param check receives the model and a view of all services; it throws to fail the test
     * @return this configuration
     */
    public ServiceModel<M> atEnd(BiConsumer<? super M, ServiceView> check) {
        atEnd.add(check);
        onChange.run();
        return this;
    }

    /**
     * States a situation that the test must reach, as {@link ServiceSim#sometimes(String, Predicate)} does. Use it for a
     * situation that only the model knows, such as a refused request.
     *
     * @param name describes the situation in the test's output
     * @param condition receives the model and a view of all services
     * @return this configuration
     * @throws IllegalArgumentException if the name is blank, or the test already has a condition of this name
     */
    public ServiceModel<M> sometimes(String name, BiPredicate<? super M, ServiceView> condition) {
        checkNewCondition.accept(name);
        sometimes.put(name, condition);
        onChange.run();
        return this;
    }

    boolean hasCondition(String name) {
        return sometimes.containsKey(name);
    }

    Stream<Class<?>> checkedRequests() {
        return checkedRequests.stream();
    }

    boolean checksAtEnd() {
        return !atEnd.isEmpty();
    }

    /** Creates a model for each run, with the checks that are declared now. */
    Supplier<Checks> checks(TestCost cost) {
        var ofCalls = List.copyOf(afterEach);
        var ofStates = List.copyOf(always);
        var ofEnd = List.copyOf(atEnd);
        var conditions = ImmutableMap.copyOf(sometimes);
        return () -> {
            M model = requireNonNull(initial.get(), "expected a model from its supplier, got null");
            Map<String, Predicate<ServiceView>> bound = new LinkedHashMap<>();
            conditions.forEach((name, condition) -> bound.put(name, view -> condition.test(model, view)));
            return new Checks(
                    call -> ofCalls.forEach(check -> cost.time("after", () -> check.accept(model, call))),
                    view -> ofStates.forEach(check -> cost.time("always", () -> check.accept(model, view))),
                    view -> ofEnd.forEach(check -> cost.time("atEnd", () -> check.accept(model, view))),
                    bound);
        };
    }
}
