package org.kingcobra.sim.service;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.primitives.Primitives;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.sim.random.RandomStream;

/**
 * A generator draws one client's next request from this. A generator must use no other source of chance and keep no state,
 * so that a schedule can be replayed.
 */
public final class Draw {
    private final RandomStream random;
    private final int client;
    private final ServiceView group;
    private final List<RecordCodec<?>> requests;
    private final Map<Class<?>, List<?>> listed;
    private final List<Object> answers = new ArrayList<>();
    private int number;

    Draw(
            RandomStream random,
            int client,
            ServiceView group,
            List<RecordCodec<?>> requests,
            Map<Class<?>, List<?>> listed) {
        this.listed = listed;
        this.random = random;
        this.client = client;
        this.group = group;
        this.requests = requests;
    }

    /** A number from 0 to {@code bound - 1}. */
    public int below(int bound) {
        return random.below(bound);
    }

    /** One element of a list that is not empty. */
    public <T> T pick(List<T> from) {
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

    /** How many requests this client has drawn before. */
    public int number() {
        return number;
    }

    /** Agreed time, in microseconds. It begins at 0. */
    public long nowMicros() {
        return group.nowMicros();
    }

    /** The answers of this class that the client has received, the oldest first. */
    public <T> List<T> answers(Class<T> type) {
        return answers.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** One of {@link #answers}, most often a recent one; empty if there is none yet. */
    public <T> Optional<T> earlier(Class<T> type) {
        List<T> all = answers(type);
        return all.isEmpty()
                ? Optional.empty()
                : Optional.of(all.get(all.size() - 1 - random.below(1 + random.below(all.size()))));
    }

    /**
     * A value of a type that {@link RecordCodec} lists. Its parts come from small domains and from earlier answers, so that
     * requests meet: texts are {@code a}, {@code b} or {@code c}, and most numbers are 1 to 5. {@link ServiceSim#values} replaces
     * the domain of a type.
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
        checkState(!requests.isEmpty(), "expected a service that declares a command or a query, or a generator");
        return any(random.pick(requests));
    }

    private Object any(RecordCodec<?> codec) {
        return new SmallValues(random, clients(), nowMicros(), answers, listed).draw(codec.shape());
    }

    void count() {
        number++;
    }

    void remember(Object answer) {
        answers.add(answer);
    }
}
