package org.kingcobra.bft.internal.execution;

import static org.kingcobra.bft.model.Invariants.check;
import static org.kingcobra.bft.model.Invariants.stopUnlessCommon;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.FaultRecord;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.Service;
import org.kingcobra.bft.ServiceStatus;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.crypto.SignatureCheck;
import org.kingcobra.bft.internal.engine.DecidedBatch;
import org.kingcobra.bft.internal.execution.Envelope.EnvelopeReader;
import org.kingcobra.bft.internal.execution.Memberships.MembershipChange;
import org.kingcobra.bft.internal.execution.ServiceVersions.Table;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.bft.internal.typed.Dispatcher;
import org.kingcobra.bft.internal.wire.StateSummary;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.state.Archive;
import org.kingcobra.bft.state.FrozenState;
import org.kingcobra.bft.state.Journal;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.bft.state.Page;
import org.kingcobra.bft.state.StateImage;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.bft.state.WorkMeter;

/**
 * One replica without its surroundings: a pure function from decided batches to replies, events and a chain of digests. Equal
 * batches give equal states, replies and digests, byte for byte. One thread at a time.
 */
public final class BatchExecutor {
    /** The work of copying and hashing one page of the schema. */
    private static final int DESCRIBE_STEPS = 1 << 11;

    private final Parts parts;
    private final boolean isPreset;

    private long sequence;
    private long switchedAt = -1;
    private Digest chainHead;

    /**
     * @param check {@link EnvelopeCheck}, or {@link CheckedEnvelopes#decided} where the voters have verified each batch
     */
    public BatchExecutor(Genesis genesis, EnvelopeReader check, List<Mount> mounts) {
        this(genesis, check, mounts, ExecutionLimits.SEQUENTIAL);
    }

    /** As the other, for a group that orders by these rules. */
    public BatchExecutor(Genesis genesis, EnvelopeReader check, List<Mount> mounts, ExecutionLimits rules) {
        this(genesis, check, mounts, rules, Ed25519.fastest());
    }

    /** As the other, with another scheme for the endorsements of configurations. */
    public BatchExecutor(
            Genesis genesis,
            EnvelopeReader check,
            List<Mount> mounts,
            ExecutionLimits rules,
            SignatureCheck signatures) {
        this(genesis, check, new Release(mounts, /* isPreset= */ true), rules, signatures);
    }

    /**
     * A host for a group whose replicas may run different releases. No service is in force until a quorum has announced it
     * (rule 19), so the state depends on the batches alone. The constructors instead put every mount in force from the first
     * batch, in its newest version. They are for hosts that all have the same mounts for life.
     */
    public static BatchExecutor upgradable(
            Genesis genesis,
            EnvelopeReader check,
            List<Mount> mounts,
            ExecutionLimits rules,
            SignatureCheck signatures) {
        return new BatchExecutor(genesis, check, new Release(mounts, /* isPreset= */ false), rules, signatures);
    }

    private record Release(List<Mount> mounts, boolean isPreset) {}

    private BatchExecutor(
            Genesis genesis, EnvelopeReader check, Release release, ExecutionLimits rules, SignatureCheck signatures) {
        Journal journal = new Journal(rules.pageBytes());
        CoreState state = new CoreState(genesis, journal, rules);
        CoreCommands commands = new CoreCommands(signatures, state, rules, this::query);
        MountedServices services = new MountedServices(release.mounts(), journal);
        parts = new Parts(rules, check, journal, state, commands, services, new ServiceFailure.Log());
        chainHead = genesis.groupId();
        isPreset = release.isPreset();
        if (isPreset) {
            services.follow(services.newest());
        }
        journal.commit();
    }

    /** Names the history in which this host executes, before its first batch. At first it has the id of the group. */
    public BatchExecutor inHistory(Digest history) {
        parts.state.convictions.enter(history);
        return this;
    }

    public ExecutionLimits rules() {
        return parts.rules;
    }

    public long sequence() {
        return sequence;
    }

    public Digest chainHead() {
        return chainHead;
    }

