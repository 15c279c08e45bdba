package org.kingcobra.bft.testing;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.admin.ClientRequests.AssignRole;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;

/**
 * Describes a consortium for tests and benchmarks: its parties, their clients, its services and its initial state. One description
 * serves a {@code @SimTest}, an embedded group and {@code kingcobra bench}. See docs/how-to/describe-a-consortium.md.
 *
 * <pre>{@code
 * ConsortiumSetup theaters = ConsortiumSetup.ofParties("acme", "bolt", "cedar", "delta")
 *         .withClient("buyer", "acme")
 *         .with(Services.mount(Tickets::new))
 *         .setUp(new Offer("Hamlet", 10));
 *
 * sim.service(Tickets::new).with(theaters);
 *
 * try (RunningConsortium running = theaters.start()) {
 *     running.client("buyer").call(new Buy("Hamlet", 3));
 * }
 * }</pre>
 *
 * <p>Anybody can compute the private keys of such a consortium, so never use it for real data.
 *
 * <p>This class is immutable and thread-safe.
 */
@API(status = API.Status.STABLE)
public final class ConsortiumSetup {
    /** The name of the client that sends the {@linkplain #setUp set-up}. It belongs to the first party. */
    public static final String OPERATOR = "operator";

    /** A service's contribution to a consortium, such as its mount, its clients and the commands that prepare it. */
    @FunctionalInterface
    public interface Part {
        /**
         * Adds this part.
         *
         * @param setup the description so far
         * @return the description with this part
         */
        ConsortiumSetup addTo(ConsortiumSetup setup);
    }

    /** A step of the set-up. */
    @API(status = API.Status.INTERNAL)
    public sealed interface Step {
        /**
         * One command.
         *
         * @param sender the operator or a party
         * @param command the command to send
         */
        record Once(String sender, Command<?> command) implements Step {}

        /**
         * One command of the operator for each client.
         *
         * @param command creates the command from the client's id
         */
        record ForEachClient(Function<ClientId, ? extends Command<?>> command) implements Step {}
    }

    private final List<String> parties;

    /** The simulator gives its client with the number i to the party i modulo their count, so a number determines the party. */
    private final Map<String, Integer> clientNumbers;

    private final List<Mount> mounts;
    private final List<SimulatedParticipants> participants;
    private final List<Step> steps;

    private ConsortiumSetup(
            List<String> parties,
            Map<String, Integer> clientNumbers,
            List<Mount> mounts,
            List<SimulatedParticipants> participants,
            List<Step> steps) {
        this.parties = parties;
        this.clientNumbers = clientNumbers;
        this.mounts = mounts;
        this.participants = participants;
        this.steps = steps;
    }

    /**
     * Begins a description. A majority of the parties approves governed commands. In a running group, each party runs one
     * replica, so name at least four parties to tolerate a faulty replica.
     *
     * @param first the party of the {@link #OPERATOR}
     * @param others the further parties
     * @return a consortium without services
     * @throws IllegalArgumentException unless there are at most 16 distinct names, made of lower-case letters, digits and hyphens
     */
    public static ConsortiumSetup ofParties(String first, String... others) {
        List<String> names = List.copyOf(Lists.asList(first, others));
        checkArgument(
                ImmutableSet.copyOf(names).size() == names.size() && !names.contains(OPERATOR),
                "expected distinct names other than %s, got %s",
                OPERATOR,
                names);
        ConsortiumSetup setup = new ConsortiumSetup(names, Map.of(), List.of(), List.of(), List.of());
        var _ = Authority.ofParties(Maps.toMap(names, setup::id), setup.threshold());
        return setup;
    }

    /**
     * Adds a client, which its party permits. In a {@code @SimTest}, this client takes part in every run, and sends generated requests.
     *
     * @param name the client's role, such as {@code shipper}
     * @param party the name of its party
     * @return a changed copy
     * @throws IllegalArgumentException if the party is unknown, or the name is in use
     */
    public ConsortiumSetup withClient(String name, String party) {
        requireParty(party);
        requireUnused(name);
        int number = parties.indexOf(party);
        while (clientNumbers.containsValue(number)) {
            number += parties.size();
        }
        Map<String, Integer> numbers = ImmutableMap.<String, Integer>builder()
                .putAll(clientNumbers)
                .put(name, number)
                .buildOrThrow();
        return new ConsortiumSetup(parties, numbers, mounts, participants, steps);
    }

