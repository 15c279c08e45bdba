package org.kingcobra.sim.service;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.primitives.Primitives;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.sim.random.RandomStream;

/**
 * A generator draws one client's next request from this. A generator must use no other source of randomness and keep no state,
 * so that a schedule can be replayed.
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

    Draw(RandomStream random, int client, GeneratorContext context) {
        this.random = random;
        this.client = client;
        this.context = context;
        this.group = context.group();
    }

    /** A number from 0 to {@code bound - 1}. */
    public int below(int bound) {
        return random.below(bound);
    }

    /** One element of a list that is not empty. */
    public <T> T pick(List<T> from) {
        checkArgument(
                !from.isEmpty(),
                "cannot pick from an empty list. A run may have one client, unless the test calls sim.clients");
        return random.pick(from);
    }

    /** The client that will send the request. */
    public ClientId client() {
        return identity().id();
    }

    /** The same client with its key, for documents that a service verifies. */
    public Identity identity() {
        return ServiceWorkload.client(client);
    }

    /** The client's position in {@link #clients()}. */
    public int clientNumber() {
        return client;
    }

    /** The clients of this schedule, without the operator. */
    public List<ClientId> clients() {
        return group.clients();
    }

    /**
     * The party of the client that will send the request.
     *
     * @throws IllegalStateException in a group without parties
     */
    public String party() {
        return group.partyOf(client())
                .orElseThrow(() -> new IllegalStateException("expected a group of parties, but it has one owner"));
    }

    /** The names of all parties. In a schedule with few clients, the last parties have none. */
    public List<String> parties() {
        return context.parties();
    }

    /** How many requests this client has drawn before. */
    public int number() {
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

    /** Agreed time, in microseconds. It begins at 0. */
    @API(status = API.Status.INTERNAL)
    public long nowMicros() {
        return group.nowMicros();
    }

    /** The answers of this class that the client has received, the oldest first. */
    public <T> List<T> answers(Class<T> type) {
        return answers.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** One of {@link #answers}, most often a recent one; empty if there is none yet. */
    public <T> Optional<T> earlier(Class<T> type) {
        return pickRecent(answers(type));
    }

    /** As {@link #earlier}, from the answers to all clients and to the set-up. So a buyer learns of an offer, and a rival of an id. */
    public <T> Optional<T> overheard(Class<T> type) {
        return pickRecent(context.answers().stream()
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
     * A value of a type that {@link RecordCodec} lists. Many parts come from earlier successful requests and their answers.
     * Other texts are {@code a}, {@code b}, {@code c} or the {@link ServiceSim#parties named parties}. Most numbers are 1 to 5, and
     * some are boundary values. Decimals have cents. Dates lie around the agreed time, and at month ends.
     * {@link ServiceSim#values} replaces the domain of a type.
     *
     * @throws IllegalArgumentException if a constructor refuses all such values
     */
    public <T> T any(Class<T> type) {
        return Primitives.wrap(type).cast(any(RecordCodec.of(type)));
    }

    /**
     * Any command or query that the tested service declares, drawn as by {@link #any}.
     *
     * @throws IllegalStateException if the service declares none
     */
    public Object anyRequest() {
        lastOfAnyRequest = any(context.nextRequestType(random));
        return lastOfAnyRequest;
    }

    /** The generator prefers the last of these calls. Most often those are the client's own, so that it may act on what they name. */
    private Object any(RecordCodec<?> codec) {
        List<List<ValuePart>> all = context.calls();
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

    void count() {
        number++;
    }

    void remember(Object request, ValuePart answer) {
        answers.add(answer.value());
        calls.add(context.remember(request, answer));
    }
}
