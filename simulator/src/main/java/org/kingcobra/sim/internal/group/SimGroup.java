package org.kingcobra.sim.internal.group;

import static org.kingcobra.sim.check.InvariantId.AGREEMENT;

import com.google.common.base.Throwables;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.ExecutorOptions;
import org.kingcobra.bft.internal.execution.IncompatibleServicesException;
import org.kingcobra.bft.internal.execution.machine.MachineFailure;
import org.kingcobra.bft.internal.execution.machine.MachineHost;
import org.kingcobra.bft.internal.node.replica.StaleExecutionException;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.storage.log.FirstBoot;
import org.kingcobra.bft.internal.storage.state.LostPageException;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Invariants.BrokenInvariantError;
import org.kingcobra.sim.check.InvariantId;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.internal.check.ExecutorOutput;
import org.kingcobra.sim.internal.event.Observer;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Crashed;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.SimEvent.Failed;
import org.kingcobra.sim.internal.event.SimEvent.ReceivedFromFaulty;
import org.kingcobra.sim.internal.event.SimEvent.Restarted;
import org.kingcobra.sim.internal.event.SimEvent.Sent;
import org.kingcobra.sim.internal.event.SimEvent.VersionMissing;
import org.kingcobra.sim.internal.kernel.EventQueue;
import org.kingcobra.sim.internal.kernel.SimClock;
import org.kingcobra.sim.internal.kernel.SimDisk;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.internal.kernel.SimNetwork;
import org.kingcobra.sim.internal.session.Session;
import org.kingcobra.sim.internal.session.Setting;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.report.Mark;
import org.kingcobra.sim.report.SimReport.Marks;
import org.kingcobra.sim.scenario.Scenario.Deployment;
import org.kingcobra.sim.workload.Workload;

/** A group of replicas and clients in virtual time. A run depends only on the seed and on the injected faults. */
final class SimGroup {
    /** A start after damage finds all of it, and no plan damages a disk this often. */
    private static final int REBOOTS_MAX = 32;

    /** A broken group may never come to rest. For example, it may convict each new leader at once. */
    static final long EVENTS_AFTER_VIOLATION_MAX = 1_000_000;

    private final Multiset<Integer> reboots = TreeMultiset.create();
    /** The size, workload and settings of a group. */
    record Shape(
            int replicas,
            Workload workload,
            Size size,
            ClientPace pace,
            OrderSettings settings,
            Deployment deployment) {
        Shape(int replicas, Workload workload, ClientPace pace, OrderSettings settings) {
            this(replicas, workload, workload.sizeFor(Size.DEFAULT), pace, settings, Deployment.PLAIN);
        }
    }

    private final EventQueue queue = new EventQueue();
    private final SimNetwork<SimMessage> network;
    private final SimConnections connections;
    private final long seed;
    private final Shape shape;
    private final Optional<ScriptedGroup.Setup> setup;
    private final Setting setting;
    private final Session session;
    private final GroupIdentities identities;
    private final SimMachines machines;
    private final SimReleases releases;
    private final RunawayHandlers runaways;
    private final ByzantineCommandGenerator rogueCommands;
    private final Optional<GroupBoots> boots;
    private final List<SimReplica> replicas = new ArrayList<>();
    private final List<SimClock> clocks = new ArrayList<>();
    private final List<RandomStream> replicaRandoms = new ArrayList<>();
    private final List<EchoLog> echoes = new ArrayList<>();
    private final List<SimDisk> disks = new ArrayList<>();
    private final List<MachineHost> machineHosts = new ArrayList<>();
    private final SimClients clients = new SimClients();
    private final FaultBudget faulty =
            new FaultBudget(replicaId -> replicas.get(replicaId).durableMember());
    private BiConsumer<Integer, SimMessage> afterSending = (from, message) -> {};
    private IntFunction<Optional<Workload>> copies = replicaId -> Optional.empty();
    private boolean hasSlowInstalls;
    private final ListMultimap<String, ByteString> publishedEvents = ArrayListMultimap.create();

    private long highestExecuted;
    private long agreedMicros;
    private final Marks marks = new Marks();
    private final RunLog log = new RunLog(queue::nowMicros);

    SimGroup(long seed, Shape shape) {
        this(seed, shape, Optional.empty());
    }

