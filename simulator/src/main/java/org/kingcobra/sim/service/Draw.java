package org.kingcobra.sim.service;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.primitives.Primitives;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.sim.random.RandomStream;

/**
 * The source of randomness and context for a request generator in a simulation test. The simulator calls the generator
 * whenever a client is ready to send its next request.
 *
 * <pre>{@code
 * sim.service(Tickets::new, draw -> {
 *     String show = draw.pick(List.of("Hamlet", "Macbeth"));
 *     return draw.below(4) == 0 ? new Tickets.Offer(show, 5) : new Tickets.Buy(show, 1 + draw.below(3));
 * });
 * }</pre>
 *
 * <p>A generator must use no other source of randomness and keep no state, or failures cannot be replayed. This class
 * is not thread-safe; use an instance only inside the generator.
 */
@API(status = API.Status.STABLE)
public final class Draw {
    /** Generated values reuse parts of this many of the client's own last calls, and of half as many of anybody's. */
    private static final int RECENT_CALLS = 10;

    private final RandomStream random;
    private final int client;
    private final GeneratorContext context;
    private final ServiceView group;
    private final List<Object> answers = new ArrayList<>();
    private final List<List<ValuePart>> calls = new ArrayList<>();
    private @Nullable Object lastOfAnyRequest;
    private int number;
    private boolean hasShownClient;

    Draw(RandomStream random, int client, GeneratorContext context) {
        this.random = random;
        this.client = client;
        this.context = context;
        this.group = context.group;
    }

    /**
     * Generates a random integer.
     *
     * @param bound the exclusive upper bound, which must be positive
     * @return a number from 0 to {@code bound - 1}
     */
    public int below(int bound) {
        return random.below(bound);
    }

    /**
     * Chooses a random element of a list.
     *
     * @param <T> the type of the elements
     * @param from the candidates
     * @return one of the candidates
     * @throws IllegalArgumentException if the list is empty
     */
    public <T> T pick(List<T> from) {
        checkArgument(
                !from.isEmpty(),
                "cannot pick from an empty list. A run may have one client, unless the test calls sim.clients");
        return random.pick(from);
    }

    /**
     * Returns the client that will send the request.
     *
     * @return the public key that the service sees as its caller
     */
    public ClientId client() {
        return identity().id();
    }

    /**
     * Returns the key pair of the client that will send the request.
     *
     * @return the identity, with which the generator can sign documents that the service verifies
     */
    public Identity identity() {
        return ServiceWorkload.client(clientNumber());
    }

    /**
     * Returns the number of the client that will send the request.
     *
     * @return its zero-based index in {@link #clients()}
     */
    public int clientNumber() {
        hasShownClient = true;
        return client;
    }

    /**
     * Returns all clients of the current run. There may be only one, unless the test sets their number.
     *
     * @return their public keys, excluding the {@linkplain ServiceSim#operator operator} that sends the setup
     */
    public List<ClientId> clients() {
        return group.clients();
    }

    /**
     * Returns the organization (party) of the client that will send the request.
     *
     * @return one of the names in {@link #parties()}
     * @throws IllegalStateException if the group has no parties
     */
    public String party() {
        return group.partyOf(client())
                .orElseThrow(() -> new IllegalStateException(
                        "this generator requires a group of parties, but the group has one owner"));
    }

    /**
     * Returns the organizations (parties) that run the simulated group.
     *
     * @return the names of all parties; in a run with few clients, the last parties have no client
     */
    public List<String> parties() {
        return context.parties;
    }

    /**
     * Returns how many requests have already been generated for this client.
     *
     * @return the count, which is 0 for the client's first request
     */
    public int number() {
        hasShownClient = true;
        return number;
    }

    /**
     * Returns the current agreed time, which is the time that services see.
     *
     * @return the agreed time, which starts at {@link Instant#EPOCH}
     */
    public Instant now() {
        return Instant.EPOCH.plus(nowMicros(), ChronoUnit.MICROS);
    }

    /**
     * Returns the time that the services currently see.
     *
     * @return the agreed time in microseconds, which starts at 0 in each run
     */
    @API(status = API.Status.INTERNAL)
    public long nowMicros() {
        return group.nowMicros();
    }