    public long agreedTimeMicros() {
        return parts.state.time.get().nowMicros();
    }

    /** A number with which any instance of a key can go on if it has nothing in flight. */
    public long firstFreeOperation(ClientId client) {
        return Math.max(parts.state.clients.firstFreeOfKey(client), Limits.freshOperation(sequence));
    }

    /** The membership that decides the next sequence. */
    public MembershipChange membership() {
        return parts.state.memberships.get().at(sequence + 1);
    }

    /** The configuration that decides the next sequence. */
    public Configuration configuration() {
        return parts.state.configurations.at(sequence + 1);
    }

    /** All configurations that were ordered, whether or not the last has begun. */
    public ConfigurationChain configurations() {
        return parts.state.configurations.chain();
    }

    /** Whether the group serves this client now. */
    public boolean permits(ClientId client) {
        return parts.permits(client);
    }

    /** The proposed configuration, if it still lacks the endorsement of this voter. */
    public Optional<Configuration> toEndorse(ClientId voter) {
        return parts.state.configurations.toEndorse(voter);
    }

    /** Whether the proposal may still be withdrawn. Voters then consent to it, and must not sign it. */
    public boolean proposalLacksConsent() {
        return parts.state.configurations.lacksConsent();
    }

    public FaultRecord faultRecord() {
        return parts.state.faultRecord();
    }

    /** Whether an ACCUSE command would convict a replica in the next batch. */
    public boolean wouldConvict(ByteString accusation) {
        return parts.commands.wouldConvict(accusation, sequence);
    }

    /** The command that confirms the convictions of this state, if the group counts this voter for another list. */
    public Optional<ByteString> toConfirm(ClientId voter) {
        ByteString convicted = Sanctions.encode(parts.state.convictions.convictedMembers());
        return parts.state.sanctions.lacksConfirmation(voter, convicted)
                ? Optional.of(CoreCommands.confirmConvicted(convicted))
                : Optional.empty();
    }

    /** If this standby may replace a convicted voter now: how many standbys with lower ids may too. */
    public OptionalInt rankToTakeOver(ClientId standby) {
        return parts.state.sanctions.rankToTakeOver(standby);
    }

    /** The last membership that was ordered, whether or not it has begun. */
    public MembershipChange newestMembership() {
        return parts.state.memberships.get().last();
    }

    /** The membership that will follow on that, if one is decided; a batch that decides one is executed once. */
    public Optional<MembershipChange> nextMembership() {
        return Optional.of(parts.state.memberships.get().last()).filter(last -> last.firstSequence() > sequence + 1);
    }

    /** The first sequence of the newest configuration or service version, which may not have begun yet. */
    public long changedAt() {
        return parts.state.versions.table().byTag().values().stream()
                .mapToLong(ServiceVersions.InForce::since)
                .reduce(newestMembership().configuredAt(), Math::max);
    }

    /** The usual size of a page of the state. */
    public int pageBytes() {
        return parts.rules.pageBytes();
    }

    /** Whether the group's services are known. Before that, every command for a service is refused. */
    public boolean hasServices() {
        return isPreset || parts.state.versions.table().isRecorded();
    }

    private List<ServiceRange> ranges() {
        return parts.services.ranges();
    }

    /** The command by which a replica announces these mounts. */
    public ByteString announcement() {
        return CoreCommands.announce(parts.services.ranges());
    }

    /** As {@link #announcement()}, as if the code had no later version of each service than the function names for its tag. */
    public ByteString announcementUpTo(IntUnaryOperator versionByTag) {
        return CoreCommands.announce(ranges().stream()
                .map(own -> own.upTo(versionByTag.applyAsInt(own.tag())))
                .toList());
    }

    /** Whether the group has not recorded these mounts as this replica's, and needs to. */
    public boolean lacksAnnouncement(ClientId replica) {
        return (!isPreset || parts.state.versions.table().isRecorded())
                && !parts.state.versions.hasAnnounced(replica, parts.services.ranges());
    }

    /** The versions of all mounts, by ascending tag. */
    public List<ServiceStatus> services() {
        return parts.services.ranges().stream()
                .map(own -> parts.state.versions.status(own, parts.services.inForce(), sequence))
                .toList();
    }

