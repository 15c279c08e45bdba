package org.kingcobra.sim.workload;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.StateMachine;
import org.kingcobra.bft.internal.execution.Envelope.RequestedOperation;
import org.kingcobra.sim.check.Check;
import org.kingcobra.sim.check.Model;
import org.kingcobra.sim.check.Order;
import org.kingcobra.sim.check.Violations;
import org.kingcobra.sim.kernel.RandomStream;

/**
 * Any state machine: every replica has one, and one more, asked once and in order, says what they must answer.
 *
 * @param machine makes a new one in its first state
 * @param asks what clients ask for
 * @param alone makes the one that no replica has, and who looks at it
 */
public record StateMachineWorkload(
        String name, Size size, Supplier<? extends StateMachine> machine, Asks asks, Supplier<Watched> alone)
        implements Workload {
    /** What a client asks for. */
    @FunctionalInterface
    public interface Asks {
        /**
         * The payload of an operation.
         *
         * @param number of the client's operations, from 0
         */
        ByteString payload(int client, int number, RandomStream random);
    }

    /**
     * A machine and an invariant of the test's own.
     *
     * @param invariant is told of each operation and its answer, and throws an {@link AssertionError} if something is wrong
     */
    public record Watched(StateMachine machine, BiConsumer<Ordered, Reply> invariant) {}

    public StateMachineWorkload(String name, Size size, Supplier<? extends StateMachine> machine, Asks asks) {
        this(name, size, machine, asks, () -> new Watched(machine.get(), (command, reply) -> {}));
    }

    @Override
    public Workload sized(Size other) {
        return new StateMachineWorkload(name, other, machine, asks, alone);
    }

    @Override
    public Session begin(Setting setting) {
        MachineRules rules = new MachineRules(alone.get());
        return new Session() {
            @Override
            public List<Mount> mounts() {
                return List.of(Mount.of(machine));
            }

            @Override
            public Actor actor(int client, RandomStream random) {
                return new Script(
                        size,
                        random,
                        number ->
                                new RequestedOperation(Mount.STATE_MACHINE_TAG, asks.payload(client, number, random)));
            }

            @Override
            public Model model() {
                return rules;
            }

            @Override
            public List<Check> invariants(Violations findings, Order order) {
                return List.of(rules.reportingTo(findings));
            }
        };
    }
}
