package org.kingcobra.sim.service;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Lists;
import com.google.common.primitives.Primitives;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ConsortiumSetup;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.bft.testing.SimulatedParticipants;
import org.kingcobra.sim.service.SequenceStep.Send;
import org.kingcobra.sim.service.TestSpec.SetUpRequest;
import org.kingcobra.sim.workload.Workload;

/**
 * Declares the setup and the invariants for the simulation test of a typed service. {@code Sim.service} returns an
 * instance. See docs/how-to/test-a-service.md.
 *
 * <pre>{@code
 * @SimTest
 * void ticketsAreAccountedFor(Sim sim) {
 *     sim.service(Tickets::new)
 *             .setUp(new Tickets.Offer("a", 5))
 *             .always(tickets -> assertTrue(tickets.leftFor("a").tickets() >= 0))
 *             .after(Tickets.Buy.class, call -> call.answer().value().ifPresent(left -> {
 *                 long before = call.before().ask(new Tickets.LeftFor(call.request().show())).tickets();
 *                 assertEquals(before - call.request().tickets(), left.tickets());
 *             }));
 * }
 * }</pre>
 *
 * <p>In addition to the replicas, the simulator runs a <em>reference instance</em> of the services, which executes the
 * group's commands sequentially. The replicas' answers, events and state must match that instance, and each query must
 * return an answer that this instance also gives. The checks of {@link #always}, {@link #after} and {@link #atEnd}
 * inspect the reference instance.
 *
 * <p>By default, four organizations run the simulated group: the {@link #parties} {@code a}, {@code b}, {@code c} and
 * {@code d}. If the setup or a client sends a command that requires their approval, the group first refuses it. The
 * parties then propose and approve that command automatically, and the sender receives its answer.
 *
 * <p>A request may be a {@link org.kingcobra.bft.Command}, a {@link org.kingcobra.bft.Query} or a generated Protocol
 * Buffers message.
 *
 * <p>This class is not thread-safe. Finish the configuration before the simulation starts.
 *
 * @param <S> the type of the service under test
 */
@API(status = API.Status.STABLE)
public final class ServiceSim<S> {
    private final Class<S> type;
    private final Mount mount;
    private final Function<Draw, ?> generator;
    private final List<Mount> others = new ArrayList<>();
    private final List<SimulatedParticipants> participants = new ArrayList<>();
    private final List<Mount> participantMounts = new ArrayList<>();
    private final Map<String, Identity> participantKeys = new LinkedHashMap<>();
    private final List<Function<List<ClientId>, List<SetUpRequest>>> setUp = new ArrayList<>();
    private final List<Consumer<ServiceView>> always = new ArrayList<>();
    private final List<Consumer<ServiceView>> atEnd = new ArrayList<>();
    private final List<Consumer<Call<?, ?>>> afterEach = new ArrayList<>();
    private final Map<String, Predicate<ServiceView>> sometimes = new LinkedHashMap<>();
    private final List<Class<?>> checkedRequests = new ArrayList<>();
    private final List<ServiceModel<?>> models = new ArrayList<>();
    private final List<Class<?>> untested = new ArrayList<>();
    private final List<Class<? extends Throwable>> expected = new ArrayList<>();
    private final Map<Class<?>, List<?>> listedValues = new LinkedHashMap<>();
    private final TestCost cost = new TestCost();
    private Optional<Mount> earlier = Optional.empty();
    private List<String> parties = TestSpec.DEFAULT_PARTIES;
    private long idleMicros;
    private int clientsMin;
    /** Null until the simulator asks for the settings, and again after each change. */
    private @Nullable TestSpec spec;

    private ServiceSim(Class<S> type, Mount mount, Function<Draw, ?> generator) {
        this.type = type;
        this.mount = mount;
        this.generator = generator;
    }

