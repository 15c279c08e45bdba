package org.kingcobra.sim.fault;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableList;
import java.util.List;
import org.kingcobra.sim.fault.FaultKind.DiskFaultKind;

/**
 * One fault of a run. Replicas are numbered from 0. The nodes are the replicas, and after them the clients. Times are
 * microseconds of virtual time. The text form is the kind's code and its fields with commas between, as in
 * {@code crash,2,1500}.
 *
 * <p>Each constructor throws an {@link IllegalArgumentException} for a node or a time that is out of range.
 */
public sealed interface Fault {
    /** Calls the one method of {@code cases} that fits this value, and returns its result. */
    <R> R match(Cases<R> cases);

    /** The time during which the fault lasts. A crash or a restart has a span of length 0. */
    TimeSpan during();

    /** The same fault at another time. */
    Fault during(TimeSpan other);

    default FaultKind kind() {
        return FaultKind.of(this);
    }

    /** The text form, such as {@code crash,2,1500}. */
    default String text() {
        return FaultText.of(this);
    }

    /**
     * A replica stops, and may lose its unsynced data.
     *
     * @param atMicros the earliest time of the crash
     * @param when the step at which it crashes, so that only some peers get that step's message
     */
    record Crash(int replicaId, long atMicros, CrashPoint when) implements Fault {
        /** A crash at exactly this time, in microseconds of virtual time. */
        public Crash(int replicaId, long atMicros) {
            this(replicaId, atMicros, CrashPoint.AT_ONCE);
        }

        public Crash {
            checkNode(replicaId);
            checkMoment(atMicros);
        }

        @Override
        public <R> R match(Cases<R> cases) {
            return cases.crash(this);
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
            return text();
        }
    }

    /** A crashed replica starts again, with this outcome for its disk. A running replica is not affected. */
    record Restart(int replicaId, long atMicros, DiskOutcome found) implements Fault {
        public Restart {
            checkNode(replicaId);
            checkMoment(atMicros);
        }

        @Override
        public <R> R match(Cases<R> cases) {
            return cases.restart(this);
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
            return text();
        }
    }

    /** A replica's process is paused. Its clock keeps running, and its messages wait. */
    record Pause(int replicaId, TimeSpan during) implements Fault {
        public Pause {
            checkNode(replicaId);
        }

        @Override
        public <R> R match(Cases<R> cases) {
            return cases.pause(this);
        }

        @Override
        public Fault during(TimeSpan other) {
            return new Pause(replicaId, other);
        }

        @Override
        public String toString() {
            return text();
        }
    }

    /**
     * A replica's clock jumps forward and then drifts. A jump of at least {@link #WRONG_DATE_MICROS} is a wrong date: it
     * moves only the wall clock, and is undone when the fault ends.
     *
     * @param ratePpm the drift in parts per million; a negative one makes the clock slow
     */
    record Skew(int replicaId, TimeSpan during, int ratePpm, long jumpMicros) implements Fault {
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
        public <R> R match(Cases<R> cases) {
            return cases.skew(this);
        }

        @Override
        public Fault during(TimeSpan other) {
            return new Skew(replicaId, other, ratePpm, jumpMicros);
        }

        @Override
        public String toString() {
            return text();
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
        public <R> R match(Cases<R> cases) {
            return cases.partition(this);
        }

        @Override
        public Fault during(TimeSpan other) {
            return new Partition(other, groups);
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
            return text();
        }
    }

    /** The senders' messages do not reach the receivers. The other direction works. */
    record OneWay(TimeSpan during, List<Integer> senders, List<Integer> receivers) implements Fault {
        public OneWay {
            senders = checkedNodes(senders);
            receivers = checkedNodes(receivers);
        }

        @Override
        public <R> R match(Cases<R> cases) {
            return cases.oneWay(this);
        }

        @Override
        public Fault during(TimeSpan other) {
            return new OneWay(other, senders, receivers);
        }

        @Override
        public String toString() {
            return text();
        }
    }

    /** All links delay, lose, duplicate and corrupt messages. */
    record Links(TimeSpan during, LinkPolicy policy) implements Fault {
        @Override
        public <R> R match(Cases<R> cases) {
            return cases.links(this);
        }

        @Override
        public Fault during(TimeSpan other) {
            return new Links(other, policy);
        }

        @Override
        public String toString() {
            return text();
        }
    }

    /** The messages from one node to another are held back, and are delivered together at the end. */
    record Clog(TimeSpan during, int from, int to) implements Fault {
        public Clog {
            checkNode(from);
            checkNode(to);
        }

        @Override
        public <R> R match(Cases<R> cases) {
            return cases.clog(this);
        }

        @Override
        public Fault during(TimeSpan other) {
            return new Clog(other, from, to);
        }

        @Override
        public String toString() {
            return text();
        }
    }

    /** The disk of a running replica is full, failing or slow. */
    record DiskFault(int replicaId, TimeSpan during, DiskFaultKind what) implements Fault {
        public DiskFault {
            checkNode(replicaId);
        }

        @Override
        public <R> R match(Cases<R> cases) {
            return cases.disk(this);
        }

        @Override
        public Fault during(TimeSpan other) {
            return new DiskFault(replicaId, other, what);
        }

        @Override
        public String toString() {
            return text();
        }
    }

    /** A replica misbehaves. It counts against f for the whole run, because its signatures stay valid. */
    record Byzantine(int replicaId, TimeSpan during, Behavior behavior) implements Fault {
        public Byzantine {
            checkNode(replicaId);
        }

        @Override
        public <R> R match(Cases<R> cases) {
            return cases.byzantine(this);
        }

        @Override
        public Fault during(TimeSpan other) {
            return new Byzantine(replicaId, other, behavior);
        }

        @Override
        public String toString() {
            return text();
        }
    }

    /** A replica runs twice with one key, and each twin reaches some of the peers (Twins, OPODIS 2021). */
    record Twins(int replicaId, TimeSpan during) implements Fault {
        public Twins {
            checkNode(replicaId);
        }

        @Override
        public <R> R match(Cases<R> cases) {
            return cases.twins(this);
        }

        @Override
        public Fault during(TimeSpan other) {
            return new Twins(replicaId, other);
        }

        @Override
        public String toString() {
            return text();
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
        public <R> R match(Cases<R> cases) {
            return cases.client(this);
        }

        @Override
        public Fault during(TimeSpan other) {
            return new ClientFault(client, other, what);
        }

        @Override
        public String toString() {
            return text();
        }
    }

    /** A function with one method for each kind of fault. */
    interface Cases<R> {
        R crash(Crash fault);

        R restart(Restart fault);

        R pause(Pause fault);

        R skew(Skew fault);

        R partition(Partition fault);

        R oneWay(OneWay fault);

        R links(Links fault);

        R clog(Clog fault);

        R disk(DiskFault fault);

        R byzantine(Byzantine fault);

        R twins(Twins fault);

        R client(ClientFault fault);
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
