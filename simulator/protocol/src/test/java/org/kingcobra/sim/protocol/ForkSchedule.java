package org.kingcobra.sim.protocol;

import static org.kingcobra.sim.check.InvariantId.BOUNDED_RESOURCES;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.internal.byzantine.Votes;
import org.kingcobra.sim.internal.check.EquivocationCheck;
import org.kingcobra.sim.internal.event.Observer;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Diverged;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.SimEvent.Failed;
import org.kingcobra.sim.internal.event.SimEvent.Started;
import org.kingcobra.sim.internal.group.ClientPace;
import org.kingcobra.sim.internal.group.SimGroup;
import org.kingcobra.sim.internal.group.SimReplica;
import org.kingcobra.sim.internal.kernel.SimDisk;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.internal.kernel.SimNetwork;
import org.kingcobra.sim.random.RandomStream;

/**
 * A run with f+1 to 2f faulty replicas, generated from a seed. Each faulty key runs two unchanged replicas, one on each
 * side of a partition (Twins, OPODIS 2021). Honest replicas change sides, crash and restart. At the end the partition
 * heals.
 */
final class ForkSchedule {
    private static final long STEP_MICROS = 500;
    private static final long PHASE_MICROS_MAX = 3_000_000;
    private static final List<DiskOutcome> WHOLE_DISKS =
            List.of(DiskOutcome.SYNCED_PREFIX, DiskOutcome.KILLED, DiskOutcome.TORN);

    /** One process. A faulty key has two. */
    private static final class Node {
        private final int replicaId;
        private final SimReplica replica;
        private final SimDisk disk;
        private final boolean isSecond;
        private int side;

        Node(int replicaId, SimReplica replica, SimDisk disk, boolean isSecond) {
            this.replicaId = replicaId;
            this.replica = replica;
            this.disk = disk;
            this.isSecond = isSecond;
        }
    }

    final SimGroup group;
    final SortedSet<Integer> faulty = new TreeSet<>();
    final List<Integer> honest;
    final List<Violation> violations = new ArrayList<>();
    /** The reasons for which honest replicas have stopped, without their numbers. */
    final SortedSet<String> stops = new TreeSet<>();

    boolean hasDiverged;
    boolean hasChangedMembership;

    private final RandomStream random;
    private final List<Node> nodes = new ArrayList<>();
    private final EquivocationCheck signed =
            new EquivocationCheck(replicaId -> !faulty.contains(replicaId), violations::add);

    /** The batches that honest replicas have executed, by sequence and replica. */
    private final Table<Long, Integer, Set<List<Digest>>> executed = HashBasedTable.create();

    private boolean isSplit;

    ForkSchedule(long seed, int replicas) {
        random = RandomStream.named(seed, "fork");
        NumberedOperations workload = new NumberedOperations(replicas, 4, 12 + random.below(20));
        group = new SimGroup(
                seed,
                new SimGroup.Shape(replicas, workload, ClientPace.of(0, TestCluster.SETTINGS), TestCluster.SETTINGS));
        int count = f() + 1 + random.below(f());
        while (faulty.size() < count) {
            faulty.add(random.below(replicas));
        }
        honest = IntStream.range(0, replicas)
                .filter(replicaId -> !faulty.contains(replicaId))
                .boxed()
                .toList();
        for (int replicaId = 0; replicaId < replicas; replicaId++) {
            add(new Node(
                    replicaId,
                    group.replica(replicaId),
                    group.replica(replicaId).disk(),
                    false));
            group.network().tap(replicaId, new ClientLinks(replicaId));
        }
        for (int replicaId : faulty) {
            group.faultBudget().setByzantine(replicaId);
            SimDisk disk = group.machines().newDisk("second disk " + replicaId);
            add(new Node(replicaId, group.replica(replicaId).twin(disk), disk, true));
        }
        group.log().observe(new Executions());
    }

    int f() {
        return (group.replicaCount() - 1) / 3;
    }

    private void add(Node node) {
        nodes.add(node);
        node.replica.speakThrough((to, message) -> send(node, to, message));
    }

