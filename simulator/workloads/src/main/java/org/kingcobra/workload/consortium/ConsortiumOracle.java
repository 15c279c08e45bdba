package org.kingcobra.workload.consortium;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.sim.check.InvariantId.AGREED_TIME;
import static org.kingcobra.sim.check.InvariantId.AGREEMENT;
import static org.kingcobra.sim.check.InvariantId.BOUNDED_RESOURCES;
import static org.kingcobra.sim.check.InvariantId.CORRECT_REPLIES;
import static org.kingcobra.sim.check.InvariantId.DEADLINES_ARE_MET;
import static org.kingcobra.sim.check.InvariantId.EXACTLY_ONCE;
import static org.kingcobra.sim.check.InvariantId.FAIR_SHARES;
import static org.kingcobra.sim.check.InvariantId.LIVENESS;
import static org.kingcobra.sim.check.InvariantId.NO_LIBRARY_BUG;
import static org.kingcobra.sim.check.InvariantId.RELEASE_IS_COMPATIBLE;
import static org.kingcobra.sim.check.InvariantId.SERVICE_NEVER_THROWS;
import static org.kingcobra.sim.check.InvariantId.TRUE_RECORDS;

import com.google.common.base.Ascii;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.Succession;
import org.kingcobra.bft.internal.archive.history.HistoryReplay;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.execution.IncompatibleServicesException;
import org.kingcobra.bft.internal.execution.ServiceFailure;
import org.kingcobra.bft.internal.execution.typed.StateEntry;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.node.client.EnvelopeAnswer;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.ReadEvents;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.request.UserRequest;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.internal.util.wire.CoreCommandProto;
import org.kingcobra.bft.internal.util.wire.PublishedEvent;
import org.kingcobra.bft.internal.wire.AuthorityCommandProto;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.sim.check.InvariantId;
import org.kingcobra.sim.internal.check.ReferenceExecutor;
import org.kingcobra.sim.internal.check.ReplyProseCheck;
import org.kingcobra.sim.internal.event.ExecutorOutput;
import org.kingcobra.sim.internal.model.CoreModel;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.workload.consortium.FactoringApi.Book;
import org.kingcobra.workload.consortium.FactoringApi.Reminder;

/**
 * Judges each batch and each read.
 *
 * <ol>
 *   <li>When the first replica has executed a batch, a reference executor runs it too. That executor has the newest
 *       release, never restarts, and gets no reads.
 *   <li>The models predict each answer and event of the batch. They take only three facts from the reference: agreed
 *       time, the configuration and the active version.
 *   <li>Each replica must then have the reference's chain head, and must have counted the same work.
 * </ol>
 */
final class ConsortiumOracle {
    private static final List<Mount> COMMERCE = Commerce.mounts();
    private static final int SHOWN_CHARACTERS_MAX = 300;

    /** The true outcome of a batch, and the place of the models' journal after it. */
    record Outcome(BatchOutcome execution, List<HistoryReplay.Call> calls, SortedMap<String, Digest> roots, int mark) {}

    /** The facts after one operation. */
    private record Facts(long nowMicros, long outageMicros, ConfigurationChain chain, List<DueRun> dueRuns) {}

    /** One piece of due work that the executor has run. */
    private record DueRun(String owner, long dueMicros) {}

    final PortalRequests portals = new PortalRequests();
    final PartyModel parties;
    final FactoringModel model;
    final CommerceOracle commerce;
    final boolean hasCommerce;

    private final ModelJournal journal = new ModelJournal();
    private final SimReport.Marks marks;
    private final Map<OperationId, Reply> replies = new LinkedHashMap<>();
    private final ReferenceExecutor<Outcome> replay;
    private long nowMicros;
    private int version;
    private long answers;
    private long idFloor;
    private boolean predicts = true;

    ConsortiumOracle(GroupConfig group, boolean hasCommerce, SimReport.Marks marks) {
        this.hasCommerce = hasCommerce;
        this.marks = marks;
        this.commerce = new CommerceOracle(journal, marks, ModelDelays.AGE_MICROS_MAX);
        this.parties = new PartyModel(journal, group);
        this.model = new FactoringModel(journal, parties);
        this.replay = new ReferenceExecutor<>(HistoryReplay.executorOf(group, release(Factoring.NEWEST)));
    }

