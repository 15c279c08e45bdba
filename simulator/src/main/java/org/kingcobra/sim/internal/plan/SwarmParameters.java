package org.kingcobra.sim.internal.plan;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableSortedSet;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.order.OrderSettings.Shortcuts;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.sim.fault.FaultKind;
import org.kingcobra.sim.fault.LinkPolicy;
import org.kingcobra.sim.random.RandomStream;

/**
 * The parameters from which the faults of one run are generated. They are generated anew for each run, so that each run
 * has much of a few kinds (Groce et al., "Swarm testing", ISSTA 2012).
 *
 * @param enabled the kinds of faults in this run
 * @param incidents the number of incidents, each of one or several faults
 * @param healAtMicros the time at which the faults end
 * @param links the policy of the links outside incidents
 */
public record SwarmParameters(
        int replicas,
        int clients,
        int operationsPerClient,
        SortedSet<FaultKind> enabled,
        int incidents,
        long healAtMicros,
        OrderSettings settings,
        LinkPolicy links) {
    /** Operations in a schedule, of all clients together. */
    public static final int OPERATIONS = 100;

    /** The smallest limit is below most envelopes, and the next holds a few of them. */
    private static final List<Integer> BATCH_BYTES_MAX = List.of(400, 3_000, 1 << 20, 1 << 20);

    /** The smallest limit is below the number of envelopes that a few clients have in flight. */
    private static final List<Integer> PENDING_MAX = List.of(4, 16, 256);

    private static final int INCIDENTS_LEAST = 5;
    private static final int INCIDENTS_RANGE = 12;

    public SwarmParameters {
        checkArgument(healAtMicros > 0, "expected time for faults, got %s us", healAtMicros);
        checkArgument(incidents >= 0, "expected at least 0 incidents, got %s", incidents);
        enabled = ImmutableSortedSet.copyOf(enabled);
    }

    /** Generates the parameters, with a leader timeout of at least this time. */
    public static SwarmParameters draw(RandomStream random, int replicas, long timeoutMicrosMin) {
        int clients = random.pick(List.of(1, 2, 4, 4, 5));
        OrderSettings settings = settings(random, timeoutMicrosMin);
        long healAtMicros = (4 + random.below(16)) * settings.leaderTimeoutMicros();
        return new SwarmParameters(
                replicas,
                clients,
                OPERATIONS / clients,
                enabled(random, clients),
                INCIDENTS_LEAST + random.below(INCIDENTS_RANGE),
                healAtMicros,
                settings,
                links(random));
    }

    private static SortedSet<FaultKind> enabled(RandomStream random, int clients) {
        TreeSet<FaultKind> enabled = new TreeSet<>();
        for (FaultKind kind : FaultKind.values()) {
            if (random.below(2) == 0) {
                enabled.add(kind);
            }
        }
        enabled.remove(FaultKind.TWINS); // It comes with BYZANTINE.
        enabled.remove(FaultKind.RESTART); // It comes with CRASH.
        if (clients == 1) {
            enabled.remove(FaultKind.CLIENT); // No honest client would be left.
        }
        if (enabled.isEmpty()) {
            enabled.add(FaultKind.CRASH);
        }
        return enabled;
    }

    private static OrderSettings settings(RandomStream random, long timeoutMicrosMin) {
        int window = random.pick(List.of(1, 2, 4, 8));
        int interval = window * random.pick(List.of(1, 2)) + random.below(3);
        long leaderTimeoutMicros =
                Math.max(timeoutMicrosMin, random.pick(List.of(250_000L, 500_000L, 1_000_000L, 2_000_000L)));
        return OrderSettings.DEFAULT
                .withWindow(window, interval)
                .withBatchesUpTo(random.pick(List.of(1, 2, 8, 64)), random.pick(BATCH_BYTES_MAX))
                .withPendingEnvelopesMax(random.pick(PENDING_MAX))
                .withTimersMicros(leaderTimeoutMicros, leaderTimeoutMicros / 2, 5 * leaderTimeoutMicros);
    }

    /** Each shortcut is on in most runs. The waits are both shorter and longer than the delays of links. */
    public static Shortcuts shortcuts(RandomStream random) {
        return new Shortcuts(
                random.pick(List.of(0L, 100L, 1_000L, 5_000L)),
                random.pick(List.of(0, 400, 16 << 10, 16 << 10)),
                random.below(2) == 0);
    }

    /**
     * Half of the runs defer checkpoints, by a few batches or as far as the size of the state allows. The others take one at
     * every multiple of K, so that a short run has many.
     */
    public static long deferralBytesMax(RandomStream random) {
        return random.pick(List.of(0L, 0L, 16L << 10, 64L << 10));
    }

    /** Mostly that of production. Some runs have one that slow links exceed, and some leave all to the leader timeout. */
    public long pingTimeoutMicros(RandomStream random) {
        long defaultMicros = settings.pingTimeoutMicros();
        return random.pick(List.of(
                settings.leaderTimeoutMicros(), defaultMicros / 4, defaultMicros, defaultMicros, defaultMicros));
    }

    /** Half of the runs have the shortest term, which is the leader timeout. */
    public long termMicros(RandomStream random) {
        return settings.leaderTimeoutMicros() * random.pick(List.of(1, 1, 2, 5));
    }

    private static LinkPolicy links(RandomStream random) {
        return new LinkPolicy(
                random.pick(List.of(0L, 100L, 500L)),
                random.pick(List.of(50L, 300L, 300L, 1_000L, 3_000L)),
                random.pick(List.of(0, 0, 1_000, 10_000, 50_000)),
                random.pick(List.of(0, 0, 10_000, 100_000)),
                random.pick(List.of(0, 0, 1_000, 10_000)));
    }

    public int f() {
        return new GroupSize(replicas).f();
    }

    public int nodes() {
        return replicas + clients;
    }
}
