package org.kingcobra.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.ImmutableSortedMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.ReplicaGroup.ReplicaStatus;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.court.Matter;
import org.kingcobra.court.Verdict;
import org.kingcobra.demo.Scorecard.Finding;
import org.kingcobra.mac.Supply;

/** Breaks each invariant once, by hand, and sees it named. */
class CloudInvariantsTest {
    private static final Population CAST = Population.story(1, Optional.empty());
    private static final Digest OTHER = Digest.of(new byte[1]);
    private static final String HONEST = CAST.with(MemberBehavior.HONEST).get(0);

    private final List<ReplicaStatus> replicas =
            new ArrayList<>(List.of(status(0, 9, Digest.ZERO, Digest.ZERO), status(1, 9, Digest.ZERO, Digest.ZERO)));
    private final List<String> audit = new ArrayList<>();
    private final List<String> unverified = new ArrayList<>();
    private final List<Finding> findings = new ArrayList<>();
    private Supply supply = new Supply(100, 30, 20, 10, 0);
    private long victimGain;
    private long rivalLoss = 5;

    CloudInvariantsTest() {
        findings.add(new Finding("replica-2", Scorecard.FALSE_REPLIES, 1));
        for (String member : CAST.members()) {
            CAST.conduct(member)
                    .offense()
                    .ifPresent(offense -> findings.add(new Finding(member, offense, findings.size())));
        }
    }

    @Test
    void aSoundCloudBreaksNothing() {
        assertBroken();
    }

    @Test
    void anotherStateRootIsNoticed() {
        replicas.add(status(2, 9, Digest.ZERO, OTHER));
        assertBroken("equal-state-roots");
    }

    @Test
    void anotherChainHeadIsNoticed() {
        replicas.add(status(2, 9, OTHER, Digest.ZERO));
        assertBroken("equal-chain-heads");
    }

    @Test
    void aReplicaThatIsBehindIsNoticed() {
        replicas.add(status(2, 8, Digest.ZERO, Digest.ZERO));
        assertBroken("equal-state-roots", "equal-chain-heads");
    }

    @Test
    void aLostCoinIsNoticed() {
        supply = new Supply(100, 30, 20, 0, 0);
        assertBroken("coin-conservation");
    }

    @Test
    void booksThatDoNotMatchTheCoinsAreNoticed() {
        audit.add("a balance differs from the coins");
        assertBroken("coin-conservation");
    }

    @Test
    void evidenceThatDoesNotVerifyIsNoticed() {
        unverified.add("replica-2");
        assertBroken("evidence-verifies-offline");
    }

    @Test
    void aPaidProofIsNoticed() {
        victimGain = 1;
        assertBroken("double-spends-pay-nobody");
    }

    @Test
    void aRivalThatLosesNothingIsNoticed() {
        rivalLoss = 0;
        assertBroken("rivals-lose-money");
    }

    @Test
    void aConvictionOfAnHonestMemberIsAFalseProofOrAFalseAlarm() {
        findings.add(new Finding(HONEST, Matter.DENIAL, 3));
        assertBroken("no-honest-node-convicted");
        assertEquals(List.of(0, 1), List.of(score().falseProofs(), score().falseAlarms()));

        findings.add(new Finding("replica-0", Scorecard.FALSE_REPLIES, 1));
        findings.add(new Finding(HONEST, Verdict.SENSOR_EQUIVOCATION, 1));
        assertEquals(List.of(2, 1), List.of(score().falseProofs(), score().falseAlarms()));
    }

    @Test
    void aConvictionOfAnotherOffenseCatchesNobody() {
        findings.replaceAll(found -> found.offense().equals(Matter.POOR_GOODS)
                ? new Finding(found.accused(), Matter.DENIAL, found.round())
                : found);
        assertBroken("no-honest-node-convicted", "every-offender-caught");
    }

    @Test
    void atScaleOnlyAProvableOffenseMustBeCaught() {
        findings.removeIf(found -> found.offense().equals(Matter.POOR_GOODS));
        assertEquals(List.of(), broken(/* isStory= */ false));
        findings.removeIf(found -> found.offense().equals(Verdict.DOUBLE_SPEND));
        assertEquals(List.of("every-provable-offense-convicted"), broken(/* isStory= */ false));
    }

    @Test
    void aRowStatesPrecisionRecallAndDelay() {
        Scorecard.Row row = new Scorecard.Row("x", false, List.of(9, 4, 30), List.of("a", "b"), List.of("c"));
        assertEquals(
                List.of(5, 3, OptionalDouble.of(0.75), OptionalDouble.of(0.6), OptionalInt.of(9), OptionalInt.of(30)),
                List.of(
                        row.offenders(),
                        row.caught(),
                        row.precision(),
                        row.recall(),
                        row.medianDelayRounds(),
                        row.longestDelayRounds()));
        assertEquals(1.0 / 1_024, score().falseAlarmBound());
    }

    private Scorecard score() {
        return Scorecard.of(CAST, Optional.of("replica-2"), findings, 1_024);
    }

    private void assertBroken(String... names) {
        assertEquals(List.of(names), broken(/* isStory= */ true));
    }

    private List<String> broken(boolean isStory) {
        CloudView view = new CloudView(
                replicas,
                supply,
                audit,
                unverified,
                ImmutableSortedMap.of("seller-0", victimGain),
                ImmutableSortedMap.of("buyer-0", rivalLoss));
        return CloudInvariants.check(view, score(), isStory).stream()
                .filter(InvariantCheck::isBroken)
                .map(InvariantCheck::name)
                .toList();
    }

    private static ReplicaStatus status(int replica, long sequence, Digest head, Digest root) {
        return new ReplicaStatus(
                replica, sequence, head, ImmutableSortedMap.of("ledger", root), /* running= */ true, /* ready= */ true);
    }
}