    /**
     * Creates a simulation test without JUnit. To run it, pass its {@link #workload()} to the simulation.
     *
     * @param <S> the type of the service under test
     * @param factory creates a new instance of the service, such as {@code Tickets::new}
     * @param generator returns a client's next request, such as {@code Draw::anyRequest}
     * @return a new test without setup or invariants
     */
    @SuppressWarnings("unchecked") // It is the class of an S.
    public static <S> ServiceSim<S> of(Function<Definition, S> factory, Function<Draw, ?> generator) {
        Mount mount = Services.mount(factory);
        return new ServiceSim<>((Class<S>) Services.implementationClass(mount), mount, generator);
    }

    /**
     * Creates a simulation test without JUnit, for a service that has a custom name, tag or configuration.
     *
     * @param <S> the type of the service under test
     * @param type the class that implements the service
     * @param mount the service as the replicas run it
     * @param generator returns a client's next request, such as {@code Draw::anyRequest}
     * @return a new test without setup or invariants
     * @throws IllegalArgumentException if the mounted service is not an instance of {@code type}
     */
    public static <S> ServiceSim<S> of(Class<S> type, Mount mount, Function<Draw, ?> generator) {
        Class<?> mounted = Services.implementationClass(mount);
        checkArgument(
                type.isAssignableFrom(mounted),
                "expected a mount of %s, got one of %s",
                type.getName(),
                mounted.getName());
        return new ServiceSim<>(type, mount, generator);
    }

    /**
     * Returns the client that sends the {@linkplain #setUp setup requests}.
     *
     * @return an identity that is the same in every run, so a test can configure it as a service's owner or as the
     *     ledger's coin issuer (mint)
     */
    public static Identity operator() {
        return ServiceWorkload.OPERATOR;
    }

    /**
     * Returns the identity of a simulated client. The number of clients varies from run to run, unless
     * {@code Sim.clients} fixes it.
     *
     * @param number the client's zero-based index
     * @return an identity that is the same in every run that includes this client
     */
    public static Identity client(int number) {
        return ServiceWorkload.client(number);
    }

    /**
     * Returns a party's own key, for example to name the party as a payee. {@link #setUpAsParty} signs with it.
     *
     * @param number the party's zero-based position among the {@link #parties}
     * @return an identity that is the same in every run
     */
    public static Identity partyKey(int number) {
        return ServiceWorkload.authorityKey(number);
    }

    /**
     * Sets the organizations (parties) that run the group, instead of {@code a}, {@code b}, {@code c} and {@code d}.
     * Clients are assigned to them round-robin, and a majority of them approves the commands that require approval.
     * Generated strings also use these names.
     *
     * @param first the name of the party to which client 0 and the operator belong
     * @param others the names of the remaining parties
     * @return this test
     * @throws IllegalArgumentException unless there are at most 16 distinct names, made of lower-case letters, digits
     *     and hyphens
     */
    public ServiceSim<S> parties(String first, String... others) {
        List<String> names = List.copyOf(Lists.asList(first, others));
        var unusedButChecked = ServiceWorkload.authorityOf(names);
        parties = names;
        return changed();
    }

    /**
     * Simulates a group with a single owner, who approves the commands that require approval. The group accepts any
     * client key, and no client belongs to an organization (party).
     *
     * @return this test
     */
    public ServiceSim<S> withoutParties() {
        parties = List.of();
        return changed();
    }

    /**
     * Adds further services to the simulated group.
     *
     * @param mounts the services on which the service under test depends, such as the ledger
     * @return this test
     */
    public ServiceSim<S> with(Mount... mounts) {
        others.addAll(List.of(mounts));
        return changed();
    }

    /**
     * Adds simulated participants, such as sensors or arbiters, and the services that they use. They act between the
     * clients' requests, so that the test reaches the listeners of the service under test. Their requests count
     * towards the length of a sequence.
     *
     * <pre>{@code
     * sim.service(Tickets::new)
     *         .with(Ledger.mount(LedgerConfiguration.defaults(ServiceSim.operator().id(), 1_000_000)))
     *         .with(SimulatedSensors.between(2, 10))
     *         .with(SimulatedArbiters.of(7).withFaulty(2));
     * }</pre>
     *
     * @param simulated the participants; their own keys are assigned to the {@link #parties} like further clients
     * @return this test
     */
    public ServiceSim<S> with(SimulatedParticipants simulated) {
        participants.add(simulated);
        participantMounts.addAll(simulated.mounts());
        simulated.keyNames().forEach(name -> participantKeys.put(name, ServiceHarness.identity(name)));
        return changed();
    }