    /** @param setup without one, the keys and the genesis are generated from the seed */
    SimGroup(long seed, Shape shape, Optional<ScriptedGroup.Setup> setup) {
        this.setup = setup;
        this.seed = seed;
        this.shape = shape;
        identities =
                setup.map(given -> new GroupIdentities(given, shape)).orElseGet(() -> new GroupIdentities(seed, shape));
        machines = new SimMachines(this);
        releases = new SimReleases(this);
        runaways = new RunawayHandlers(this);
        rogueCommands = new ByzantineCommandGenerator(this);
        log.observe(rogueCommands);
        network = new SimNetwork<>(queue, RandomStream.named(seed, "network"), SimMessage.corruption(shape.settings()));
        connections = new SimConnections(queue, shape.deployment().geography(), shape.replicas());
        if (!shape.deployment().geography().isNone()) {
            network.setCarrier(connections);
        }
        network.watch(log::passed);
        network.setKeys(node -> isReplica(node) ? identities.replica(node).id() : node);
        network.setDepartures(from -> isReplica(from) ? replicas.get(from).spentMicros() : 0);
        boots = shape.deployment().pollsBoots() ? Optional.of(new GroupBoots(this)) : Optional.empty();
        setting = identities.setting(
                shape.size(), queue::nowMicros, shape.deployment().clockMicros());
        session = shape.workload().begin(setting);
        for (int replicaId = 0; replicaId < shape.replicas(); replicaId++) {
            addReplica(replicaId);
        }
        for (int number = 0; number < shape.size().clients(); number++) {
            clients.add(this, shape.pace());
        }
    }

    private void addReplica(int replicaId) {
        clocks.add(new SimClock(queue));
        echoes.add(new EchoLog());
        disks.add(boots.isPresent() ? new SimDisk(queue, random("disk " + replicaId)) : newDisk("disk " + replicaId));
        replicas.add(new SimReplica(this, replicaId, disks.get(replicaId)));
        replicaRandoms.add(RandomStream.named(seed, "replica " + replicaId));
        network.attach((from, message) -> replicas.get(replicaId).offer(from, () -> receive(from, replicaId, message)));
    }

    /** A second replica with the same id and key, and a disk of its own. */
    SimReplica twin(int replicaId) {
        return new SimReplica(this, replicaId, newDisk("twin disk " + replicaId));
    }

    MachineHost newMachineHost(int replicaId) {
        machineHosts.add(MachineHost.withoutThreads(replicaId));
        return machineHosts.getLast();
    }

    /** Ends the run, and closes its state machines. */
    void close() {
        machineHosts.forEach(MachineHost::close);
        session.close();
    }

    SimDisk newDisk(String name) {
        SimDisk disk = new SimDisk(queue, RandomStream.named(seed, name));
        FirstBoot.init(disk);
        disk.settle();
        return disk;
    }

    private void receive(int from, int replicaId, SimMessage message) {
        if (!machines.admits(from, replicaId) || !passes(replicaId, from, message)) {
            return;
        }
        if (isFaulty(from)) {
            publish(new ReceivedFromFaulty(nowMicros(), replicaId, from, message));
        }
        replicas.get(replicaId).receive(from, message);
    }

    /** Whether a replica's release and its start let it exchange this message with a peer. */
    private boolean passes(int replicaId, int peer, SimMessage message) {
        return releases.link(replicaId, peer) && (boots.isEmpty() || boots.get().passes(replicaId, peer, message));
    }

    /** Starts a replica with its folder as it is, as soon as its machine is not paused. */
    void startReplica(int replicaId) {
        clocks.get(replicaId).run(() -> guard(replicaId, replicas.get(replicaId), replicas.get(replicaId)::start));
    }

    /** Runs an action of a replica. Any exception stops that replica, and does not reach the caller. */
    @SuppressWarnings("IllegalCatch") // Any exception stops only that replica, and the run must continue.
    void guard(int replicaId, SimReplica replica, Runnable action) {
        try {
            action.run();
        } catch (LostPageException lost) {
            if (reboots.count(replicaId) >= REBOOTS_MAX && !replica.isCrashed()) {
                stop(replicaId, replica, "starts again and again, and does not repair its files: " + lost);
            } else if (replica == replicas.get(replicaId) && replica.stopForRestart()) {
                reach(Mark.PAGE_DAMAGED);
                reboot(replicaId);
            } else if (!replica.isCrashed()) { // The rest of a step goes on after a crash, and may miss unsynced pages.
                stop(replicaId, replica, lost.toString());
            }
        } catch (RunawayHandlers.Exceeded givenUp) {
            runaways.restart(replicaId);
        } catch (StaleExecutionException stale) {
            if (replica == replicas.get(replicaId) && !replica.isCrashed()) {
                replica.node().stop();
                reboot(replicaId);
            }
        } catch (BrokenInvariantError bug) {
            stop(replicaId, replica, String.valueOf(bug.getMessage()));
        } catch (RuntimeException | AssertionError | StackOverflowError | MachineFailure bug) {
            if (Throwables.getRootCause(bug) instanceof IncompatibleServicesException incompatible) {
                stopIncompatible(replicaId, replica, incompatible);
            } else {
                stop(replicaId, replica, bug.toString());
            }
        }
    }

