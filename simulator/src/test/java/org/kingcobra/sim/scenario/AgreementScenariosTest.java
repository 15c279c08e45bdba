package org.kingcobra.sim.scenario;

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
import org.kingcobra.sim.fault.Behaviour;
import org.kingcobra.sim.internal.group.TestCluster;
import org.kingcobra.sim.report.SimReport;

/** Attempts to make correct replicas decide differently, or to rewrite what was decided. */
class AgreementScenariosTest {
    private static final int SEEDS = 5;

    @Test
    @Attack("S9")
    void anEquivocatingLeaderIsConvictedAndDividesNobody() {
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster.of(seed, 4)
                    .behaviours(0, Behaviour.EQUIVOCATOR)
                    .survives()
                    .convicts(0);
        }
    }

    @Test
    @Attack("S9")
    void whoGotTheOtherProposalBeforeAPartitionExecutesWhatTheNextLeaderDecides() {
        TestCluster stage = TestCluster.of(1, 4).behaviours(0, Behaviour.SILENT);
        ByteString first = stage.rogues().envelope(0, 1, "to the first");
        ByteString second = stage.rogues().envelope(0, 1, "to the second");
        Slot slot = stage.slot(0, 1);
        stage.cutOff(1, 3_000, 900_000);
        stage.at(1_000, () -> {
            stage.say(0, 1, proposal(stage, slot, first));
            stage.say(0, 2, proposal(stage, slot, second));
            stage.say(0, 3, proposal(stage, slot, second));
        });
        stage.at(2_500, () -> {
            stage.say(0, 1, cast(stage, 0, SignedKind.WRITE, slot, first));
            for (int to = 2; to < 4; to++) {
                stage.say(0, to, cast(stage, 0, SignedKind.WRITE, slot, second));
            }
            stage.say(0, 1, cast(stage, 0, SignedKind.ACCEPT, slot, first));
        });
        stage.survives();
        assertEquals(0, stage.rogues().granted(1, "to the first"));
        assertEquals(1, stage.rogues().granted(2, "to the second"));
    }

    /** The test of the test: what more than f can do is seen, and convicts them. */
    @Test
    void moreThanFThatConspireDivideTheOthersAndThatIsSeen() {
        TestCluster stage = TestCluster.of(1, 4).behaviours(0, Behaviour.SILENT).behaviours(1, Behaviour.SILENT);
        Slot slot = stage.slot(0, 1);
        for (int victim = 2; victim < 4; victim++) {
            int to = victim;
            ByteString envelope = stage.rogues().envelope(0, 1, "to " + victim);
            stage.at(100, () -> stage.say(0, to, proposal(stage, slot, envelope)));
            for (int faulty = 0; faulty < 2; faulty++) {
                for (SignedKind kind : List.of(SignedKind.WRITE, SignedKind.ACCEPT)) {
                    int from = faulty;
                    stage.at(1_000, () -> stage.say(from, to, cast(stage, from, kind, slot, envelope)));
                }
            }
        }
        stage.runUntil(1_000_000);
        assertTrue(stage.violations().stream().anyMatch(violation -> violation.startsWith("I1")), stage.toString());
    }

    private static Message proposal(TestCluster stage, Slot slot, ByteString envelope) {
        Batch batch = Batch.of(List.of(envelope));
        return new Message.Propose(stage.signed(0, SignedKind.PROPOSE, slot, batch.digest()), batch);
    }

    private static Message cast(TestCluster stage, int from, SignedKind kind, Slot slot, ByteString envelope) {
        return new Message.VoteMessage(
                stage.signed(from, kind, slot, Batch.of(List.of(envelope)).digest()));
    }

    @Test
    @Attack("S9")
    void equivocationAroundEveryPartitionDividesNobody() {
        for (int victim = 0; victim < 4; victim++) {
            for (long at = 1_000; at < 12_000; at += 2_000) {
                TestCluster.of(victim, 4)
                        .behaviours(0, Behaviour.EQUIVOCATOR, Behaviour.FALSE_STOP_DATA)
                        .cutOff(victim, at, at + 700_000)
                        .survives()
                        .misbehaved(Behaviour.EQUIVOCATOR);
            }
        }
    }

    @Test
    @Tag("full")
    @Attack("S5")
    void certificatesOfOtherValuesInAStopDataChooseNothing() {
        long inStopDatas = 0;
        long inSyncs = 0;
        for (int seed = 0; seed < 2 * TestCluster.seeds(SEEDS); seed++) {
            TestCluster few = TestCluster.of(seed, 4)
                    .behaviours(2, Behaviour.FALSE_STOP_DATA, Behaviour.DOUBLE_VOTER)
                    .cutOff(0, 4_000, 600_000)
                    .survives();
            inStopDatas += few.behaviours()
                    .count(2, message -> message instanceof Message.StopData said && isFalse(few, said.data()));
            TestCluster many = TestCluster.of(seed + 100, 7)
                    .rough()
                    .behaviours(0, Behaviour.FALSE_STOP_DATA, Behaviour.SLOW_LEADER)
                    .behaviours(1, Behaviour.FALSE_SYNC, Behaviour.FALSE_STOP_DATA)
                    .cutOff(0, 5_000, 600_000)
                    .survives();
            inSyncs += many.behaviours()
                    .count(
                            1,
                            message -> message instanceof Message.Sync sync
                                    && sync.proofs().stream().anyMatch(data -> isFalse(many, data)));
        }
        assertTrue(inStopDatas > 0, "no STOPDATA held a certificate that proves nothing");
        assertTrue(inSyncs > 0, "no SYNC held a STOPDATA with one");
    }

    /** Whether a quorum has not signed what it shows as if one had. */
    private static boolean isFalse(TestCluster stage, SignedStopData data) {
        try {
            return StopDataBodyProto.parseFrom(data.body()).getUndecidedList().stream()
                    .flatMap(shown -> MessageCodec.decodeCertificate(shown).stream())
                    .anyMatch(shown -> !shown.isValid(stage.membership(), SignedKind.WRITE)
                            && !shown.isValid(stage.membership(), SignedKind.ACCEPT));
        } catch (InvalidProtocolBufferException e) {
            return false;
        }
    }

    @Test
    @Attack("S5")
    void aNewLeaderThatShowsEachPeerOtherStopDatasDividesNobody() {
        int withDifferentSyncs = 0;
        for (int seed = 0; seed < 10; seed++) {
            TreeSet<Digest> syncs = new TreeSet<>();
            TestCluster stage = TestCluster.of(seed, 4)
                    .behaviours(1, Behaviour.FALSE_SYNC, Behaviour.EQUIVOCATOR)
                    .cutOff(0, 5_000, 400_000)
                    .survives();
            stage.behaviours()
                    .count(
                            1,
                            message -> message instanceof Message.Sync sync
                                    && sync.slot().regency() == 1
                                    && syncs.add(sync.vote().digest()));
            withDifferentSyncs += syncs.size() > 1 ? 1 : 0;
        }
        assertTrue(withDifferentSyncs >= 3, "in " + withDifferentSyncs + " runs peers were shown different SYNCs");
    }

    @Test
    @Attack("S9")
    void whoVotesForTwoValuesIsConvicted() {
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster.of(seed, 4)
                    .behaviours(2, Behaviour.DOUBLE_VOTER)
                    .survives()
                    .convicts(2);
        }
    }

    @Test
    @Attack("S1")
    void trueVotesUnderFalseNamesConvictNobodyAndCountForNothing() {
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster stage = TestCluster.of(seed, 4)
                    .behaviours(1, Behaviour.IMPERSONATOR)
                    .survives()
                    .misbehaved(Behaviour.IMPERSONATOR);
            assertTrue(stage.accused().isEmpty(), "nobody has signed two values");
        }
    }

    @Test
    @Attack("S3")
    void aVoteWhoseSignatureIsInvalidForSomeDividesNobody() {
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster.of(seed, 4)
                    .behaviours(0, Behaviour.INVALID_SIGNATURES)
                    .survives()
                    .misbehaved(Behaviour.INVALID_SIGNATURES);
            TestCluster.of(seed, 4)
                    .rough()
                    .behaviours(3, Behaviour.INVALID_SIGNATURES)
                    .survives()
                    .misbehaved(Behaviour.INVALID_SIGNATURES);
        }
        SimReport withRealKeys = Simulation.run(Scenario.parse(
                "v2:4:1:counter:4.8.16.1048576.1024.200000.50000.500000:1.10.3.20000:2000000:within.ED25519:"
                        + "byz,0,0-ever,INVALID_SIGNATURES"));
        assertEquals(List.of(), withRealKeys.violations());
        assertTrue(withRealKeys.behaviours().containsKey(Behaviour.INVALID_SIGNATURES));
    }

    @Test
    @Attack("S9")
    void thirdsOfSevenAndTenThatConspireDivideNobody() {
        int convicted = 0;
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster stage = TestCluster.of(seed, 7)
                    .behaviours(0, Behaviour.EQUIVOCATOR, Behaviour.FALSE_SYNC)
                    .behaviours(1, Behaviour.EQUIVOCATOR, Behaviour.DOUBLE_VOTER, Behaviour.FALSE_STOP_DATA)
                    .survives();
            convicted += stage.accused().contains(0) ? 1 : 0;
        }
        assertTrue(
                convicted > TestCluster.seeds(SEEDS) / 2,
                "expected the faulty replica to be reported in most runs, got " + convicted);
        TestCluster.of(1, 10)
                .rough()
                .behaviours(0, Behaviour.EQUIVOCATOR)
                .behaviours(1, Behaviour.FALSE_SYNC, Behaviour.DOUBLE_VOTER)
                .behaviours(2, Behaviour.FORGER, Behaviour.FALSE_STOP_DATA)
                .survives()
                .misbehaved(Behaviour.EQUIVOCATOR, Behaviour.FALSE_SYNC, Behaviour.DOUBLE_VOTER);
    }
}
