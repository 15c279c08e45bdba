package org.kingcobra.sim.service;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Maps;
import com.google.common.math.LongMath;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.execution.Envelope;
import org.kingcobra.bft.internal.execution.Envelope.EnvelopeReader;
import org.kingcobra.bft.internal.execution.EnvelopeCheck;
import org.kingcobra.bft.internal.execution.Execution;
import org.kingcobra.bft.internal.execution.ExecutionLimits;
import org.kingcobra.bft.internal.execution.ServiceFailure;
import org.kingcobra.bft.internal.execution.UnfitServicesException;
import org.kingcobra.bft.internal.util.Lazy;
import org.kingcobra.bft.internal.wire.CoreCommandProto;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.service.StateEntry;
import org.kingcobra.bft.service.TimerId;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.bft.state.StateImage;
import org.kingcobra.sim.check.Check;
import org.kingcobra.sim.check.SimEvent;
import org.kingcobra.sim.check.SimEvent.Answered;
import org.kingcobra.sim.check.SimEvent.Executed;
import org.kingcobra.sim.check.SimEvent.Read;
import org.kingcobra.sim.check.SimEvent.RunEnded;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.check.Violations;
import org.kingcobra.sim.internal.check.GovernedCommands;
import org.kingcobra.sim.internal.check.ServiceExceptions;
import org.kingcobra.sim.workload.Setting;

/**
 * The services alone: one more executor, which executes each decided batch once and never restarts. It judges the
 * answers, events and states of correct replicas and the reads of clients, and runs the test's own checks. It reports
 * one violation.
 */
final class ServiceOracle implements Check {
    /** At the end, this many clock readings go to the next timer each. */
    private static final int SINGLE_READINGS_MAX = 200;
    /** The rest go to the last timer. A periodic timer never ends, so the number has a limit. */
    private static final int READINGS_MAX = 300;

    private static final String ADVICE =
            "A service must keep its state in maps and cells, and use no clock, chance or hash order.";

    /** The oracle after a batch. */
    private record Outcome(Execution execution, SortedMap<String, Digest> roots, StateImage state) {}

    /** The answer to a read that the group has ordered. */
    private record OrderedAnswer(ClientId reader, RequestedOperation query, Reply reply) {}

    /** Leaves a batch between two operations. */
    private static final class ArrivedException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private final ServiceSim<?> test;
    private final Setting setting;
    private final List<ClientId> clients;
    private final Parties parties;
    private final List<RequestedOperation> setUp;
    private final RecordText text;
    private final Transcript transcript;
    /** Batches that a replica has executed and the oracle has not, because an earlier one is missing. */
    private final TreeMap<Long, List<ByteString>> pending = new TreeMap<>();

    private final TreeMap<Long, Outcome> outcomes = new TreeMap<>();
    private final Map<OperationId, Long> sequences = new TreeMap<>();
    /** By virtual time, the newest batch of which a client has had an answer. */
    private final TreeMap<Long, Long> acknowledged = new TreeMap<>(Map.of(Long.MIN_VALUE, 0L));

    private final Map<OrderedAnswer, Long> orderedAnswers = new LinkedHashMap<>();
    /** The clock readings after the run, which no replica has signed. */
    private final Map<ByteString, Envelope> lateReadings = new LinkedHashMap<>();

    private Violations findings = new Violations();
    private @Nullable BatchExecutor executor;
    private @Nullable StateImage firstState;
    private List<StateEntry> timers = List.of();
    /** The batch that the oracle is executing. */
    private List<ByteString> batch = List.of();
    /** The operations of that batch that it has executed. */
    private int operationsDone;

    private long timeMicros;
    private long atMicros;
    private int setUpCount;
    private boolean hasFailed;

    ServiceOracle(ServiceSim<?> test, Setting setting, List<ClientId> clients, Parties parties) {
        this.test = test;
        this.setting = setting;
        this.clients = clients;
        this.parties = parties;
        this.setUp = test.setUpOperations(clients);
        this.text = test.text();
        this.transcript = new Transcript(text);
    }

