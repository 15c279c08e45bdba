package org.kingcobra.sim.service;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;

import com.google.common.collect.ImmutableList;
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
import java.util.function.Consumer;
import java.util.function.Function;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Services;
import org.kingcobra.sim.internal.check.ServiceExceptions;
import org.kingcobra.sim.workload.Size;
import org.kingcobra.sim.workload.Workload;

/**
 * The simulation test of a typed service (docs/how-to/test-a-service.md). {@code Sim.service} returns one.
 *
 * <p>One more instance of the services executes the group's commands alone and in order. Each replica must have its answers,
 * events and state, and each read one of its answers. The checks of {@link #always}, {@link #after} and {@link #atEnd} look at
 * this instance.
 *
 * <p>The group belongs to the {@link #parties} {@code a}, {@code b}, {@code c} and {@code d}. If the set-up or a client sends
 * a governed command, the group refuses it. The parties then propose and approve that command, and the sender gets its answer.
 *
 * <p>A request is a {@link org.kingcobra.bft.Command}, a {@link org.kingcobra.bft.Query}, a generated protobuf message, or a
 * {@link RequestedOperation} for a service that brings its own bytes.
 *
 * @param <S> the class of the service
 */
@API(status = API.Status.STABLE)
public final class ServiceSim<S> {
    private static final List<String> USUAL_PARTIES = List.of("a", "b", "c", "d");

    private final Class<S> type;
    private final Mount mount;
    private final Function<Draw, ?> generator;
    private final List<Mount> others = new ArrayList<>();
    private final List<Function<List<ClientId>, List<?>>> setUp = new ArrayList<>();
    private final List<BiConsumer<? super S, ServiceView>> always = new ArrayList<>();
    private final List<BiConsumer<? super S, ServiceView>> atEnd = new ArrayList<>();
    private final List<Consumer<Call<?, ?>>> afterEach = new ArrayList<>();
    private final List<Class<? extends Throwable>> expected = new ArrayList<>();
    private final Map<Class<?>, List<?>> listedValues = new LinkedHashMap<>();
    private Optional<Mount> earlier = Optional.empty();
    private List<String> parties = USUAL_PARTIES;
    private long idleMicros;
    private boolean isChecked;
    private @Nullable RecordText text;

    private ServiceSim(Class<S> type, Mount mount, Function<Draw, ?> generator) {
        this.type = type;
        this.mount = mount;
        this.generator = generator;
    }

    /** For a test without JUnit, which passes {@link #workload()} to the simulation. The generator returns a request. */
    @SuppressWarnings("unchecked") // It is the class of an S.
    public static <S> ServiceSim<S> of(Function<Definition, S> factory, Function<Draw, ?> generator) {
        Mount mount = Services.mount(factory);
        return new ServiceSim<>((Class<S>) Services.implementationClass(mount), mount, generator);
    }

    /**
     * As {@link #of(Function, Function)}, for a service that has its own name, tag or configuration.
     *
     * @throws IllegalArgumentException if the mounted service is not of this type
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

    /** The client that sends the set-up. It is the same in every schedule, so a service can have it as its mint or owner. */
    public static Identity operator() {
        return ServiceWorkload.OPERATOR;
    }

    /** A client by its number, from 0. It is the same in every schedule that has this many clients. */
    public static Identity client(int number) {
        return ServiceWorkload.client(number);
    }

    /**
     * Names the parties. Client 0 and the operator belong to the first, client 1 to the second, and so on in turn. A majority
     * governs the group. Drawn texts take these names too.
     *
     * @throws IllegalArgumentException unless there are at most 16 different names of lower-case letters, digits and hyphens
     */
    public ServiceSim<S> parties(String first, String... others) {
        List<String> names = List.copyOf(Lists.asList(first, others));
        var unusedButChecked = ServiceWorkload.authorityOf(names);
        parties = names;
        return this;
    }

    /** The group has one owner, who approves governed commands. It serves any key, and no client has a party. */
    public ServiceSim<S> withoutParties() {
        parties = List.of();
        return this;
    }

    /** Mounts further services, such as the ledger. */
    public ServiceSim<S> with(Mount... mounts) {
        others.addAll(List.of(mounts));
        isChecked = false;
        text = null;
        return this;
    }

    /**
     * {@link Draw#any} and {@link Draw#anyRequest} take these values wherever they need this type, beside ids from earlier
     * answers. Use it for a type whose constructor rejects the default values, or to exclude extreme numbers.
     */
    @SafeVarargs
    @SuppressWarnings("varargs") // The list only reads them.
    public final <T> ServiceSim<S> values(Class<T> valueType, T first, T... others) {
        listedValues.put(Primitives.wrap(valueType), List.copyOf(Lists.asList(first, others)));
        return this;
    }

    /** The {@link #operator()} sends these requests in order, before any other client starts. A refusal fails the test. */
    public ServiceSim<S> setUp(Object... requests) {
        List<Object> copy = List.of(requests);
        setUp.add(clients -> copy);
        return this;
    }