    List<Mount> release(int release) {
        return release(release, Hotfix.NONE);
    }

    /**
     * The services of this run. Each further one slows every start and checkpoint, so only some lives have those of
     * {@link Commerce}.
     */
    List<Mount> release(int release, Hotfix hotfix) {
        return ImmutableList.copyOf(
                Iterables.concat(Factoring.release(release, hotfix), hasCommerce ? COMMERCE : List.of()));
    }

    /** The state after the newest batch. The caller must not change it. */
    BatchExecutor reference() {
        return replay.executor();
    }

    /** The batches since the bootstrap, without those that a recovery has dropped. */
    NavigableMap<Long, Outcome> outcomes() {
        return replay.outcomes();
    }

    Optional<Reply> replyTo(OperationId operation) {
        return Optional.ofNullable(replies.get(operation));
    }

    int version() {
        return version;
    }

    /** The number of answers that the models have predicted. */
    long answers() {
        return answers;
    }

    boolean isPredicting() {
        return predicts;
    }

    /** From now on, the replicas are only compared with the reference. */
    void stopPredicting() {
        predicts = false;
    }

    /** On a recovery: take back the dropped batches, and continue from a new replica's first state. */
    void recovered(GroupConfig successor, StateImage first) throws MalformedStateException {
        Succession from = successor.succession().orElseThrow();
        replay.continueAfter(from.sequence(), HistoryReplay.executorOf(successor, release(Factoring.NEWEST)));
        journal.undoTo(outcomes().lastEntry().getValue().mark());
        parties.recovered(successor.chain());
        // The cards of a second recovery may be no younger than those of the first.
        idFloor = from.clockMicros() > idFloor ? from.clockMicros() : idFloor + (1L << 40);
        model.recovered(idFloor);
        reference().restore(first.copy());
        nowMicros = outcomes().values().stream()
                .flatMap(each -> each.calls().stream())
                .mapToLong(HistoryReplay.Call::agreedTimeMicros)
                .max()
                .orElseThrow();
        InvariantViolationException.unless(
                reference().state().agreedTimeMicros() == nowMicros, AGREED_TIME, "a recovery has changed agreed time");
    }

    void executed(String replica, DecidedBatch batch, BatchOutcome execution, Function<ByteString, Envelope> reader) {
        BatchOutcome expected = replay.follow(
                        batch,
                        next -> Optional.of(new Judging(next)
                                .judge(next.envelopes().stream().map(reader).toList())))
                .orElseThrow(
                        () -> new IllegalStateException("no replica has executed the batch before " + batch.sequence()))
                .execution();
        InvariantViolationException.unless(
                execution.chainHead().equals(expected.chainHead()),
                AGREEMENT,
                "%s has other answers in batch %s than the newest release without restarts and reads",
                replica,
                batch.sequence());
        InvariantViolationException.unless(
                execution.steps() == expected.steps(),
                AGREEMENT,
                "%s counts %s steps in batch %s, and the newest release counts %s",
                replica,
                execution.steps(),
                batch.sequence(),
                expected.steps());
        InvariantViolationException.unless(
                execution.checksums().equals(expected.checksums()),
                AGREEMENT,
                "%s has other writes in batch %s than the newest release, so a replay would refuse that release",
                replica,
                batch.sequence());
    }

    /** Compares a state of any batch. The first state of a recovered group follows no batch, and is checked by its use. */
    void checkState(GroupState state, InvariantId invariant, String what) {
        Outcome then = outcomes().get(state.sequence());
        InvariantViolationException.unless(
                then == null
                        || (then.execution().chainHead().equals(state.chainHead())
                                && then.roots().equals(state.stateRoots())),
                invariant,
                "%s differs from the state after batch %s",
                what,
                state.sequence());
    }

    /** Compares a fast read of a state that has the newest batch. */
    void checkRead(GroupState state, ClientId reader, RequestedOperation query) {
        ModelCall call = callOf(new OperationId(new ClientInstance(reader, 0), 1), /* hasQuota= */ true);
        long stepsBefore = model.leastSteps();
        Reply expected = journal.atomically(() -> predict(query, call, /* isRead= */ true));
        compare(expected, state.read(reader, query.service(), query.payload()), query, call);
        checkWork(state.readSteps(), model.leastSteps() - stepsBefore);
    }

