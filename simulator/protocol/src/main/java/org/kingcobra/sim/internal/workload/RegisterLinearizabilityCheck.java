package org.kingcobra.sim.internal.workload;

import static org.kingcobra.sim.check.InvariantId.LINEARIZABILITY;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.check.Linearizability;
import org.kingcobra.sim.internal.check.Linearizability.Operation;
import org.kingcobra.sim.internal.check.Linearizability.Sequential;
import org.kingcobra.sim.internal.check.Linearizability.Verdict;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.Model.Order;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Answered;
import org.kingcobra.sim.internal.event.SimEvent.Read;
import org.kingcobra.sim.internal.event.SimEvent.RunEnded;
import org.kingcobra.sim.internal.event.SimEvent.Signed;
import org.kingcobra.sim.internal.event.Violations;

/**
 * Checks {@code linearizability} as clients see it: their history, with fast reads, is linearizable. An operation of a
 * Byzantine client, or one without a reply, may take effect at any time after it was signed.
 *
 * <p>Ordered operations must fit the group's order, so {@link OrderedRegister} allows them only in that order. The
 * search then only has to find the positions of the fast reads.
 */
final class RegisterLinearizabilityCheck implements Check {
    /** The most steps of the search for each register. A correct history needs about one for each operation. */
    private static final long STEPS_MAX = 100_000;

    private record Asked(OperationId id, RequestedOperation operation) {}

    private record OrderedOperation(
            long position, long calledMicros, long returnedMicros, ByteString input, Optional<Reply> output) {}

    private final Violations findings;
    private final Order order;
    private final List<Asked> asked = new ArrayList<>();
    private final Map<Asked, Long> calledMicros = new HashMap<>(); // never iterated
    private final Map<OperationId, Operation<OperationId, Reply>> answers = new HashMap<>(); // never iterated
    private final List<Operation<OrderedRegister.Input, Reply>> history = new ArrayList<>();

    RegisterLinearizabilityCheck(Violations findings, Order order) {
        this.findings = findings;
        this.order = order;
    }

    @Override
    public void on(SimEvent event) {
        switch (event) {
            case Signed signed -> onSigned(signed);
            case Answered answered -> onAnswered(answered);
            case Read read -> onRead(read);
            case RunEnded ended -> onRunEnded(ended);
            default -> {}
        }
    }

    private void onSigned(Signed event) {
        Envelope envelope = event.envelope();
        for (int i = 0; i < envelope.operations().size(); i++) {
            RequestedOperation operation = envelope.operations().get(i);
            Asked one = new Asked(envelope.operationId(i), operation);
            if (Register.isReadable(operation) && calledMicros.putIfAbsent(one, event.atMicros()) == null) {
                asked.add(one);
            }
        }
    }

    private void onAnswered(Answered event) {
        for (int i = 0; i < event.replies().size(); i++) {
            OperationId id = event.operation(i);
            answers.put(
                    id,
                    new Operation<>(
                            0, event.atMicros(), id, Optional.of(event.replies().get(i))));
        }
    }

    private void onRead(Read event) {
        history.add(new Operation<>(
                event.askedMicros(),
                event.atMicros(),
                OrderedRegister.Input.unordered(event.operation().payload()),
                Optional.of(event.reply())));
    }

    private void onRunEnded(RunEnded event) {
        if (!findings.list().isEmpty()) {
            return; // The order itself is in doubt.
        }
        long began = 0;
        TreeMap<String, Long> counts = new TreeMap<>();
        for (OrderedOperation operation : ordered()) {
            began = Math.max(began, operation.calledMicros());
            if (operation.returnedMicros() < began) {
                return; // The order contradicts real time, which another check reports.
            }
            long number = counts.merge(Register.key(operation.input()), 1L, Long::sum);
            OrderedRegister.Input input = new OrderedRegister.Input(number, operation.input());
            history.add(new Operation<>(began, operation.returnedMicros(), input, operation.output()));
        }
        Verdict verdict = Linearizability.checkEach(
                new OrderedRegister(), history, input -> Register.key(input.payload()), STEPS_MAX);
        if (verdict != Verdict.LINEARIZABLE) {
            String what = verdict == Verdict.NOT_LINEARIZABLE
                    ? "the clients' history is not linearizable"
                    : "the search for a linearization of the clients' history has reached its limit";
            findings.add(new Violation(LINEARIZABILITY, event.atMicros(), Violation.NOWHERE, 0, what));
        }
    }

    private List<OrderedOperation> ordered() {
        List<OrderedOperation> ordered = new ArrayList<>();
        for (Asked one : asked) {
            long called = calledMicros.getOrDefault(one, 0L);
            Optional<Operation<OperationId, Reply>> answer = Optional.ofNullable(answers.get(one.id()));
            order.positionOf(one.id(), one.operation())
                    .ifPresent(position -> ordered.add(new OrderedOperation(
                            position,
                            called,
                            answer.map(Operation::returnedMicros).orElse(Linearizability.NEVER),
                            one.operation().payload(),
                            answer.flatMap(Operation::output))));
        }
        ordered.sort(Comparator.comparingLong(OrderedOperation::position));
        return ordered;
    }

    /** One register whose ordered operations happen in their order. A fast read may come anywhere between them. */
    static final class OrderedRegister implements Sequential<OrderedRegister.State, OrderedRegister.Input, Reply> {
        private static final long UNORDERED = 0;

        private final Register register = new Register();

        /** @param count ordered operations so far */
        record State(long count, String value) {}

        /** @param number among the register's ordered operations, from 1 */
        record Input(long number, ByteString payload) {
            static Input unordered(ByteString payload) {
                return new Input(UNORDERED, payload);
            }
        }

        @Override
        public State initial() {
            return new State(0, register.initial());
        }

        @Override
        public Optional<State> step(State state, Input input, Optional<Reply> output) {
            if (input.number() == UNORDERED) {
                return register.step(state.value(), input.payload(), output).map(same -> state);
            }
            return input.number() == state.count() + 1
                    ? register.step(state.value(), input.payload(), output)
                            .map(after -> new State(input.number(), after))
                    : Optional.empty();
        }
    }

    /** The sequential specification of one register. */
    static final class Register implements Sequential<String, ByteString, Reply> {
        /** The value of a register that nobody has written. */
        static final String UNSET = "unset";

        record Step(String value, String answer) {}

        /** @param words the operation, such as {@code swap k1 3 4} */
        static Step step(String value, List<String> words) {
            return switch (words.get(0)) {
                case "read" -> new Step(value, value);
                case "write" -> new Step(words.get(2), "ok");
                default -> value.equals(words.get(2)) ? new Step(words.get(3), "ok") : new Step(value, "no");
            };
        }

        /** Whether the operation names a register. */
        static boolean isReadable(RequestedOperation operation) {
            return operation.service() == TextOperations.TAG
                    && TextOperations.words(operation.payload()).size() >= 2;
        }

        static String key(ByteString payload) {
            return TextOperations.words(payload).get(1);
        }

        @Override
        public String initial() {
            return UNSET;
        }

        @Override
        public Optional<String> step(String value, ByteString input, Optional<Reply> output) {
            Step step = step(value, TextOperations.words(input));
            return output.isEmpty() || output.get().equals(Reply.done(step.answer()))
                    ? Optional.of(step.value())
                    : Optional.empty();
        }
    }
}
