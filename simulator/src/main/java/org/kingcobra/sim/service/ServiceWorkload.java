package org.kingcobra.sim.service;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.math.LongMath;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.internal.util.Lazy;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Declaration;
import org.kingcobra.bft.service.Services;
import org.kingcobra.sim.check.Check;
import org.kingcobra.sim.check.Model;
import org.kingcobra.sim.check.SimEvent.Read;
import org.kingcobra.sim.check.Violations;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.workload.Actor;
import org.kingcobra.sim.workload.OperationText;
import org.kingcobra.sim.workload.Session;
import org.kingcobra.sim.workload.Setting;
import org.kingcobra.sim.workload.Size;
import org.kingcobra.sim.workload.Workload;

/**
 * The clients of a {@link ServiceSim}.
 *
 * @param drawn the clients that draw requests; the operator follows them
 */
record ServiceWorkload(ServiceSim<?> test, Size drawn) implements Workload {
    static final Identity OPERATOR = Identities.wellKnown("operator");

    /** A run takes some seconds of virtual time. Clocks run faster in some, so that timers of minutes or days fire too. */
    private static final List<Long> CLOCK_SPEEDS = List.of(1L, 1L, 1L, 100L, 30_000L);

    private static final List<Supplier<Identity>> CLIENTS = IntStream.range(0, Size.CLIENTS_MAX)
            .<Supplier<Identity>>mapToObj(number -> Lazy.of(() -> Identities.wellKnown("client " + number)))
            .toList();

    ServiceWorkload {
        checkArgument(
                drawn.clients() < Size.CLIENTS_MAX,
                "expected at most %s clients beside the operator, got %s",
                Size.CLIENTS_MAX - 1,
                drawn.clients());
    }

    static Identity client(int number) {
        checkArgument(
                number >= 0 && number < CLIENTS.size(), "expected a client below %s, got %s", CLIENTS.size(), number);
        return CLIENTS.get(number).get();
    }

    static RequestedOperation operationOf(@Nullable Object request) {
        if (request instanceof RequestedOperation operation) {
            return operation;
        } else if (request instanceof Request<?> || request instanceof Message) {
            return RequestedOperation.of(request);
        }
        throw new IllegalArgumentException(
                "expected a Command, a Query, a protobuf message or a RequestedOperation, got " + request);
    }

    @Override
    public String name() {
        return "test";
    }

    @Override
    public Size size() {
        return new Size(drawn.clients() + 1, drawn.operations(), drawn.together());
    }

    @Override
    public boolean needsTime() {
        return true;
    }

    @Override
    public Optional<Identity> identity(int client) {
        return Optional.of(client == drawn.clients() ? OPERATOR : client(client));
    }

    @Override
    public boolean isUpgraded() {
        return test.isUpgraded();
    }

    @Override
    public boolean expects(Throwable thrown) {
        return test.expects(thrown);
    }

    @Override
    public List<String> commands() {
        return Services.declarations(test.mount()).stream()
                .filter(declaration -> declaration.kind() == Declaration.Kind.COMMAND)
                .map(Declaration::name)
                .toList();
    }

    @Override
    public Optional<OperationText> text() {
        return Optional.of(test.text());
    }

    @Override
    public Workload sized(Size size) {
        return new ServiceWorkload(test, size);
    }

    @Override
    public Session begin(Setting setting) {
        return new Run(setting);
    }

    private final class Run implements Session {
        private final Setting setting;
        private final List<ClientId> clients;
        private final List<RequestedOperation> setUp;
        private final long clockSpeed;
        private final ServiceOracle oracle;
        private final Map<Integer, Draw> draws = new TreeMap<>();

        Run(Setting setting) {
            this.setting = setting;
            clients = setting.clients().subList(0, drawn.clients());
            setUp = test.setUpOperations(clients);
            long seed =
                    setting.genesis().groupId().bytes().asReadOnlyByteBuffer().getLong();
            clockSpeed = RandomStream.named(seed, "clock speed").pick(CLOCK_SPEEDS);
            oracle = new ServiceOracle(test, setting, clients, setUp.size());
        }

