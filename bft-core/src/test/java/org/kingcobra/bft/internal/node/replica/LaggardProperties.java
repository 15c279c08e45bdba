package org.kingcobra.bft.internal.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Collectors;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.IntRange;
import org.kingcobra.bft.Durability;

/**
 * A replica was cut off from a busy group. Fetching the whole state takes several checkpoint intervals, but fetching
 * its changes does not.
 */
class LaggardProperties {
    private static final int LAGGARD = 3;
    private static final int CHECKPOINT_INTERVAL = InMemoryGroup.SETTINGS.checkpointInterval();
    private static final long PAUSE_MICROS = 130_000;

    @Property(tries = 4, shrinking = ShrinkingMode.OFF)
    void aLaggardCatchesUpUnderLoadAlthoughItsTransferSpansSeveralCheckpoints(
            @ForAll long seed, @ForAll @IntRange(min = 6_000, max = 12_000) int bytes) {
        InMemoryGroup group = new InMemoryGroup(4);
        group.ballast = new Random(seed)
                .ints(bytes, 'a', 'z' + 1)
                .mapToObj(letter -> Character.toString((char) letter))
                .collect(Collectors.joining());
        group.delayMicros = 20_000;
        for (int replicaId = 0; replicaId < 4; replicaId++) {
            group.replica(replicaId).start(Durability.MEMORY);
        }
        InMemoryGroup.Node laggard = group.replica(LAGGARD);
        laggard.isCutOff = true;
        load(group, 3 * CHECKPOINT_INTERVAL);
        laggard.isCutOff = false;
        long healed = group.replica(0).sequence();
        int rounds = 0;
        while (!isLevel(group)) {
            load(group, 1);
            rounds++;
            assertTrue(rounds < 120, () -> laggard.node() + " at " + laggard.sequence() + ", took " + laggard.restored);
        }
        load(group, 2 * CHECKPOINT_INTERVAL);
        assertTrue(isLevel(group), "and it stays so");
        long first = laggard.restored.get(0);
        assertTrue(
                laggard.node().executor().state().sequence() > first + 2L * CHECKPOINT_INTERVAL, "the first came late");
        assertTrue(first <= healed, "and is the one that there was when it began");
        assertEquals(List.copyOf(new TreeSet<>(laggard.restored)), laggard.restored);
        assertEquals(List.of(), List.copyOf(laggard.suspects));
    }

    /** A replica is silent while it installs a state, here for more than 20 leader timeouts. */
    @Property(tries = 2)
    @Tag("full")
    void aLaggardNeedsOneStateAlthoughItsInstallOutlastsCheckpointsAndLeaders(@ForAll boolean isDurable) {
        InMemoryGroup group = new InMemoryGroup(4);
        group.ballast = "b".repeat(100_000);
        group.segmentBytes = 1 << 16;
        for (int replicaId = 0; replicaId < 4; replicaId++) {
            group.replica(replicaId).start(isDurable ? Durability.DURABLE : Durability.MEMORY);
        }
        InMemoryGroup.Node laggard = group.replica(LAGGARD);
        laggard.isCutOff = true;
        load(group, 20 * CHECKPOINT_INTERVAL);
        laggard.isCutOff = false;
        laggard.isCutOffByInstall = true;
        for (int rounds = 0; laggard.restored.isEmpty(); rounds++) {
            assertTrue(rounds < 100, () -> laggard.node().toString());
            load(group, 1);
        }
        for (int i = 0; i < 5; i++) {
            load(group, CHECKPOINT_INTERVAL);
            group.pass(4 * InMemoryGroup.SETTINGS.leaderTimeoutMicros());
        }
        laggard.isCutOff = false;
        load(group, 2 * CHECKPOINT_INTERVAL);
        group.pass(InMemoryGroup.SETTINGS.leaderTimeoutMicros());
        assertEquals(
                group.replica(0).sequence(), laggard.sequence(), () -> laggard.node() + " took " + laggard.restored);
        assertEquals(1, laggard.restored.size());
    }

    private static boolean isLevel(InMemoryGroup group) {
        return group.replica(LAGGARD).sequence() + CHECKPOINT_INTERVAL
                > group.replica(0).sequence();
    }

    /** Requests follow each other, whether or not the earlier ones are ordered. */
    private static void load(InMemoryGroup group, int operations) {
        for (int i = 0; i < operations; i++) {
            group.ask(1);
            group.pass(PAUSE_MICROS);
        }
    }
}
