package org.kingcobra.sim.internal.check;

import static org.kingcobra.sim.check.InvariantId.CORRECT_REPLIES;
import static org.kingcobra.sim.check.InvariantId.DURABILITY;
import static org.kingcobra.sim.check.InvariantId.LINEARIZABILITY;
import static org.kingcobra.sim.check.InvariantId.LIVENESS;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Answered;
import org.kingcobra.sim.internal.event.SimEvent.ReplicaState;
import org.kingcobra.sim.internal.event.SimEvent.RunEnded;
import org.kingcobra.sim.internal.event.SimEvent.Signed;
import org.kingcobra.sim.internal.event.Violations;

/** The invariants that clients can observe: replies are right, in real-time order, durable and timely. */
final class ClientChecks {
    private ClientChecks() {}

    /**
     * Checks {@code liveness}: once all is healed, every operation of an honest client ends within a bound, which the
     * simulation sets.
     */
    record Liveness(Violations findings) implements Check {
        @Override
        public void on(SimEvent event) {
            if (event instanceof RunEnded ended) {
                ended.unanswered()
                        .forEach(waiting -> findings.add(new Violation(
                                LIVENESS,
                                ended.atMicros(),
                                waiting.node(),
                                0,
                                "operation " + waiting.operation() + " has waited since " + waiting.sinceMicros()
                                        + " us and everything is healed")));
            }
        }
    }

    /**
     * Checks {@code durability}: in the end each acknowledged operation is in the state of every running correct
     * replica, despite any crashes.
     */
    static final class Permanence implements Check {
        private final Reexecution reexecution;
        private final RunContext context;
        private final Violations findings;
        private final List<Answered> answers = new ArrayList<>();

        Permanence(Reexecution reexecution, RunContext context, Violations findings) {
            this.reexecution = reexecution;
            this.context = context;
            this.findings = findings;
        }

        @Override
        public void on(SimEvent event) {
            if (event instanceof Answered answered) {
                answers.add(answered);
            } else if (event instanceof RunEnded ended) {
                onRunEnded(ended);
            }
        }

        private void onRunEnded(RunEnded event) {
            long last = 0;
            for (Answered answer : answers) {

                Optional<ModelClientTable.Taken> taken = reexecution
                        .windows()
                        .taken(answer.operation(answer.replies().size() - 1));
                last = Math.max(
                        last, taken.map(ModelClientTable.Taken::sequence).orElse(0L));
            }
            for (ReplicaState standing : event.replicas()) {
                long executed = standing.executor()
                        .map(executor -> executor.state().sequence())
                        .orElse(Long.MAX_VALUE);
                if (context.isCorrect(standing.replicaId()) && executed < last) {
                    findings.add(new Violation(
                            DURABILITY,
                            event.atMicros(),
                            standing.replicaId(),
                            last,
                            "clients have replies from this batch, and replica " + standing.replicaId() + " ends at "
                                    + executed));
                }
            }
        }
    }

    /**
     * Checks {@code linearizability} for ordered operations. The order is total, so it is enough that no operation
     * precedes one that had ended before it was sent. Apart from sorting, the check takes linear time.
     */
    static final class RealTimeOrder implements Check {
        private record Ended(int node, OperationId operation, long askedMicros, long endedMicros, long sequence) {}

        private final Reexecution reexecution;
        private final Violations findings;
        private final Map<OperationId, Long> askedMicros = new HashMap<>(); // never iterated
        private final List<Answered> answers = new ArrayList<>();

        RealTimeOrder(Reexecution reexecution, Violations findings) {
            this.reexecution = reexecution;
            this.findings = findings;
        }

        @Override
        public void on(SimEvent event) {
            switch (event) {
                case Signed signed -> onSigned(signed);
                case Answered answered -> answers.add(answered);
                case RunEnded _ -> onRunEnded();
                default -> {}
            }
        }

        private void onSigned(Signed event) {

            for (int i = 0; i < event.envelope().operations().size() && event.honest(); i++) {
                askedMicros.putIfAbsent(event.envelope().operationId(i), event.atMicros());
            }
        }

        private void onRunEnded() {
            List<Ended> byEnd = new ArrayList<>();
            answers.forEach(answer -> addOperations(answer, byEnd));
            byEnd.sort(Comparator.comparingLong(Ended::endedMicros));
            List<Ended> byStart = new ArrayList<>(byEnd);
            byStart.sort(Comparator.comparingLong(Ended::askedMicros));
            int before = 0;
            Optional<Ended> latest = Optional.empty();
            for (Ended operation : byStart) {
                for (; byEnd.get(before).endedMicros() < operation.askedMicros(); before++) {
                    Ended other = byEnd.get(before);
                    latest = latest.filter(known -> known.sequence() >= other.sequence())
                            .or(() -> Optional.of(other));
                }
                latest.filter(known -> known.sequence() >= operation.sequence())
                        .ifPresent(known -> findings.add(violation(operation, known)));
            }
        }

        private void addOperations(Answered answer, List<Ended> to) {
            for (int i = 0; i < answer.replies().size(); i++) {
                OperationId id = answer.operation(i);
                Optional<ModelClientTable.Taken> taken = reexecution.windows().taken(id);
                Optional<Long> asked = Optional.ofNullable(askedMicros.get(id));
                if (taken.isPresent() && asked.isPresent()) {
                    to.add(new Ended(
                            answer.node(),
                            id,
                            asked.get(),
                            answer.atMicros(),
                            taken.get().sequence()));
                }
            }
        }

        private static Violation violation(Ended operation, Ended earlier) {
            return new Violation(
                    LINEARIZABILITY,
                    operation.endedMicros(),
                    operation.node(),
                    operation.sequence(),
                    "operation " + operation.operation().number() + " of "
                            + operation.operation().client()
                            + " was asked for when operation "
                            + earlier.operation().number() + " of "
                            + earlier.operation().client() + " had ended at sequence " + earlier.sequence()
                            + ", and is ordered before it");
        }
    }

    /**
     * The clients' half of {@code correct-replies}: an honest client accepts only the result that the operation has in
     * the group's order.
     */
    static final class Replies implements Check {
        private final Reexecution reexecution;
        private final Violations findings;
        private final List<Answered> unknown = new ArrayList<>();

        Replies(Reexecution reexecution, Violations findings) {
            this.reexecution = reexecution;
            this.findings = findings;
        }

        @Override
        public void on(SimEvent event) {
            if (event instanceof Answered answered && !isKnown(answered)) {
                unknown.add(answered); // An earlier batch may still be unknown.
            } else if (event instanceof RunEnded) {
                onRunEnded();
            }
        }

        private boolean isKnown(Answered event) {
            for (int i = 0; i < event.replies().size(); i++) {
                var taken = reexecution.windows().taken(event.operation(i));
                if (taken.isEmpty()) {
                    return false;
                }
                Reply accepted = event.replies().get(i);
                if (!taken.get().reply().equals(accepted) && reexecution.isOn()) {
                    add(event, i, taken.get().sequence(), "accepted another result than the group's");
                }
            }
            return true;
        }

        private void onRunEnded() {
            unknown.stream()
                    .filter(answer -> reexecution.isOn() && !isKnown(answer))
                    .forEach(answer -> add(answer, 0, 0, "accepted a result, and no correct replica executed it"));
        }

        private void add(Answered event, int index, long sequence, String what) {
            findings.add(new Violation(
                    CORRECT_REPLIES,
                    event.atMicros(),
                    event.node(),
                    sequence,
                    "the client of operation " + event.operation(index).number() + " " + what));
        }
    }
}