    /** Before the split, second twins follow the group and sign nothing that others hear. */
    private void send(Node from, int to, SimMessage message) {
        if (message instanceof SimMessage.Ordering ordering) {
            signed.on(new SimEvent.Sent(group.nowMicros(), from.replicaId, to, message));
            if (!isSplit && from.isSecond && Votes.in(ordering.message()).isPresent()) {
                return;
            }
        }
        int side = from.side;
        group.after(200 + random.exponential(300), () -> deliver(from.replicaId, side, to, message));
    }

    private void deliver(int from, int side, int to, SimMessage message) {
        for (Node node : nodes) {
            if (node.replicaId == to && (!isSplit || node.side == side)) {
                node.replica.offer(() -> node.replica.receive(from, message));
            }
        }
    }

    /** Half of the clients are on each side. */
    private final class ClientLinks implements SimNetwork.Tap<SimMessage> {
        private final int replicaId;

        ClientLinks(int replicaId) {
            this.replicaId = replicaId;
        }

        @Override
        public void receive(int from, SimMessage message) {
            deliver(from, group.isReplica(from) ? nodes.get(from).side : from % 2, replicaId, message);
        }

        @Override
        public void send(int to, SimMessage message) {
            group.network().transmit(replicaId, to, message);
        }
    }

    private final class Executions implements Observer {
        @Override
        public void on(SimEvent event) {
            switch (event) {
                case Executed executedEvent -> onExecuted(executedEvent);
                case Started started -> onStarted(started);
                case Failed failed -> onFailed(failed);
                case Diverged diverged -> onDiverged(diverged);
                default -> {}
            }
        }

        private void onExecuted(Executed event) {
            if (!faulty.contains(event.replicaId())) {
                executed.row(event.sequence())
                        .computeIfAbsent(event.replicaId(), any -> new HashSet<>())
                        .add(event.envelopes().stream().map(Digest::of).toList());
            }
        }

        /** A loss of power takes back the last decisions, whose records no sync has waited for. */
        private void onStarted(Started event) {
            long last = event.incarnation().records().stream()
                    .mapToLong(entry -> entry instanceof LogRecord.Decided decided
                            ? decided.decision().sequence()
                            : 0)
                    .reduce(
                            event.incarnation()
                                    .stable()
                                    .map(Certificate::sequence)
                                    .orElse(0L),
                            Math::max);
            List.copyOf(executed.column(event.replicaId()).keySet()).stream()
                    .filter(sequence -> sequence > last)
                    .forEach(sequence -> executed.remove(sequence, event.replicaId()));
        }

        /** A fork breaks a replica's assumptions, so it may stop. */
        private void onFailed(Failed event) {
            if (!faulty.contains(event.replicaId())) {
                stops.add(event.error().replaceAll("[0-9a-f]{8,}|\\d+", "N"));
            }
        }

        private void onDiverged(Diverged event) {
            int replicaId = event.replicaId();
            if (!faulty.contains(replicaId)) {
                hasDiverged = true;
                group.after(0, () -> {
                    if (group.replica(replicaId).disk().files().stream()
                            .noneMatch(file -> file.startsWith("diverged-"))) {
                        violations.add(new Violation(
                                BOUNDED_RESOURCES,
                                event.atMicros(),
                                replicaId,
                                event.sequence(),
                                "it has diverged, and does not keep its votes"));
                    }
                });
            }
        }
    }

