package org.kingcobra.sim.internal.workload;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.ServiceFailure;
import org.kingcobra.bft.internal.execution.untyped.Context;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.Model;
import org.kingcobra.sim.internal.event.Model.Order;
import org.kingcobra.sim.internal.event.Violations;
import org.kingcobra.sim.internal.session.Actor;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.internal.session.SpecialRun;
import org.kingcobra.sim.internal.workload.RegisterLinearizabilityCheck.Register;
import org.kingcobra.sim.random.RandomStream;

/** A few registers with ordered reads, fast reads, writes and compare-and-set. Their history must be linearizable. */
public final class RegisterWorkload extends SingleServiceWorkload {

    public RegisterWorkload() {
        super("register", 4);
    }

    @Override
    public Set<SpecialRun> specialRuns() {
        return Set.of(SpecialRun.SLOW_DISK, SpecialRun.STARVATION, SpecialRun.OUTAGE);
    }

    /** The service throws at a Byzantine client's junk, so that runs cover a failed command. */
    @Override
    public boolean expects(Throwable thrown) {
        return thrown instanceof IndexOutOfBoundsException;
    }

    @Override
    Mount mount() {
        return Mounts.of(TextOperations.TAG, "register", RegisterService::new);
    }

    @Override
    Actor actor(int client, Size size, RandomStream random) {
        return new RegisterActor(size, random);
    }

    @Override
    Model model() {
        TreeMap<String, String> values = new TreeMap<>();
        return (service, command) -> {
            List<String> words = TextOperations.words(command);
            if (words.size() < 2) { // The service throws for a command without an argument.
                return Optional.of(ServiceFailure.reply(new IndexOutOfBoundsException(), true));
            }
            Register.Step step = Register.step(values.getOrDefault(words.get(1), Register.UNSET), words);
            values.put(words.get(1), step.value());
            return Optional.of(Reply.done(step.answer()));
        };
    }

    @Override
    List<Check> invariants(Violations findings, Order order) {
        return List.of(new RegisterLinearizabilityCheck(findings, order));
    }

    /** Sends operations on registers. Half of its requests are fast reads. */
    static final class RegisterActor extends Actor.Script {
        private static final int KEYS = 4;
        private static final int VALUES = 6;

        private final RandomStream random;

        RegisterActor(Size size, RandomStream random) {
            super(size, random, number -> TextOperations.operation(words(random)));
            this.random = random;
        }

        @Override
        public Optional<RequestedOperation> question() {
            if (isDone() || random.below(2) == 0) {
                return Optional.empty();
            }
            skip();
            return Optional.of(TextOperations.operation("read " + key(random)));
        }

        private static String words(RandomStream random) {
            String key = key(random);
            return switch (random.below(4)) {
                case 0, 1 -> "write " + key + " " + random.below(VALUES);
                case 2 -> "swap " + key + " " + random.below(VALUES) + " " + random.below(VALUES);
                default -> "read " + key;
            };
        }

        private static String key(RandomStream random) {
            return "k" + random.below(KEYS);
        }

        @Override
        public boolean needsAnswers() {
            return true; // The check of linearizability compares them.
        }
    }

    /** The registers. The service throws for a command without an argument, as a careless service does. */
    static final class RegisterService implements Service {
        private final ReplicatedMap<String, String> values;

        RegisterService(StateSpace space) {
            values = space.map("values", Codec.STRING, Codec.STRING);
        }

        @Override
        public Reply read(ByteString query) {
            List<String> words = TextOperations.words(query);
            return words.get(0).equals("read")
                    ? Reply.done(value(words.get(1)))
                    : Reply.refused(CoreStatus.NOT_READABLE, "expected read and a key");
        }

        @Override
        public Reply apply(Ordered command, Context context) {
            List<String> words = TextOperations.words(command);
            String key = words.get(1);
            return switch (words.get(0)) {
                case "read" -> Reply.done(value(key));
                case "write" -> {
                    values.put(key, words.get(2));
                    yield Reply.done("ok");
                }
                default -> {
                    boolean isAsExpected = value(key).equals(words.get(2));
                    if (isAsExpected) {
                        values.put(key, words.get(3));
                    }
                    yield Reply.done(isAsExpected ? "ok" : "no");
                }
            };
        }

        private String value(String key) {
            return values.get(key).orElse(Register.UNSET);
        }
    }
}
