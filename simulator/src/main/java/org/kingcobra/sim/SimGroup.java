package org.kingcobra.sim;

import com.google.common.base.Throwables;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.engine.DecidedBatch;
import org.kingcobra.bft.internal.execution.Execution;
import org.kingcobra.bft.internal.execution.ReplicaHost;
import org.kingcobra.bft.internal.execution.UnfitServicesException;
import org.kingcobra.bft.internal.log.FirstBoot;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.wire.SignedReply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Invariants.BrokenInvariantError;
import org.kingcobra.sim.ClientLoad.ClientPace;
import org.kingcobra.sim.Scenario.Deployment;
import org.kingcobra.sim.SimReport.Marks;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.kernel.EventQueue;
import org.kingcobra.sim.kernel.RandomStream;
import org.kingcobra.sim.kernel.SimClock;
import org.kingcobra.sim.kernel.SimDisk;
import org.kingcobra.sim.kernel.SimNetwork;
import org.kingcobra.sim.workload.Session;
import org.kingcobra.sim.workload.Workload;

/** A group of replicas and clients in virtual time; what happens is a function of the seed and of what is done to it. */
final class SimGroup {
    /** What is run. */
    record Shape(int replicas, Workload workload, ClientPace pace, OrderSettings settings, Deployment deployment) {
        Shape(int replicas, Workload workload, ClientPace pace, OrderSettings settings) {
            this(replicas, workload, pace, settings, Deployment.PLAIN);
        }
    }

    private final EventQueue queue = new EventQueue();
    private final SimNetwork<SimMessage> network;
    private final long seed;
    private final Shape shape;
    private final Session session;
    private final Parties parties;
    private final SimMachines machines;
    private final Optional<SimBoots> boots;
    private final List<SimReplica> replicas = new ArrayList<>();
    private final List<SimClock> clocks = new ArrayList<>();
    private final List<RandomStream> chances = new ArrayList<>();
    private final List<SimDisk> disks = new ArrayList<>();
    private final SimClients clients = new SimClients();
    private final FaultySeats faulty =
            new FaultySeats(seat -> replicas.get(seat).seatedForGood());
    private BiConsumer<Integer, SimMessage> afterSending = (from, message) -> {};
    private long highestExecuted;
    private final Marks marks = new Marks();
    private final RunLog log = new RunLog(queue::nowMicros);

    SimGroup(long seed, Shape shape) {
        this.seed = seed;
        this.shape = shape;
        parties = new Parties(seed, shape);
        machines = new SimMachines(this);
        network = new SimNetwork<>(queue, RandomStream.named(seed, "network"), SimMessage.corruption(shape.settings()));
        network.watch(log::passed);
        network.setDepartures(from -> isReplica(from) ? replicas.get(from).spentMicros() : 0);
        boots = shape.deployment().pollsBoots() ? Optional.of(new SimBoots(this)) : Optional.empty();
        session = shape.workload()
                .begin(parties.setting(queue::nowMicros, shape.deployment().clockMicros()));
        for (int seat = 0; seat < shape.replicas(); seat++) {
            addReplica(seat);
        }
        for (int number = 0; number < shape.workload().size().clients(); number++) {
            clients.add(this, shape.pace());
        }
    }

    private void addReplica(int seat) {
        clocks.add(new SimClock(queue));
        disks.add(boots.isPresent() ? new SimDisk(queue, random("disk " + seat)) : newDisk("disk " + seat));
        replicas.add(new SimReplica(this, seat, disks.get(seat)));
        chances.add(RandomStream.named(seed, "replica " + seat));
        network.attach((from, message) -> replicas.get(seat).offer(() -> receive(from, seat, message)));
    }

    /** A second replica for a seat, with the same key and a disk of its own. */
    SimReplica twin(int seat) {
        return new SimReplica(this, seat, newDisk("twin disk " + seat));
    }

    SimDisk newDisk(String name) {
        SimDisk disk = new SimDisk(queue, RandomStream.named(seed, name));
        FirstBoot.init(disk);
        disk.settle();
        return disk;
    }

