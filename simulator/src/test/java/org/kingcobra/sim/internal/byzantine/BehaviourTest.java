package org.kingcobra.sim.internal.byzantine;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.kingcobra.sim.fault.Behaviour;
import org.kingcobra.sim.internal.group.TestCluster;

/** Every behaviour, in the first leader and in a follower, on reliable and on lossy links. */
class BehaviourTest {
    private static final int SEEDS = 2;

    @ParameterizedTest
    @EnumSource(Behaviour.class)
    void aGroupOfFourSurvivesALeaderThatBehavesLikeThis(Behaviour behaviour) {
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster.of(seed, 4).behaviours(0, behaviour).survives();
            TestCluster.of(seed, 4).rough().behaviours(0, behaviour).survives();
        }
    }

    @ParameterizedTest
    @EnumSource(Behaviour.class)
    void aGroupOfFourSurvivesAFollowerThatBehavesLikeThis(Behaviour behaviour) {
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster.of(seed, 4).rough().behaviours(2, behaviour).survives();
        }
    }
}
