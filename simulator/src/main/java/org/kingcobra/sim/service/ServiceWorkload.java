package org.kingcobra.sim.service;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.math.LongMath;
import com.google.protobuf.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.schema.Lazy;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Declaration;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.SimulatedParticipants;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.Model;
import org.kingcobra.sim.internal.event.SimEvent.Read;
import org.kingcobra.sim.internal.event.SimEvent.RunEnded;
import org.kingcobra.sim.internal.event.Violations;
import org.kingcobra.sim.internal.session.Actor;
import org.kingcobra.sim.internal.session.OperationText;
import org.kingcobra.sim.internal.session.Session;
import org.kingcobra.sim.internal.session.Setting;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.workload.Workload;

/**
 * The clients of a {@link ServiceSim}. Those that generate requests come first. The operator follows them, then the keys
 * of simulated participants, and then those of the authority.
 *
 * @param settings gives the newest settings of the test
 * @param steps gets all that the oracle executes after the set-up, as the steps of a sequence
 * @param listener gets the goals that a schedule has not reached
 */
record ServiceWorkload(Supplier<TestSpec> settings, Consumer<SequenceStep> steps, Sequences.Listener listener)
        implements Workload {
    static final Identity OPERATOR = Identities.wellKnown("operator");

    /** A run takes some seconds of virtual time. Clocks run faster in some, so that timers of minutes or days fire too. */
    private static final List<Long> CLOCK_SPEEDS = List.of(1L, 1L, 1L, 100L, 30_000L);

    /** A service with fewer commands has no workflow that random requests would miss, so its schedules need no opening. */
    private static final int WORKFLOW_COMMANDS_MIN = 3;

    private static final List<Supplier<Identity>> CLIENTS = IntStream.range(0, Size.CLIENTS_MAX)
            .<Supplier<Identity>>mapToObj(number -> Lazy.of(() -> Identities.wellKnown("client " + number)))
            .toList();

    private static final List<Supplier<Identity>> AUTHORITY_KEYS = IntStream.range(0, Authority.KEYS_MAX)
            .<Supplier<Identity>>mapToObj(number -> Lazy.of(() -> Identities.wellKnown("party " + number)))
            .toList();

    ServiceWorkload(Supplier<TestSpec> settings) {
        this(settings, _ -> {}, Sequences.Listener.NONE);
    }

    TestSpec test() {
        return settings.get();
    }

    /** A majority of these parties, or one owner if there are none. */
    static Authority authorityOf(List<String> parties) {
        checkArgument(
                parties.size() <= Authority.KEYS_MAX,
                "expected at most %s parties, got %s",
                Authority.KEYS_MAX,
                parties);
        SortedMap<ClientId, String> names = new TreeMap<>();
        parties.forEach(name -> names.put(AUTHORITY_KEYS.get(names.size()).get().id(), name));
        return parties.isEmpty()
                ? Authority.of(AUTHORITY_KEYS.getFirst().get().id())
                : new Authority(List.copyOf(names.keySet()), parties.size() / 2 + 1, names);
    }

    static TestSpec testOf(Workload workload) {
        return ((ServiceWorkload) workload).test();
    }

    static Identity authorityKey(int party) {
        return AUTHORITY_KEYS.get(party).get();
    }

    static Identity client(int number) {
        checkArgument(
                number >= 0 && number < CLIENTS.size(), "expected a client below %s, got %s", CLIENTS.size(), number);
        return CLIENTS.get(number).get();
    }

    static RequestedOperation operationOf(@Nullable Object request) {
        return switch (request) {
            case RequestedOperation operation -> operation;
            case Request<?> typed -> RequestedOperation.of(typed);
            case Message message -> RequestedOperation.of(message);
            case null, default ->
                throw new IllegalArgumentException(
                        "expected a Command, a Query, a protobuf message or a RequestedOperation, got " + request);
        };
    }

    @Override
    public String name() {
        return "test";
    }

    @Override
    public Size sizeFor(Size generated) {
        int senders = scriptedClients();
        int clients = Math.max(generated.clients(), test().clientsMin());
        checkArgument(
                clients + senders <= Size.CLIENTS_MAX,
                "expected at most %s clients beside the operator, the parties and the simulated participants, got %s",
                Size.CLIENTS_MAX - senders,
                clients);
        return new Size(clients + senders, generated.operations(), generated.together());
    }

    @Override
    public void checkServices() {
        test().checkServices();
    }

    @Override
    public boolean needsTime() {
        return true;
    }

    @Override
    public Optional<Identity> identity(int client, Size size) {
        int operator = size.clients() - scriptedClients();
        if (client >= firstAuthorityKey(operator)) {
            return Optional.of(authorityKey(client - firstAuthorityKey(operator)));
        } else if (client > operator) {
            return Optional.of(test().participantKeys().get(client - operator - 1));
        }
        return Optional.of(client == operator ? OPERATOR : client(client));
    }

    private int scriptedClients() {
        return 1
                + test().participantKeys().size()
                + Math.max(1, test().partyNames().size());
    }

    private int firstAuthorityKey(int generatingClients) {
        return generatingClients + 1 + test().participantKeys().size();
    }

    @Override
    public Optional<Authority> authority(List<ClientId> clients, RandomStream random) {
        return Optional.of(authorityOf(test().partyNames()));
    }

    @Override
    public boolean isUpgraded() {
        return test().isUpgraded();
    }

    @Override
    public boolean expects(Throwable thrown) {
        return test().expects(thrown);
    }

    @Override
    public List<String> commands() {
        return Services.declarations(test().mount()).stream()
                .filter(declaration -> declaration.kind() == Declaration.Kind.COMMAND)
                .map(Declaration::name)
                .toList();
    }

    @Override
    public Optional<OperationText> text() {
        return Optional.of(test().text());
    }

    @Override
    public Session begin(Setting setting) {
        return new Run(setting);
    }

    private final class Run implements Session {
        private final Size generated;
        private final long seed;
        private final long clockSpeed;
        private final Parties parties;
        private final ServiceOracle oracle;
        private final ScriptedClient operator = new ScriptedClient();
        private final List<ScriptedClient> participants = test().participantKeys().stream()
                .map(key -> new ScriptedClient())
                .toList();
        private final Map<ClientId, Draw> draws = new TreeMap<>();
        /** By client, the commands that simulated participants send with its key. They go out with its next envelope. */
        private final ListMultimap<Integer, RequestedOperation> lent = LinkedListMultimap.create();

        private final GeneratorContext context;
        /** Simulated participants rest once they have sent as many commands as the clients have requests. */
        private int movesLeft;

        /** The honest clients that generate requests, each with the action that wakes it. */
        private final Map<Integer, Runnable> honest = new TreeMap<>();
        /** The first request asks for it, because the faulty clients are known only then. */
        private final Supplier<Opening> opening = Lazy.of(this::searchOpening);

        Run(Setting setting) {
            Size size = setting.size();
            generated = new Size(size.clients() - scriptedClients(), size.operations(), size.together());
            movesLeft = generated.clients() * generated.operations();
            List<ClientId> all = setting.clients();
            List<ClientId> clients = all.subList(0, generated.clients());
            seed = setting.genesis().groupId().bytes().asReadOnlyByteBuffer().getLong();
            clockSpeed = RandomStream.named(seed, "clock speed").pick(CLOCK_SPEEDS);
            parties = new Parties(
                    setting.genesis(),
                    all.subList(firstAuthorityKey(generated.clients()), all.size()),
                    generated.clients(),
                    test().participantKeys());
            oracle = new ServiceOracle(test(), setting, clients, parties);
            oracle.recordTo(steps);
            context = new GeneratorContext(test(), oracle.view(), parties.names(), seed);
            parties.permitClients(this::setUp);
        }

        /** Fast clocks would end the workflow early, and the services of an upgrade differ from those of the search. */
        private Opening searchOpening() {
            boolean hasOpening = clockSpeed == 1
                    && honest.size() > 1
                    && !test().isUpgraded()
                    && commands().size() >= WORKFLOW_COMMANDS_MIN;
            return hasOpening
                    ? Opening.search(
                            test(), generated.clients(), List.copyOf(honest.keySet()), generated.operations(), seed)
                    : new Opening(List.of());
        }

        /** Sends the set-up, one operation at a time. It repeats one that came before the group knew its services. */
        private void setUp() {
            oracle.nextSetUp().ifPresent(next -> {
                RequestedOperation step = next.operation();
                OptionalInt party = SequenceStep.Send.partyOf(next.sender());
                ScriptedClient sender = party.isPresent() ? parties.key(party.getAsInt()) : operator;
                sender.send(
                        List.of(step),
                        first -> parties.settle(step, first, last -> {
                            test().text().ifDone(step, last, context::remember);
                            setUp();
                        }));
            });
        }

        @Override
        public List<Mount> mounts() {
            return test().mounts();
        }

        @Override
        public List<Mount> earlierMounts() {
            return test().earlierMounts();
        }

        @Override
        public long epochMicros(long passedMicros) {
            return LongMath.saturatedMultiply(passedMicros, clockSpeed);
        }

        @Override
        public Actor actor(int client, RandomStream random) {
            if (client >= firstAuthorityKey(generated.clients())) {
                return parties.key(client - firstAuthorityKey(generated.clients()));
            } else if (client >= generated.clients()) {
                return client == generated.clients() ? operator : participants.get(client - generated.clients() - 1);
            }
            Draw draw = new Draw(random, client, context);
            draws.put(draw.client(), draw);
            return new DrawingClient(draw, this);
        }

        /**
         * Gives some participants a turn, and returns the commands that they have sent with this client's key. Commands of
         * different turns overtake each other, so all turns have the same seed. Otherwise honest sensors would disagree.
         */
        List<RequestedOperation> act(Draw draw) {
            for (SimulatedParticipants each : test().participants()) {
                if (movesLeft > 0 && oracle.hasServices() && !oracle.hasFailed() && draw.below(2) == 0) {
                    ParticipantTurn turn = new ParticipantTurn(test(), oracle.view(), seed);
                    var unusedAsTheGroupHasItsOwnClock = each.act(turn);
                    turn.moves().forEach(this::send);
                }
            }
            return lent.removeAll(draw.clientNumber());
        }

        /** Each key has only a few commands on their way. Further ones are dropped, so that an outage builds no backlog. */
        private void send(ParticipantTurn.Move move) {
            RequestedOperation operation = operationOf(move.command());
            if (move.sender() >= 0) {
                if (lent.get(move.sender()).size() < generated.together()) {
                    lent.put(move.sender(), operation);
                    movesLeft--;
                }
                return;
            }
            ScriptedClient sender = move.sender() == SequenceStep.Send.OPERATOR
                    ? operator
                    : participants.get(SequenceStep.Send.participantOf(move.sender()));
            if (sender.unansweredCount() < generated.together()) {
                sender.send(List.of(operation), reply -> {});
                movesLeft--;
            }
        }

        @Override
        public Model model() {
            return Model.NONE;
        }

        @Override
        public List<Check> invariants(Violations findings, Model.Order order) {
            Check readAnswers = event -> {
                if (event instanceof Read read) {
                    Optional.ofNullable(draws.get(read.reader()))
                            .ifPresent(draw -> test().text().ifDone(read.operation(), read.reply(), draw::remember));
                }
            };
            Check openGoals = event -> {
                if (event instanceof RunEnded) {
                    oracle.reportOpenGoals(listener);
                }
            };
            return List.of(new OracleCheck(oracle, findings), readAnswers, openGoals);
        }
    }

    /** Sends the generator's commands a few at a time, and its queries as reads. */
    private final class DrawingClient implements Actor {
        private final Draw draw;
        private final Run run;
        private final ArrayDeque<RequestedOperation> unanswered = new ArrayDeque<>();
        private @Nullable Object upcoming;
        private int generatedAtLastPause;

        DrawingClient(Draw draw, Run run) {
            this.run = run;
            this.draw = draw;
        }

        @Override
        public void wakesBy(Runnable action) {
            run.honest.put(draw.clientNumber(), action);
        }

        @Override
        public void turnsDishonest() {
            run.honest.remove(draw.clientNumber());
        }

        private boolean followsOpening() {
            return run.honest.containsKey(draw.clientNumber())
                    && !run.opening.get().isOver();
        }

        private boolean isQueryNext() {
            if (upcoming == null) {
                upcoming = test().generate(draw);
            }
            return upcoming instanceof Query<?>;
        }

        private RequestedOperation take() {
            RequestedOperation operation = operationOf(upcoming);
            upcoming = null;
            draw.count();
            return operation;
        }

        /**
         * Each query ends an envelope. With the default pause after each, most requests would come after the faults.
         */
        @Override
        public long thinkMicros(long defaultMicros) {
            if (followsOpening()) {
                return 1; // Its steps run one at a time, so their pauses would add up.
            }
            int sent = Math.max(1, draw.number() - generatedAtLastPause);
            generatedAtLastPause = draw.number();
            return 2 * defaultMicros * sent / (run.generated.together() + 1);
        }

        @Override
        public Optional<RequestedOperation> question() {
            return !isDone() && !followsOpening() && isQueryNext() ? Optional.of(take()) : Optional.empty();
        }

        @Override
        public List<RequestedOperation> next() {
            if (followsOpening()) {
                upcoming = run.opening.get().take(draw.clientNumber()).orElse(null);
                List<RequestedOperation> step = upcoming == null ? List.of() : List.of(take());
                unanswered.addAll(step);
                return step;
            }
            List<RequestedOperation> envelope = new ArrayList<>(isDone() ? List.of() : run.act(draw));
            int count = 1 + draw.below(run.generated.together());
            while (envelope.size() < count && !isDone() && !isQueryNext()) {
                envelope.add(take());
            }
            unanswered.addAll(envelope);
            return envelope;
        }

        @Override
        public void answered(List<Reply> replies) {
            for (Reply reply : replies) {
                RequestedOperation command = unanswered.remove();
                run.parties.settle(command, reply, last -> {
                    test().text().ifDone(command, last, draw::remember);
                    if (followsOpening()) {
                        run.opening.get().answered(test().text().answerPart(command, last));
                        run.honest.values().forEach(Runnable::run);
                    }
                });
            }
        }

        @Override
        public boolean isDone() {
            return draw.number() >= run.generated.operations();
        }
    }
}
