package org.kingcobra.sim.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.random.RandomStream;

/** Up to f replicas with several behaviors that begin and end at any time, while links are cut and restored. */
class ByzantineReplicaTest {
    private static final int SEEDS = 30;
    private static final long SOON_MICROS = 3_000_000;
    private static final int[] SIZES = {4, 4, 5, 6, 7, 10};

    @Test
    @Tag("scaled")
    @Tag("nightly")
    void anyBehaviorsOfAnyFReplicasAreSurvived() {
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            survives(seed);
        }
    }

    @Test
    void aRunWithFaultyReplicasIsAFunctionOfItsSeed() {
        assertEquals(run(3).traceHash(), run(3).traceHash());
    }

    private static void survives(int seed) {
        try {
            run(seed).holds();
        } catch (AssertionError e) {
            throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
        }
    }

    private static TestCluster run(int seed) {
        RandomStream random = RandomStream.named(seed, "liars");
        int replicas = SIZES[random.below(SIZES.length)];
        TestCluster cluster = new TestCluster(seed, TestCluster.Size.of(replicas), settings(random));
        if (random.below(2) == 0) {
            cluster.rough();
        }
        int first = random.below(replicas);
        for (int faulty = 0; faulty < new GroupSize(replicas).f(); faulty++) {
            int replicaId = (first + faulty) % replicas;
            for (int misbehavior = random.below(4); misbehavior >= 0; misbehavior--) {
                long from = random.below(3) == 0 ? random.exponential(SOON_MICROS / 10) : 0;
                long to = random.below(3) == 0 ? from + random.exponential(SOON_MICROS) : TestCluster.FOREVER_MICROS;
                cluster.misbehavesBetween(replicaId, random.pick(Behavior.class), from, to);
            }
        }
        cut(cluster, replicas, random);
        return cluster.run().settle();
    }

    private static OrderSettings settings(RandomStream random) {
        int window = 1 + random.below(8);
        int interval = window + random.below(8);
        int batch = 1 + random.below(16);
        return OrderSettings.DEFAULT
                .withWindow(window, interval)
                .withDeferralBytesMax(0)
                .withBatchesUpTo(batch, 1 << 20)
                .withPendingEnvelopesMax(1_024)
                .withTimersMicros(200_000, 50_000, 500_000);
    }

    private static void cut(TestCluster cluster, int replicas, RandomStream random) {
        long at = 0;
        for (int cuts = random.below(4); cuts > 0; cuts--) {
            long from = at + random.exponential(50_000);
            long to = from + random.exponential(400_000);
            int side = random.below(1 << replicas);
            boolean isOneWay = random.below(3) == 0;
            cluster.reach(
                    from,
                    to,
                    (sender, receiver) -> sender >= replicas
                            || receiver >= replicas
                            || (side >> sender & 1) == (side >> receiver & 1)
                            || (isOneWay && (side >> sender & 1) == 1));
            at = to;
        }
    }
}