    Check reportingTo(Violations violations) {
        findings = violations;
        return this;
    }

    /** The first operation of the set-up that has not been executed; none after a violation. */
    Optional<RequestedOperation> nextSetUp() {
        return hasFailed || setUpCount == setUp.size() ? Optional.empty() : Optional.of(setUp.get(setUpCount));
    }

    /** The newest state, at any time. */
    ServiceView view() {
        return new View(this::executor, () -> timeMicros);
    }

    private ServiceView viewOf(BatchExecutor state) {
        return new View(() -> state, state::agreedTimeMicros);
    }

    private BatchExecutor executor() {
        return requireNonNull(executor, "expected a batch first");
    }

    private BatchExecutor newExecutor(ExecutionLimits rules) {
        EnvelopeCheck signed = new EnvelopeCheck(setting.genesis().groupId(), setting.signatures());
        EnvelopeReader reader =
                bytes -> lateReadings.containsKey(bytes) ? Decoded.valid(lateReadings.get(bytes)) : signed.check(bytes);
        return test.isUpgraded()
                ? BatchExecutor.upgradable(setting.genesis(), reader, test.mounts(), rules, setting.signatures())
                : new BatchExecutor(setting.genesis(), reader, test.mounts(), rules, setting.signatures());
    }

    /** The oracle as it was after a batch. */
    private BatchExecutor executorAt(long sequence) {
        if (sequence == executor().sequence()) {
            return executor();
        }
        BatchExecutor earlier = newExecutor(executor().rules());
        try {
            earlier.restore(requireNonNull(
                    sequence == 0
                            ? firstState
                            : requireNonNull(outcomes.get(sequence)).state()));
        } catch (MalformedStateException e) {
            throw new IllegalStateException("the services cannot restore their own state: " + e.getMessage(), e);
        }
        earlier.tiles().keepIn(executor().tiles().store());
        return earlier;
    }

    /**
     * The oracle as it was before its last operation. It has snapshots only of whole batches. So another executor starts from
     * the last snapshot, and leaves the present batch one operation earlier.
     */
    private BatchExecutor beforeLastOperation() {
        BatchExecutor earlier = executorAt(executor().sequence() - 1);
        int[] left = {operationsDone - 1};
        try {
            if (left[0] > 0) {
                earlier.apply(new DecidedBatch(executor().sequence(), batch), (id, operation, reply) -> {
                    if (--left[0] == 0) {
                        throw new ArrivedException();
                    }
                });
            }
        } catch (ArrivedException arrived) {
            var unusedAndJudgedBefore = earlier.takeFailures();
        }
        return earlier;
    }

    @Override
    public void on(SimEvent event) {
        if (event instanceof Executed executed) {
            onExecuted(executed);
        } else if (event instanceof Answered answered) {
            onAnswered(answered);
        } else if (event instanceof Read read) {
            onRead(read);
        } else if (event instanceof RunEnded ended) {
            onRunEnded(ended);
        }
    }

    private void onExecuted(Executed event) {
        if (executor == null) {
            executor = newExecutor(event.executor().rules());
            firstState = executor.snapshot();
        }
        atMicros = event.atMicros();
        if (event.sequence() > executor().sequence()) {
            pending.putIfAbsent(event.sequence(), event.envelopes());
        }
        while (!hasFailed && pending.containsKey(executor().sequence() + 1)) {
            apply(requireNonNull(pending.remove(executor().sequence() + 1)))
                    .ifPresent(execution -> outcomes.put(
                            execution.sequence(),
                            new Outcome(
                                    execution,
                                    executor().stateRoots(),
                                    executor().snapshot())));
        }
        Outcome expected = outcomes.get(event.sequence());
        if (!hasFailed && expected != null) {
            compare(event, expected);
        }
    }

