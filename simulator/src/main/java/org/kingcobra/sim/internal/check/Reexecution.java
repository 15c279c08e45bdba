package org.kingcobra.sim.internal.check;

import static org.kingcobra.sim.check.InvariantId.AGREEMENT;
import static org.kingcobra.sim.check.InvariantId.CORRECT_REPLIES;
import static org.kingcobra.sim.check.InvariantId.EXACTLY_ONCE;
import static org.kingcobra.sim.check.InvariantId.RELEASE_SWITCH;
import static org.kingcobra.sim.check.InvariantId.VALIDITY;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Ordered.Origin;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.util.wire.CoreCommandProto;
import org.kingcobra.bft.internal.util.wire.EnvelopeReply;
import org.kingcobra.bft.internal.util.wire.Leaf;
import org.kingcobra.bft.internal.util.wire.OperationResult;
import org.kingcobra.bft.internal.util.wire.RecallProto;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.sim.check.InvariantId;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.check.AgreementCheck.Divergence;
import org.kingcobra.sim.internal.check.History.SignedEnvelopes;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.ExecutorOutput;
import org.kingcobra.sim.internal.event.Model;
import org.kingcobra.sim.internal.event.Model.Order;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.SimEvent.RunEnded;
import org.kingcobra.sim.internal.event.SimEvent.Signed;
import org.kingcobra.sim.internal.event.Violations;
import org.kingcobra.sim.internal.model.CoreModel;

/**
 * Checks {@code validity}, {@code exactly-once}, {@code core-rules}, a part of {@code release-switch} and the replicas' half of {@code correct-replies}.
 * It executes the group's history again, with the {@link ModelClientTable}, the {@link CoreModel} and the workload's
 * {@link Model}, and compares every reply. It stops at the first difference, since all later replies may differ too.
 */
final class Reexecution implements Check, Order {
    /** The inputs of the re-execution. Envelopes that replicas have signed need no client's request. */
    record Services(
            Set<Integer> tags,
            ExecutionLimits rules,
            Model model,
            Function<ByteString, Optional<Envelope>> signedByReplicas,
            AgreedTimeCheck clock,
            CoreModel core) {}

    private static final long NOTHING = -1;

    private final SignedEnvelopes asked;
    private final History history;
    private final Services services;
    private final Violations findings;
    private final ModelClientTable windows;
    private Optional<Violation> suspicion = Optional.empty();
    private final Set<String> statuses = new TreeSet<>();
    private boolean stopped;

    /** The first batch of each release of KingCobra. */
    private final NavigableMap<Long, Long> releases = new TreeMap<>();

    Reexecution(SignedEnvelopes asked, History history, Services services, Violations findings) {
        this.asked = asked;
        this.history = history;
        this.services = services;
        this.findings = findings;
        this.windows = new ModelClientTable(services.rules(), services.clock()::isMember);
    }

    /** The results of all operations so far. */
    ModelClientTable windows() {
        return windows;
    }

    /** The names of the statuses and of the core's reasons with which the group has refused an operation. */
    Set<String> refusals() {
        Set<String> names = new TreeSet<>(statuses);
        services.core().fired().forEach(refusal -> names.add(refusal.name()));
        return names;
    }

    /** Whether no reply has differed yet. */
    boolean isOn() {
        return !stopped;
    }

    @Override
    public long lastSequence() {
        return stopped ? NOTHING : history.replayed();
    }

    @Override
    public OptionalLong positionOf(OperationId id, RequestedOperation operation) {
        return windows.taken(id)
                .filter(taken -> taken.operation().equals(operation))
                .filter(taken -> !taken.reply().is(CoreStatus.DEADLINE_EXCEEDED)) // It was late or withdrawn.
                .map(taken -> OptionalLong.of(taken.position()))
                .orElse(OptionalLong.empty());
    }

    @Override
    public void on(SimEvent event) {
        if (event instanceof Executed executed) {
            onExecuted();
            checkRelease(executed);
        } else if (event instanceof RunEnded) {
            // A nondeterministic service differs from its model too, but the invariant agreement names the cause.
            suspicion.filter(_ -> !findings.has(AGREEMENT)).ifPresent(findings::add);
        }
    }