    /** As {@link #setUp}, with one request for each client of the schedule. The operator sends them too. */
    public ServiceSim<S> setUpEachClient(Function<ClientId, ?> request) {
        setUp.add(clients -> clients.stream().map(request).toList());
        return this;
    }

    /**
     * Each run begins with this earlier release, under the service's name. In a schedule, an operator then upgrades one replica after
     * another, and rolls some back for a while. Clients send the new requests from the first moment.
     */
    public ServiceSim<S> upgradingFrom(Function<Definition, ?> factory) {
        earlier = Optional.of(
                Services.mount(mount.tag(), mount.name(), factory).withConfiguration(mount.configuration()));
        return this;
    }

    /** This must hold after the set-up, and then after every command and every clock reading. It throws if it does not. */
    public ServiceSim<S> always(Consumer<? super S> check) {
        return always((service, view) -> check.accept(service));
    }

    /** As {@link #always(Consumer)}, with a view of all services. */
    public ServiceSim<S> always(BiConsumer<? super S, ServiceView> check) {
        always.add(check);
        return this;
    }

    /**
     * This must hold for each command or query of this class, whether it was done or refused. It throws if it does not. It sees
     * the caller, the request, the answer, and the state before and after.
     */
    @SuppressWarnings("unchecked") // The request is a Q, so its answer is an R.
    public <Q extends Request<R>, R> ServiceSim<S> after(Class<Q> request, Consumer<? super Call<Q, R>> check) {
        return afterEach(call -> {
            if (request.isInstance(call.request())) {
                check.accept((Call<Q, R>) call);
            }
        });
    }

    /** As {@link #after}, for all typed requests to all mounted services. */
    public ServiceSim<S> afterEach(Consumer<Call<?, ?>> check) {
        afterEach.add(check);
        return this;
    }

    /** This must hold when all clients have finished and all timers were due. It throws if it does not. */
    public ServiceSim<S> atEnd(Consumer<? super S> check) {
        return atEnd((service, view) -> check.accept(service));
    }

    /** As {@link #atEnd(Consumer)}, with a view of all services. */
    public ServiceSim<S> atEnd(BiConsumer<? super S, ServiceView> check) {
        atEnd.add(check);
        return this;
    }

    /**
     * This much agreed time passes after the last command, for leases and other deadlines that are no timers.
     *
     * @throws IllegalArgumentException if the duration is negative
     */
    public ServiceSim<S> idleAtEnd(Duration duration) {
        checkArgument(!duration.isNegative(), "expected a duration of at least 0, got %s", duration);
        idleMicros = TimeUnit.MICROSECONDS.convert(duration);
        return this;
    }

    /** An exception of this class in a service does not fail the test. */
    public ServiceSim<S> expectingException(Class<? extends Throwable> exception) {
        expected.add(exception);
        return this;
    }

    /** The workload of the simulation. Later calls of the other methods change it too. */
    @API(status = API.Status.EXPERIMENTAL)
    public Workload workload() {
        return new ServiceWorkload(this, Size.USUAL, step -> {});
    }

    Mount mount() {
        return mount;
    }

    List<Mount> mounts() {
        return ImmutableList.<Mount>builder().add(mount).addAll(others).build();
    }

    boolean isUpgraded() {
        return earlier.isPresent();
    }

    void checkServices() {
        if (!isChecked) {
            Services.checkDeterminism(mounts());
            isChecked = true;
        }
    }

    List<Mount> earlierMounts() {
        return ImmutableList.<Mount>builder()
                .add(earlier.orElse(mount))
                .addAll(others)
                .build();
    }

    Map<Class<?>, List<?>> listedValues() {
        return listedValues;
    }

    Object generate(Draw draw) {
        return requireNonNull(generator.apply(draw), "expected a request from the generator, got null");
    }

    List<Object> setUpRequests(List<ClientId> clients) {
        return setUp.stream()
                .<Object>flatMap(step -> step.apply(clients).stream())
                .toList();
    }

    void checkAlways(ServiceView view) {
        always.forEach(check -> check.accept(view.service(type), view));
    }

    List<Consumer<Call<?, ?>>> callChecks() {
        return afterEach;
    }

    List<String> partyNames() {
        return parties;
    }

    /** The usual parties are named like the usual texts, so they add none. */
    List<String> furtherTexts() {
        return parties.equals(USUAL_PARTIES) ? List.of() : parties;
    }

    boolean checksAtEnd() {
        return !atEnd.isEmpty();
    }

    void checkAtEnd(ServiceView view) {
        atEnd.forEach(check -> check.accept(view.service(type), view));
    }

    long idleMicros() {
        return idleMicros;
    }

    boolean expects(Throwable thrown) {
        return expected.stream().anyMatch(each -> ServiceExceptions.isOf(each, thrown));
    }

    RecordText text() {
        if (text == null) {
            text = new RecordText(mounts());
        }
        return text;
    }
}
