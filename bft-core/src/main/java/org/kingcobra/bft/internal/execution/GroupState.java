package org.kingcobra.bft.internal.execution;

import static org.kingcobra.bft.model.Invariants.check;

import com.google.common.collect.ImmutableSortedSet;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.execution.governance.Memberships.MembershipChange;
import org.kingcobra.bft.internal.execution.governance.ServiceRange;
import org.kingcobra.bft.internal.execution.governance.ServiceVersions;
import org.kingcobra.bft.internal.execution.typed.Dispatcher;
import org.kingcobra.bft.internal.execution.typed.ListLateWork;
import org.kingcobra.bft.internal.execution.typed.QueueHead;
import org.kingcobra.bft.internal.execution.typed.RequestTarget;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.Explain;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.request.UserRequest;
import org.kingcobra.bft.internal.storage.state.Journal;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.internal.storage.state.StorageBudget;
import org.kingcobra.bft.internal.storage.state.WorkMeter;
import org.kingcobra.bft.internal.storage.store.RunMap;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.status.Breaker;
import org.kingcobra.bft.status.FaultRecord;
import org.kingcobra.bft.status.PartyUsage;
import org.kingcobra.bft.status.ReplicaMetrics.RequestKind;
import org.kingcobra.bft.status.ServiceStatus;

/**
 * The read-only view of the state that one {@link BatchExecutor} holds.
 *
 * <p><b>Problem.</b> Validation, reconfiguration, clients' queries and tools all read the replicated state. A reader that
 * changed it would make its replica diverge, so readers get this view instead of the executor.
 *
 * <p><b>Steps.</b> Most methods look up one fact. {@link #read} and {@link #mayRead} run a service's code within a limit of
 * counted work, and then undo its changes.
 *
 * <p><b>Invariants.</b> No public method changes a root of the state. The view is no snapshot: it always shows the executor's
 * last batch, and becomes unusable with that executor.
 *
 * <p><b>Threads.</b> It is not thread-safe. Call it between two batches, or from a {@link BatchExecutor.OperationListener}.
 */
public final class GroupState {
    /** The work of copying and hashing one page of the schema. */
    private static final int DESCRIBE_STEPS = 1 << 11;

    /** A guard runs for each subscriber of an event, so it may make only a few lookups. */
    private static final int GUARD_STEPS_MAX = 1 << 15;

    /** The reply of {@link #read} to a query that this replica runs only if it is ordered. */
    public static final Reply DECLINED =
            Reply.refused(CoreStatus.CIRCUIT_BREAKER_OPEN, CoreReason.QUERY_DECLINED.with());

    private final BatchExecutor.Environment env;
    private final CoreState core;
    private final Journal journal;
    private final MountedServices mounted;
    private final boolean isPreset;

    // Only the executor writes these two.
    long sequence;
    Digest chainHead;

    GroupState(BatchExecutor.Environment env, Digest groupId, boolean isPreset) {
        this.env = env;
        this.core = env.state();
        this.journal = env.journal();
        this.mounted = env.services();
        this.isPreset = isPreset;
        this.chainHead = groupId;
    }

    public long sequence() {
        return sequence;
    }

    public Digest chainHead() {
        return chainHead;
    }

    /** The meter of the requests, in which the caller of {@link #read} begins and ends each query. */
    public RequestMeter meter() {
        return env.meter();
    }

    /** The limits with which the group was bootstrapped. */
    public ExecutionLimits rules() {
        return env.rules();
    }

    /** The {@link #rules} with the storage limit of this state. */
    public ExecutionLimits currentLimits() {
        return core.storageLimit.limits();
    }

    /** The default size of a page of the state. */
    public int pageBytes() {
        return env.rules().pageBytes();
    }

    public long agreedTimeMicros() {
        return core.time.get().nowMicros();
    }

    /** The latest ordered reading of a voter's clock; {@link AgreedTime#NONE} if none counts for the next batch. */
    public long readingMicros(ClientId voter) {
        Configuration current = configuration();
        int index = current.voters().indexOf(current.replicaIdOf(voter));
        boolean counts = index >= 0
                && current.number() == core.configurations.at(sequence).number();
        return counts ? core.time.get().countedMicros(index) : AgreedTime.NONE;
    }