    /** The services whose version the last batch has changed. */
    public List<ServiceStatus> switched() {
        return switchedAt == sequence
                ? services().stream()
                        .filter(service -> service.sinceSequence() == sequence + 1)
                        .toList()
                : List.of();
    }

    private void followVersions() {
        Table table = parts.state.versions.table();
        if (table.isRecorded() && !table.equals(parts.services.inForce())) {
            parts.services.follow(table);
            switchedAt = sequence;
        }
    }

    /** The old blocks of its services' logs. A {@link #snapshot} holds only their roots. */
    public Archive archive() {
        return parts.journal.archive();
    }

    /**
     * Executes the next batch.
     *
     * @throws org.kingcobra.bft.state.ArchiveException if a command needed a lost file; this host must then be thrown away
     * @throws UnfitServicesException if the batch puts a version in force that the mounts lack; likewise
     */
    public Execution apply(DecidedBatch batch) {
        return apply(batch, (id, operation, reply) -> {});
    }

    /** As {@link #apply(DecidedBatch)}. The listener may read the state after each operation. */
    public Execution apply(DecidedBatch batch, OperationListener listener) {
        return archive().guard(() -> execute(batch, listener));
    }

    /** Hears of each operation that a batch executes, when its effects stand or are undone. */
    @FunctionalInterface
    public interface OperationListener {
        void executed(OperationId id, RequestedOperation operation, Reply reply);
    }

    private Execution execute(DecidedBatch batch, OperationListener listener) {
        check(batch.sequence() == sequence + 1, "batch %s after %s", batch.sequence(), sequence);
        sequence = batch.sequence();
        parts.commands.beginBatch();
        parts.state.beginBatch(sequence);
        BatchExecution run = new BatchExecution(parts, sequence, chainHead, listener);
        for (int i = 0; i < batch.envelopes().size(); i++) {
            run.execute(batch.envelopes().get(i), batch.digest(i));
        }
        Execution execution = run.end();
        chainHead = execution.chainHead();
        parts.state.endBatch(execution);
        followVersions();
        return execution;
    }

    /** The mounted service of this class, to look at between two batches; must not be changed. */
    public <S> S service(Class<S> type) {
        parts.journal.work().start(Long.MAX_VALUE);
        return parts.services.find(type);
    }

    /** The services in force by their names, to look at as with {@link #service}. */
    public SortedMap<String, Service> servicesInForce() {
        SortedMap<String, Service> services = new TreeMap<>();
        for (int position = 0; position < parts.services.count(); position++) {
            services.put(parts.services.name(position), parts.services.at(position));
        }
        return services;
    }

    /**
     * Answers a question to one service from the state of now, unordered: what this replica says, to be believed with others'
     * ({@link org.kingcobra.bft.internal.client.FastRead}). Changes nothing.
     */
    public Reply read(int tag, ByteString query) {
        parts.journal.work().start(EnvelopeWork.CLIENT_STEPS_MAX);
        Reply reply = archive().guard(() -> query(tag, query));
        if (reply.is(
                CoreStatus.UNKNOWN_REQUEST)) { // An ordered read does not come here, so no schema enters the state.
            Optional<Reply> page = parts.services.describe(query);
            page.ifPresent(found -> parts.journal.work().start(EnvelopeWork.CLIENT_STEPS_MAX - DESCRIBE_STEPS));
            reply = page.orElse(reply);
        }
        parts.journal.commit();
        return reply;
    }

    /** The work of the {@link #read} that has just returned, in steps. */
    public long readSteps() {
        return EnvelopeWork.CLIENT_STEPS_MAX - parts.journal.work().stepsLeft();
    }

    /** What services threw in reads since the last batch, to be logged. */
    public List<ServiceFailure> takeFailures() {
        return parts.failures.take();
    }

