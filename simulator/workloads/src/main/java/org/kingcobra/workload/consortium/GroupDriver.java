package org.kingcobra.workload.consortium;

import static org.kingcobra.sim.check.InvariantId.AGREEMENT;
import static org.kingcobra.sim.check.InvariantId.CORRECT_REPLIES;
import static org.kingcobra.sim.check.InvariantId.LIVENESS;
import static org.kingcobra.sim.check.InvariantId.ONE_VOTE;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.sim.fault.Fault;
import org.kingcobra.sim.fault.TimeSpan;
import org.kingcobra.sim.internal.group.GroupSetup;
import org.kingcobra.sim.internal.kernel.Keys;
import org.kingcobra.sim.internal.script.ScriptedGroup;
import org.kingcobra.sim.internal.script.ScriptedReplica;
import org.kingcobra.sim.random.RandomStream;

/** Acts as the clients and operators of one simulated group, from its bootstrap or recovery on. Each call waits in virtual time. */
final class GroupDriver implements ScriptedGroup.Script, AutoCloseable {
    /** The wall clock at the bootstrap: the beginning of 2020. A recovery refuses cards from the real future. */
    static final Instant BOOTSTRAPPED = Instant.ofEpochSecond(1_577_836_800);

    private static final long STEP_MICROS = 10_000;
    private static final int PARTITION_MICROS_MAX = 3_000_000;
    private static final long RETRY_MICROS = 200_000;
    private static final long DEADLINE_MICROS = 300_000_000;

    final ScriptedGroup cluster;
    final RandomStream random;
    final Keys keys;
    final ConsortiumOracle oracle;
    final Forger forger;

    final PartyCardFactory cards;
    final Adversary adversary;
    final KeptReceipts receipts = new KeptReceipts();

    /** The voters, learners and standbys. During a change it also has the replicas that leave. */
    final List<ScriptedReplica> machines = new ArrayList<>();

    private final GroupConfig initialConfig;
    private BiConsumer<ScriptedReplica, BatchOutcome> listener = (machine, batch) -> {};
    private List<String> silent = List.of();
    private long silentAfterBatch;

    /** @param initialConfig its key folder takes all files of this group */
    GroupDriver(
            GroupConfig initialConfig,
            Adversary adversary,
            PartyCardFactory cards,
            ConsortiumOracle oracle,
            RandomStream random) {
        this.initialConfig = initialConfig;
        this.cards = cards;
        this.keys = cards.keys;
        this.adversary = adversary;
        this.oracle = oracle;
        this.random = random;
        this.forger = new Forger(this, List.copyOf(adversary.parties.values()));
        this.cluster = new ScriptedGroup(
                random.nextLong(),
                new GroupSetup(initialConfig, keys, SettingChecks.STORABLE_MEBIBYTES),
                this,
                adversary.faults);
    }

    Digest id() {
        return initialConfig.genesis().groupId();
    }

    Digest historyId() {
        return initialConfig.historyId().orElseThrow();
    }

    /** The {@code group.yaml} of the first day. */
    GroupConfig initialConfig() {
        return initialConfig;
    }

    /** The {@code group.yaml} with all configurations so far. */
    GroupConfig config() {
        return initialConfig.withChain(oracle.reference().state().configurations());
    }

    /** A path that no file has. */
    Path newPath() {
        return initialConfig.keyFolder().resolve(Long.toHexString(random.nextLong()));
    }

    /** The newest configuration, which may not have begun yet. */
    Configuration configuration() {
        return oracle.reference().state().configurations().newest();
    }

    int freeReplicaId() {
        return configuration().members().lastKey() + 1;
    }

    Instant agreedTime() {
        return Instant.EPOCH.plus(oracle.reference().state().agreedTimeMicros(), ChronoUnit.MICROS);
    }

    Optional<ScriptedReplica> machine(int replicaId) {
        return machines.stream().filter(each -> each.replicaId == replicaId).findFirst();
    }

    List<ScriptedReplica> voters() {
        return machines.stream()
                .filter(each -> configuration().votes(configuration().replicaIdOf(each.key.id())))
                .toList();
    }

    ScriptedReplica voterOf(String party) {
        return voters().stream()
                .filter(each -> each.party.equals(party))
                .findFirst()
                .orElseThrow(() -> new InvariantViolationException(ONE_VOTE, party + " has lost its vote"));
    }

