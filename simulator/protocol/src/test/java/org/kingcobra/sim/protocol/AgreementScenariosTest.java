package org.kingcobra.sim.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Message.SignedStopData;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.wire.StopDataBodyProto;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.testing.ShareOfTries;

/** Attempts to make correct replicas decide differently, or to rewrite what was decided. */
class AgreementScenariosTest {
    private static final int SEEDS = 5;

    @Test
    @Attack("S9")
    @Tag("scaled")
    void anEquivocatingLeaderIsConvictedAndDividesNobody() {
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster.of(seed, 4)
                    .behaviors(0, Behavior.EQUIVOCATOR)
                    .survives()
                    .convicts(0);
        }
    }

    @Test
    @Attack("S9")
    void aReplicaThatGotTheOtherProposalBeforeAPartitionExecutesTheNextLeadersDecision() {
        TestCluster cluster = TestCluster.of(1, 4).behaviors(0, Behavior.SILENT);
        ByteString first = cluster.rogues().envelope(0, 1, "to the first");
        ByteString second = cluster.rogues().envelope(0, 1, "to the second");
        Slot slot = cluster.slot(0, 1);
        cluster.cutOff(1, 3_000, 900_000);
        cluster.at(1_000, () -> {
            cluster.say(0, 1, proposal(cluster, slot, first));
            cluster.say(0, 2, proposal(cluster, slot, second));
            cluster.say(0, 3, proposal(cluster, slot, second));
        });
        cluster.at(2_500, () -> {
            cluster.say(0, 1, cast(cluster, 0, SignedKind.WRITE, slot, first));
            for (int to = 2; to < 4; to++) {
                cluster.say(0, to, cast(cluster, 0, SignedKind.WRITE, slot, second));
            }
            cluster.say(0, 1, cast(cluster, 0, SignedKind.ACCEPT, slot, first));
        });
        cluster.survives();
        assertEquals(0, cluster.rogues().granted(1, "to the first"));
        assertEquals(1, cluster.rogues().granted(2, "to the second"));
    }

    /**
     * A test of the checks: they see the fork that more than f replicas can cause, and those replicas are convicted.
     */
    @Test
    void moreThanFThatConspireDivideTheOthersAndThatIsSeen() {
        TestCluster cluster = TestCluster.of(1, 4).behaviors(0, Behavior.SILENT).behaviors(1, Behavior.SILENT);
        Slot slot = cluster.slot(0, 1);
        for (int victim = 2; victim < 4; victim++) {
            int to = victim;
            ByteString envelope = cluster.rogues().envelope(0, 1, "to " + victim);
            cluster.at(100, () -> cluster.say(0, to, proposal(cluster, slot, envelope)));
            for (int faulty = 0; faulty < 2; faulty++) {
                for (SignedKind kind : List.of(SignedKind.WRITE, SignedKind.ACCEPT)) {
                    int from = faulty;
                    cluster.at(1_000, () -> cluster.say(from, to, cast(cluster, from, kind, slot, envelope)));
                }
            }
        }
        cluster.runUntil(1_000_000);
        assertTrue(
                cluster.violations().stream().anyMatch(violation -> violation.startsWith("agreement ")),
                cluster.toString());
    }

    private static Message proposal(TestCluster cluster, Slot slot, ByteString envelope) {
        Batch batch = Batch.of(List.of(envelope));
        return new Message.Propose(cluster.signed(0, SignedKind.PROPOSE, slot, batch.digest()), batch);
    }

    private static Message cast(TestCluster cluster, int from, SignedKind kind, Slot slot, ByteString envelope) {
        return new Message.VoteMessage(
                cluster.signed(from, kind, slot, Batch.of(List.of(envelope)).digest()));
    }

    @Test
    @Attack("S9")
    @Tag("scaled")
    void equivocationAroundEveryPartitionDividesNobody() {
        for (int victim = 0; victim < ShareOfTries.of(4); victim++) {
            for (long at = 1_000; at < 12_000; at += 12_000 / ShareOfTries.of(6)) {
                TestCluster.of(victim, 4)
                        .behaviors(0, Behavior.EQUIVOCATOR, Behavior.FALSE_STOP_DATA)
                        .cutOff(victim, at, at + 700_000)
                        .survives()
                        .misbehaved(Behavior.EQUIVOCATOR);
            }
        }
    }

    @Test
    @Attack("S5")
    @Tag("scaled")
    @Tag("nightly")
    void certificatesOfOtherValuesInAStopDataChooseNothing() {
        long inStopDatas = 0;
        long inSyncs = 0;
        for (int seed = 0; seed < 2 * TestCluster.seeds(SEEDS); seed++) {
            TestCluster few = TestCluster.of(seed, 4)
                    .behaviors(2, Behavior.FALSE_STOP_DATA, Behavior.DOUBLE_VOTER)
                    .cutOff(0, 4_000, 600_000)
                    .survives();
            inStopDatas += few.behaviors()
                    .count(2, message -> message instanceof Message.StopData said && isFalse(few, said.data()));
            TestCluster many = TestCluster.of(seed + 100, 7)
                    .rough()
                    .behaviors(0, Behavior.FALSE_STOP_DATA, Behavior.SLOW_LEADER)
                    .behaviors(1, Behavior.FALSE_SYNC, Behavior.FALSE_STOP_DATA)
                    .cutOff(0, 5_000, 600_000)
                    .survives();
            inSyncs += many.behaviors()
                    .count(
                            1,
                            message -> message instanceof Message.Sync sync
                                    && sync.proofs().stream().anyMatch(data -> isFalse(many, data)));
        }
        assertTrue(inStopDatas > 0, "no STOPDATA held a certificate that proves nothing");
        assertTrue(inSyncs > 0, "no SYNC held a STOPDATA with one");
    }

    /** Whether the message shows a certificate that no quorum has signed. */
    private static boolean isFalse(TestCluster cluster, SignedStopData data) {
        try {
            return StopDataBodyProto.parseFrom(data.body()).getUndecidedList().stream()
                    .flatMap(shown -> MessageCodec.decodeCertificate(shown).stream())
                    .anyMatch(shown -> !shown.isValid(cluster.membership(), SignedKind.WRITE)
                            && !shown.isValid(cluster.membership(), SignedKind.ACCEPT));
        } catch (InvalidProtocolBufferException e) {
            return false;
        }
    }

    @Test
    @Attack("S5")
    @Tag("scaled")
    void aNewLeaderThatShowsEachPeerOtherStopDatasDividesNobody() {
        int withDifferentSyncs = 0;
        for (int seed = 0;
                seed < TestCluster.seeds(10) || (withDifferentSyncs < ShareOfTries.of(3) && seed < 10);
                seed++) {
            TreeSet<Digest> syncs = new TreeSet<>();
            TestCluster cluster = TestCluster.of(seed, 4)
                    .behaviors(1, Behavior.FALSE_SYNC, Behavior.EQUIVOCATOR)
                    .cutOff(0, 5_000, 400_000)
                    .survives();
            cluster.behaviors()
                    .count(
                            1,
                            message -> message instanceof Message.Sync sync
                                    && sync.slot().regency() == 1
                                    && syncs.add(sync.vote().digest()));
            withDifferentSyncs += syncs.size() > 1 ? 1 : 0;
        }
        assertTrue(
                withDifferentSyncs >= ShareOfTries.of(3),
                "in " + withDifferentSyncs + " runs peers were shown different SYNCs");
    }

    @Test
    @Attack("S9")
    @Tag("scaled")
    void aReplicaThatVotesForTwoValuesIsConvicted() {
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster.of(seed, 4)
                    .behaviors(2, Behavior.DOUBLE_VOTER)
                    .survives()
                    .convicts(2);
        }
    }

    @Test
    @Attack("S1")
    @Tag("scaled")
    void trueVotesUnderFalseNamesConvictNobodyAndCountForNothing() {
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster cluster = TestCluster.of(seed, 4)
                    .behaviors(1, Behavior.IMPERSONATOR)
                    .survives()
                    .misbehaved(Behavior.IMPERSONATOR);
            assertTrue(cluster.accused().isEmpty(), "nobody has signed two values");
        }
    }

    @Test
    @Attack("S3")
    @Tag("full")
    @Tag("scaled")
    void aVoteWhoseSignatureIsInvalidForSomeDividesNobody() {
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster.of(seed, 4)
                    .behaviors(0, Behavior.INVALID_SIGNATURES)
                    .survives()
                    .misbehaved(Behavior.INVALID_SIGNATURES);
            TestCluster.of(seed, 4)
                    .rough()
                    .behaviors(3, Behavior.INVALID_SIGNATURES)
                    .survives()
                    .misbehaved(Behavior.INVALID_SIGNATURES);
        }
        SimReport withRealKeys = Simulation.run(Scenario.parse(
                "v2:4:1:counter:4.8.16.1048576.1024.200000.50000.500000:1.10.3.20000:2000000:within.ED25519:"
                        + "byz,0,0-ever,INVALID_SIGNATURES"));
        assertEquals(List.of(), withRealKeys.violations());
        assertTrue(withRealKeys.behaviors().containsKey(Behavior.INVALID_SIGNATURES));
    }

    @Test
    @Attack("S9")
    @Tag("scaled")
    @Tag("nightly")
    void thirdsOfSevenAndTenThatConspireDivideNobody() {
        int convicted = 0;
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster cluster = TestCluster.of(seed, 7)
                    .behaviors(0, Behavior.EQUIVOCATOR, Behavior.FALSE_SYNC)
                    .behaviors(1, Behavior.EQUIVOCATOR, Behavior.DOUBLE_VOTER, Behavior.FALSE_STOP_DATA)
                    .survives();
            convicted += cluster.accused().contains(0) ? 1 : 0;
        }
        assertTrue(
                convicted > TestCluster.seeds(SEEDS) / 2,
                "expected the faulty replica to be reported in most runs, got " + convicted);
        TestCluster.of(1, 10)
                .rough()
                .behaviors(0, Behavior.EQUIVOCATOR)
                .behaviors(1, Behavior.FALSE_SYNC, Behavior.DOUBLE_VOTER)
                .behaviors(2, Behavior.FORGER, Behavior.FALSE_STOP_DATA)
                .survives()
                .misbehaved(Behavior.EQUIVOCATOR, Behavior.FALSE_SYNC, Behavior.DOUBLE_VOTER);
    }
}
