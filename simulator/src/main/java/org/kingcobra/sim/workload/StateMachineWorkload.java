package org.kingcobra.sim.workload;

import static org.kingcobra.sim.check.InvariantId.SERVICE_NEVER_THROWS;
import static org.kingcobra.sim.check.InvariantId.TEST_INVARIANT;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.StateMachine;
import org.kingcobra.bft.internal.execution.untyped.RequestedOperation;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.sim.check.InvariantId;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.check.StateComparison.Bytes;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.Model;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.Violations;
import org.kingcobra.sim.internal.session.Actor.Script;
import org.kingcobra.sim.internal.session.Session;
import org.kingcobra.sim.internal.session.Setting;
import org.kingcobra.sim.internal.session.SimpleSession;

/**
 * The workload of any state machine. Every replica has an instance. One more instance executes the operations once and
 * in order, and gives the expected replies.
 *
 * @param machine creates an instance in its first state
 * @param generator gives the operations of the clients
 * @param alone creates the reference instance, with its invariant
 */
public record StateMachineWorkload(
        String name, Supplier<? extends StateMachine> machine, PayloadGenerator generator, Supplier<Watched> alone)
        implements Workload {
    /**
     * A machine and an invariant of the test's own.
     *
     * @param invariant gets each operation and its reply, and throws an {@link AssertionError} if something is wrong
     */
    public record Watched(StateMachine machine, BiConsumer<Ordered, Reply> invariant) {}

    /** A workload in which clients send the payloads of {@code generator}. Another instance of the machine is its model. */
    public StateMachineWorkload(String name, Supplier<? extends StateMachine> machine, PayloadGenerator generator) {
        this(name, machine, generator, () -> new Watched(machine.get(), (command, reply) -> {}));
    }

    @Override
    public Session begin(Setting setting) {
        MachineRules rules = new MachineRules(alone.get());
        return new SimpleSession(
                List.of(Mount.of(machine)),
                (client, random) -> new Script(
                        setting.size(),
                        random,
                        number -> new RequestedOperation(
                                Mount.STATE_MACHINE_TAG, generator.payload(client, number, random))),
                rules,
                (findings, order) -> List.of(rules.reportingTo(findings)));
    }

    /**
     * Checks the reference instance of a user's state machine. The invariant {@code service-never-throws}: a refusal
     * changes nothing. The invariant {@code test-invariant}: the test's own invariant holds.
     */
    static final class MachineRules implements Model {
        private record Broken(InvariantId invariant, String what) {}

        private final Watched watched;
        private final Model plain;
        private final Map<OperationId, Throwable> thrown = new TreeMap<>();
        private final List<Broken> broken = new ArrayList<>();
        private ByteString state;

        MachineRules(Watched watched) {
            this.watched = watched;
            this.plain = Model.of(watched.machine(), thrown::put);
            this.state = watched.machine().snapshot();
        }

        @Override
        public Optional<Reply> apply(int service, Ordered command) {
            Optional<Reply> reply = plain.apply(service, command);
            ByteString before = state;
            state = watched.machine().snapshot();
            boolean isRefusal =
                    reply.isPresent() && !reply.get().effective() && !thrown.containsKey(command.operation());
            if (isRefusal && !before.equals(state)) {
                broken.add(new Broken(
                        SERVICE_NEVER_THROWS,
                        command.operation() + " was refused and has changed the state: "
                                + Bytes.firstDifference(before, state)));
            }
            reply.ifPresent(answer -> test(command, answer));
            return reply;
        }

        private void test(Ordered command, Reply reply) {
            try {
                watched.invariant().accept(command, reply);
            } catch (AssertionError wrong) {
                broken.add(new Broken(TEST_INVARIANT, "after " + command.operation() + ": " + wrong.getMessage()));
            }
        }

        /** A check that reports the collected violations at the next executed batch, which gives them a time. */
        Check reportingTo(Violations findings) {
            return event -> {
                if (event instanceof Executed executed) {
                    for (Broken one : broken) {
                        findings.add(new Violation(
                                one.invariant(),
                                executed.atMicros(),
                                Violation.NOWHERE,
                                executed.sequence(),
                                one.what()));
                    }
                    broken.clear();
                }
            };
        }
    }
}