    /** Agreed time minus running time. */
    public long outageMicros() {
        return core.time.get().outageMicros();
    }

    /**
     * The earliest {@link Service#nextDueMicros()} of the active services, or of an erasure; 0 during a backfill. It changes
     * nothing.
     */
    public long nextDueMicros() {
        for (int position = 0; position < mounted.count(); position++) {
            if (mounted.at(position) instanceof Dispatcher typed && typed.isBackfilling()) {
                return 0;
            }
        }
        return queueHeads().stream().mapToLong(QueueHead::dueMicros).reduce(core.erasure.nextDueMicros(), Math::min);
    }

    /** The next work of each kind in each queue, including the next retry of a failing handler. It changes nothing. */
    public List<QueueHead> queueHeads() {
        List<QueueHead> heads = new ArrayList<>();
        for (int position = 0; position < mounted.count(); position++) {
            DueWorkRunner.headsOf(env, position, sequence).ifPresent(heads::addAll);
        }
        return heads;
    }

    /** Unlike {@link #queueHeads}, it runs within a request, and counts its work against that. */
    ListLateWork.Listing lateWork() {
        return ListLateWork.answer(
                activeServices().values().stream()
                        .filter(Dispatcher.class::isInstance)
                        .flatMap(typed -> ((Dispatcher) typed).queueHeads().stream()),
                agreedTimeMicros());
    }

    /** The membership that decides the next sequence. */
    public MembershipChange membership() {
        return core.memberships.get().at(sequence + 1);
    }

    /** The last membership that was ordered, whether or not it has begun. */
    public MembershipChange newestMembership() {
        return core.memberships.get().last();
    }

    /** The membership that is ordered but does not decide the next sequence yet, if there is one. */
    public Optional<MembershipChange> nextMembership() {
        return Optional.of(core.memberships.get().last()).filter(last -> last.firstSequence() > sequence + 1);
    }

    /** The configuration that decides the next sequence. */
    public Configuration configuration() {
        return core.configurations.at(sequence + 1);
    }

    /** The configuration that decides a sequence, as far as this state knows. It must follow the stable checkpoint. */
    public Configuration configurationAt(long decided) {
        return core.configurations.at(decided);
    }

    /** All configurations that were ordered, whether or not the last has begun. */
    public ConfigurationChain configurations() {
        return core.configurations.chain();
    }

    /** The proposed configuration, if it still lacks the endorsement of this voter. */
    public Optional<Configuration> toEndorse(ClientId voter) {
        return core.configurations.toEndorse(voter);
    }

    /**
     * The first sequence of the newest configuration, service version or circuit breaker, which may not have begun yet. While an erasure
     * needs checkpoints, or the voters have requested one, each batch counts as such a change.
     */
    public long changedAt() {
        if (core.erasure.needsCheckpoints() || env.commands().isCheckpointRequested(sequence)) {
            return sequence;
        }
        return core.versions.table().byTag().values().stream()
                .mapToLong(ServiceVersions.ActiveService::since)
                .reduce(Math.max(newestMembership().configuredAt(), core.breakers.lastOpenedAt()), Math::max);
    }

    /** Replicas vote only in the membership of their next sequence, so all voters of a batch answer alike. */
    boolean isReplica(ClientId client) {
        return configuration().replicaIdOf(client) >= 0;
    }

    public FaultRecord faultRecord() {
        return core.faultRecord();
    }

    /** Whether an ACCUSE command would convict a replica in the next batch. */
    public boolean wouldConvict(ByteString accusation) {
        return env.commands().wouldConvict(accusation, sequence);
    }

    /** The command that confirms the convictions of this state, if the group counts this voter for another list. */
    public Optional<ByteString> toConfirm(ClientId voter) {
        ByteString convicted = core.convictions.confirmation();
        return core.sanctions.lacksConfirmation(voter, convicted)
                ? Optional.of(CoreCommands.confirmConvicted(convicted))
                : Optional.empty();
    }

