package org.kingcobra.sim.protocol;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.testing.ShareOfTries;

/** Every behavior, in the first leader and in a follower, on reliable and on lossy links. */
@Tag("scaled")
class BehaviorTest {
    private static final int SEEDS = 2;

    static List<Behavior> behaviors() {
        return ShareOfTries.of(List.of(Behavior.values()));
    }

    @ParameterizedTest
    @MethodSource("behaviors")
    void aGroupOfFourSurvivesALeaderThatBehavesLikeThis(Behavior behavior) {
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster.of(seed, 4).behaviors(0, behavior).survives();
            TestCluster.of(seed, 4).rough().behaviors(0, behavior).survives();
        }
    }

    @ParameterizedTest
    @MethodSource("behaviors")
    @Tag("full")
    void aGroupOfFourSurvivesAFollowerThatBehavesLikeThis(Behavior behavior) {
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster.of(seed, 4).rough().behaviors(2, behavior).survives();
        }
    }
}
