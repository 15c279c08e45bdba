package org.kingcobra.sim.service;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;
import static org.kingcobra.sim.check.InvariantId.TEST_INVARIANT;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.execution.ServiceEffect;
import org.kingcobra.bft.internal.execution.typed.Dispatcher;
import org.kingcobra.bft.internal.execution.typed.StateEntry;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.model.Charter;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.kernel.DelegatingIdentity;
import org.kingcobra.sim.internal.session.Setting;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.service.SequenceStep.Act;
import org.kingcobra.sim.service.SequenceStep.Advance;
import org.kingcobra.sim.service.SequenceStep.Lifecycle;
import org.kingcobra.sim.service.SequenceStep.Reference;
import org.kingcobra.sim.service.SequenceStep.Send;
import org.kingcobra.sim.service.TestSpec.SetUpRequest;

/**
 * One execution of a command sequence: the set-up, the steps, the remaining timers, and the final checks. It turns each step into
 * batches for an {@link OracleAndReplica}, and records the results. After the first violation it ignores all steps.
 */
final class SequenceRun {
    /**
     * An executed request.
     *
     * @param step with the ids that this run has generated
     * @param isGoverned whether the parties have approved it
     */
    record Result(
            Send step, RequestedOperation operation, Reply reply, Optional<ValuePart> answer, boolean isGoverned) {}

    private static final Identity REPLICA = ServiceHarness.identity("replica 0");
    private static final Identity OUTSIDER = ServiceHarness.identity("outsider");

    /** A periodic timer would take most of the time of each sequence, so it ends early unless a check waits for it. */
    private static final int UNCHECKED_READINGS_MAX = 30;

    /** Nobody forges an envelope here, and a signature would cost more than the command. */
    private static final ByteString NO_SIGNATURE = ByteString.copyFrom(new byte[64]);

    /** Participants that always want to continue at once get this many turns in one step. */
    private static final int TURNS_MAX = 12;

    private final TestSpec test;
    private final Genesis genesis;
    private final List<Identity> authority;
    private final Parties parties;
    private final ServiceOracle oracle;
    private final OracleAndReplica executors;
    private final Map<ClientId, Long> operationCounts = new TreeMap<>();
    private final List<Send> setUp = new ArrayList<>();
    private final List<SequenceStep> steps = new ArrayList<>();
    private final List<SequenceStep> finalSteps = new ArrayList<>();
    private final Map<Integer, Result> results = new LinkedHashMap<>();
    private final Map<Long, Supplier<List<String>>> dueWork = new TreeMap<>();
    /** The commands of each {@link Act}, by its position among the steps. */
    private final ListMultimap<Integer, Result> actResults = LinkedListMultimap.create();

    private final Set<Integer> omittedSetUp = new TreeSet<>();

    private Runnable afterStatement = () -> {};
    private Optional<Instant> nextTurn = Optional.empty();
    private BiConsumer<Identity, RequestedOperation> ordering = this::orderUnsigned;

    /** @param test in the classes of the steps' requests */
    SequenceRun(TestSpec test, Sequences.Isolation classes, int wantedClients) {
        this.test = test;
        int clientCount = Math.max(wantedClients, test.clientsMin());
        List<ClientId> clients = IntStream.range(0, clientCount)
                .mapToObj(number -> ServiceWorkload.client(number).id())
                .toList();
        authority = IntStream.range(0, Math.max(1, test.partyNames().size()))
                .mapToObj(ServiceWorkload::authorityKey)
                .toList();
        genesis = genesisOf(test.partyNames());
        parties = new Parties(genesis, Lists.transform(authority, Identity::id), clientCount, test.participantKeys());
        Setting setting =
                new Setting(genesis, new Size(clientCount, 0, 1), clients, (signer, message, signature) -> true);
        oracle = new ServiceOracle(ServiceWorkload.testOf(classes.oracle().get()), setting, clients, parties);
        executors = new OracleAndReplica(
                oracle, start -> ServiceWorkload.testOf(classes.replica().apply(start)), test.isUpgraded());
    }