    @SuppressWarnings("IllegalCatch") // the boundary to services that others write
    private Reply query(int tag, ByteString query) {
        if (tag == CoreCommands.TAG) {
            return parts.commands.query(query);
        }
        MountedServices.Route route = parts.services.route(tag, query);
        if (route.refusal().isPresent()) {
            return route.refusal().get();
        }
        int mark = parts.journal.mark();
        WorkMeter work = parts.journal.work();

        try {
            Service target = parts.services.at(route.position());
            Reply reply = route.request().isPresent()
                    ? ((Dispatcher) target).ask(route.request().get())
                    : target.read(query);
            boolean fits = reply.result().size() <= Limits.RESULT_BYTES_MAX;
            return fits ? reply : Reply.refused(CoreStatus.RESULT_TOO_LARGE);
        } catch (Throwable thrown) {
            stopUnlessCommon(thrown);
            if (work.isExhausted()) {
                return Reply.refused(CoreStatus.TOO_MUCH_WORK);
            }
            if (thrown instanceof RefusedException refusal) {
                return refusal.reply();
            }
            String service = parts.services.name(route.position());
            parts.failures.add(new ServiceFailure(service, "a read after batch " + sequence, thrown));
            return ServiceFailure.reply(thrown, true);
        } finally {
            parts.journal.undoTo(mark);
        }
    }

    /** Whether nothing of the envelope is left to be executed: each of its operations was, or has expired. */
    public boolean isSpent(Envelope envelope) {
        return parts.state.clients.isSpent(envelope);
    }

    /**
     * Whether nothing of the envelope was left to be executed in the state that decides what is valid at a sequence: the one
     * W before it, which was executed here at most W-1 batches ago.
     */
    boolean wasSpentFor(long judged, Envelope envelope) {
        long asOf = judged - parts.rules.window();
        check(asOf <= sequence && sequence < judged, "sequence %s judged after %s", judged, sequence);
        return parts.state.clients.wasSpentAfter(asOf, envelope);
    }

    /** Replicas vote only in the membership of their next sequence, so all voters of a batch answer alike. */
    boolean isReplica(ClientId client) {
        return configuration().replicaIdOf(client) >= 0;
    }

    /** The leaf that answers a {@link #isSpent spent} envelope, from memory; changes nothing. */
    public ByteString answerToSpent(Envelope envelope) {
        return parts.state.clients.answerToSpent(envelope);
    }

    /** The digest of every part of the state, by name; brings what changed up to date. */
    public SortedMap<String, Digest> stateRoots() {
        SortedMap<String, Digest> roots = new TreeMap<>();
        roots.put(parts.state.space.name(), parts.state.space.root());
        for (StateSpace space : parts.services.spaces()) {
            roots.put(space.name(), space.root());
        }
        return roots;
    }

    /** The whole state as it is now, page by page; equal states give equal images. */
    public StateImage snapshot() {
        return freeze().image();
    }

    /** Does the part of a later checkpoint's work that grows with the changes, so that the checkpoint causes no long pause. */
    @SuppressWarnings("IllegalCatch") // the boundary to codecs that others write
    public void updatePages() {
        try {
            parts.state.space.updatePages();
            parts.services.spaces().forEach(StateSpace::updatePages);
        } catch (Throwable thrown) {
            stopUnlessCommon(thrown);
            parts.failures.add(new ServiceFailure("a service", "the pages after batch " + sequence, thrown));
        }
    }

    private FrozenState freeze() {
        FrozenState state = new FrozenState(sequence, chainHead);
        parts.state.space.addTo(state);
        parts.services.spaces().forEach(space -> space.addTo(state));
        return state;
    }

    /**
     * The state that a checkpoint vouches for. If a service throws when it is asked for its state, it does so at every replica: then
     * the checkpoint has no pages, the group goes on, and nobody can be given this state. No log may be cut for it.
     */
    @SuppressWarnings("IllegalCatch") // the boundary to services that others write
    public FrozenState checkpoint() {
        try {
            return freeze();
        } catch (Throwable thrown) {
            stopUnlessCommon(thrown);
            parts.failures.add(new ServiceFailure("a service", "the snapshot of batch " + sequence, thrown));
            return new FrozenState(sequence, chainHead);
        }
    }