    private void onExecuted() {
        for (Executed next : history.takeNext()) {
            if (!stopped) {
                new OneBatch(next).replay();
            }
        }
    }

    /** Every execution of a batch counts, also a replay after a restart. */
    private void checkRelease(Executed event) {
        long own = event.executor().ownPlatform().release();
        Map.Entry<Long, Long> next = releases.higherEntry(own);
        boolean isTooEarly = event.sequence() < releases.getOrDefault(own, Long.MAX_VALUE);
        boolean isTooLate = next != null && event.sequence() >= next.getValue();
        if (event.sequence() <= lastSequence() && (isTooEarly || isTooLate)) {
            violation(
                    RELEASE_SWITCH,
                    event,
                    "it runs the batch on release " + own + ", and the first batches of the group's releases are "
                            + releases);
        }
    }

    private void violation(InvariantId invariant, Executed event, String what) {
        stopped = true;
        Violation found = new Violation(invariant, event.atMicros(), event.replicaId(), event.sequence(), what);
        if (invariant == CORRECT_REPLIES || invariant == CoreModel.INVARIANT) {
            suspicion = Optional.of(found);
        } else {
            findings.add(found);
        }
    }

    /** The re-execution of one batch. */
    private final class OneBatch {
        private final Executed event;
        private final List<EnvelopeReply> replies = new ArrayList<>();
        private final ArrayDeque<EnvelopeReply> recalled = new ArrayDeque<>();
        private int nextReply;
        private int command;
        /** Whether the sender's party was suspended before the present envelope. */
        private boolean isSuspended;

        OneBatch(Executed event) {
            this.event = event;
            event.execution().leaves().stream()
                    .map(ExecutorOutput::leaf)
                    .filter(Leaf::hasReply)
                    .forEach(leaf -> replies.add(leaf.getReply()));
        }

        void replay() {
            long release = services.core().beginBatch(event.sequence());
            releases.putIfAbsent(release, event.sequence());
            services.model().runsOn(release, tag -> services.core().version(tag) > 0);
            services.model().serves(services.core());
            services.clock().beginBatch(event.sequence());
            services.model().opened(event.execution().breakers());
            replayAll();
            if (!stopped) {
                services.clock().endBatch(event);
                windows.endBatch(services.clock().nowMicros());
                services.core().endBatch(event.execution());
            }
            if (!stopped && event.executor().state().sequence() == event.sequence()) {
                services.core()
                        .differenceFrom(event.executor())
                        .ifPresent(difference -> violation(CoreModel.INVARIANT, event, difference));
            }
        }

        private void replayAll() {
            for (ByteString bytes : event.envelopes()) {
                Optional<Envelope> genuine = asked.find(bytes)
                        .map(Signed::envelope)
                        .or(() -> services.signedByReplicas().apply(bytes));
                if (genuine.filter(this::isPossible).isPresent()) {
                    replay(genuine.get());
                }
                if (stopped) {
                    return;
                }
            }
            for (EnvelopeReply extra : replies.subList(Math.min(nextReply, replies.size()), replies.size())) {
                if (stopped) {
                    return;
                } else if (recalled.isEmpty()) {
                    violation(VALIDITY, event, executed(extra, 0) + ", which its client has not signed");
                } else if (!extra.equals(recalled.remove())) {
                    violation(
                            EXACTLY_ONCE,
                            event,
                            "the recall of " + operation(extra, 0) + " has other results than it had");
                }
            }
            if (!stopped && !recalled.isEmpty()) {
                violation(
                        CORRECT_REPLIES,
                        event,
                        "the recall of " + operation(recalled.remove(), 0) + " is not answered");
            }
        }

        /** A RECALL that has succeeded must repeat the earlier results after the replies of the batch's envelopes. */
        private void expectRecalled(Envelope envelope, RecallProto recall) {
            EnvelopeReply.Builder again = EnvelopeReply.newBuilder()
                    .setClient(envelope.client().key())
                    .setInstance(envelope.sender().id())
                    .setParty(services.core().partyOf(envelope.client()))
                    .setFirstOperation(recall.getFirstOperation());
            windows.recall(envelope, recall.getFirstOperation(), recall.getOperations())
                    .forEach(reply -> again.addResults(result(reply)));
            recalled.add(again.build());
        }