    private static Genesis genesisOf(List<String> parties) {
        Authority authority = ServiceWorkload.authorityOf(parties);
        return new Genesis(
                        ServiceHarness.genesis().nonce(),
                        List.of(REPLICA.id()),
                        authority.keys(),
                        authority.threshold())
                .withCharter(new Charter(
                        authority.parties(), parties.stream().limit(1).toList(), new TreeMap<>(), Optional.empty()));
    }

    /** Adds the replica, before the set-up. Restarts and the upgrade need it. */
    SequenceRun withReplica() {
        executors.startReplica();
        return this;
    }

    boolean hasReplica() {
        return executors.hasReplica();
    }

    /** Whether the replica runs the earlier release of an upgrade. */
    boolean awaitsUpgrade() {
        return test.isUpgraded() && !steps.contains(Lifecycle.UPGRADE);
    }

    /** Calls an observer after each request, jump of time, restart and upgrade. A report prints one statement for each. */
    SequenceRun observedBy(Runnable observer) {
        afterStatement = observer;
        return this;
    }

    /** Leaves out the requests at these positions of the set-up. */
    SequenceRun withoutSetUp(SortedSet<Integer> positions) {
        omittedSetUp.addAll(positions);
        positions.reversed().forEach(oracle::omitSetUp);
        return this;
    }

    /** Runs the set-up. Its steps have negative ids. */
    SequenceRun begin() {
        foundGroup();
        sendSetUp();
        return this;
    }

    private void sendSetUp() {
        List<SetUpRequest> requests = test.setUpRequests(view().clients());
        for (int position = 0; position < requests.size() && !hasFailed(); position++) {
            SetUpRequest next = requests.get(position);
            if (!omittedSetUp.contains(position)) {
                setUp.add(send(new Send(-1 - position, next.sender(), next.request(), Map.of())));
            }
        }
    }

    private void foundGroup() {
        if (test.isUpgraded()) {
            orderAsReplica(executors.announcement());
        }
        parties.permitClients(() -> {});
        orderCommandsOfParties();
    }

    void apply(SequenceStep step) {
        if (hasFailed()) {
            return;
        }
        steps.add(step instanceof Send send ? send(send.resolve(this::find)) : step);
        switch (step) {
            case Send _ -> {}
            case Advance advance -> advance(advance);
            case Act act -> act(act);
            case Lifecycle.RESTART -> {
                executors.restart();
                afterStatement.run();
            }
            case Lifecycle.UPGRADE -> {
                executors.installNewRelease();
                orderAsReplica(executors.announcement());
                afterStatement.run();
            }
        }
    }

    private void act(Act act) {
        int turns = 0;
        do {
            ParticipantTurn turn = new ParticipantTurn(test, view(), act.seed());
            nextTurn = test.participants().get(act.participants()).act(turn);
            for (ParticipantTurn.Move move : turn.moves()) {
                if (!hasFailed()) {
                    perform(move);
                }
            }
        } while (++turns < TURNS_MAX
                && !hasFailed()
                && nextTurn.filter(time -> !time.isAfter(view().now())).isPresent());
    }

    private void perform(ParticipantTurn.Move move) {
        actResults.put(
                steps.size() + finalSteps.size() - 1,
                execute(new Send(Send.NO_ID, move.sender(), move.command(), Map.of())));
    }

    /** When the participants of the last {@link Act} want to continue. */
    Optional<Instant> nextTurn() {
        return nextTurn;
    }

    /** Fires the remaining timers, and runs the checks of {@link ServiceSim#atEnd}. */
    SequenceRun finish() {
        executors.compareStates();
        oracle.finish(
                micros -> {
                    finalSteps.add(new Advance(micros));
                    advance(new Advance(micros));
                },
                move -> {
                    finalSteps.add(new Act(0, 0));
                    perform(move);
                },
                test.checks().waitForTimers() ? ServiceOracle.READINGS_MAX : UNCHECKED_READINGS_MAX);
        executors.compareStates();
        return this;
    }