    /** @param losesDisks whether honest replicas may lose their folders during the fork, and with them the evidence */
    ForkSchedule play(boolean losesDisks) {
        group.start();
        nodes.stream()
                .filter(node -> node.isSecond)
                .forEach(node -> group.machines().guard(node.replicaId, node.replica, node.replica::start));
        if (random.below(8) == 0) {
            int amnesiac = random.pick(honest);
            group.machines().crash(amnesiac);
            group.machines().restart(amnesiac, DiskOutcome.LOST_DIRECTORY);
            runUntil(() -> group.replica(amnesiac).hasRejoined());
        }
        long common = random.below(3) == 0 ? 0 : random.below(24);
        runUntil(() -> group.progress().highestExecuted() >= common);
        isSplit = true;
        nodes.forEach(node -> node.side = node.isSecond ? 1 : 0);
        for (int rounds = random.below(4); rounds > 0; rounds--) {
            partition(losesDisks);
            pass(random.below(2) == 0 ? random.exponential(2_000) : random.exponential(100_000));
        }
        partition(losesDisks);
        runUntil(() -> firstFork() < Long.MAX_VALUE);
        pass(random.exponential(50_000));
        heal();
        hasChangedMembership = honest.stream()
                .flatMap(replicaId -> group.replica(replicaId).regency().stream())
                .anyMatch(regency -> regency.membership() > 0);
        return this;
    }

    /** Gives each side enough honest replicas for a quorum, and lets something else go wrong now and then. */
    private void partition(boolean losesDisks) {
        List<Integer> left = new ArrayList<>(honest);
        int needed = 2 * f() + 1 - faulty.size();
        for (int placed = 0; !left.isEmpty(); placed++) {
            nodes.get(left.remove(/* index */ random.below(left.size()))).side =
                    placed < 2 * needed ? placed % 2 : random.below(2);
        }
        if (random.below(3) == 0) {
            int replicaId = random.pick(honest);
            DiskOutcome found = losesDisks ? DiskOutcome.LOST_DIRECTORY : random.pick(WHOLE_DISKS);
            group.after(random.exponential(5_000), () -> {
                group.machines().crash(replicaId);
                group.after(random.exponential(20_000), () -> group.machines().restart(replicaId, found));
            });
        }
        if (random.below(8) == 0) {
            rejoinOnOneSide();
        }
    }

    /** A faulty key begins a membership that the other side does not have. */
    private void rejoinOnOneSide() {
        int replicaId = random.pick(List.copyOf(faulty));
        int side = random.below(2);
        long operation = group.replica(replicaId)
                .executor()
                .map(executor -> executor.state()
                        .firstFreeOperation(
                                group.identities().replica(replicaId).id()))
                .orElse(1L);
        ByteString nonce = Digest.hasher().add(random.nextLong()).digest().bytes();
        ByteString envelope = new EnvelopeSigner(
                        group.identities().groupId(), group.identities().replica(replicaId))
                .sign(
                        operation,
                        operation,
                        List.of(new RequestedOperation(CoreRequests.TAG, CoreCommands.rejoin(nonce))));
        IntStream.range(0, group.replicaCount())
                .forEach(to -> deliver(replicaId, side, to, new SimMessage.Request(envelope)));
    }

    /** The honest replicas meet one set of twins. Some then diverge, take the other branch's state, or stop. */
    private void heal() {
        int side = random.below(2);
        honest.forEach(replicaId -> nodes.get(replicaId).side = side);
        pass(random.exponential(300_000));
    }

    private void pass(long micros) {
        long until = group.nowMicros() + micros;
        group.after(micros, () -> {});
        group.settle(until);
    }

    private void runUntil(BooleanSupplier isReached) {
        long until = group.nowMicros() + PHASE_MICROS_MAX;
        for (long step = STEP_MICROS; !isReached.getAsBoolean() && group.nowMicros() < until; step += step / 16) {
            pass(step);
        }
    }

    /** The first sequence at which honest replicas have executed different batches; {@link Long#MAX_VALUE} if there is none. */
    long firstFork() {
        return executed.rowKeySet().stream()
                .filter(sequence -> executed.row(sequence).values().stream()
                                .flatMap(Set::stream)
                                .distinct()
                                .count()
                        > 1)
                .reduce(Long.MAX_VALUE, Math::min);
    }

    /** The disks of a replica: two if it is faulty. */
    List<SimDisk> disks(int replicaId) {
        return nodes.stream()
                .filter(node -> node.replicaId == replicaId)
                .map(node -> node.disk)
                .toList();
    }
}