    /** A fast read through a portal must give the user's own answer, and none to another key. */
    void checkPortalRead(GroupState state, ClientId portal, Identity user, RequestedOperation query) {
        ByteString signed =
                new UserRequest.Signer(state.configurations().groupId(), portal, user, nowMicros).query(query);
        boolean isServed = parties.serves(user.id()) && !state.isSuspended(user.id()) && !state.isSuspended(portal);
        Reply actual = state.read(portal, UserRequest.TAG, signed);
        InvariantViolationException.unless(
                (isServed
                                ? actual.equals(state.read(user.id(), query.service(), query.payload()))
                                : actual.is(CoreStatus.CLIENT_NOT_PERMITTED))
                        && state.read(UserRequest.TAG, signed).is(CoreStatus.CLIENT_NOT_PERMITTED),
                CORRECT_REPLIES,
                "a portal reads %s for a user, or another key can use that signature",
                actual.statusName());
    }

    /** Compares the drafts and timers that a tool lists from a state with the newest batch. */
    void checkListing(GroupState state) {
        Service service = requireNonNull(state.activeServices().get(Factoring.NAME));
        ModelIndexedMap drafts = model.book(Book.DRAFTS);
        List<StateEntry> expected = drafts.ids().stream()
                .map(id -> new StateEntry(
                        Book.DRAFTS.mapName(),
                        Optional.of(id),
                        drafts.get(id, version).orElseThrow()))
                .toList();
        InvariantViolationException.unless(
                StateEntry.allOf(service)
                                .filter(entry -> entry.collection().equals(Book.DRAFTS.mapName()))
                                .limit(expected.size())
                                .toList()
                                .equals(expected)
                        && StateEntry.timersOf(service).stream()
                                        .filter(entry -> entry.value() instanceof Reminder)
                                        .count()
                                == model.timers.ids().size(),
                TRUE_RECORDS,
                "a tool lists other drafts or timers than the service has");
    }

    /** Checks {@code release-is-compatible}: a replica must refuse the newest state if it has such a release. */
    void checkIncompatible(GroupConfig group, List<Mount> release, String what) throws MalformedStateException {
        try {
            HistoryReplay.executorOf(group, release)
                    .restore(reference().snapshot().copy());
        } catch (IncompatibleServicesException e) {
            return;
        }
        throw new InvariantViolationException(RELEASE_IS_COMPATIBLE, "a replica would start with " + what);
    }

    /** Compares whether a subscriber would get the events of a topic. */
    void checkSubscriber(GroupState state, ClientId reader, String topic) {
        boolean may = ModelEvents.mayRead(Requester.of(reader, parties.permits.partyOfSigner(reader)), topic, version);
        InvariantViolationException.unless(
                state.mayRead(reader, topic) == may,
                CORRECT_REPLIES,
                "%s %s the events of %s",
                parties.requester(reader),
                may ? "misses" : "gets",
                topic);
    }

    private ModelCall callOf(OperationId operation, boolean hasQuota) {
        return new ModelCall(
                parties.requester(operation.client()),
                operation,
                reference().state().sequence(),
                nowMicros,
                version,
                hasQuota);
    }

    private Reply predict(RequestedOperation operation, ModelCall call, boolean isRead) {
        if (operation.service() == NamedRequest.TAG) {
            return model.answer(operation.payload(), call, isRead);
        }
        CoreCommandProto core = CoreModel.parse(operation.payload());
        return switch (core.getCommandCase()) {
            case READ ->
                predict(
                        new RequestedOperation(
                                core.getRead().getService(), core.getRead().getQuery()),
                        call,
                        /* isRead= */ true);
            case AUTHORITY -> model.govern(core.getAuthority(), call);
            case PROPOSALS_AFTER -> parties.list(core.getProposalsAfter(), call);

            default -> throw new IllegalArgumentException("expected a command that the workload draws, got " + core);
        };
    }