        /** Whether the numbers are possible at this sequence. An envelope with higher ones changes nothing. */
        private boolean isPossible(Envelope envelope) {
            return envelope.end() - 1 <= Limits.operationMax(event.sequence());
        }

        private void replay(Envelope envelope) {
            Optional<EnvelopeReply> reply =
                    nextReply < replies.size() ? Optional.of(replies.get(nextReply)) : Optional.empty();
            nextReply++;
            if (reply.isEmpty()) {
                violation(
                        CORRECT_REPLIES, event, "an envelope of " + envelope.client() + " is ordered and not answered");
            } else if (!reply.get().getClient().equals(envelope.client().key())
                    || reply.get().getInstance() != envelope.sender().id()
                    || reply.get().getFirstOperation() != envelope.firstOperation()
                    || reply.get().getResultsCount() != envelope.operations().size()) {
                violation(
                        VALIDITY, event, executed(reply.get(), 0) + ", which its client has not signed in this batch");
            } else {
                replay(envelope, reply.get());
            }
        }

        private void replay(Envelope envelope, EnvelopeReply reply) {
            windows.open(
                    envelope,
                    services.clock().isFounder(envelope.client()),
                    services.core().partyOf(envelope.client()));
            isSuspended = services.core().isSuspended(envelope.client());
            int end = firstPutOff(reply);
            for (int i = 0; i < end && !stopped; i++) {
                OperationResult result = reply.getResults(i);
                Reply actual = new Reply(result.getEffective(), result.getStatus(), result.getResult());
                if (!actual.isDone()) {
                    statuses.add(actual.statusName());
                }
                Optional<Reply> known = windows.answer(envelope, i);
                Optional<Reply> expected = known;
                if (known.isEmpty()) {
                    expected = execute(envelope, i, actual);
                    if (!isPutOff(envelope.operations().get(i), actual)) {
                        windows.take(envelope, i, expected.orElse(actual), event.sequence());
                    }
                }
                if (expected.isPresent() && !expected.get().equals(actual)) {
                    compare(reply, i, expected.get(), known.isPresent());
                }
            }
        }

        /** A batch that has run out of work answers AHEAD to the rest of an envelope, but never to its own first command. */
        private int firstPutOff(EnvelopeReply reply) {
            int end = reply.getResultsCount();
            while (services.model().exhaustsBatches()
                    && end > (command == 0 ? 1 : 0)
                    && reply.getResults(end - 1).equals(result(Reply.refused(CoreStatus.AHEAD)))) {
                end--;
            }
            return end;
        }

        /** Whether the command must wait until another change of the membership has taken effect. */
        private boolean isPutOff(RequestedOperation operation, Reply actual) {
            return operation.service() == CoreRequests.TAG && actual.is(CoreStatus.CHANGE_PENDING);
        }

        private Optional<Reply> execute(Envelope envelope, int index, Reply actual) {
            RequestedOperation operation = envelope.operations().get(index);
            int number = command++;
            boolean mayRun = services.core().serves(envelope.client())
                    && (!isSuspended || CoreModel.survivesSuspension(operation, index));
            if (!mayRun && !services.core().isDuty(event.sequence(), envelope.client(), operation)) {
                expect(services.core().notServed(), envelope, index, actual);
                return Optional.empty();
            }
            Optional<CoreModel.Prediction> refusal = services.core()
                    .untimely(
                            envelope.deadlineMicros(),
                            operation,
                            services.clock().nowMicros())
                    .or(() -> services.core().readOnly(envelope.client(), operation));
            if (refusal.isPresent()) {
                expect(refusal.get(), envelope, index, actual);
                return Optional.empty();
            }
            if (operation.service() == CoreRequests.TAG) {
                services.core()
                        .apply(stepOf(envelope, index), CoreModel.parse(operation.payload()))
                        .ifPresent(prediction -> expect(prediction, envelope, index, actual));
                executeCoreCommand(envelope, index, actual);
                return Optional.empty();
            }
            Optional<Request<?>> aboutClients = CoreModel.clientRequestIn(operation);
            if (aboutClients.isPresent()) {
                expect(services.core().apply(stepOf(envelope, index), aboutClients.get()), envelope, index, actual);
                return Optional.empty();
            }
            if (operation.service() != NamedRequest.TAG && !services.tags().contains(operation.service())) {
                return Optional.of(Reply.refused(CoreStatus.UNKNOWN_SERVICE));
            }
            Ordered command = new Ordered(
                            event.sequence(),
                            number,
                            envelope.operationId(index),
                            operation.payload(),
                            services.clock().nowMicros(),
                            new Origin(envelope.bytes(), index))
                    .as(services.core().permits().clientOf(envelope.client()));
            Optional<Reply> expected = services.model().apply(operation.service(), command);
            services.model().answered(operation.service(), command, actual);
            return expected;
        }