    /** An old release may lack a version, or halt for a switch. Any other misfit shows a change without a version, or services that are not deterministic. */
    private void stopIncompatible(int replicaId, SimReplica replica, IncompatibleServicesException incompatible) {
        if (replica == replicas.get(replicaId) && releases.halts(replicaId)) {
            replica.node().stop();
        } else if (isUpgraded() && incompatible.lacksVersion() && !machines.isUpgraded(replicaId)) {
            publish(new VersionMissing(nowMicros(), replicaId));
        } else if (isUpgraded() && !isByzantine(replicaId)) {
            violate(Violation.ofIncompatibleRelease(
                    nowMicros(), replicaId, replica.executed(), incompatible.getMessage()));
        } else if (!isByzantine(replicaId)) {
            violate(new Violation(
                    AGREEMENT, nowMicros(), replicaId, replica.executed(), "it stops: " + incompatible.getMessage()));
        }
        if (replica == replicas.get(replicaId)) {
            crash(replicaId);
        }
        replica.crash();
    }

    private void stop(int replicaId, SimReplica replica, String bug) {
        replica.crash();
        publish(new Failed(nowMicros(), replicaId, bug));
    }

    void observe(Observer observer) {
        log.observe(observer);
    }

    /** Sets a listener that is called for each sent message, before the message enters the network. */
    void afterSending(BiConsumer<Integer, SimMessage> listener) {
        afterSending = listener;
    }

    void start() {
        for (int replicaId = 0; replicaId < shape.replicas(); replicaId++) {
            if (boots.isPresent()) {
                boots.get().switchOn(replicaId);
            } else {
                startReplica(replicaId);
            }
        }
        clients.start(this);
    }

    /** Starts all nodes, and runs until all clients are done or the time is reached. Returns whether they are done. */
    boolean run(long untilMicros) {
        start();
        return runOn(untilMicros);
    }

    /** As {@link #run}, for a group that has started. */
    boolean runOn(long untilMicros) {
        boolean more = true;
        while (more && !isDone()) {
            more = queue.runNext(untilMicros);
        }
        return isDone();
    }

    /** Whether every client whose operations must end has got all answers. */
    boolean isDone() {
        return clients.areDone();
    }

    /** Lets the first honest client send a final request, which shows that the group is still live. */
    void sendFinalRequest() {
        clients.sendFinalRequest();
    }

    /** Runs until this virtual time, whether or not the clients are done. */
    void settle(long untilMicros) {
        boolean more = true;
        while (more) {
            more = queue.runNext(untilMicros);
        }
    }

    /** The last sequence that any correct replica has ever executed. */
    long highestExecuted() {
        return highestExecuted;
    }

    /** The most advanced state among some replicas; empty if they are all down. */
    Optional<BatchExecutor> newestState(IntPredicate isIncluded) {
        return IntStream.range(0, replicaCount())
                .filter(isIncluded)
                .mapToObj(replicaId -> replica(replicaId).executor())
                .flatMap(Optional::stream)
                .max(Comparator.comparingLong(executor -> executor.state().sequence()));
    }

    @Override
    public String toString() {
        return replicas + " at " + nowMicros() + " us after " + events() + " events";
    }

    SimNetwork<SimMessage> network() {
        return network;
    }

    EchoLog echoes(int replicaId) {
        return echoes.get(replicaId);
    }

    SimConnections connections() {
        return connections;
    }

    SimReplica replica(int replicaId) {
        return replicas.get(replicaId);
    }

    SimClock clock(int replicaId) {
        return clocks.get(replicaId);
    }

    /** A random number for a replica that starts. */
    long randomLong(int replicaId) {
        return replicaRandoms.get(replicaId).nextLong();
    }

    Optional<ScriptedGroup.Setup> setup() {
        return setup;
    }

    Deployment deployment() {
        return shape.deployment();
    }

    SimDisk disk(int replicaId) {
        return disks.get(replicaId);
    }

    RandomStream random(String name) {
        return RandomStream.named(seed, name);
    }