    /** As {@link #predict}, but it takes over those parts of the given reply that no model knows. */
    private Reply expect(RequestedOperation operation, ModelCall call, Reply given) {
        if (commerce.judges(operation.payload()) || isCheckedElsewhere(operation, given)) {
            return given;
        }
        if (operation.service() == CoreRequests.TAG) {
            AuthorityCommandProto command = CoreModel.parse(operation.payload()).getAuthority();
            boolean isLimit = SettingChecks.changesLimit(command.getRequest());
            if (isLimit || PersonalDataService.handles(command.getRequest()) || commerce.judges(command.getRequest())) {
                return given.is(CoreStatus.MALFORMED_COMMAND) || (isLimit && given.is(CoreStatus.REFUSED))
                        ? given
                        : parties.govern(command, call, () -> given);
            }
        }
        return predict(operation, call, /* isRead= */ false);
    }

    /**
     * Whether the milestone that has sent the operation judges this reply. {@link FlawedProposalChecks} knows which
     * changes must be refused.
     */
    private static boolean isCheckedElsewhere(RequestedOperation operation, Reply given) {
        if (operation.service() != CoreRequests.TAG) {
            return PersonalDataService.handles(operation.payload());
        }
        CoreCommandProto core = CoreModel.parse(operation.payload());
        return switch (core.getAuthority().getCommandCase()) {
            case AUTHORITY, RECONFIGURE, FREE_STORAGE ->
                given.is(CoreStatus.RECONFIGURATION_REFUSED) || given.is(CoreStatus.RECONFIGURATION_UNDER_WAY);
            default -> core.hasAccuse() || core.hasMembershipStatus() || core.hasErasure() || core.hasPartyUsage();
        };
    }

    /** The models do not predict the reasons with which the library explains its own statuses. */
    private void compare(Reply expected, Reply actual, RequestedOperation operation, ModelCall call) {
        answers++;
        boolean knowsResult = expected.isDone() || !expected.result().isEmpty();
        if (!expected.equals(knowsResult ? actual : new Reply(actual.effective(), actual.status(), ByteString.EMPTY))) {
            throw new InvariantViolationException(
                    CORRECT_REPLIES,
                    "in version " + version + ", a client of " + call.party() + " got " + actual.statusName() + " "
                            + shown(actual.result()) + " instead of " + expected.statusName() + " "
                            + shown(expected.result()) + " for " + shown(operation.payload()));
        } else if (!actual.isDone()) {
            InvariantViolationException.unless(
                    knowsResult || !ReplyProseCheck.isIn(actual),
                    NO_LIBRARY_BUG,
                    "library bug: a reply holds the sentence %s",
                    actual.text());
            marks.refuse(actual.statusName());
        }
    }

    private static String shown(ByteString bytes) {
        return "'" + Ascii.truncate(TextFormat.escapeBytes(bytes), SHOWN_CHARACTERS_MAX, "...") + "'";
    }

    private void checkCharge(String part, long expected) {
        long bytes =
                requireNonNull(reference().state().storage().usage().get(part)).bytes();
        InvariantViolationException.unless(
                bytes == expected, BOUNDED_RESOURCES, "%s is charged %s bytes instead of %s", part, bytes, expected);
    }

    private static void checkWork(long counted, long least) {
        InvariantViolationException.unless(
                counted >= least,
                BOUNDED_RESOURCES,
                "a client is charged %s steps for work of at least %s",
                counted,
                least);
    }

    /** The comparison of one batch with the models. */
    private final class Judging implements BatchExecutor.OperationListener {
        private final Map<OperationId, Facts> facts = new LinkedHashMap<>();
        private final List<HistoryReplay.Call> calls = new ArrayList<>();
        private final List<DueRun> dueRuns = new ArrayList<>();
        private final BatchOutcome execution;
        private long steps;
        private long leastSteps;

        Judging(DecidedBatch batch) {
            execution = reference().apply(batch, this);
        }

        @Override
        public void ranDueWork(String owner, String service, long dueMicros) {
            dueRuns.add(new DueRun(owner, dueMicros));
        }

        @Override
        public void executed(OperationId id, RequestedOperation operation, Reply reply) {
            facts.put(
                    id,
                    new Facts(
                            reference().state().agreedTimeMicros(),
                            reference().state().outageMicros(),
                            reference().state().configurations(),
                            List.copyOf(dueRuns)));
            dueRuns.clear();
        }

