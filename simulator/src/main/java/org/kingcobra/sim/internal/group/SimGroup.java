package org.kingcobra.sim.internal.group;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.sim.internal.kernel.EventQueue;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.internal.kernel.SimNetwork;
import org.kingcobra.sim.internal.session.Session;
import org.kingcobra.sim.internal.session.Setting;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.report.SimReport.Marks;
import org.kingcobra.sim.scenario.Scenario.Deployment;
import org.kingcobra.sim.workload.Workload;

/**
 * A group of replicas and clients in virtual time. A run depends only on the seed and on the injected faults.
 *
 * <p>This class assembles the parts of the group, and advances their time. Scripts act through {@link #machines} and
 * {@link #network}, and checks listen to the {@link #log}.
 */
public final class SimGroup {
    /** The size, workload and settings of a group. */
    public record Shape(
            int replicas,
            Workload workload,
            Size size,
            ClientPace pace,
            OrderSettings settings,
            Deployment deployment) {
        public Shape(int replicas, Workload workload, ClientPace pace, OrderSettings settings) {
            this(replicas, workload, workload.sizeFor(Size.DEFAULT), pace, settings, Deployment.PLAIN);
        }
    }

    private final long seed;
    private final Shape shape;
    private final Optional<GroupSetup> setup;
    private final EventQueue queue = new EventQueue();
    private final RunLog log = new RunLog(queue);
    private final Marks marks = new Marks();
    private final List<SimReplica> replicas = new ArrayList<>();
    private final SimClients clients = new SimClients();
    private final FaultBudget faulty =
            new FaultBudget(replicaId -> replicas.get(replicaId).durableMember());
    private final GroupProgress progress = new GroupProgress(replicas, faulty);
    private final GroupIdentities identities;
    private final SimReleases releases;
    private final ByzantineCommandGenerator rogueCommands;
    private final SimNetwork<SimMessage> network;
    private final SimTransport transport;
    private final SimMachines machines;
    private final Session session;
    private final SimServices services;

    public SimGroup(long seed, Shape shape) {
        this(seed, shape, Optional.empty());
    }

    /** @param setup without one, the keys and the genesis are generated from the seed */
    public SimGroup(long seed, Shape shape, Optional<GroupSetup> setup) {
        this.seed = seed;
        this.shape = shape;
        this.setup = setup;
        identities =
                setup.map(given -> new GroupIdentities(given, shape)).orElseGet(() -> new GroupIdentities(seed, shape));
        releases = new SimReleases(this);
        rogueCommands = new ByzantineCommandGenerator(this);
        log.observe(progress); // It is the first observer, so all others see it up to date.
        log.observe(rogueCommands);
        network = new SimNetwork<>(queue, random("network"), SimMessage.corruption(shape.settings()));
        network.watch(log::passed);
        transport = new SimTransport(this, queue);
        machines = new SimMachines(this, queue);
        Setting setting = identities.setting(
                shape.size(), queue::nowMicros, shape.deployment().clockMicros());
        session = shape.workload().begin(setting);
        services = new SimServices(this, setting);
        for (int replicaId = 0; replicaId < shape.replicas(); replicaId++) {
            replicas.add(machines.newReplica(replicaId));
            transport.attach(replicaId);
        }
        for (int number = 0; number < shape.size().clients(); number++) {
            clients.add(this, shape.pace());
        }
    }

    public void start() {
        machines.start();
        clients.start(this);
    }

    /** Starts all nodes, and runs until all clients are done or the time is reached. Returns whether they are done. */
    public boolean run(long untilMicros) {
        start();
        return runOn(untilMicros);
    }

    /** As {@link #run}, for a group that has started. */
    public boolean runOn(long untilMicros) {
        boolean more = true;
        while (more && !clients.areDone()) {
            more = queue.runNext(untilMicros);
        }
        return clients.areDone();
    }

    /** Runs until this virtual time, whether or not the clients are done. */
    public void settle(long untilMicros) {
        boolean more = true;
        while (more) {
            more = queue.runNext(untilMicros);
        }
    }

    @Override
    public String toString() {
        return replicas + " at " + nowMicros() + " us after " + events() + " events";
    }

    /** Ends the run, and closes its state machines. */
    public void close() {
        services.close();
        session.close();
    }

    public long nowMicros() {
        return queue.nowMicros();
    }

    public void after(long delayMicros, Runnable action) {
        queue.after(delayMicros, action);
    }

    public long events() {
        return queue.ran();
    }

    public RandomStream random(String name) {
        return RandomStream.named(seed, name);
    }

    public int replicaCount() {
        return shape.replicas();
    }

    public boolean isReplica(int node) {
        return node < shape.replicas();
    }

    public OrderSettings settings() {
        return shape.settings();
    }

    public Deployment deployment() {
        return shape.deployment();
    }

    public Workload workload() {
        return shape.workload();
    }

    public Session session() {
        return session;
    }

    public GroupIdentities identities() {
        return identities;
    }

    public SimReplica replica(int replicaId) {
        return replicas.get(replicaId);
    }

    public SimNetwork<SimMessage> network() {
        return network;
    }

    public SimMachines machines() {
        return machines;
    }

    public SimReleases releases() {
        return releases;
    }

    public FaultBudget faultBudget() {
        return faulty;
    }

    public ByzantineCommandGenerator rogueCommands() {
        return rogueCommands;
    }

    public Marks marks() {
        return marks;
    }

    public Optional<GroupSetup> setup() {
        return setup;
    }

    public SimClients clients() {
        return clients;
    }

    public SimTransport transport() {
        return transport;
    }

    public SimServices services() {
        return services;
    }

    public GroupProgress progress() {
        return progress;
    }

    public RunLog log() {
        return log;
    }
}