    /** Marks the replica as Byzantine. It counts against f, and no invariant judges it. */
    void setFaulty(int replicaId) {
        faulty.setByzantine(replicaId);
    }

    FaultBudget faultBudget() {
        return faulty;
    }

    /** The replica counts against f until a new incarnation is a durable member. */
    void setAmnesiac(int replicaId) {
        faulty.forgets(replicaId, replicas.get(replicaId).latestIncarnation());
    }

    ByzantineCommandGenerator rogueCommands() {
        return rogueCommands;
    }

    RunawayHandlers runaways() {
        return runaways;
    }

    SimMachines machines() {
        return machines;
    }

    SimReleases releases() {
        return releases;
    }

    boolean isFaulty(int replicaId) {
        return faulty.contains(replicaId);
    }

    int faultyReplicas() {
        return faulty.count(shape.replicas());
    }

    void crash(int replicaId) {
        if (!replicas.get(replicaId).isCrashed()) {
            boots.ifPresent(polled -> polled.crashed(replicaId));
            connections.close(replicaId);
        }
        endReplica(replicaId, shape.deployment().forgets());
    }

    /** Ends a replica within its process, and starts it as a new incarnation. The reason can follow "because". */
    void quarantineFiles(int replicaId, String reason) {
        endReplica(replicaId, shape.deployment().forgets());
        disks.get(replicaId).apply(DiskOutcome.KILLED);
        setAmnesiac(replicaId);
        replicas.get(replicaId).start(Optional.of(reason));
        publish(new Restarted(nowMicros(), replicaId, DiskOutcome.KILLED));
    }

    /** The replica has closed its log in good order, and starts again within its process. */
    private void reboot(int replicaId) {
        reboots.add(replicaId);
        endReplica(replicaId, /* losesVotes= */ false);
        disks.get(replicaId).settle();
        disks.get(replicaId).apply(DiskOutcome.KILLED);
        after(0, () -> {
            if (replicas.get(replicaId).isCrashed()) {
                startReplica(replicaId);
                publish(new Restarted(nowMicros(), replicaId, DiskOutcome.KILLED));
            }
        });
    }

    private void endReplica(int replicaId, boolean losesVotes) {
        if (!replicas.get(replicaId).isCrashed()) {
            replicas.get(replicaId).crash();
            disks.get(replicaId).halt();
            clocks.get(replicaId).forget();
            if (losesVotes && machines.isOn(replicaId)) {
                faulty.forgets(replicaId, replicas.get(replicaId).latestIncarnation());
            }
            publish(new Crashed(nowMicros(), replicaId));
        }
    }

    /**
     * Restarts a crashed replica from its disk. If it may have lost votes, it counts against f until a new incarnation
     * is a durable member. Without durable votes it counts from its crash on.
     */
    void restart(int replicaId, DiskOutcome found) {
        if (!replicas.get(replicaId).isCrashed() || !machines.isOn(replicaId)) {
            return;
        }
        log.restarts(replicaId, found);
        disks.get(replicaId).apply(found);
        if (found.forgetsVotes()) {
            runaways.forgets(replicaId);
            setAmnesiac(replicaId);
        }
        if (found.deceives()) {
            faulty.isDeceived(replicaId);
        }
        boots.ifPresentOrElse(polled -> polled.restart(replicaId, found), () -> startReplica(replicaId));
        publish(new Restarted(nowMicros(), replicaId, found));
    }

    /** Whether the replica misbehaves at any time of the run. */
    boolean isByzantine(int replicaId) {
        return faulty.isByzantine(replicaId);
    }

    boolean isAccountable(int replicaId) {
        return faulty.isAccountable(replicaId);
    }

    List<Violation> violations() {
        return log.violations();
    }

    /** Records a violation, and limits the rest of the run. After that limit, a violation would only reflect the missing events. */
    void violate(Violation violation) {
        if (!queue.hasEnded()) {
            queue.endWithin(EVENTS_AFTER_VIOLATION_MAX);
            log.violate(violation);
        }
    }

    /** Reports a violation that happens now, and concerns no single batch. */
    void violate(InvariantId invariant, int node, String what) {
        violate(new Violation(invariant, nowMicros(), node, 0, what));
    }

    Marks marks() {
        return marks;
    }

    void reach(Mark mark) {
        marks.reach(mark);
    }

    Digest traceHash() {
        return log.traceHash();
    }

    long events() {
        return queue.ran();
    }

    long nowMicros() {
        return queue.nowMicros();
    }