        Outcome judge(List<Envelope> envelopes) {
            for (ServiceFailure failure : execution.failures()) {
                InvariantViolationException.unless(
                        failure.thrown() instanceof FactoringApi.PlannedFailure
                                || (failure.service().equals(CarelessService.NAME)
                                        && failure.thrown() instanceof RuntimeException),
                        SERVICE_NEVER_THROWS,
                        "%s",
                        failure);
            }
            int eventsBefore = model.events.all().size();
            for (int i = 0; i < envelopes.size(); i++) {
                List<Reply> given = EnvelopeAnswer.parse(
                                execution.leaves().get(i).leaf())
                        .orElseThrow()
                        .replies();
                if (!predicts) {
                    for (int index = 0; index < given.size(); index++) {
                        replies.putIfAbsent(envelopes.get(i).operationId(index), given.get(index));
                        record(envelopes.get(i), index, given.get(index));
                    }
                } else if (reference()
                        .state()
                        .configurations()
                        .lastWith(envelopes.get(i).client())
                        .isPresent()) {
                    followReplica(envelopes.get(i), given.isEmpty() ? Reply.refused(CoreStatus.AHEAD) : given.get(0));
                } else {
                    judgeClient(envelopes.get(i), given);
                }
            }
            MapBounds.check(reference());
            if (predicts) {
                judgeEvents(
                        eventsBefore,
                        judgeCommerce(execution
                                .leaves()
                                .subList(envelopes.size(), execution.leaves().size())));
                judgeState();
            }
            return new Outcome(execution, calls, reference().state().stateRoots(), journal.mark());
        }

        /** Returns the events of the other services. */
        private List<BatchOutcome.Answer> judgeCommerce(List<BatchOutcome.Answer> leaves) {
            calls.forEach(call -> commerce.executed(
                    call.operation().client(),
                    call.request(),
                    call.reply(),
                    reference().state()));
            List<Object> own = new ArrayList<>();
            List<BatchOutcome.Answer> others = new ArrayList<>();
            for (BatchOutcome.Answer leaf : leaves) {
                PublishedEvent event = ExecutorOutput.leaf(leaf).getEvent();
                CommerceOracle.decode(event.getTopic(), event.getPayload())
                        .ifPresentOrElse(own::add, () -> others.add(leaf));
            }
            commerce.endBatch(own, reference().state());
            return others;
        }

        private void judgeState() {
            version = reference().state().services().get(0).activeVersion();
            if (version > 0) {
                checkCharge(Factoring.NAME, model.storage.totalBytes());
                checkCharge(Factoring.NAME + "/events", model.events.retainedBytes());
                long dueMicros = requireNonNull(
                                reference().state().activeServices().get(Factoring.NAME))
                        .nextDueMicros();
                InvariantViolationException.unless(
                        dueMicros == model.nextDueMicros()
                                && reference().state().nextDueMicros()
                                        <= (model.isBackfilling(version) ? 0 : dueMicros),
                        DEADLINES_ARE_MET,
                        "the next work is due at %s instead of %s",
                        dueMicros,
                        model.nextDueMicros());
            }
        }

        /** A replica's envelope has one operation, which may advance the time or begin a configuration. */
        private void followReplica(Envelope envelope, Reply reply) {
            Facts after = facts.get(envelope.operationId(0));
            if (after != null && !reply.is(CoreStatus.CONFLICT) && !reply.is(CoreStatus.EXPIRED)) {
                facts.remove(envelope.operationId(0));
                parties.follow(after.chain());
                if (after.nowMicros() > nowMicros) {
                    nowMicros = after.nowMicros();
                    model.onClockReading(
                            version,
                            CoreCommands.runningClockMicros(
                                    envelope.operations().get(0).payload()),
                            after.outageMicros());
                    judgeDueWork(after.dueRuns(), callOf(envelope.operationId(0), /* hasQuota= */ false));
                }
                record(envelope, 0, reply);
            }
        }

