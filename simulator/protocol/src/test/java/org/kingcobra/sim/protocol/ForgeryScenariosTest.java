package org.kingcobra.sim.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.wire.SignedEnvelope;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.fault.Behavior;

/** Operations that nobody asked for, operations that come again, and bytes that are none. */
class ForgeryScenariosTest {
    private static final int SEEDS = 4;
    private static final int HOST = 0;
    private static final long LATER_MICROS = 5_000_000;
    private static final long NEVER_REACHED = 1_000;

    @Test
    @Attack({"E1", "S1", "L2"})
    @Tag("scaled")
    void anOperationThatNoClientSignedIsExecutedByNobodyAndConvictsTheLeaderThatProposedIt() {
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster cluster = TestCluster.of(seed, 4)
                    .behaviors(0, Behavior.FORGER)
                    .survives()
                    .convicts(0);
            assertTrue(cluster.behaviors().evidence().stream()
                    .anyMatch(found -> found instanceof Evidence.ForgedEnvelope));
        }
    }

    @Test
    @Attack("S2")
    void anEnvelopeWithoutASignatureIsOrderedByNobody() throws InvalidProtocolBufferException {
        TestCluster cluster = TestCluster.of(1, 4);
        ByteString unsigned = SignedEnvelope.parseFrom(cluster.rogues().envelope(0, 1, "unsigned")).toBuilder()
                .clearSignature()
                .build()
                .toByteString();
        cluster.at(5_000, () -> cluster.rogues().request(unsigned));
        cluster.at(10_000, () -> cluster.rogues().request(cluster.rogues().envelope(0, 1, "signed")));
        cluster.survives();
        assertEquals(0, cluster.rogues().granted(1, "unsigned"));
        assertEquals(1, cluster.rogues().granted(1, "signed"), "the number is free");
        assertTrue(cluster.accused().isEmpty(), "no replica is to blame for what a stranger sends");
    }

    @Test
    @Attack("S3")
    void nobodySpeaksForAClientWithoutItsKey() throws InvalidProtocolBufferException {
        TestCluster cluster = TestCluster.of(2, 4);
        SignedEnvelope own = SignedEnvelope.parseFrom(cluster.rogues().envelope(2, 1, "stolen"));
        SignedEnvelope another = SignedEnvelope.parseFrom(cluster.rogues().envelope(1, 1, "stolen"));
        ByteString stolen =
                own.toBuilder().setSignature(another.getSignature()).build().toByteString();
        cluster.at(5_000, () -> cluster.rogues().request(stolen));
        cluster.at(10_000, () -> cluster.rogues().request(cluster.rogues().envelope(2, 1, "its own")));
        cluster.survives();
        assertEquals(0, cluster.rogues().granted(1, "stolen"));
        assertEquals(1, cluster.rogues().granted(1, "its own"), "the number is free");
    }

    @Test
    @Attack("S4")
    @Tag("full")
    @Tag("scaled")
    void anOrderedEnvelopeThatIsProposedAgainExecutesNoSecondTime() {
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster few =
                    TestCluster.of(seed, 4).behaviors(0, Behavior.REPLAYER).survives();
            assertTrue(few.behaviors().count(0, message -> isProposedAgain(few, message)) > 0, "nothing came again");
            TestCluster many = TestCluster.of(seed, 7)
                    .rough()
                    .behaviors(0, Behavior.REPLAYER)
                    .behaviors(1, Behavior.REPLAYER)
                    .survives();
            assertTrue(many.behaviors().count(0, message -> isProposedAgain(many, message)) > 0, "nothing came again");
        }
    }

    private static boolean isProposedAgain(TestCluster cluster, Message message) {
        return message instanceof Message.Propose propose
                && propose.batch().envelopes().stream()
                        .anyMatch(envelope -> cluster.behaviors()
                                .wasOrderedBefore(propose.vote().slot().sequence(), envelope));
    }

    @Test
    @Attack({"S4", "L11"})
    void aClientThatBeginsToCountAnewExecutesNothingASecondTime() {
        TestCluster cluster = TestCluster.of(3, 4);
        for (int incarnation = 0; incarnation < 5; incarnation++) {
            String words = incarnation == 0 ? "first incarnation" : "later incarnation " + incarnation;
            cluster.at(
                    20_000L * incarnation,
                    () -> cluster.rogues().request(cluster.rogues().envelope(3, 1, words)));
            cluster.at(
                    20_000L * incarnation + 10_000,
                    () -> cluster.rogues().request(cluster.rogues().envelope(3, 1, "first incarnation")));
        }
        cluster.survives();
        assertEquals(1, cluster.rogues().granted(0, "first incarnation"));
        for (int incarnation = 1; incarnation < 5; incarnation++) {
            assertEquals(0, cluster.rogues().granted(0, "later incarnation " + incarnation));
        }
    }

    @Test
    @Attack("L7")
    void impossibleOperationNumbersAreTakenByNobody() {
        TestCluster cluster = TestCluster.of(4, 4);
        long[] numbers = {0, -1, -2, Long.MIN_VALUE, Long.MAX_VALUE};
        for (long number : numbers) {
            cluster.at(5_000, () -> cluster.rogues().request(cluster.rogues().envelope(2, number, "number " + number)));
        }
        cluster.at(10_000, () -> cluster.rogues().request(cluster.rogues().envelope(2, 1, "number 1")));
        cluster.survives();
        for (long number : numbers) {
            assertEquals(0, cluster.rogues().granted(1, "number " + number));
        }
        assertEquals(1, cluster.rogues().granted(1, "number 1"));
    }

    @Test
    @Attack("L13")
    void junkForTheHostItselfIsRefusedByAllAlike() {
        TestCluster cluster = TestCluster.of(5, 4);
        List<ByteString> sent = new ArrayList<>();
        List<ByteString> ofReplicas = new ArrayList<>();
        for (int length = 0; length < 40; length++) {
            byte[] junk = new byte[length];
            Arrays.fill(junk, (byte) (length * 37));
            ByteString payload = ByteString.copyFrom(junk);
            int number = length + 1;
            for (ByteString envelope : List.of(
                    cluster.rogues().ofReplica(2, number, HOST, payload),
                    cluster.rogues().ofReplica(3, number, 9_999, payload))) {
                cluster.at(1_000L * number, () -> cluster.rogues().request(envelope));
                ofReplicas.add(envelope);
            }
            for (ByteString envelope : List.of(
                    cluster.rogues().ofClient(2, number, HOST, payload),
                    cluster.rogues().ofClient(3, number, 9_999, payload))) {
                cluster.at(1_000L * number, () -> cluster.rogues().request(envelope));
                sent.add(envelope);
            }
        }
        cluster.survives();
        assertTrue(sent.stream().allMatch(cluster.behaviors()::wasOrdered), "all are ordered, as any client may ask");
        assertTrue(
                ofReplicas.stream().noneMatch(cluster.behaviors()::wasOrdered),
                "a replica's key signs its own commands only");
    }

    @Test
    @Attack("L12")
    void aClientThatSpeaksLikeAReplicaIsNotHeard() {
        TestCluster cluster = TestCluster.of(6, 4);
        cluster.at(5_000, () -> {
            cluster.rogues().saysAsAReplica(0, new Message.Status(0, 7, true, 7, 7_000, 7_000));
            for (int replicaId = 0; replicaId < 4; replicaId++) {
                cluster.rogues().saysAsAReplica(1, stop(cluster, replicaId, 1));
            }
        });
        cluster.survives();
        assertEquals(0, cluster.regency(1), cluster.toString());
        TestCluster heard = TestCluster.of(6, 4);
        heard.at(5_000, () -> List.of(2, 3).forEach(replicaId -> heard.say(replicaId, stop(heard, replicaId, 1))));
        assertEquals(1, heard.runUntil(20_000).regency(1), "from replicas f+1 of the same are enough");
    }

    private static Message stop(TestCluster cluster, int replicaId, long regency) {
        return new Message.Stop(cluster.signed(replicaId, SignedKind.STOP, cluster.slot(regency, 0), Digest.ZERO));
    }

    @Test
    @Attack({"E2", "L1", "L4", "S11"})
    @Tag("scaled")
    @Tag("nightly")
    void bytesWithoutSenseFromALeaderOrAFollowerHaltNobody() {
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster leader = TestCluster.of(seed, 4).behaviors(0, Behavior.GARBAGE);
            servesAfterwards(leader);
            assertTrue(
                    leader.behaviors().count(0, ForgeryScenariosTest::isSenselessProposal) > 0, "no PROPOSE was odd");
            TestCluster follower = TestCluster.of(seed, 4).behaviors(3, Behavior.GARBAGE);
            servesAfterwards(follower);
            assertTrue(follower.behaviors().count(3, ForgeryScenariosTest::isSenselessStop) > 0, "no STOP was odd");
            TestCluster several = TestCluster.of(seed, 7)
                    .rough()
                    .behaviors(0, Behavior.GARBAGE)
                    .behaviors(6, Behavior.GARBAGE, Behavior.MUTATOR);
            servesAfterwards(several);
            several.misbehaved(Behavior.GARBAGE, Behavior.MUTATOR);
        }
    }

    private static void servesAfterwards(TestCluster cluster) {
        cluster.at(LATER_MICROS, () -> cluster.rogues().request(cluster.rogues().envelope(0, 1, "afterwards")));
        cluster.survives();
        assertEquals(1, cluster.rogues().granted("afterwards"), cluster::toString);
    }

    private static boolean isSenselessProposal(Message message) {
        return message instanceof Message.Propose propose
                && propose.vote().slot().sequence() >= NEVER_REACHED;
    }

    private static boolean isSenselessStop(Message message) {
        return message instanceof Message.Stop stop && stop.vote().slot().sequence() >= NEVER_REACHED;
    }

    @Test
    @Attack({"E2", "L1"})
    void aLeaderThatSignsAMalformedProposalLosesItsRegencyAndNothingElse() {
        TestCluster cluster = TestCluster.of(9, 4);
        leavesALeaderThatProposes(Batch.of(List.of(ByteString.copyFromUtf8("no envelope"))), cluster);
        assertEquals(Set.of(), cluster.accused(), "bytes that are no envelope name no client");
    }

    @Test
    @Attack("L24")
    void stopsForRegenciesFarAwayMoveNobody() {
        TestCluster cluster = TestCluster.of(7, 4);
        for (long regency : new long[] {1, 2, 1_000, Long.MAX_VALUE - 1, Long.MAX_VALUE}) {
            cluster.at(5_000, () -> cluster.say(3, stop(cluster, 3, regency)));
        }
        cluster.survives();
        assertEquals(15, cluster.behaviors().count(3, Message.Stop.class::isInstance), "five to each of three");
        assertEquals(0, cluster.regency(1), cluster.toString());
    }

    @Test
    @Attack("L2")
    void aBatchThatHoldsAnEnvelopeTwiceCostsItsLeaderTheRegency() {
        TestCluster cluster = TestCluster.of(8, 4);
        ByteString envelope = cluster.rogues().envelope(0, 1, "twice");
        leavesALeaderThatProposes(Batch.of(List.of(envelope, envelope)), cluster);
    }

    private static void leavesALeaderThatProposes(Batch batch, TestCluster cluster) {
        cluster.behaviors(0, Behavior.SILENT); // but for this
        cluster.at(
                1_000,
                () -> cluster.say(
                        0,
                        new Message.Propose(
                                cluster.signed(0, SignedKind.PROPOSE, cluster.slot(0, 1), batch.digest()), batch)));
        cluster.runUntil(20_000);
        assertEquals(1, cluster.regency(1), () -> "they need not wait for their timers: " + cluster);
        cluster.runOn().settle().holds();
    }

    @Test
    @Attack("S12")
    @Tag("scaled")
    void contentUnderAnotherDigestIsTakenByNobody() {
        long byFollowers = 0;
        for (int seed = 0; seed < TestCluster.seeds(SEEDS) || (byFollowers == 0 && seed < SEEDS); seed++) {
            TestCluster leader = TestCluster.of(seed, 4)
                    .behaviors(0, Behavior.TWIN_PROPOSALS)
                    .survives();
            assertTrue(leader.behaviors().count(0, ForgeryScenariosTest::isOfOtherContent) > 0, "no batch was another");
            TestCluster follower = TestCluster.of(seed, 4)
                    .rough()
                    .behaviors(2, Behavior.TWIN_PROPOSALS)
                    .survives();
            byFollowers += follower.behaviors(Behavior.TWIN_PROPOSALS);
        }
        assertTrue(byFollowers > 0, "nobody asked a follower for a batch");
    }

    private static boolean isOfOtherContent(Message message) {
        return message instanceof Message.Propose propose
                && !propose.batch().digest().equals(propose.vote().digest());
    }

    @Test
    @Attack("S10")
    @Tag("full")
    @Tag("scaled")
    void aClientBelievesNoFaultyReplicaHoweverManyAnswersItSends() {
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster cluster = TestCluster.of(seed, 7)
                    .behaviors(2, Behavior.FALSE_REPLIES)
                    .behaviors(5, Behavior.FALSE_REPLIES)
                    .survives();
            assertEquals(Set.of(2, 5), cluster.behaviors().blamed(), "clients have heard both");
        }
    }
}