    /** If this standby may replace a convicted voter now: how many standbys of its party go before it. */
    public OptionalInt rankToTakeOver(ClientId standby) {
        return core.sanctions.rankToTakeOver(standby);
    }

    /** The open circuit breakers, oldest first. */
    public List<Breaker> breakers() {
        return core.breakers.list();
    }

    /** Whether any client has a key that is not its id. */
    public boolean hasReplacedKeys() {
        return core.parties.hasReplacedKeys();
    }

    /** Whether this key has a successor. */
    public boolean isReplaced(ClientId key) {
        return !core.parties.keyOf(key).equals(key);
    }

    /** Whether the group serves this client now. */
    public boolean permits(ClientId client) {
        return core.permitted.permits(client);
    }

    /** The account in whose turn a key is served: its party's, or else its own. A party's own key is served apart from its clients. */
    public ClientId turnOf(ClientId key) {
        return core.parties.turnOf(key);
    }

    /** Whether the key is a client, the own key or a replica of a suspended party. */
    public boolean isSuspended(ClientId key) {
        return core.parties.isSuspended(key);
    }

    /** The reply to a client that the group does not serve. */
    public Reply refusalOf(ClientId client) {
        return core.permitted.refusalOf(client);
    }

    Optional<String> payerOf(ClientId key) {
        return core.parties.payerOf(key);
    }

    /** A key's client with its party, for reading as with {@link #service}. */
    public Requester requester(ClientId key) {
        journal.work().start(Long.MAX_VALUE);
        return QueryReader.of(env, key, CoreState.NAME);
    }

    /** What each party uses, for reading between two batches. */
    public List<PartyUsage> partyUsage() {
        return usage().parties();
    }

    /** The usage of each party and the growth of each share, for reading between two batches. */
    public PartyUsage.Listing usage() {
        journal.work().start(Long.MAX_VALUE);
        return journal.lostPageGuard().run(core::usage);
    }

    /** An operation number with which any instance of a key can continue if it has nothing in flight. */
    public long firstFreeOperation(ClientId client) {
        return Math.max(core.clients.firstFreeOfKey(client), Limits.freshOperation(sequence));
    }

    /** Whether the envelope is spent: each of its operations was executed or has expired. */
    public boolean isSpent(Envelope envelope) {
        return core.clients.isSpent(envelope);
    }

    /** Whether an instance's operation was executed or has expired. */
    public boolean isSpent(ClientInstance sender, long operation) {
        return core.clients.isSpent(sender, operation);
    }

    /**
     * Whether the envelope was spent in the state after {@code judged} - W, which decides validity at that sequence.
     * The executor passed that state at most W-1 batches ago.
     */
    boolean wasSpentFor(long judged, Envelope envelope) {
        long asOf = judged - env.rules().window();
        check(asOf <= sequence && sequence < judged, "sequence %s judged after %s", judged, sequence);
        return core.clients.wasSpentAfter(asOf, envelope);
    }

    /** Whether every operation of the envelope has expired, so that the group remembers none of its results. */
    boolean hasExpired(Envelope envelope) {
        return core.clients.hasExpired(envelope);
    }

    /** Whether the group's services are known. Before that, every command for a service is refused. */
    public boolean hasServices() {
        return isPreset || core.versions.table().isRecorded();
    }

    /** The versions of all mounts, by ascending tag. */
    public List<ServiceStatus> services() {
        return mounted.ranges().stream()
                .map(range ->
                        core.versions.status(range, mounted.oldestVersion(range.tag()), mounted.active(), sequence))
                .toList();
    }

    /** While no quorum agrees on the group's first services: how this replica's differ from each voter's announcement. */
    public List<String> differencesFromFounders() {
        List<String> differences = new ArrayList<>();
        for (int voter : hasServices() ? List.<Integer>of() : configuration().voters()) {
            for (ServiceRange other : core.versions.announcementOf(configuration(), voter)) {
                mounted.lack(other.at(other.newest(), ImmutableSortedSet.of()))
                        .ifPresent(lack -> differences.add(SafeText.line("replica " + voter + " runs version "
                                + other.newest() + " of the service " + other.name() + ", but " + lack)));
            }
        }
        return differences;
    }