    /**
     * Adds the parties, clients, services, participants and set-up of a consortium. Each run includes all its named clients.
     *
     * @param consortium the description. The service under test takes the place of its service with the same name
     * @return this test
     * @throws IllegalArgumentException if the description mounts the service under test with other settings
     */
    public ServiceSim<S> with(ConsortiumSetup consortium) {
        SimulatedConsortium.declare(consortium, this, mount);
        clientsMin = consortium.simulatedClientsMin();
        return changed();
    }

    /**
     * Specifies the values that {@link Draw#any} and {@link Draw#anyRequest} use for a type, in addition to ids from
     * earlier answers. Use it if a constructor rejects the default values, or to exclude extreme numbers.
     *
     * @param <T> the type of the values
     * @param valueType the class of the request fields that receive these values
     * @param first a value that the generator may choose
     * @param others further values that it may choose
     * @return this test
     */
    @SafeVarargs
    @SuppressWarnings("varargs") // The list only reads them.
    public final <T> ServiceSim<S> values(Class<T> valueType, T first, T... others) {
        listedValues.put(Primitives.wrap(valueType), List.copyOf(Lists.asList(first, others)));
        return changed();
    }

    /**
     * Adds requests that prepare the initial state of each run. The {@link #operator()} sends them before any other
     * client starts. The test fails if one is refused.
     *
     * @param requests the requests, in execution order
     * @return this test
     */
    public ServiceSim<S> setUp(Object... requests) {
        List<Object> copy = List.of(requests);
        setUp.add(clients -> sentBy(Send.OPERATOR, copy));
        return changed();
    }

    /**
     * Adds setup requests that a party signs with {@linkplain #partyKey its own key}, for example to make one of its
     * clients a registrar. All setup requests run in the order in which the test adds them, and the test fails if one is
     * refused. Pass a command that requires the approval of several parties to {@link #setUp} instead.
     *
     * @param party one of the {@link #parties}, which must be set before this call
     * @param requests the requests, in execution order
     * @return this test
     * @throws IllegalArgumentException if the group has no such party
     */
    public ServiceSim<S> setUpAsParty(String party, Object... requests) {
        var unusedButChecked = numberOf(party);
        List<Object> copy = List.of(requests);
        setUp.add(clients -> sentBy(Send.ofParty(numberOf(party)), copy));
        return changed();
    }

    private int numberOf(String party) {
        checkArgument(
                parties.contains(party),
                "the set-up signs as the party %s, but the group has the parties %s: name it in parties(...) first",
                party,
                parties);
        return parties.indexOf(party);
    }

    private static List<SetUpRequest> sentBy(int sender, List<?> requests) {
        return requests.stream()
                .map(request -> new SetUpRequest(sender, request))
                .toList();
    }

    /**
     * Adds one setup request for each client, for example to open its account. The operator sends these requests, as in
     * {@link #setUp}.
     *
     * @param request creates the request from a client's public key
     * @return this test
     */
    public ServiceSim<S> setUpEachClient(Function<ClientId, ?> request) {
        setUp.add(clients -> sentBy(Send.OPERATOR, clients.stream().map(request).toList()));
        return changed();
    }

    /**
     * Tests a rolling upgrade from an earlier release, with which each run then starts. In a simulated group, the
     * replicas are upgraded one at a time, and some are temporarily rolled back. Clients send the new release's
     * requests from the beginning.
     *
     * @param factory creates the earlier release of the service, which is mounted under the current service's name
     * @return this test
     */
    public ServiceSim<S> upgradingFrom(Function<Definition, ?> factory) {
        earlier = Optional.of(
                Services.mount(mount.tag(), mount.name(), factory).withConfiguration(mount.configuration()));
        return changed();
    }

    /**
     * Adds an invariant, which is checked after the setup, after every command that takes effect, and whenever the
     * services' clock advances.
     *
     * @param check inspects the service without modifying it, and throws to fail the test
     * @return this test
     */
    public ServiceSim<S> always(Consumer<? super S> check) {
        return always((service, view) -> check.accept(service));
    }

