package org.kingcobra.sim.internal.byzantine;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.kingcobra.sim.fault.Behaviour;
import org.kingcobra.sim.internal.group.TestCluster;

/** Every behaviour of the catalogue, in the first leader's seat and in another, on calm and on rough links. */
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