    /** Sets up a machine for each member that has none, and returns these machines. The caller starts them. */
    List<ScriptedReplica> addMachines(ConfigurationChain chain) {
        List<ScriptedReplica> added = new ArrayList<>();
        chain.newest().members().forEach((id, member) -> {
            removeMachines(each -> each.replicaId == id && !each.key.id().equals(member.key()));
            if (machine(id).isEmpty()) {
                PartyCardFactory.Holder holder = cards.holderOf(member.key());
                ScriptedReplica machine = cluster.add(chain, holder.party(), holder.key(), newPath());
                machine.install(oracle.release(Math.max(1, oracle.version())));
                added.add(machine);
            }
        });
        machines.addAll(added);
        return added;
    }

    private void removeMachines(Predicate<ScriptedReplica> leaves) {
        machines.stream().filter(leaves).forEach(ScriptedReplica::crash);
        machines.removeIf(leaves);
    }

    /** Sets the listener that gets each batch of each replica. */
    void onExecuted(BiConsumer<ScriptedReplica, BatchOutcome> other) {
        listener = other;
    }

    @Override
    public void checkExecuted(ScriptedReplica machine, DecidedBatch batch, BatchOutcome execution) {
        oracle.executed("the replica of " + machine.party, batch, execution, cluster::read);
        cards.checkVotes(configuration());
        listener.accept(machine, execution);
    }

    @Override
    public void checkRestored(ScriptedReplica machine) {
        oracle.checkState(machine.state(), AGREEMENT, "the transferred state of " + machine.party);
    }

    @Override
    public boolean isHostile(String party) {
        return forger.parties.contains(party);
    }

    @Override
    public Future<ByteString> forgeHistory(ByteString batches) {
        return forger.historyResponse(batches);
    }

    @Override
    public boolean isSilent(String party) {
        return silent.contains(party) && oracle.reference().state().sequence() >= silentAfterBatch;
    }

    /** The parties fall silent as soon as any replica has executed so many further batches. They keep listening. */
    void silence(List<String> parties, int batches) {
        silent = parties;
        silentAfterBatch = oracle.reference().state().sequence() + batches;
    }

    /** Soon splits the replicas into two random sides for a random time. Often neither side has a quorum. */
    void partition() {
        Map<Integer, List<Integer>> sides = IntStream.rangeClosed(0, freeReplicaId())
                .boxed()
                .collect(Collectors.groupingBy(id -> random.below(2), TreeMap::new, Collectors.toList()));
        long fromMicros = random.below(5_000);
        adversary.faults.inject(new Fault.Partition(
                new TimeSpan(fromMicros, fromMicros + random.below(PARTITION_MICROS_MAX)),
                List.copyOf(sides.values())));
    }

    /** Cuts a replica off from its peers for a second, and lets a part of that pass. */
    void isolate(ScriptedReplica machine) {
        List<Integer> others = machines.stream()
                .map(each -> each.replicaId)
                .filter(id -> id != machine.replicaId)
                .toList();
        adversary.faults.inject(new Fault.Partition(
                new TimeSpan(0, TimeUnit.SECONDS.toMicros(1)), List.of(List.of(machine.replicaId), others)));
        pass(RETRY_MICROS);
    }

    /** Injects the next planned faults, until {@link #awaitRest}. The hostile parties may use the whole budget, so no voter may be down. */
    void beginFaults() {
        adversary.beginEpisode(voters());
    }

    /** The next envelope of a key that has none in flight. */
    Envelope sign(Identity key, List<RequestedOperation> operations) {
        return sign(key, oracle.reference().state().firstFreeOperation(key.id()), operations);
    }

    Envelope sign(Identity key, long number, List<RequestedOperation> operations) {
        return cluster.read(new EnvelopeSigner(id(), key)
                .at(oracle.reference().state().agreedTimeMicros())
                .sign(number, number, operations));
    }

    /** Sends envelopes until the group has executed them. */
    void order(List<Envelope> some) {
        await(
                "the answers to its clients",
                () -> some.stream().allMatch(oracle.reference().state()::isSpent),
                () -> cluster.submit(some));
    }