        private CoreModel.Step stepOf(Envelope envelope, int index) {
            return new CoreModel.Step(
                    event.sequence(),
                    envelope.client(),
                    envelope.firstOperation(),
                    windows.isLatest(envelope, index),
                    windows.isAtFloor(envelope, index),
                    services.clock().nowMicros());
        }

        /** A service may fail at the time that a clock reading brings, which {@code service-never-throws} reports. */
        private void expect(CoreModel.Prediction prediction, Envelope envelope, int index, Reply actual) {
            if (!prediction.matches(actual) && !(actual.effective() && actual.is(CoreStatus.SERVICE_FAILED))) {
                violation(
                        CoreModel.INVARIANT,
                        event,
                        "operation " + envelope.operationId(index).number() + " of " + envelope.client() + " returned "
                                + actual.statusName() + " '" + TextFormat.escapeBytes(actual.result()) + "' instead of "
                                + prediction);
            }
        }

        private void executeCoreCommand(Envelope envelope, int index, Reply actual) {
            boolean isOfReplica =
                    services.signedByReplicas().apply(envelope.bytes()).isPresent();
            CoreCommandProto core =
                    CoreModel.parse(envelope.operations().get(index).payload());
            if (core.hasRecall() && actual.effective()) {
                expectRecalled(envelope, core.getRecall());
            } else if (core.getAuthority().hasErase() && actual.isDone()) {
                windows.erase(event.sequence(), services.clock().nowMicros());
            }
            boolean advances = isOfReplica
                    && core.hasClockReading()
                    && services.clock()
                            .take(
                                    envelope.client(),
                                    windows.isLatest(envelope, index),
                                    core.getClockReading().getEpochMicros());
            if (advances) {
                services.model().onTime(services.clock().nowMicros());
            }
        }

        private void compare(EnvelopeReply reply, int index, Reply expected, boolean wasTaken) {
            boolean again = wasTaken
                    && !expected.is(CoreStatus.EXPIRED)
                    && !expected.is(CoreStatus.AHEAD)
                    && !expected.is(CoreStatus.CONFLICT);
            if (again) {
                violation(EXACTLY_ONCE, event, executed(reply, index) + " again, with another result");
            } else if (wasTaken) {
                violation(
                        EXACTLY_ONCE,
                        event,
                        executed(reply, index) + ", which returned " + results(reply, index, expected));
            } else {
                violation(
                        CORRECT_REPLIES,
                        event,
                        operation(reply, index) + " is the first to differ: at replica " + event.replicaId()
                                + " it returned " + results(reply, index, expected));
            }
        }

        private String results(EnvelopeReply reply, int index, Reply expected) {
            OperationResult actual = reply.getResults(index);
            OperationResult right = result(expected);
            return Divergence.text(actual, right) + " instead of " + Divergence.text(right, actual);
        }

        private String executed(EnvelopeReply reply, int index) {
            return "replica " + event.replicaId() + " executed " + operation(reply, index);
        }

        private String operation(EnvelopeReply reply, int index) {
            return "operation " + (reply.getFirstOperation() + index) + " of client "
                    + Divergence.abbreviated(reply.getClient());
        }
    }

    private static OperationResult result(Reply reply) {
        return OperationResult.newBuilder()
                .setEffective(reply.effective())
                .setStatus(reply.status())
                .setResult(reply.result())
                .build();
    }
}