    /**
     * Adds a client with a special permit, such as that of a viewer or a registrar.
     *
     * @param name as for {@link #withClient(String, String)}
     * @param party the name of its party
     * @param role the role that the party assigns to the permit
     * @return a changed copy
     * @throws IllegalArgumentException if the party is unknown, or the name is in use
     */
    public ConsortiumSetup withClient(String name, String party, Permit.Role role) {
        ConsortiumSetup permitted = withClient(name, party);
        return permitted.setUpAsParty(party, new AssignRole(permitted.id(name), role));
    }

    /**
     * Adds services.
     *
     * @param services each replaces an earlier service with the same name
     * @return a changed copy
     */
    public ConsortiumSetup with(Mount... services) {
        List<Mount> all = new ArrayList<>(mounts);
        for (Mount service : services) {
            all.removeIf(earlier -> earlier.name().equals(service.name()));
            all.add(service);
        }
        return new ConsortiumSetup(parties, clientNumbers, List.copyOf(all), participants, steps);
    }

    /**
     * Adds simulated participants, such as arbiters, with their keys and the services that they use. The parties permit those keys in turn.
     *
     * @param simulated in a running group, they act as {@link SimulatedParticipants#start} specifies
     * @return a changed copy
     * @throws IllegalArgumentException if the name of one of their keys is in use
     */
    public ConsortiumSetup with(SimulatedParticipants simulated) {
        simulated.keyNames().forEach(this::requireUnused);
        return new ConsortiumSetup(parties, clientNumbers, mounts, plus(participants, Stream.of(simulated)), steps);
    }

    /**
     * Adds a part, such as the ledger with its assets. A lambda can use this method to read the {@link #id} of a client.
     *
     * @param part receives this description
     * @return the description that the part returns
     */
    public ConsortiumSetup with(Part part) {
        return requireNonNull(part.addTo(this), "expected a description from the part, got null");
    }

    /**
     * Adds commands that the {@link #OPERATOR} sends at the start. The parties approve those that are governed. All set-up commands
     * run in the order in which they were added, after all permits. A refusal fails the start.
     *
     * @param commands the commands, in execution order
     * @return a changed copy
     */
    public ConsortiumSetup setUp(Command<?>... commands) {
        return withSteps(Stream.of(commands).map(command -> new Step.Once(OPERATOR, command)));
    }

    /**
     * Adds set-up commands that a party signs with its own key.
     *
     * @param party the name of the party
     * @param commands the commands, in execution order. Pass a governed command to {@link #setUp} instead
     * @return a changed copy
     * @throws IllegalArgumentException if the party is unknown
     */
    public ConsortiumSetup setUpAsParty(String party, Command<?>... commands) {
        requireParty(party);
        return withSteps(Stream.of(commands).map(command -> new Step.Once(party, command)));
    }

    /**
     * Adds a set-up command of the operator for each client of {@link #withClient}, including those that are added later. In a
     * {@code @SimTest}, it also covers the simulator's further clients.
     *
     * @param command creates the command from a client's id
     * @return a changed copy
     */
    public ConsortiumSetup setUpEachClient(Function<ClientId, ? extends Command<?>> command) {
        return withSteps(Stream.of(new Step.ForEachClient(command)));
    }

    private ConsortiumSetup withSteps(Stream<Step> added) {
        return new ConsortiumSetup(parties, clientNumbers, mounts, participants, plus(steps, added));
    }

    private static <T> List<T> plus(List<T> earlier, Stream<T> added) {
        return Stream.concat(earlier.stream(), added).toList();
    }

    private void requireParty(String party) {
        checkArgument(parties.contains(party), "there is no party %s: expected one of %s", party, parties);
    }

    private void requireUnused(String name) {
        checkArgument(!keyNames().containsKey(name), "the name %s is in use: give each party and client its own", name);
    }

    /**
     * Returns the id of a client or of a party's own key. It is the same in a simulation and in a running group, and later
     * additions do not change it.
     *
     * @param name the {@link #OPERATOR}, a party, a client, or the name of a simulated participant's key
     * @return the id
     * @throws IllegalArgumentException if the name is unknown
     */
    public ClientId id(String name) {
        Map<String, String> keyNames = keyNames();
        checkArgument(keyNames.containsKey(name), "there is no client %s: expected one of %s", name, keyNames.keySet());
        return Identities.wellKnown(requireNonNull(keyNames.get(name))).id();
    }