    /** The mounted service of this class, for reading between two batches. The caller must not change it. */
    public <S> S service(Class<S> type) {
        journal.work().start(Long.MAX_VALUE);
        return mounted.find(type);
    }

    /** The active services by their names, for reading as with {@link #service}. */
    public SortedMap<String, Service> activeServices() {
        SortedMap<String, Service> services = new TreeMap<>();
        for (int position = 0; position < mounted.count(); position++) {
            services.put(mounted.name(position), mounted.at(position));
        }
        return services;
    }

    /** Whether a database machine is active. The size of its checkpoint is known only when that is written. */
    public boolean hasDatabase() {
        return mounted.databases().findAny().isPresent();
    }

    /** How much the services store. The caller must not change it. */
    public StorageBudget storage() {
        journal.work().start(Long.MAX_VALUE); // A capacity may be a group setting, and reading one counts work.
        return journal.storage();
    }

    /** The space that each range of each stored map takes. */
    public List<List<RunMap.RangeUsage>> mapUsage() {
        return mounted.maps().stream().map(RunMap::usage).toList();
    }

    /** Passes on the pages that the state reads from its {@link BatchExecutor#pageStore}. */
    public void forEachStoredPage(Consumer<Page> action) {
        env.maps().forEach(map -> map.forEachRunPage(action));
    }

    /** The root of each space, by name. Changed pages are digested first. A closed state machine has none. */
    public SortedMap<String, Digest> stateRoots() {
        SortedMap<String, Digest> roots = new TreeMap<>();
        roots.put(core.space.name(), core.space.root());
        for (StateSpace space : mounted.spaces()) {
            if (mounted.machines()
                    .noneMatch(machine -> machine.isClosed() && machine.name().equals(space.name()))) {
                roots.put(space.name(), space.root());
            }
        }
        return roots;
    }

    /** A sequence at which the two states have executed different batches; empty if none is known. */
    public OptionalLong fork(GroupState other) {
        return core.starts.fork(other.core.starts, Math.min(sequence, other.sequence));
    }

    /**
     * Answers a query from the current state, without ordering it and without changing anything. This is one replica's
     * answer, which a client accepts only if others agree (rule 15).
     */
    public Reply read(ClientId reader, int tag, ByteString query) {
        journal.work().start(EnvelopeWork.CLIENT_STEPS_MAX);
        if (tag != UserRequest.TAG) {
            return readAs(reader, tag, query);
        }
        return env.commands()
                .verify(reader, new RequestedOperation(tag, query))
                .filter(UserRequest::isQuery)
                .map(user -> UserAdmission.refusal(user, core)
                        .orElseGet(() -> readAs(
                                user.id().client(),
                                user.request().service(),
                                user.request().payload())))
                .orElseGet(UserAdmission::invalid);
    }

    /** As {@link #read(ClientId, int, ByteString)}, for a tool that holds the whole state. It reads as the authority. */
    public Reply read(int tag, ByteString query) {
        return read(ClientId.AUTHORITY, tag, query);
    }

    private Reply readAs(ClientId reader, int tag, ByteString query) {
        long stepsBefore = journal.work().stepsLeft();
        Reply reply = journal.lostPageGuard().run(() -> query(reader, new RequestedOperation(tag, query)));
        if (reply.is(
                CoreStatus.UNKNOWN_REQUEST)) { // An ordered read does not come here, so no schema enters the state.
            Optional<Reply> page = mounted.describe(query);
            page.ifPresent(found -> journal.work().start(stepsBefore - DESCRIBE_STEPS));
            reply = page.or(() -> NamedRequest.decode(query, Explain.class).map(asked -> explain(reader, asked)))
                    .orElse(reply);
            if (!reply.is(CoreStatus.UNKNOWN_REQUEST)) {
                meter().name(RequestKind.QUERY, CoreState.NAME, page.isPresent() ? "Describe" : "Explain");
            }
        }
        if (ServiceFailure.isError(reply)) {
            journal.work().start(0); // As for a command.
        }
        journal.commit();
        return reply;
    }