    /**
     * Adds an invariant that spans several services. It is checked at the same points as {@link #always(Consumer)}.
     *
     * @param check inspects the service and a view of all services without modifying them, and throws to fail the test
     * @return this test
     */
    public ServiceSim<S> always(BiConsumer<? super S, ServiceView> check) {
        always.add(view -> check.accept(view.service(type), view));
        return changed();
    }

    /**
     * States a situation that the test must reach, such as a paid penalty. An invariant about that situation says nothing
     * until then. The search continues from the states in which the condition has become true. If it is never true, the test
     * searches longer, and then fails.
     *
     * <pre>{@code
     * sim.service(Tickets::new)
     *         .setUp(new Tickets.Offer("a", 5))
     *         .sometimes("a show is sold out", tickets -> tickets.leftFor("a").tickets() == 0);
     * }</pre>
     *
     * @param name describes the situation in the test's output
     * @param condition inspects the service without modifying it, at the same points as {@link #always(Consumer)}
     * @return this test
     * @throws IllegalArgumentException if the name is blank, or the test already has a condition of this name
     */
    public ServiceSim<S> sometimes(String name, Predicate<? super S> condition) {
        return sometimes(name, (service, _) -> condition.test(service));
    }

    /**
     * States a situation that spans several services, and that the test must reach as in
     * {@link #sometimes(String, Predicate)}.
     *
     * @param name describes the situation in the test's output
     * @param condition inspects the service and a view of all services without modifying them
     * @return this test
     * @throws IllegalArgumentException if the name is blank, or the test already has a condition of this name
     */
    public ServiceSim<S> sometimes(String name, BiPredicate<? super S, ServiceView> condition) {
        checkNewCondition(name);
        sometimes.put(name, view -> condition.test(view.service(type), view));
        return changed();
    }

    /** Two conditions of one name could not be told apart, so one of them would hide that the other is never true. */
    private void checkNewCondition(String name) {
        checkArgument(!name.isBlank(), "expected a name that describes the condition, got a blank one");
        checkArgument(
                !sometimes.containsKey(name) && models.stream().noneMatch(model -> model.hasCondition(name)),
                "the test already has a condition named \"%s\": give each one its own name",
                name);
    }

    /**
     * Adds a postcondition for one type of request, which is checked whether the request succeeded or was refused. The test
     * fails if this check never runs, unless the class is {@linkplain #untested untested}.
     *
     * @param <Q> the type of the request
     * @param <R> the type of its answer
     * @param request the class of the commands or queries to check
     * @param check receives the caller, the request, the answer, and the state before and after; it throws to fail the
     *     test
     * @return this test
     */
    @SuppressWarnings("unchecked") // The request is a Q, so its answer is an R.
    public <Q extends Request<R>, R> ServiceSim<S> after(Class<Q> request, Consumer<? super Call<Q, R>> check) {
        checkedRequests.add(request);
        return afterEach(call -> {
            if (request.isInstance(call.request())) {
                check.accept((Call<Q, R>) call);
            }
        });
    }

    /**
     * Adds a postcondition for every typed request to any service, whether it succeeded or was refused.
     *
     * @param check receives the caller, the request, the answer, and the state before and after; it throws to fail the
     *     test
     * @return this test
     */
    public ServiceSim<S> afterEach(Consumer<Call<?, ?>> check) {
        afterEach.add(check);
        return changed();
    }

    /**
     * Adds a check of the final state, which runs after all clients have finished and all one-time timers have become
     * due. The clock advances at most 300 times, so timers that keep setting new ones may still be pending.
     *
     * @param check inspects the service without modifying it, and throws to fail the test
     * @return this test
     */
    public ServiceSim<S> atEnd(Consumer<? super S> check) {
        return atEnd((service, view) -> check.accept(service));
    }