    private void receive(int from, int seat, SimMessage message) {
        if (!machines.admits(from, seat)) {
            return;
        }
        if (isFaulty(from)) {
            log.tell(observer -> observer.heardFromFaulty(nowMicros(), seat, from, message));
        }
        replicas.get(seat).receive(from, message);
    }

    /** Starts a seat's replica with its folder as it is, as soon as the machine does not stand still. */
    void startReplica(int seat) {
        clocks.get(seat).run(() -> guard(seat, replicas.get(seat), replicas.get(seat)::start));
    }

    /** Lets what sits in a seat do something; an own bug stops it, whatever the caller. */
    @SuppressWarnings("IllegalCatch") // whatever a replica's code throws stops that replica, and is to be replayed
    void guard(int seat, SimReplica replica, Runnable action) {
        try {
            action.run();
        } catch (BrokenInvariantError bug) {
            stop(seat, replica, String.valueOf(bug.getMessage()));
        } catch (RuntimeException | AssertionError | StackOverflowError bug) {
            if (Throwables.getRootCause(bug) instanceof UnfitServicesException unfit) {
                stopUnfit(seat, replica, unfit);
            } else {
                stop(seat, replica, bug.toString());
            }
        }
    }

    /** An old release may lack a version. Any other misfit shows a change without a version, or services that are not deterministic. */
    private void stopUnfit(int seat, SimReplica replica, UnfitServicesException unfit) {
        if (isUpgraded() && unfit.lacksVersion() && !machines.isUpgraded(seat)) {
            log.tell(observer -> observer.lackedVersion(nowMicros(), seat));
        } else if (isUpgraded() && !isByzantine(seat)) {
            violate(Violation.ofUnfitRelease(nowMicros(), seat, replica.executed(), unfit.getMessage()));
        } else if (!isByzantine(seat)) {
            violate(new Violation("I1", nowMicros(), seat, replica.executed(), "it stops: " + unfit.getMessage()));
        }
        if (replica == replicas.get(seat)) {
            crash(seat);
        }
        replica.crash();
    }

    private void stop(int seat, SimReplica replica, String bug) {
        replica.crash();
        log.tell(observer -> observer.broken(nowMicros(), seat, bug));
    }

    void observe(Observer observer) {
        log.observe(observer);
    }

    /** What is done as soon as somebody has said something, while it is on its way. */
    void afterSending(BiConsumer<Integer, SimMessage> listener) {
        afterSending = listener;
    }

    void start() {
        for (int seat = 0; seat < shape.replicas(); seat++) {
            if (boots.isPresent()) {
                boots.get().switchOn(seat);
            } else {
                startReplica(seat);
            }
        }
        clients.start(this);
    }

    /** Starts everything and runs until all clients are done, or virtual time is over; whether they are. */
    boolean run(long untilMicros) {
        start();
        return runOn(untilMicros);
    }

    /** Goes on. */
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

    /** Somebody wants something, however much was done before: the first client that is honest. */
    void wantMore() {
        clients.wantMore();
    }

    /** Lets virtual time pass, whatever clients do. */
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

    @Override
    public String toString() {
        return replicas + " at " + nowMicros() + " us after " + events() + " events";
    }

    SimNetwork<SimMessage> network() {
        return network;
    }

    SimReplica replica(int seat) {
        return replicas.get(seat);
    }

    SimClock clock(int seat) {
        return clocks.get(seat);
    }

    /** A number that nobody else knows, for a replica that starts. */
    long chance(int seat) {
        return chances.get(seat).nextLong();
    }

    Deployment deployment() {
        return shape.deployment();
    }

    SimDisk disk(int seat) {
        return disks.get(seat);
    }

    RandomStream random(String name) {
        return RandomStream.named(seed, name);
    }

    /** From now on the seat counts against f: nothing is asked of it any more. */
    void setFaulty(int seat) {
        faulty.setByzantine(seat);
    }

    /** The seat counts against f until another incarnation has it for good. */
    void setAmnesiac(int seat) {
        faulty.forgets(seat, replicas.get(seat).latestIncarnation());
    }