        @Override
        public List<Mount> mounts() {
            return test.mounts();
        }

        @Override
        public List<Mount> earlierMounts() {
            return test.earlierMounts();
        }

        @Override
        public long epochMicros(long passedMicros) {
            return LongMath.saturatedMultiply(passedMicros, clockSpeed);
        }

        @Override
        public Actor actor(int client, RandomStream random) {
            if (client == drawn.clients()) {
                return new Operator(setUp, oracle);
            }
            Draw draw = new Draw(random, client, oracle, test.text().requestsOf(test.mount()), test.listedValues());
            draws.put(client, draw);
            return new DrawingClient(draw);
        }

        @Override
        public Model model() {
            return Model.NONE;
        }

        @Override
        public List<Check> invariants(Violations findings, Model.Order order) {
            int replicas = setting.genesis().replicas().size();
            Check readAnswers = event -> {
                if (event instanceof Read read) {
                    Optional.ofNullable(draws.get(read.node() - replicas))
                            .ifPresent(draw -> test.text()
                                    .value(read.operation(), read.reply())
                                    .ifPresent(draw::remember));
                }
            };
            return List.of(oracle.reportingTo(findings), readAnswers);
        }
    }

    /** Sends the generator's commands a few at a time, and its queries as reads. */
    private final class DrawingClient implements Actor {
        private final Draw draw;
        private final ArrayDeque<RequestedOperation> unanswered = new ArrayDeque<>();
        private @Nullable Object upcoming;

        DrawingClient(Draw draw) {
            this.draw = draw;
        }

        private boolean isQueryNext() {
            if (upcoming == null) {
                upcoming = test.generate(draw);
            }
            return upcoming instanceof Query<?>;
        }

        private RequestedOperation take() {
            RequestedOperation operation = operationOf(upcoming);
            upcoming = null;
            draw.count();
            return operation;
        }

        @Override
        public Optional<RequestedOperation> question() {
            return !isDone() && isQueryNext() ? Optional.of(take()) : Optional.empty();
        }

        @Override
        public List<RequestedOperation> next() {
            List<RequestedOperation> envelope = new ArrayList<>();
            int count = 1 + draw.below(drawn.together());
            while (envelope.size() < count && !isDone() && !isQueryNext()) {
                envelope.add(take());
            }
            unanswered.addAll(envelope);
            return envelope;
        }

        @Override
        public void answered(List<Reply> replies) {
            replies.forEach(
                    reply -> test.text().value(unanswered.remove(), reply).ifPresent(draw::remember));
        }

        @Override
        public boolean isDone() {
            return draw.number() >= drawn.operations();
        }
    }

    /** Sends the set-up, one operation at a time. It repeats one that came before the group knew its services. */
    private static final class Operator implements Actor {
        private final List<RequestedOperation> setUp;
        private final ServiceOracle oracle;
        private boolean isAwaiting;

        Operator(List<RequestedOperation> setUp, ServiceOracle oracle) {
            this.setUp = setUp;
            this.oracle = oracle;
        }

        @Override
        public boolean setsUp() {
            return true;
        }

        @Override
        public List<RequestedOperation> next() {
            if (isAwaiting || isDone()) {
                return List.of();
            }
            isAwaiting = true;
            return List.of(setUp.get(oracle.setUpCount()));
        }

        @Override
        public List<RequestedOperation> farewell(List<RequestedOperation> latest) {
            return List.of(new RequestedOperation(NamedRequest.TAG, ByteString.EMPTY));
        }

        @Override
        public void answered(List<Reply> replies) {
            isAwaiting = false;
        }

        @Override
        public boolean isDone() {
            return oracle.setUpCount() >= setUp.size();
        }
    }
}