        /** The budget is shared with services that have no exact model. So the model checks the order, and takes the amount as given. */
        private void judgeDueWork(List<DueRun> runs, ModelCall reading) {
            Map<String, Long> doneMicros = new TreeMap<>();
            int costlyRuns = 0;
            for (DueRun run : runs) {
                boolean isModeled = run.owner().equals(Factoring.NAME);
                long modelMicros = model.nextDueMicros();
                InvariantViolationException.unless(
                        run.dueMicros() >= doneMicros.getOrDefault(run.owner(), 0L)
                                && run.dueMicros() <= nowMicros
                                && (!isModeled || run.dueMicros() == modelMicros),
                        DEADLINES_ARE_MET,
                        "%s runs out of order: after work of %s, while the model's next work is due at %s",
                        run,
                        doneMicros,
                        modelMicros);
                InvariantViolationException.unless(
                        !isModeled || costlyRuns < 2,
                        DEADLINES_ARE_MET,
                        "%s exceeds the budget of a clock reading",
                        run);
                doneMicros.put(run.owner(), run.dueMicros());
                costlyRuns += isModeled && model.runDueWork(reading) ? 1 : 0;
            }
            InvariantViolationException.unless(
                    model.nextDueMicros() > nowMicros
                            || costlyRuns == 2
                            || (doneMicros.containsKey(Factoring.NAME) && doneMicros.size() > 1),
                    DEADLINES_ARE_MET,
                    "work of %s waits, although its share of the clock reading is not spent",
                    model.nextDueMicros());
            model.endClockReading(nowMicros);
        }

        private void record(Envelope envelope, int index, Reply reply) {
            calls.add(new HistoryReplay.Call(
                    envelope.operationId(index),
                    parties.requester(envelope.client()),
                    nowMicros,
                    envelope.operations().get(index),
                    reply));
        }

        /** @param given ends before the first operation that is AHEAD */
        private void judgeClient(Envelope envelope, List<Reply> given) {
            long least = -model.leastSteps();
            for (int i = 0; i < given.size(); i++) {
                RequestedOperation operation = envelope.operations().get(i);
                ModelCall call = callOf(envelope.operationId(i), /* hasQuota= */ true);
                Reply earlier = replies.get(call.cause());
                if (earlier != null) {
                    InvariantViolationException.unless(
                            earlier.equals(given.get(i)) || given.get(i).is(CoreStatus.EXPIRED),
                            EXACTLY_ONCE,
                            "%s has a second answer",
                            call.cause());
                    continue;
                }
                journal.put(replies, call.cause(), given.get(i));
                if (!parties.serves(envelope.client()) || parties.suspends(envelope.client(), operation, i)) {
                    compare(Reply.refused(CoreStatus.CLIENT_NOT_PERMITTED), given.get(i), operation, call);
                } else if (nowMicros > envelope.deadlineMicros()
                        && (operation.service() != CoreRequests.TAG
                                || CoreModel.parse(operation.payload()).hasAuthority())) {
                    compare(Reply.refused(CoreStatus.DEADLINE_EXCEEDED), given.get(i), operation, call);
                    record(envelope, i, given.get(i));
                } else if (operation.service() == UserRequest.TAG) {
                    judgeUser(envelope, i, given.get(i));
                } else {
                    Reply actual = given.get(i);
                    compare(expectOf(envelope, operation, call, actual), actual, operation, call);
                    least += given.get(i).effective() ? 0 : EnvelopeWork.REFUSAL_STEPS;
                    // Parsing a core command costs at least a step for each byte of its first 64 KiB.
                    least += operation.service() == CoreRequests.TAG
                            ? Math.min(operation.payload().size(), 1 << 16) - 1
                            : 0;
                    record(envelope, i, given.get(i));
                }
            }
            judgeWork(envelope, least + model.leastSteps(), given.size());
        }

        private Reply expectOf(Envelope envelope, RequestedOperation operation, ModelCall call, Reply actual) {
            return Stream.of(envelope.client(), call.key())
                            .anyMatch(key -> parties.permits.refusesViewer(key, operation))
                    ? Reply.refused(CoreStatus.CLIENT_NOT_PERMITTED)
                    : journal.atomically(() -> expect(operation, call, actual));
        }