    /**
     * Replaces the state. On failure this host is unusable and must be thrown away.
     *
     * @throws UnfitServicesException if the state has a version in force that the mounts lack
     */
    public void restore(StateImage image) throws MalformedStateException {
        StateSummary summary = summaryOf(image);
        List<StateImage.SpaceLayout> layout = image.layout();
        if (summary.getSpacesCount() == 0
                || summary.getSequence() < 0
                || summary.getChainHead().size() != Digest.BYTES) {
            throw new MalformedStateException("expected a state with a sequence, a chain head and the host's space");
        }
        Iterator<Page> pages = image.pages().iterator();
        parts.state.space.restore(layout.get(0), pages);
        followVersions();
        int expected = 1 + parts.services.count();
        if (summary.getSpacesCount() != expected) {
            throw new MalformedStateException("expected the state of " + expected + " spaces");
        }
        for (int i = 1; i < expected; i++) {
            parts.services.spaces().get(i - 1).restore(layout.get(i), pages);
        }
        if (pages.hasNext()) {
            throw new MalformedStateException("expected no more pages than the summary of a state names");
        }
        parts.state.configurations.restored();
        sequence = summary.getSequence();
        chainHead = new Digest(summary.getChainHead());
        parts.journal.commit();
    }

    private static StateSummary summaryOf(StateImage image) throws MalformedStateException {
        try {
            return StateSummary.parseFrom(image.summary());
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedStateException("expected the summary of a state", e);
        }
    }

    /**
     * For a reader that lacks some services: restores only those that are mounted. This host must execute no batch afterwards.
     *
     * @throws UnfitServicesException if the state has a version in force that one of the mounts lacks
     */
    public void restoreSome(StateImage image) throws MalformedStateException {
        StateSummary summary = summaryOf(image);
        List<StateImage.SpaceLayout> layout = image.layout();
        Iterator<Page> pages = image.pages().iterator();
        parts.state.space.restore(layout.get(0), pages);
        Set<Integer> tags = ranges().stream().map(ServiceRange::tag).collect(ImmutableSet.toImmutableSet());
        parts.services.follow(new Table(
                true,
                ImmutableSortedMap.copyOfSorted(
                        Maps.filterKeys(parts.state.versions.table().byTag(), tags::contains))));
        Map<String, StateSpace> mounted = Maps.uniqueIndex(parts.services.spaces(), StateSpace::name);
        for (StateImage.SpaceLayout space : Iterables.skip(layout, 1)) {
            StateSpace own = mounted.get(space.name());
            if (own != null) {
                own.restore(space, pages);
            } else {
                space.collections().forEach(collection -> Iterators.advance(pages, collection.pages()));
            }
        }
        sequence = summary.getSequence();
        parts.journal.commit();
    }

    /**
     * The state with which another group goes on from this one. It has the services' state as it is, and a new state of the host.
     *
     * @param rules of the new group, with the same size of pages
     * @param first the sequence that the state is to have, above this host's
     */
    public StateImage handOver(Genesis successor, ExecutionLimits rules, long first) {
        parts.journal.work().start(Long.MAX_VALUE);
        CoreState next = new CoreState(successor, parts.journal, rules);
        next.inherit(parts.state, Limits.operationMax(sequence));
        FrozenState state = new FrozenState(
                first, Digest.hasher().add(successor.groupId()).add(chainHead).digest());
        next.space.addTo(state);
        parts.services.spaces().forEach(space -> space.addTo(state));
        return state.image();
    }

    /** A batch that the two hosts have both executed, and that was another one for each; empty if none is known. */
    public OptionalLong fork(BatchExecutor other) {
        return parts.state.starts.fork(other.parts.state.starts, Math.min(sequence, other.sequence));
    }

    /** What a batch is executed with. */
    record Parts(
            ExecutionLimits rules,
            EnvelopeReader check,
            Journal journal,
            CoreState state,
            CoreCommands commands,
            MountedServices services,
            ServiceFailure.Log failures) {
        boolean permits(ClientId client) {
            return state.permitted.permits(client, services, failures);
        }
    }
}
