package org.kingcobra.sim.fault;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableList;
import java.util.List;
import java.util.stream.Stream;
import org.kingcobra.sim.fault.FaultKind.DiskFaultKind;

/**
 * One fault of a run. Replicas are numbered from 0. The nodes are the replicas, and after them the clients. Times are
 * microseconds of virtual time. The text form is the kind's code and its fields with commas between, as in
 * {@code crash,2,1500}.
 *
 * <p>Each constructor throws an {@link IllegalArgumentException} for a node or a time that is out of range.
 */
public sealed interface Fault {

    /** The time during which the fault lasts. A crash or a restart has a span of length 0. */
    TimeSpan during();

    /** The same fault at another time. */
    Fault during(TimeSpan other);

    default FaultKind kind() {
        return FaultKind.of(this);
    }

    /** The nodes that the fault names. A fault of all links, or of a client, names none. */
    default List<Integer> nodes() {
        return List.of();
    }

    /**
     * A replica stops, and may lose its unsynced data.
     *
     * @param atMicros the earliest time of the crash
     * @param when the step at which it crashes, so that only some peers get that step's message
     */
    record Crash(int replicaId, long atMicros, CrashPoint when) implements OfReplica {
        /** A crash at exactly this time, in microseconds of virtual time. */
        public Crash(int replicaId, long atMicros) {
            this(replicaId, atMicros, CrashPoint.AT_ONCE);
        }

        public Crash {
            checkNode(replicaId);
            checkMoment(atMicros);
        }

        @Override
        public TimeSpan during() {
            return new TimeSpan(atMicros, atMicros);
        }

        @Override
        public Fault during(TimeSpan other) {
            return new Crash(replicaId, other.fromMicros(), when);
        }

        @Override
        public String toString() {
            return when == CrashPoint.AT_ONCE
                    ? FaultText.of(this, replicaId, atMicros)
                    : FaultText.of(this, replicaId, atMicros, when);
        }
    }

    /** A crashed replica starts again, with this outcome for its disk. A running replica is not affected. */
    record Restart(int replicaId, long atMicros, DiskOutcome found) implements OfReplica {
        public Restart {
            checkNode(replicaId);
            checkMoment(atMicros);
        }

        @Override
        public TimeSpan during() {
            return new TimeSpan(atMicros, atMicros);
        }

        @Override
        public Fault during(TimeSpan other) {
            return new Restart(replicaId, other.fromMicros(), found);
        }

        @Override
        public String toString() {
            return FaultText.of(this, replicaId, atMicros, found);
        }
    }

    /** A replica's process is paused. Its clock keeps running, and its messages wait. */
    record Pause(int replicaId, TimeSpan during) implements OfReplica {
        public Pause {
            checkNode(replicaId);
        }

        @Override
        public Fault during(TimeSpan other) {
            return new Pause(replicaId, other);
        }

        @Override
        public String toString() {
            return FaultText.of(this, replicaId, during);
        }
    }

    /**
     * A replica's clock jumps forward and then drifts. A jump of at least {@link #WRONG_DATE_MICROS} is a wrong date: it
     * moves only the wall clock, and is undone when the fault ends.
     *
     * @param ratePpm the drift in parts per million; a negative one makes the clock slow
     */
    record Skew(int replicaId, TimeSpan during, int ratePpm, long jumpMicros) implements OfReplica {
        /** The largest drift, which is half of the true speed. */
        public static final int RATE_MAX_PPM = 500_000;

        /** 365 days, which is far more than a replica accepts. */
        public static final long WRONG_DATE_MICROS = 365 * 86_400_000_000L;

        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException if the node or the jump is out of range, or the drift exceeds
         *     {@link #RATE_MAX_PPM}
         */
        public Skew {
            checkNode(replicaId);
            checkArgument(
                    Math.abs((long) ratePpm) <= RATE_MAX_PPM,
                    "expected a rate within %s ppm, got %s",
                    RATE_MAX_PPM,
                    ratePpm);
            checkMoment(jumpMicros);
        }

        @Override
        public Fault during(TimeSpan other) {
            return new Skew(replicaId, other, ratePpm, jumpMicros);
        }

        @Override
        public String toString() {
            return FaultText.of(this, replicaId, during, ratePpm, jumpMicros);
        }
    }

    /**
     * Two nodes reach each other only if a group holds both. A node in no group reaches all nodes. Groups may overlap,
     * as in a bridge or a ring.
     */
    record Partition(TimeSpan during, List<List<Integer>> groups) implements Fault {
        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException if there is no group, a group is empty, or a node is out of range
         */
        public Partition {
            checkArgument(!groups.isEmpty(), "expected at least one group of nodes");
            groups = groups.stream().map(Fault::checkedNodes).collect(ImmutableList.toImmutableList());
        }

        @Override
        public Fault during(TimeSpan other) {
            return new Partition(other, groups);
        }

