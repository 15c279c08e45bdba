package org.kingcobra.sim.workload;

import static org.kingcobra.sim.check.InvariantId.SERVICE_NEVER_THROWS;
import static org.kingcobra.sim.check.InvariantId.TEST_INVARIANT;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.StateMachine;
import org.kingcobra.bft.internal.execution.machine.DatabaseState;
import org.kingcobra.bft.internal.execution.machine.HostedMachine;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.storage.state.Journal;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.ReplicatedCollection;
import org.kingcobra.bft.internal.storage.state.StateSpace;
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
 * @param mount of either form of state machine
 * @param generator gives the operations of the clients
 * @param watcher inspects the reference instance
 */
public record StateMachineWorkload(String name, Mount mount, PayloadGenerator generator, Watcher watcher)
        implements Workload {
    /** An invariant of the test's own. */
    @FunctionalInterface
    public interface Watcher {
        /** Gets the reference instance after each operation, and throws an {@link AssertionError} if something is wrong. */
        void check(Object machine, Ordered command, Reply reply);
    }

    /** A workload in which clients send the payloads of {@code generator}. Another instance of the machine is its model. */
    public StateMachineWorkload(String name, Supplier<? extends StateMachine> machine, PayloadGenerator generator) {
        this(name, Mount.of(machine), generator, (alone, command, reply) -> {});
    }

    /** Creates an instance, has it write its state, and closes it. Returns its class. */
    public Class<?> tryInstance() {
        MachineRules rules = new MachineRules(mount, watcher);
        try {
            var _ = rules.readState();
            return rules.machine.implementation().getClass();
        } finally {
            rules.close();
        }
    }

    @Override
    public Session begin(Setting setting) {
        MachineRules rules = new MachineRules(mount, watcher);
        return new SimpleSession(
                List.of(mount),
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

        private final StateSpace space;
        private final HostedMachine<?> machine;
        private final Watcher watcher;
        private final Model plain;
        private final Map<OperationId, Throwable> thrown = new TreeMap<>();
        private final List<Broken> broken = new ArrayList<>();
        private ByteString state = ByteString.EMPTY;

        /** It opens no machine yet, because each start of a replica begins a session only for its mounts. */
        MachineRules(Mount mount, Watcher watcher) {
            this.space = new StateSpace(mount.tag(), mount.name(), new Journal());
            this.machine = HostedMachine.of(mount, space).orElseThrow();
            this.watcher = watcher;
            this.plain = Model.of(machine::apply, thrown::put);
            machine.reportBugsTo(bug -> broken.add(new Broken(SERVICE_NEVER_THROWS, String.valueOf(bug.getMessage()))));
            space.enter(mount.newestVersion(), space.seal());
        }

        private ByteString readState() {
            space.collections(DatabaseState.class).forEach(DatabaseState::checkAll);
            return ByteString.copyFrom(space.collections(ReplicatedCollection.class).stream()
                    .flatMap(collection -> collection.pages().stream())
                    .map(Page::bytes)
                    .toList());
        }

        @Override
        public void close() {
            machine.close();
        }

        @Override
        public Optional<Reply> apply(int service, Ordered command) {
            Optional<Reply> reply = plain.apply(service, command);
            ByteString before = state;
            state = readState();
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
                watcher.check(machine.implementation(), command, reply);
            } catch (AssertionError wrong) {
                broken.add(new Broken(TEST_INVARIANT, "after " + command.operation() + ": " + wrong.getMessage()));
            }
        }

        /** Begins the run, and returns a check that reports the collected violations at the next executed batch, which gives them a time. */
        Check reportingTo(Violations findings) {
            state = readState();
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