    private Optional<Execution> apply(List<ByteString> envelopes) {
        batch = envelopes;
        operationsDone = 0;
        try {
            return Optional.of(
                    executor().apply(new DecidedBatch(executor().sequence() + 1, envelopes), this::afterOperation));
        } catch (UnfitServicesException unfit) {
            hasFailed = true;
            findings.add(Violation.ofUnfitRelease(
                    atMicros, Violation.NOWHERE, executor().sequence(), unfit.getMessage()));
            return Optional.empty();
        }
    }

    private void afterOperation(OperationId id, RequestedOperation operation, Reply reply) {
        sequences.put(id, executor().sequence());
        operationsDone++;
        if (reply.is(CoreStatus.DEADLINE_EXCEEDED) && !reply.effective()) {
            return; // No service has seen the operation, and its client signs it again.
        }
        if (operation.service() != CoreCommands.TAG) {
            afterCommand(id, requester(id.client()), operation, reply);
        } else if (executor().agreedTimeMicros() != timeMicros) {
            timeMicros = executor().agreedTimeMicros();
            Supplier<String> step = noteFiredTimers();
            timers = pendingTimers();
            checkExceptions(step, /* isRequest= */ false);
            checkAlways(step);
        } else if (setting.genesis().authorityKeys().contains(id.client())) {
            GovernedCommands.decidedBy(operation, reply)
                    .ifPresent(command -> afterCommand(id, requester(ClientId.AUTHORITY), command, reply));
        } else {
            noteOrderedRead(id.client(), operation, reply);
        }
    }

    /** The first services come into force after the batch in which a quorum has announced them. */
    private static boolean hasServices(BatchExecutor state) {
        return !state.servicesInForce().isEmpty();
    }

    private Requester requester(ClientId client) {
        return Requester.of(client, parties.of(client));
    }

    private Supplier<String> describe(Requester caller, RequestedOperation request) {
        return () -> text.operation(request) + " of " + text.caller(caller);
    }

    private void afterCommand(OperationId id, Requester caller, RequestedOperation command, Reply reply) {
        transcript.add(executor().sequence(), id, caller, command, reply);
        timers = pendingTimers();
        checkExceptions(describe(caller, command), /* isRequest= */ true);
        boolean isFinal = caller.client().equals(ClientId.AUTHORITY) || !parties.takeUp(command, reply);
        if (isFinal && nextSetUp().equals(Optional.of(command)) && hasServices(executor())) {
            setUpCount++;
            if (!reply.effective()) {
                fail("I21", "the set-up " + text.operation(command) + " is " + text.answer(command, reply), List.of());
            }
        }
        checkCall(caller, command, reply, this::beforeLastOperation, executor());
        checkAlways(describe(caller, command));
    }

    private void checkAlways(Supplier<String> step) {
        if (parties.havePermitted() && nextSetUp().isEmpty() && hasServices(executor())) {
            check(() -> test.checkAlways(view()), () -> "after " + step.get());
        }
    }

    private void checkCall(
            Requester caller,
            RequestedOperation operation,
            Reply reply,
            Supplier<BatchExecutor> before,
            BatchExecutor after) {
        if (test.callChecks().isEmpty() || !hasServices(after)) {
            return;
        }
        Optional<Object> request = text.request(operation);
        Optional<Answer<Object>> answer = text.typedAnswer(operation, reply);
        if (request.isPresent() && answer.isPresent()) {
            Call<?, ?> call = new AnsweredCall(
                    caller, request.get(), answer.get(), Lazy.of(() -> viewOf(before.get())), viewOf(after));
            check(
                    () -> test.callChecks().forEach(check -> check.accept(call)),
                    () -> "after " + describe(caller, operation).get());
        }
    }

    private Supplier<String> noteFiredTimers() {
        List<StateEntry> fired = new ArrayList<>(timers);
        fired.removeAll(pendingTimers());
        String time = RecordText.seconds(timeMicros);
        fired.forEach(timer ->
                transcript.add(executor().sequence(), () -> "at " + time + ": the timer " + text.show(timer.value())));
        return () -> "the clock reading of " + time;
    }

    private List<StateEntry> pendingTimers() {
        return executor().servicesInForce().values().stream()
                .flatMap(service -> Services.timers(service).stream())
                .toList();
    }