    /** The work of the {@link #read} that has just returned, in steps. */
    public long readSteps() {
        return EnvelopeWork.CLIENT_STEPS_MAX - journal.work().stepsLeft();
    }

    /** Whether a client may get the events of a topic now. A guard that throws or works too much says no. */
    @SuppressWarnings("IllegalCatch") // Services of users may throw anything.
    public boolean mayRead(ClientId reader, String topic) {
        if (isSuspended(reader)) {
            return false;
        } else if (!mounted.isGuarded(topic)) {
            return true;
        }
        int mark = journal.mark();
        journal.work().start(GUARD_STEPS_MAX);
        Function<String, Requester> readerIn = service -> {
            env.requests()
                    .admit(
                            service,
                            "guard " + topic.split("/", 2)[0],
                            Optional.of(reader),
                            () -> "the guard of the events " + SafeText.of(topic) + " for " + reader);
            return QueryReader.of(env, reader, service);
        };
        try {
            return journal.lostPageGuard().run(() -> mounted.mayRead(readerIn, topic) && permits(reader));
        } catch (RefusedException e) {
            return false;
        } catch (Throwable thrown) {
            if (!env.requests().declinesAfter(thrown)) {
                env.failures().stopUnlessCommon(thrown);
            }
            env.failures()
                    .add(new ServiceFailure("a service", "the guard of the events " + SafeText.of(topic), thrown));
            return false;
        } finally {
            env.requests().leave();
            journal.undoTo(mark);
            journal.work().start(Long.MAX_VALUE);
        }
    }

    private Reply explain(ClientId reader, Explain asked) {
        journal.work().count(EnvelopeWork.REFUSAL_STEPS);
        return query(
                reader,
                NamedRequest.TAG,
                asked.payload(),
                (route, service) -> service.explain(route.request().orElseThrow()));
    }

    Reply query(ClientId reader, RequestedOperation query) {
        if (query.service() == CoreRequests.TAG) {
            meter().name(RequestKind.QUERY, CoreState.NAME, "(untyped)");
            return env.commands().query(reader, query.payload());
        }
        return query(
                reader,
                query.service(),
                query.payload(),
                (route, service) -> service.ask(
                        route.request().orElseThrow(), QueryReader.of(env, reader, mounted.name(route.position()))));
    }

    @SuppressWarnings("IllegalCatch") // Services of users may throw anything.
    private Reply query(
            ClientId reader, int tag, ByteString query, BiFunction<MountedServices.Route, RequestTarget, Reply> named) {

        MountedServices.Route route = mounted.route(tag, query);
        if (route.refusal().isPresent()) {
            return route.refusal().get();
        } else if (isSuspended(reader)
                && route.request().filter(PermitService::survivesSuspension).isEmpty()) {
            return refusalOf(reader);
        }
        int mark = journal.mark();
        WorkMeter work = journal.work();
        mounted.name(meter(), RequestKind.QUERY, route);
        try {
            env.requests()
                    .beginQuery(
                            mounted.name(route.position()),
                            mounted.requestName(route),
                            core.parties.clientOf(reader),
                            query);
            Service target = mounted.at(route.position());
            Reply reply = route.request().isPresent() ? named.apply(route, (RequestTarget) target) : target.read(query);
            boolean fits = reply.result().size() <= Limits.RESULT_BYTES_MAX;
            return fits ? reply : Reply.refused(CoreStatus.RESULT_TOO_LARGE);
        } catch (Throwable thrown) {
            String service = mounted.name(route.position());
            if (env.requests().declinesAfter(thrown)) {
                env.failures().add(new ServiceFailure(service, "a read after batch " + sequence, thrown));
                return DECLINED;
            }
            env.failures().stopUnlessCommon(thrown);
            if (work.isExhausted()) {
                return Reply.refused(CoreStatus.TOO_MUCH_WORK, EnvelopeWork.LIMIT_EXCEEDED);
            }
            if (thrown instanceof RefusedException refusal) {
                return refusal.reply();
            }
            env.failures().add(new ServiceFailure(service, "a read after batch " + sequence, thrown));
            return ServiceFailure.reply(thrown, true);
        } finally {
            env.requests().leave();
            journal.undoTo(mark);
        }
    }
}
