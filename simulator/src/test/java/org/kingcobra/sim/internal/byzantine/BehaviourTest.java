package org.kingcobra.sim.internal.byzantine;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.kingcobra.sim.fault.Behaviour;
import org.kingcobra.sim.internal.group.TestCluster;
import org.kingcobra.testing.ShareOfTries;

/** Every behaviour, in the first leader and in a follower, on reliable and on lossy links. */
@Tag("scaled")
class BehaviourTest {
    private static final int SEEDS = 2;

    static List<Behaviour> behaviours() {
        return ShareOfTries.of(List.of(Behaviour.values()));
    }

    @ParameterizedTest
    @MethodSource("behaviours")
    void aGroupOfFourSurvivesALeaderThatBehavesLikeThis(Behaviour behaviour) {
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster.of(seed, 4).behaviours(0, behaviour).survives();
            TestCluster.of(seed, 4).rough().behaviours(0, behaviour).survives();
        }
    }

    @ParameterizedTest
    @MethodSource("behaviours")
    void aGroupOfFourSurvivesAFollowerThatBehavesLikeThis(Behaviour behaviour) {
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster.of(seed, 4).rough().behaviours(2, behaviour).survives();
        }
    }
}