    private void noteOrderedRead(ClientId reader, RequestedOperation operation, Reply reply) {
        try {
            CoreCommandProto command = CoreCommandProto.parseFrom(operation.payload());
            if (command.hasRead()) {
                RequestedOperation query = new RequestedOperation(
                        command.getRead().getService(), command.getRead().getQuery());
                orderedAnswers.put(
                        new OrderedAnswer(reader, query, reply), executor().sequence());
                checkExceptions(() -> text.operation(query), /* isRequest= */ true);
                checkCall(requester(reader), query, reply, this::executor, executor());
            }
        } catch (InvalidProtocolBufferException e) {
            // A Byzantine client has sent junk, which the executor has refused.
        }
    }

    private void checkExceptions(Supplier<String> step, boolean isRequest) {
        checkExceptions(executor(), step, isRequest);
    }

    private void checkExceptions(BatchExecutor source, Supplier<String> step, boolean isRequest) {
        for (ServiceFailure failure : source.takeFailures()) {
            if (!test.expects(failure.thrown())) {
                String during = isRequest ? step.get() : failure.during();
                fail(
                        "I17",
                        failure.service() + " threw " + failure.thrown() + " in " + during,
                        ServiceExceptions.stack(failure.thrown()));
            }
        }
    }

    @SuppressWarnings("IllegalCatch") // A test's own check may throw anything.
    private void check(Runnable check, Supplier<String> when) {
        try {
            if (!hasFailed) {
                check.run();
            }
        } catch (RuntimeException | AssertionError wrong) {
            String message = wrong instanceof AssertionError && wrong.getMessage() != null
                    ? wrong.getMessage()
                    : wrong.toString();
            List<String> details = new ArrayList<>(ServiceExceptions.stack(wrong));
            details.addAll(transcript.state(executor()));
            fail("I21", when.get() + ": " + message, details);
        }
    }

    private void compare(Executed event, Outcome expected) {
        Optional<String> answer = transcript.firstDifference(expected.execution(), event.execution());
        SortedMap<String, Digest> roots = event.executor().stateRoots();
        if (answer.isEmpty() && roots.equals(expected.roots())) {
            return;
        }
        List<String> details = transcript.difference(executorAt(event.sequence()), event.executor(), event.replicaId());
        details.add(ADVICE + (test.isUpgraded() ? " It must mark every change with its version." : ""));
        String what = answer.orElseGet(() -> "its state of "
                + String.join(
                        ", ",
                        Maps.difference(roots, expected.roots())
                                .entriesDiffering()
                                .keySet())
                + " differs from that of the service alone");
        fail(new Violation(
                answer.isPresent() ? "I6" : "I1", atMicros, event.replicaId(), event.sequence(), what, details));
    }

    private void onAnswered(Answered event) {
        long sequence = sequences.getOrDefault(event.operation(event.replies().size() - 1), 0L);
        acknowledged.put(
                event.atMicros(), Math.max(sequence, acknowledged.lastEntry().getValue()));
    }

    /** A read must have the oracle's answer after some batch, from the last one that was acknowledged when it began. */
    private void onRead(Read event) {
        if (executor == null || hasFailed || !pending.isEmpty()) {
            return;
        }
        atMicros = event.atMicros();
        RequestedOperation query = event.operation();
        long oldest = acknowledged.lowerEntry(event.askedMicros()).getValue();
        if (orderedAnswers.getOrDefault(new OrderedAnswer(event.reader(), query, event.reply()), -1L) >= oldest) {
            return;
        }
        Reply newest = null;
        for (long sequence = executor().sequence(); sequence >= oldest; sequence--) {
            BatchExecutor then = executorAt(sequence);
            Reply reply = then.read(event.reader(), query.service(), query.payload());
            checkExceptions(then, () -> text.operation(query), /* isRequest= */ true);
            if (reply.equals(event.reply())) {
                checkCall(requester(event.reader()), query, reply, () -> then, then);
                return;
            }
            newest = newest == null ? reply : newest;
        }
        String what = "the read " + describe(requester(event.reader()), query).get() + " is answered with "
                + text.answer(query, event.reply()) + ", but by the service alone with "
                + text.answer(query, requireNonNull(newest));
        fail(new Violation("I6", atMicros, event.node(), executor().sequence(), what, List.of(ADVICE)));
    }