        private void judgeUser(Envelope envelope, int index, Reply actual) {
            RequestedOperation carrier = envelope.operations().get(index);
            PortalRequests.Signed signed = portals.of(carrier);
            ModelCall call = callOf(signed.id(), /* hasQuota= */ true);
            Optional<CoreStatus> refusal =
                    portals.refusal(ConsortiumOracle.this, envelope.client(), carrier, nowMicros);
            if (refusal.isPresent()) {
                compare(Reply.refused(refusal.get()), actual, signed.command(), call);
                record(envelope, index, actual);
            } else {
                journal.put(replies, signed.id(), actual);
                compare(expectOf(envelope, signed.command(), call, actual), actual, signed.command(), call);
                calls.add(new HistoryReplay.Call(
                        signed.id(), parties.requester(signed.id().client()), nowMicros, signed.command(), actual));
            }
        }

        /** The last command of a share may overdraw it by its answer, and the workload sends a large answer only alone. */
        private void judgeWork(Envelope envelope, long least, int answered) {
            boolean isCutShort = answered < envelope.operations().size();
            EnvelopeWork work = execution.work().stream()
                    .filter(each -> each.envelope().equals(envelope.digest()))
                    .findFirst()
                    .orElseThrow();
            checkWork(work.steps(), least);
            steps += work.steps();
            leastSteps += least;
            long slack = EnvelopeWork.CLIENT_STEPS_MAX / 64;
            InvariantViolationException.unless(
                    least <= EnvelopeWork.CLIENT_STEPS_MAX + slack
                            && leastSteps <= EnvelopeWork.BATCH_STEPS_MAX + slack,
                    BOUNDED_RESOURCES,
                    "a batch has done %s steps of work, %s of them for one client",
                    leastSteps,
                    least);
            InvariantViolationException.unless(
                    work.isFinished() != isCutShort,
                    LIVENESS,
                    "an envelope stays pending although it is finished, or the reverse");
            if (isCutShort) {
                InvariantViolationException.unless(
                        steps + mostSteps(envelope, answered) > EnvelopeWork.CLIENT_STEPS_MAX,
                        FAIR_SHARES,
                        "a command is put off after only %s steps of its batch",
                        steps);
                marks.refuse(CoreStatus.AHEAD.name());
            }
        }

        /** An upper bound on the work of an operation. Indexing a costly invoice twice takes half of a share. */
        private long mostSteps(Envelope envelope, int index) {
            if (envelope.operations().get(index).service() == UserRequest.TAG) {
                return EnvelopeWork.CLIENT_STEPS_MAX;
            }
            int mark = journal.mark();
            long before = model.leastSteps();
            ModelCall call = callOf(envelope.operationId(index), /* hasQuota= */ true);
            Reply reply =
                    journal.atomically(() -> predict(envelope.operations().get(index), call, /* isRead= */ false));
            journal.undoTo(mark);
            return reply.is(CoreStatus.TOO_MUCH_WORK)
                    ? EnvelopeWork.CLIENT_STEPS_MAX
                    : model.leastSteps() - before + EnvelopeWork.CLIENT_STEPS_MAX * 3 / 4;
        }

        private void judgeEvents(int first, List<BatchOutcome.Answer> leaves) {
            List<ReadEvents.Event> all = model.events.all();
            InvariantViolationException.unless(
                    leaves.size() == all.size() - first,
                    CORRECT_REPLIES,
                    "the batch has %s events instead of %s",
                    leaves.size(),
                    all.size() - first);
            for (int i = first; i < all.size(); i++) {
                String topic = all.get(i).topic();
                PublishedEvent expected = PublishedEvent.newBuilder()
                        .setTopic(topic)
                        .setPayload(all.get(i).body())
                        .build();
                PublishedEvent actual =
                        ExecutorOutput.leaf(leaves.get(i - first)).getEvent();
                InvariantViolationException.unless(
                        actual.toBuilder().clearSalt().build().equals(expected)
                                && actual.getSalt().isEmpty() != ModelEvents.isGuarded(topic, version),
                        CORRECT_REPLIES,
                        "event %s of %s has other contents, or its salt does not fit its guard",
                        i + 1,
                        topic);
            }
        }
    }
}