    /** Lets a user's code take the place of the steps, and perhaps of the set-up. The first violation ends it with an error. */
    void runExample(Sequences.Example example, Sequences.Listener listener, Function<Violation, AssertionError> error) {
        oracle.reportTo(listener);
        Runnable check = () -> violation().ifPresent(found -> {
            throw error.apply(found);
        });
        ServiceHarness harness =
                ServiceHarness.observed(genesis, authority, test.mounts(), new Mirror(oracle, executors, check));
        ordering = (key, operation) -> harness.execute(key, operation.service(), operation.payload());
        foundGroup();
        if (example.followsSetUp()) {
            sendSetUp();
        }
        example.steps().accept(harness);
        oracle.nextSetUp()
                .ifPresent(missing -> oracle.fail(
                        TEST_INVARIANT,
                        "the example lacks the set-up " + test.text().operation(missing.operation())
                                + ": send it first, as \"" + Send.nameOf(missing.sender(), List.of())
                                + "\", or use exampleAfterSetUp",
                        List.of()));
        finish();
        check.run();
        reportOpenGoals(listener);
    }

    void reportOpenGoals(Sequences.Listener listener) {
        oracle.reportOpenGoals(listener);
    }

    /** The names of the conditions of {@link ServiceSim#sometimes} that are true now. */
    List<String> trueConditions() {
        return oracle.trueConditions();
    }

    /** The calls, events and timer runs of all services since the last call. */
    List<ServiceEffect> takeEffects() {
        return oracle.takeEffects();
    }

    /** One line for each entry of a service. */
    List<String> describeState(String service) {
        return Stream.ofNullable(services().get(service))
                .flatMap(StateEntry::allOf)
                .map(entry -> test.text().entry(service, entry))
                .toList();
    }

    Optional<ValuePart> find(Reference reference) {
        return Optional.ofNullable(results.get(reference.step()))
                .flatMap(Result::answer)
                .flatMap(answer -> answer.find(reference.path()));
    }

    private Send send(Send step) {
        results.put(step.id(), execute(step));
        return step;
    }

    private Identity keyOf(int sender) {
        if (Send.partyOf(sender).isPresent()) {
            return authority.get(Send.partyOf(sender).getAsInt());
        }
        return switch (sender) {
            case Send.OPERATOR -> ServiceWorkload.OPERATOR;
            case Send.OUTSIDER -> OUTSIDER;
            default ->
                sender < 0 ? test.participantKeys().get(Send.participantOf(sender)) : ServiceWorkload.client(sender);
        };
    }

    private Result execute(Send step) {
        Identity key = keyOf(step.client());
        RequestedOperation operation = ServiceWorkload.operationOf(step.request());
        boolean isRead = step.request() instanceof Query<?> && !step.isScripted();
        Reply reply = isRead ? executors.read(key.id(), operation) : order(key, operation);
        boolean isGoverned = !isRead && !hasFailed() && parties.takeUp(operation, reply);
        if (isGoverned) {
            parties.settle(operation, reply, last -> {});
            orderCommandsOfParties();
            reply = oracle.lastReply();
        }
        afterStatement.run();
        return new Result(step, operation, reply, test.text().answerPart(operation, reply), isGoverned);
    }

    /** Time stands still meanwhile, so no approval expires, and each party needs one turn. */
    private void orderCommandsOfParties() {
        for (int party = 0; party < authority.size(); party++) {
            List<Reply> replies = new ArrayList<>();
            for (RequestedOperation operation : parties.key(party).next()) {
                replies.add(order(authority.get(party), operation));
            }
            if (!replies.isEmpty() && !hasFailed()) {
                parties.key(party).answered(replies);
            }
        }
    }

    private void advance(Advance step) {
        long micros = step.epochMicros();
        if (micros > view().nowMicros()) {
            orderAsReplica(
                    step.isOutage() ? CoreCommands.clockReadingAfterOutage(micros) : CoreCommands.clockReading(micros));
            dueWork.put(micros, oracle.lastDueWork());
        }
        afterStatement.run();
    }

    private void orderAsReplica(ByteString command) {
        ordering.accept(REPLICA, new RequestedOperation(CoreRequests.TAG, command));
    }