    private void onRunEnded(RunEnded event) {
        if (executor == null || hasFailed || !event.unanswered().isEmpty() || !hasServices(executor())) {
            return;
        }
        atMicros = event.atMicros();
        long idleUntil = LongMath.saturatedAdd(timeMicros, test.idleMicros());
        for (int readings = 0; readings < READINGS_MAX && !hasFailed; readings++) {
            List<Long> due = new ArrayList<>();
            timers.forEach(timer -> due.add(((TimerId) timer.key().orElseThrow()).dueMicros()));
            if (idleUntil > timeMicros) {
                due.add(idleUntil);
            }
            due.removeIf(micros -> micros == Long.MAX_VALUE); // It stands for "never".
            due.sort(null);
            if (due.isEmpty()) {
                break;
            }
            advanceTo(Math.max(timeMicros + 1, due.get(readings < SINGLE_READINGS_MAX ? 0 : due.size() - 1)));
        }
        check(() -> test.checkAtEnd(view()), () -> "at the end, when all timers were due");
    }

    private void advanceTo(long micros) {
        List<RequestedOperation> reading =
                List.of(new RequestedOperation(CoreCommands.TAG, CoreCommands.clockReading(micros)));
        lateReadings.clear();
        for (int replicaId : executor().configuration().voters()) {
            ClientId key =
                    executor().configuration().holder(replicaId).orElseThrow().key();
            long number = executor().firstFreeOperation(key);
            ByteString bytes = ByteString.copyFromUtf8("reading " + number + " of replica " + replicaId);
            lateReadings.put(
                    bytes,
                    new Envelope(bytes, Digest.of(bytes), new ClientInstance(key, 0), number, number, 0, reading));
        }
        var unused = apply(List.copyOf(lateReadings.keySet()));
    }

    private void fail(String invariant, String what, List<String> details) {
        fail(new Violation(invariant, atMicros, Violation.NOWHERE, executor().sequence(), what, details));
    }

    private void fail(Violation found) {
        if (!hasFailed) {
            hasFailed = true;
            List<String> details = ImmutableList.<String>builder()
                    .addAll(found.details())
                    .addAll(transcript.stepsUpTo(found.sequence()))
                    .build();
            String what = text.withClientNames(found.what());
            findings.add(new Violation(found.invariant(), atMicros, found.node(), found.sequence(), what, details));
        }
    }

    private record AnsweredCall(
            Requester caller, Object request, Answer<Object> answer, Supplier<ServiceView> earlier, ServiceView after)
            implements Call<Object, Object> {
        @Override
        public ServiceView before() {
            return earlier.get();
        }
    }

    private final class View implements ServiceView {
        private final Supplier<BatchExecutor> state;
        private final LongSupplier nowMicros;

        View(Supplier<BatchExecutor> state, LongSupplier nowMicros) {
            this.state = state;
            this.nowMicros = nowMicros;
        }

        @Override
        public <T> T service(Class<T> type) {
            return state.get().service(type);
        }

        @Override
        public <R> Answer<R> askAs(ClientId reader, Query<R> query) {
            Reply reply = state.get().read(reader, NamedRequest.TAG, NamedRequest.payloadOf(query));
            checkExceptions(state.get(), () -> text.show(query), /* isRequest= */ true);
            var unusedButUnmetered = service(Object.class); // The check may go on to read maps directly.
            return NamedRequest.answer(query, reply);
        }

        @Override
        public Optional<String> partyOf(ClientId client) {
            return parties.of(client);
        }

        @Override
        public List<ClientId> clients() {
            return clients;
        }

        @Override
        public long nowMicros() {
            return nowMicros.getAsLong();
        }
    }
}
