package org.kingcobra.sim.service;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.primitives.Primitives;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.sim.random.RandomStream;

/**
 * A generator draws one client's next request from this. A generator must use no other source of chance and keep no state,
 * so that a schedule can be replayed.
 */
@API(status = API.Status.STABLE)
public final class Draw {
    /** Drawn values take parts from this many of the client's own last answers, and from as many of anybody's. */
    private static final int RECENT_ANSWERS = 8;

    private final RandomStream random;
    private final int client;
    private final ServiceView group;
    private final ServiceSim<?> test;
    private final List<String> parties;
    private final List<Object> answers = new ArrayList<>();
    /** All clients of the schedule share this list. */
    private final List<Object> allAnswers;

    private int number;

    Draw(
            RandomStream random,
            int client,
            ServiceSim<?> test,
            ServiceView group,
            List<String> parties,
            List<Object> allAnswers) {
        this.random = random;
        this.client = client;
        this.test = test;
        this.group = group;
        this.parties = parties;
        this.allAnswers = allAnswers;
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
        return parties;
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
        return pickRecent(answers(type));
    }

    /** As {@link #earlier}, from the answers to all clients and to the set-up. So a buyer learns of an offer, and a rival of an id. */
    public <T> Optional<T> overheard(Class<T> type) {
        return pickRecent(
                allAnswers.stream().filter(type::isInstance).map(type::cast).toList());
    }

    private <T> Optional<T> pickRecent(List<T> all) {
        return all.isEmpty()
                ? Optional.empty()
                : Optional.of(all.get(all.size() - 1 - random.below(1 + random.below(all.size()))));
    }

    /**
     * A value of a type that {@link RecordCodec} lists. Its parts come from small domains and from recent answers to any
     * client, so that requests meet. Texts are {@code a}, {@code b}, {@code c} or the {@link ServiceSim#parties named parties}, and
     * most numbers are 1 to 5. {@link ServiceSim#values} replaces the domain of a type.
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
        List<RecordCodec<?>> requests = test.text().requestsOf(test.mount());
        checkState(!requests.isEmpty(), "expected a service that declares a command or a query, or a generator");
        return any(random.pick(requests));
    }

    private Object any(RecordCodec<?> codec) {
        List<Object> recent = Stream.of(answers, allAnswers)
                .flatMap(all -> all.subList(Math.max(0, all.size() - RECENT_ANSWERS), all.size()).stream())
                .toList();
        return new SmallValues(random, clients(), nowMicros(), recent, test.listedValues(), test.furtherTexts())
                .draw(codec.shape());
    }

    void count() {
        number++;
    }

    void remember(Object answer) {
        answers.add(answer);
        allAnswers.add(answer);
    }
}