    /**
     * Returns the answers of a given type that this client has received.
     *
     * @param <T> the type of the answers
     * @param type the class by which to filter the answers
     * @return an unmodifiable list, oldest first
     */
    public <T> List<T> answers(Class<T> type) {
        hasShownClient = true;
        return answers.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /**
     * Chooses an answer that this client has received, for example to cancel a reservation by its id.
     *
     * @param <T> the type of the answers
     * @param type the class by which to filter the answers
     * @return a random matching answer, with a bias toward recent ones; empty if there is none yet
     */
    public <T> Optional<T> earlier(Class<T> type) {
        return pickRecent(answers(type));
    }

    /**
     * Chooses an answer that any client or the setup has received. For example, a buyer can respond to another client's
     * offer, or an attacker can try another client's id.
     *
     * @param <T> the type of the answers
     * @param type the class by which to filter the answers
     * @return a random matching answer, with a bias toward recent ones; empty if there is none yet
     */
    public <T> Optional<T> earlierOfAnyClient(Class<T> type) {
        return pickRecent(context.answers.stream()
                .filter(type::isInstance)
                .map(type::cast)
                .toList());
    }

    private <T> Optional<T> pickRecent(List<T> all) {
        return all.isEmpty()
                ? Optional.empty()
                : Optional.of(all.get(all.size() - 1 - random.below(1 + random.below(all.size()))));
    }

    /**
     * Generates a random value of a type. Many fields reuse values from earlier successful requests and their answers,
     * so that requests refer to existing data.
     *
     * <p>Strings that are not reused are {@code a}, {@code b}, {@code c} or the {@linkplain ServiceSim#parties names of
     * the parties}. Most numbers are between 1 and 5, and some are boundary values. Decimals have two fractional
     * digits. Dates are near the services' current time, or at the end of a month. {@link ServiceSim#values} overrides
     * these defaults for a type.
     *
     * @param <T> the type of the value
     * @param type any class that {@link RecordCodec} can serialize
     * @return the generated value, never {@code null}
     * @throws IllegalArgumentException if the type is unsupported, or a constructor rejects all generated values
     */
    public <T> T any(Class<T> type) {
        return Primitives.wrap(type).cast(any(RecordCodec.of(type)));
    }

    /**
     * Generates a random request for the service under test. This is the default generator.
     *
     * @return one of the service's declared commands or queries, with fields generated as by {@link #any}
     * @throws IllegalStateException if the service declares no requests
     */
    public Object anyRequest() {
        lastOfAnyRequest = context.takeProposal().orElseGet(() -> any(context.nextRequestType(random)));
        return lastOfAnyRequest;
    }

    /**
     * The generator prefers the last of these calls. Most often those are the client's own, so that it may act on what
     * those calls refer to.
     */
    private Object any(RecordCodec<?> codec) {
        List<List<ValuePart>> all = context.calls;
        List<List<ValuePart>> reused = new ArrayList<>();
        if (!all.isEmpty()) {
            reused.add(all.get(random.below(Math.min(RECENT_CALLS, all.size())))); // often one of the set-up
            reused.add(random.pick(all));
            reused.addAll(last(all, RECENT_CALLS / 2));
        }
        reused.addAll(random.below(3) == 0 ? 0 : reused.size(), last(calls, RECENT_CALLS));
        return new ValueGenerator(random, context, reused).draw(codec.shape());
    }

    private static <T> List<T> last(List<T> all, int count) {
        return all.subList(Math.max(0, all.size() - count), all.size());
    }

    boolean isLastOfAnyRequest(Object request) {
        return request.equals(lastOfAnyRequest);
    }

    /** The generator's next request; empty unless it is from {@link #anyRequest}, and was chosen without regard to the client. */
    Optional<Object> forAnyClient(Function<Draw, Object> generator) {
        hasShownClient = false;
        lastOfAnyRequest = null;
        return Optional.of(generator.apply(this)).filter(request -> isLastOfAnyRequest(request) && !hasShownClient);
    }

    void count() {
        number++;
    }

    void remember(Object request, ValuePart answer) {
        answers.add(answer.value());
        calls.add(context.remember(request, answer));
    }
}