    void setReplacing(int seat, boolean isSo) {
        faulty.setReplacing(seat, isSo);
    }

    SimMachines machines() {
        return machines;
    }

    boolean isFaulty(int seat) {
        return faulty.contains(seat);
    }

    int faultySeats() {
        return faulty.count(shape.replicas());
    }

    void crash(int seat) {
        if (!replicas.get(seat).isCrashed()) {
            replicas.get(seat).crash();
            disks.get(seat).halt();
            clocks.get(seat).forget();
            if (shape.deployment().forgets() && machines.isOn(seat)) {
                faulty.forgets(seat, replicas.get(seat).latestIncarnation());
            }
            log.crashed(seat);
        }
    }

    /**
     * Starts a crashed seat with what is on its disk. One that may have forgotten votes counts against f until it is seated anew for
     * good; where the deployment forgets them it does so from its crash on.
     */
    void restart(int seat, DiskOutcome found) {
        if (!replicas.get(seat).isCrashed() || !machines.isOn(seat)) {
            return;
        }
        log.restarts(seat, found);
        found.applyTo(disks.get(seat));
        if (found.forgetsVotes()) {
            setAmnesiac(seat);
        }
        if (found.deceives()) {
            faulty.isDeceived(seat);
        }
        if (found == DiskOutcome.LOST_DIRECTORY) {
            boots.ifPresent(polled -> polled.loseFolder(seat));
        }
        boots.ifPresentOrElse(polled -> polled.start(seat), () -> startReplica(seat));
        log.tell(observer -> observer.restarted(nowMicros(), seat, found));
    }

    /** Whether the seat will never be judged, whatever happens. */
    boolean isByzantine(int seat) {
        return faulty.isByzantine(seat);
    }

    boolean isAccountable(int seat) {
        return faulty.isAccountable(seat);
    }

    List<Violation> violations() {
        return log.violations();
    }

    void violate(Violation violation) {
        log.violate(violation);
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

    Parties parties() {
        return parties;
    }

    List<SimClient> clients() {
        return clients.all();
    }

    List<Integer> audience(Execution.Answer leaf) {
        return clients.audience(leaf);
    }

    Optional<Integer> nodeOf(ClientId client) {
        return clients.nodeOf(client);
    }

    int seats() {
        return shape.replicas();
    }

    /** The release that is installed at a seat. */
    List<Mount> mounts(int seat) {
        return isUpgraded() && !machines.isUpgraded(seat) ? session.earlierMounts() : session.mounts();
    }

    boolean isUpgraded() {
        return shape.workload().isUpgraded();
    }

    ReplicaHost newHost(List<Mount> mounts) {
        return isUpgraded()
                ? ReplicaHost.upgradable(
                        parties.genesis(), parties.envelopes().decided(), mounts, parties.rules(), parties.keys())
                : new ReplicaHost(
                        parties.genesis(), parties.envelopes().decided(), mounts, parties.rules(), parties.keys());
    }

    boolean isReplica(int node) {
        return node < shape.replicas();
    }

    void send(int from, int to, SimMessage message) {
        if (isReplica(from) && replicas.get(from).isCrashed()) {
            return; // in the middle of what it said
        }
        if (isReplica(from)) {
            replicas.get(from).costs().sent(message);
        }
        log.sent(from, to, message);
        afterSending.accept(from, message);
        network.send(from, to, message);
    }

    /** To all other replicas. */
    void broadcast(int from, SimMessage message) {
        for (int to = 0; to < shape.replicas(); to++) {
            if (to != from) {
                send(from, to, message);
            }
        }
    }

    void reply(int from, int client, SignedReply reply) {
        send(from, client, new SimMessage.Answer(reply));
    }

    void executed(int seat, DecidedBatch batch, Execution execution) {
        if (!faulty.isByzantine(seat)) {
            highestExecuted = Math.max(highestExecuted, batch.sequence());
        }
        log.executed(seat, batch, execution);
    }

    RunLog log() {
        return log;
    }

    /** Something that those who watch are to know, and that changes nothing. */
    void tell(Consumer<Observer> event) {
        log.tell(event);
    }
}