    private Reply order(Identity key, RequestedOperation operation) {
        ordering.accept(key, operation);
        return oracle.lastReply();
    }

    private void orderUnsigned(Identity key, RequestedOperation operation) {
        long number = operationCounts.merge(key.id(), 1L, Long::sum);
        Digest group = oracle.executor().state().configurations().groupId();
        executors.execute(List.of(new EnvelopeSigner(group, new DelegatingIdentity(key.id(), message -> NO_SIGNATURE))
                .at(view().nowMicros())
                .sign(number, number, List.of(operation))));
    }

    Map<String, Service> services() {
        return oracle.executor().state().activeServices();
    }

    /** The test in the classes of the oracle. */
    TestSpec oracleTest() {
        return oracle.test();
    }

    /** The maps and cells of the service under test, in the classes of the oracle. */
    Stream<StateEntry> storedEntries() {
        if (!(services().get(test.mount().name()) instanceof Dispatcher typed)) {
            return Stream.empty();
        }
        var unusedButUnmetered = view().service(Object.class);
        return typed.storedEntries();
    }

    ServiceView view() {
        return oracle.view();
    }

    /** The time of the next timer or deadline; {@link Long#MAX_VALUE} if there is none. */
    long nextDueMicros() {
        return oracle.executor().state().nextDueMicros();
    }

    /** The pending timers of the service under test, in the order of their due times. */
    List<StateEntry> timers() {
        Service tested = services().get(test.mount().name());
        return tested == null ? List.of() : StateEntry.timersOf(tested);
    }

    /** The due times of those timers, beginning with the timer that was set last. */
    List<Long> newestTimerMicros() {
        return timers().stream()
                .map(ServiceOracle::keyOf)
                .sorted(Comparator.comparingLong(StateEntry.Timer::number).reversed())
                .map(StateEntry.Timer::dueMicros)
                .toList();
    }

    boolean hasFailed() {
        return oracle.hasFailed();
    }

    Optional<Violation> violation() {
        return oracle.violation();
    }

    List<Send> setUp() {
        return setUp;
    }

    /** The steps after the set-up, up to the violation. */
    List<SequenceStep> steps() {
        return steps;
    }

    /** The steps that {@link #finish} has added: jumps of time, and an {@link Act} for each command of a participant. */
    List<SequenceStep> finalSteps() {
        return finalSteps;
    }

    /** The commands of simulated participants, by the position of their {@link Act} among the steps. */
    ListMultimap<Integer, Result> actResults() {
        return actResults;
    }

    /** The requests of all {@link Send} steps in their order, including the set-up. */
    Collection<Result> results() {
        return results.values();
    }

    /** The requests of clients and simulated participants after the set-up. */
    int requestCount() {
        return results.size() + actResults.size() - setUp.size();
    }

    boolean hadOutage() {
        return oracle.executor().state().outageMicros() > 0;
    }

    Result resultOf(Send step) {
        return requireNonNull(results.get(step.id()));
    }

    /** Describes the timers that a step has fired, and those that were refused. */
    List<String> dueWorkOf(Advance step) {
        return dueWork.getOrDefault(step.epochMicros(), List::of).get();
    }

    /** Repeats on the executors all that an example does with its harness. */
    private record Mirror(ServiceOracle oracle, OracleAndReplica executors, Runnable check)
            implements ServiceHarness.Observer {
        @Override
        public void beforeBatch(List<ByteString> envelopes) {
            checkArgument(
                    envelopes.stream().allMatch(oracle::permitsSenderOf),
                    "no party has permitted this client: an example has the clients \"operator\" and \"client 0\" to \"client %s\"",
                    oracle.view().clients().size() - 1);
            executors.execute(envelopes);
            check.run();
        }

        @Override
        public void beforeRead(ClientId reader, int service, ByteString query) {
            executors.read(reader, new RequestedOperation(service, query));
            check.run();
        }

        @Override
        public void beforeRestart() {
            executors.restart();
            check.run();
        }

        @Override
        public void beforeUpgrade() {
            executors.installNewRelease();
            check.run();
        }
    }
}