    /**
     * Returns one service, for example to test it with the settings that it has here.
     *
     * @param name the name of the service, such as {@code tickets}
     * @return its mount
     * @throws IllegalArgumentException if there is no such service
     */
    public Mount mount(String name) {
        List<Mount> all = mounts();
        return all.stream()
                .filter(mount -> mount.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "there is no service " + name + ": expected one of " + Lists.transform(all, Mount::name)));
    }

    /**
     * Starts an embedded group in memory, and sets it up.
     *
     * @return the running consortium, which the caller must close
     * @throws IllegalStateException if the group refuses a set-up command
     */
    public RunningConsortium start() {
        return start(GroupOptions.DEFAULT);
    }

    /**
     * Starts an embedded group with the given options, and sets it up.
     *
     * @param options this description replaces their parties
     * @return the running consortium, which the caller must close
     * @throws IllegalArgumentException if the options name a folder that is not empty
     * @throws IllegalStateException if the group refuses a set-up command
     */
    public RunningConsortium start(GroupOptions options) {
        return ConsortiumStart.embedded(this, options);
    }

    /**
     * Sets up a new group that has these parties and services.
     *
     * @param clients a client for each of the {@link #keys}
     * @return a handle that stops the simulated participants
     */
    @API(status = API.Status.INTERNAL)
    public Client.Subscription applyTo(NamedClients clients) {
        return new ConsortiumStart(this, clients).run();
    }

    /** {@return the names of the parties} */
    @API(status = API.Status.INTERNAL)
    public List<String> parties() {
        return parties;
    }

    /** {@return how many parties must approve a governed command} */
    @API(status = API.Status.INTERNAL)
    public int threshold() {
        return parties.size() / 2 + 1;
    }

    /** {@return the services, including those of the simulated participants} */
    @API(status = API.Status.INTERNAL)
    public List<Mount> mounts() {
        List<Mount> all = new ArrayList<>(mounts);
        for (SimulatedParticipants each : participants) {
            for (Mount used : each.mounts()) {
                if (all.stream().noneMatch(own -> own.tag() == used.tag())) {
                    all.add(used);
                }
            }
        }
        return List.copyOf(all);
    }

    /** {@return the simulated participants} */
    @API(status = API.Status.INTERNAL)
    public List<SimulatedParticipants> participants() {
        return participants;
    }

    /** {@return the set-up, in execution order} */
    @API(status = API.Status.INTERNAL)
    public List<Step> steps() {
        return steps;
    }

    /** {@return the names from {@link #withClient}} */
    @API(status = API.Status.INTERNAL)
    public Set<String> clientNames() {
        return clientNumbers.keySet();
    }

    /** {@return how many clients a simulated run needs to include all named ones} */
    @API(status = API.Status.INTERNAL)
    public int simulatedClientsMin() {
        return clientNumbers.values().stream()
                .mapToInt(number -> number + 1)
                .max()
                .orElse(0);
    }

    /** {@return all key pairs, by name} */
    @API(status = API.Status.INTERNAL)
    public Map<String, Identity> keys() {
        return ImmutableMap.copyOf(Maps.transformValues(keyNames(), Identities::wellKnown));
    }

    /** The name from which the simulator derives each key. */
    private Map<String, String> keyNames() {
        Map<String, String> names = new LinkedHashMap<>();
        clientNumbers.forEach((name, number) -> names.put(name, "client " + number));
        names.put(OPERATOR, OPERATOR);
        parties.forEach(party -> names.put(party, "party " + parties.indexOf(party)));
        participantNames().forEach(name -> names.put(name, name));
        return names;
    }

    private List<String> participantNames() {
        return participants.stream().flatMap(each -> each.keyNames().stream()).collect(ImmutableList.toImmutableList());
    }

    /** The party that permits each client. */
    Map<String, String> permits() {
        Map<String, String> permits = new LinkedHashMap<>();
        permits.put(OPERATOR, parties.getFirst());
        clientNumbers.forEach((name, number) -> permits.put(name, parties.get(number % parties.size())));
        int next = simulatedClientsMin();
        for (String name : participantNames()) {
            permits.put(name, parties.get(next++ % parties.size()));
        }
        return permits;
    }
}