    /** The latest agreed time that a correct replica has reached. */
    long agreedTimeMicros() {
        return agreedMicros;
    }

    void after(long delayMicros, Runnable action) {
        queue.after(delayMicros, action);
    }

    OrderSettings settings() {
        return shape.settings();
    }

    Workload workload() {
        return shape.workload();
    }

    Session session() {
        return session;
    }

    GroupIdentities identities() {
        return identities;
    }

    List<SimClient> clients() {
        return clients.all();
    }

    Optional<Integer> nodeOf(ClientId client) {
        return clients.nodeOf(client);
    }

    int replicaCount() {
        return shape.replicas();
    }

    /**
     * Sets the workload from which each replica takes its mounts. The function is called at each start, and may load the
     * classes again. If its result is empty, the replica uses the group's own workload.
     */
    void takeMountsFrom(IntFunction<Optional<Workload>> workloads) {
        copies = workloads;
    }

    /** The release that is installed on a replica, for one start. */
    List<Mount> mounts(int replicaId) {
        Session process =
                copies.apply(replicaId).map(copy -> copy.begin(setting)).orElse(session);
        if (releases.isSwitched()) {
            return process.mountsIn(releases.installed(replicaId));
        }
        return isUpgraded() && !machines.isUpgraded(replicaId) ? process.earlierMounts() : process.mounts();
    }

    boolean isUpgraded() {
        return shape.workload().isUpgraded();
    }

    /** The options that all executors of this group share. */
    ExecutorOptions.Builder executorOptions() {
        ExecutorOptions.Builder options = isUpgraded() || releases.isSwitched()
                ? ExecutorOptions.upgradable(identities.rules())
                : ExecutorOptions.preset(identities.rules());
        setup.ifPresent(
                given -> options.inHistory(identities.historyId()).holding(given.storableMebibytes(), limits -> {}));
        return options.verifyingWith(identities.keys());
    }

    BatchExecutor newExecutor(List<Mount> mounts, ExecutorOptions.Builder options) {
        return new BatchExecutor(identities.genesis(), identities.envelopes().decided(), mounts, options.build());
    }

    boolean isReplica(int node) {
        return node < shape.replicas();
    }

    void send(int from, int to, SimMessage message) {
        if (isReplica(from) && replicas.get(from).isCrashed()) {
            return; // It has crashed in the middle of a broadcast.
        }
        if (isReplica(from)) {
            replicas.get(from).costs().sent(message);
        }
        publish(new Sent(nowMicros(), from, to, message));
        afterSending.accept(from, message);
        if (passes(from, to, message)) {
            network.send(from, to, message);
        }
    }

    /** Sends a message to all other replicas. */
    void broadcast(int from, SimMessage message) {
        for (int to = 0; to < shape.replicas(); to++) {
            if (to != from) {
                send(from, to, message);
            }
        }
    }

    /** The events of a topic that honest replicas have published so far, oldest first. */
    List<ByteString> published(String topic) {
        return Collections.unmodifiableList(publishedEvents.get(topic));
    }

    void executed(Executed event) {
        if (!faulty.isByzantine(event.replicaId())) {
            if (event.sequence() > highestExecuted) {
                event.execution()
                        .leaves()
                        .forEach(leaf -> leaf.topic()
                                .ifPresent(topic -> publishedEvents.put(
                                        topic,
                                        ExecutorOutput.leaf(leaf).getEvent().getPayload())));
            }
            highestExecuted = Math.max(highestExecuted, event.sequence());
            agreedMicros = Math.max(agreedMicros, event.executor().state().agreedTimeMicros());
        }
        publish(event);
    }

    /** Passes an event to the trace and to all observers. */
    void publish(SimEvent event) {
        log.publish(event);
    }

    /** The first operation number that all correct replicas accept from a client with nothing in flight. */
    long freshOperation(ClientId client) {
        long fresh = 1;
        for (int replicaId = 0; replicaId < replicaCount(); replicaId++) {
            if (!isFaulty(replicaId)) {
                fresh = Math.max(
                        fresh,
                        replicas.get(replicaId)
                                .executor()
                                .map(executor -> executor.state().firstFreeOperation(client))
                                .orElse(1L));
            }
        }
        return fresh;
    }

    /** From now on, some installs of a state take several leader timeouts. Such a replica is as absent as a paused one. */
    void slowDownInstalls() {
        hasSlowInstalls = true;
    }

    boolean hasSlowInstalls() {
        return hasSlowInstalls;
    }
}