    /** The replies to the operations of one envelope. */
    List<Reply> callAll(Identity key, List<RequestedOperation> operations) {
        Envelope envelope = sign(key, operations);
        order(List.of(envelope));
        return IntStream.range(0, operations.size())
                .mapToObj(index -> oracle.replyTo(envelope.operationId(index)).orElseThrow())
                .toList();
    }

    Reply call(Identity key, RequestedOperation operation) {
        return callAll(key, List.of(operation)).get(0);
    }

    /** The answer to a request that the group must accept. */
    <R> R call(Identity key, Request<R> request) {
        Reply reply = call(key, RequestedOperation.of(request));
        InvariantViolationException.unless(reply.isDone(), CORRECT_REPLIES, "%s gets %s", request, reply);
        return NamedRequest.answer(request, reply).orThrow();
    }

    /** Orders a clock reading of each replica that votes and is not silent. A step above ten seconds is an outage. */
    void advanceClocks(long micros) {
        advanceClocks(micros, TimeUnit.MICROSECONDS.convert(GroupOptions.DEFAULT.clockPeriod()));
    }

    /** The same for clocks of any period; 0 stands for a manual clock. A hostile replica reports any time, and may claim 0. */
    void advanceClocks(long micros, long periodMicros) {
        long now = micros
                + Math.max(
                        oracle.reference().state().agreedTimeMicros(),
                        TimeUnit.SECONDS.toMicros(BOOTSTRAPPED.getEpochSecond()));
        order(voters().stream()
                .filter(machine -> (machine.isVoting() || adversary.faults.isRunning()) && !isSilent(machine.party))
                .map(machine -> sign(
                        machine.key,
                        List.of(new RequestedOperation(
                                CoreRequests.TAG,
                                CoreCommands.clockReading(
                                        forger.runs(machine) ? random.below(3) * now : now,
                                        !forger.runs(machine) || random.below(2) == 0 ? periodMicros : 0)))))
                .toList());
    }

    /**
     * Ends all faults. Waits until all members have joined and have the newest batch, and until no change is under way.
     * Then it switches the former members off.
     */
    void awaitRest() {
        Predicate<ScriptedReplica> hasLeft = machine -> configuration().replicaIdOf(machine.key.id()) < 0;
        boolean wasEpisode = adversary.faults.isRunning();
        silent = List.of();
        adversary.faults.end();
        if (wasEpisode) {
            pass(RETRY_MICROS); // The replicas submit their last accusations.
            awaitRejoin(() -> machines.stream().allMatch(hasLeft.or(ScriptedReplica::hasJoined)));
        }
        await(
                "all replicas to converge",
                () -> oracle.reference().state().nextMembership().isEmpty()
                        && machines.stream().allMatch(hasLeft.or(this::isAtRest)),
                () -> {});
        removeMachines(hasLeft);
        pass(0);
    }

    private boolean isAtRest(ScriptedReplica machine) {
        GroupState state = oracle.reference().state();
        return machine.restsAt(state.sequence())
                && state.rankToTakeOver(machine.key.id()).isEmpty()
                && state.toEndorse(machine.key.id()).isEmpty()
                && (!machine.isVoting() || state.toConfirm(machine.key.id()).isEmpty());
    }

    /** A replica may rejoin only once in some batches, so the clocks keep the group busy. */
    void awaitRejoin(BooleanSupplier hasJoined) {
        await("a replica to rejoin", hasJoined, () -> advanceClocks(1));
    }

    /** Checks {@code liveness}: runs until a condition holds, and repeats an action meanwhile. */
    void await(String what, BooleanSupplier isDone, Runnable retry) {
        for (long waited = 0; !isDone.getAsBoolean(); waited += STEP_MICROS) {
            InvariantViolationException.unless(
                    waited < DEADLINE_MICROS, LIVENESS, "the consortium waits in vain for %s: %s", what, machines);
            if (waited % RETRY_MICROS == 0) {
                retry.run();
            }
            pass(STEP_MICROS);
        }
    }

    void pass(long micros) {
        cluster.pass(micros).ifPresent(violation -> {
            throw new InvariantViolationException(
                    violation.invariant(), "replica " + violation.node() + ": " + violation.what());
        });
    }

    @Override
    public void close() {
        machines.forEach(ScriptedReplica::crash);
    }
}