    /**
     * Adds a check of the final state that spans several services. It runs at the same point as
     * {@link #atEnd(Consumer)}.
     *
     * @param check inspects the service and a view of all services without modifying them, and throws to fail the test
     * @return this test
     */
    public ServiceSim<S> atEnd(BiConsumer<? super S, ServiceView> check) {
        atEnd.add(view -> check.accept(view.service(type), view));
        return changed();
    }

    /**
     * Adds a model: an object that lives for one run, and in which checks remember what the service has answered.
     *
     * @param <M> the type of the model
     * @param initial creates a new model for each run, such as {@code TreeMap<String, Long>::new}
     * @return the object on which to declare the checks that use this model
     */
    public <M> ServiceModel<M> model(Supplier<M> initial) {
        ServiceModel<M> model = new ServiceModel<>(initial, this::changed, this::checkNewCondition);
        models.add(model);
        changed();
        return model;
    }

    /**
     * Declares commands, timers or listeners that this test need not reach. By default, a test fails if one of them has
     * never had an effect, because the invariants then say nothing about it. An effect is a change of any service's state, a
     * published event, or a timer that is set or cancelled. Clients may still send such a command, and its
     * {@linkplain #after postconditions} need not run.
     *
     * @param first the class of a command, of a timer, or of the event of a listener. It also stands for the classes
     *     nested in it, so {@code Disputes.class} exempts the handling of verdicts
     * @param others further such classes
     * @return this test
     */
    public ServiceSim<S> untested(Class<?> first, Class<?>... others) {
        Lists.asList(first, others).forEach(this::exempt);
        return changed();
    }

    private void exempt(Class<?> handled) {
        untested.add(handled);
        Stream.of(handled.getDeclaredClasses()).forEach(this::exempt);
    }

    /**
     * Lets time pass after the last command, so that leases and other deadlines that are not timers can expire.
     *
     * @param duration how much running time passes, by default zero
     * @return this test
     * @throws IllegalArgumentException if the duration is negative
     */
    public ServiceSim<S> idleAtEnd(Duration duration) {
        checkArgument(!duration.isNegative(), "expected a duration of at least 0, got %s", duration);
        idleMicros = TimeUnit.MICROSECONDS.convert(duration);
        return changed();
    }

    /**
     * Allows services to throw a type of exception. By default, any exception in a service fails the test.
     *
     * @param exception the class of exceptions to tolerate
     * @return this test
     */
    public ServiceSim<S> expectingException(Class<? extends Throwable> exception) {
        expected.add(exception);
        return changed();
    }

    /**
     * Returns this test in the form that the simulator runs.
     *
     * @return a workload that also reflects later changes to this test
     */
    @API(status = API.Status.EXPERIMENTAL)
    public Workload workload() {
        return new ServiceWorkload(this::spec);
    }

    private ServiceSim<S> changed() {
        spec = null;
        return this;
    }

    private TestSpec spec() {
        if (spec == null) {
            ImmutableMap<String, Identity> keys = ImmutableMap.copyOf(participantKeys);
            spec = new TestSpec(
                    new TestSpec.Deployment(mounts(), earlier, keys),
                    generator,
                    List.copyOf(participants),
                    keys,
                    parties,
                    List.copyOf(setUp),
                    checks(),
                    List.copyOf(untested),
                    List.copyOf(expected),
                    ImmutableMap.copyOf(listedValues),
                    idleMicros,
                    clientsMin,
                    cost);
        }
        return spec;
    }

    private List<Mount> mounts() {
        List<Mount> all = Lists.newArrayList(mount);
        all.addAll(others);
        for (Mount used : participantMounts) {
            if (all.stream().noneMatch(own -> own.tag() == used.tag())) {
                all.add(used);
            }
        }
        return all;
    }

    private TestSpec.Checks checks() {
        return new TestSpec.Checks(
                List.copyOf(always),
                List.copyOf(afterEach),
                List.copyOf(atEnd),
                ImmutableMap.copyOf(sometimes),
                models.stream().map(model -> model.checks(cost)).toList(),
                Stream.concat(checkedRequests.stream(), models.stream().flatMap(ServiceModel::checkedRequests))
                        .toList(),
                !atEnd.isEmpty() || models.stream().anyMatch(ServiceModel::checksAtEnd));
    }
}