        @Override
        public List<Integer> nodes() {
            return groups.stream().flatMap(List::stream).distinct().toList();
        }

        /** Whether the partition separates these two nodes. */
        public boolean cuts(int from, int to) {
            boolean concerned = false;
            boolean other = false;
            for (List<Integer> group : groups) {
                if (group.contains(from) && group.contains(to)) {
                    return false;
                }
                concerned |= group.contains(from);
                other |= group.contains(to);
            }
            return concerned && other;
        }

        @Override
        public String toString() {
            return FaultText.of(this, during, FaultText.ofGroups(groups));
        }
    }

    /** The senders' messages do not reach the receivers. The other direction works. */
    record OneWay(TimeSpan during, List<Integer> senders, List<Integer> receivers) implements Fault {
        public OneWay {
            senders = checkedNodes(senders);
            receivers = checkedNodes(receivers);
        }

        @Override
        public Fault during(TimeSpan other) {
            return new OneWay(other, senders, receivers);
        }

        @Override
        public List<Integer> nodes() {
            return Stream.concat(senders.stream(), receivers.stream()).toList();
        }

        @Override
        public String toString() {
            return FaultText.of(this, during, FaultText.ofNodes(senders), FaultText.ofNodes(receivers));
        }
    }

    /** All links delay, lose, duplicate and corrupt messages. */
    record Links(TimeSpan during, LinkPolicy policy) implements Fault {

        @Override
        public Fault during(TimeSpan other) {
            return new Links(other, policy);
        }

        @Override
        public String toString() {
            return FaultText.of(
                    this,
                    during,
                    policy.delayLeastMicros(),
                    policy.delayMeanMicros(),
                    policy.lossPpm(),
                    policy.duplicationPpm(),
                    policy.corruptionPpm());
        }
    }

    /** The messages from one node to another are held back, and are delivered together at the end. */
    record Clog(TimeSpan during, int from, int to) implements Fault {
        public Clog {
            checkNode(from);
            checkNode(to);
        }

        @Override
        public Fault during(TimeSpan other) {
            return new Clog(other, from, to);
        }

        @Override
        public List<Integer> nodes() {
            return List.of(from, to);
        }

        @Override
        public String toString() {
            return FaultText.of(this, during, from, to);
        }
    }

    /** The disk of a running replica is full, failing or slow. */
    record DiskFault(int replicaId, TimeSpan during, DiskFaultKind what) implements OfReplica {
        public DiskFault {
            checkNode(replicaId);
        }

        @Override
        public Fault during(TimeSpan other) {
            return new DiskFault(replicaId, other, what);
        }

        @Override
        public String toString() {
            return FaultText.of(this, replicaId, during, what);
        }
    }

    /** A replica misbehaves. It counts against f for the whole run, because its signatures stay valid. */
    record Byzantine(int replicaId, TimeSpan during, Behavior behavior) implements OfReplica {
        public Byzantine {
            checkNode(replicaId);
        }

        @Override
        public Fault during(TimeSpan other) {
            return new Byzantine(replicaId, other, behavior);
        }

        @Override
        public String toString() {
            return FaultText.of(this, replicaId, during, behavior);
        }
    }

    /** A replica runs twice with one key, and each twin reaches some of the peers (Twins, OPODIS 2021). */
    record Twins(int replicaId, TimeSpan during) implements OfReplica {
        public Twins {
            checkNode(replicaId);
        }

        @Override
        public Fault during(TimeSpan other) {
            return new Twins(replicaId, other);
        }

        @Override
        public String toString() {
            return FaultText.of(this, replicaId, during);
        }
    }

    /**
     * A client that misbehaves.
     *
     * @param client numbered from 0
     */
    record ClientFault(int client, TimeSpan during, ClientFaultKind what) implements Fault {
        public ClientFault {
            checkNode(client);
        }

        @Override
        public Fault during(TimeSpan other) {
            return new ClientFault(client, other, what);
        }

        @Override
        public String toString() {
            return FaultText.of(this, client, during, what);
        }
    }

    /** A fault of one replica. */
    sealed interface OfReplica extends Fault {
        int replicaId();

        @Override
        default List<Integer> nodes() {
            return List.of(replicaId());
        }
    }

    private static void checkNode(int node) {
        checkArgument(
                node >= 0 && node < FaultPlan.NODES_MAX, "expected a node below %s, got %s", FaultPlan.NODES_MAX, node);
    }

    private static void checkMoment(long micros) {
        checkArgument(
                micros >= 0 && micros <= TimeSpan.EVER_MICROS,
                "expected at least 0 us and at most %s, got %s",
                TimeSpan.EVER_MICROS,
                micros);
    }

    private static List<Integer> checkedNodes(List<Integer> nodes) {
        checkArgument(!nodes.isEmpty(), "expected at least one node");
        nodes.forEach(Fault::checkNode);
        return ImmutableList.copyOf(nodes);
    }
}
