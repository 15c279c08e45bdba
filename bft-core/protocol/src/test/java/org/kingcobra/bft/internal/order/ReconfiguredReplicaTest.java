package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Incarnation;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Refusal;
import org.kingcobra.bft.internal.message.Roster;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.Configuration.Member;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.membership.ConfigurationChain.ChainLink;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.testing.TestKeys;

/** Replica 1 in configuration 1, which begins at sequence 3, or just before it. */
class ReconfiguredReplicaTest {
    private static final long ID = Membership.idAfter(0, 1);
    private static final Identity NEW = TestKeys.named("newcomer");

    private static TestReplica reconfigured(boolean votes) {
        TestReplica node = new TestReplica(1, Incarnation.first(4), TestReplica.SETTINGS);
        ConfigurationChain chain = TestReplica.MEMBERSHIP.chain();
        node.replica.learn(chain.trusting(List.of(
                ChainLink.unsigned(chain.newest().with(4, new Member(NEW.id(), "", votes))))));
        node.decides(1, TestReplica.ONE);
        node.handle(new Event.Executed(
                1, Optional.of(new Roster(ID, 3, Collections.nCopies(5, Digest.ZERO), 3, List.of())), List.of()));
        node.executesUpTo(2, Digest.ZERO);
        return node;
    }

    private static boolean delivers(TestReplica node, long membership, int... signers) {
        Certificate decision =
                TestReplica.certificate(SignedKind.ACCEPT, new Slot(membership, 0, 3), Batch.EMPTY.digest(), signers);
        return TestReplica.count(node.receive(0, new Message.Decided(decision, Batch.EMPTY)), Effect.Deliver.class) > 0;
    }

    @Test
    void onlyTheQuorumOfItsOwnConfigurationDecidesASequence() {
        TestReplica node = reconfigured(true);
        assertFalse(delivers(node, 0, 0, 1, 2, 3), "a retired configuration");
        assertFalse(delivers(node, Membership.idAfter(ID, 2), 0, 1, 2, 3), "an unknown configuration");
        assertFalse(delivers(node, ID, 0, 2, 3), "the old quorum");
        assertTrue(delivers(node, ID, 0, 1, 2, 3));
    }

    @Test
    void aLearnerAsksForItsVoteOnlyWhenItHasCaughtUp() {
        TestReplica node = follower();
        learn(node, now -> now.with(4, new Member(NEW.id(), "", true)));
        learn(node, now -> now.with(1, new Member(TestReplica.KEYS.get(1).id(), "", false)));
        long id = Membership.idAfter(0, 2);
        node.decides(1, TestReplica.ONE);
        node.handle(new Event.Executed(
                1,
                Optional.of(new Roster(id, 2, Collections.nCopies(5, TestReplica.ONE.digest()), 2, List.of())),
                List.of()));
        node.handle(new Event.UpToDate());
        node.receive(0, new Message.Status(id, 0, true, 0, 100, 0));
        node.receive(2, new Message.Status(id, 0, true, 0, 1, 0));
        assertEquals(0, TestReplica.count(node.tickAt(node.now + 200), Effect.Rejoin.class));

        node.receive(3, new Message.Status(id, 0, true, 0, 1, 0));
        assertEquals(1, TestReplica.count(node.tickAt(node.now + 200), Effect.Rejoin.class));
    }

    /** The voters have dropped these envelopes because their key is throttled, or have never received them. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStandbyDropsEnvelopesThatTheVotersDoNotOrder(boolean isThrottled) {
        TestReplica node = new TestReplica(1, Incarnation.first(4), TestReplica.SETTINGS, new TestReplica.Trust() {
            @Override
            public Applicant admits(ByteString envelope, Digest digest) {
                return Applicant.of(NEW.id(), isThrottled);
            }
        });
        Member standby = new Member(TestReplica.KEYS.get(1).id(), "", /* votes= */ false, /* isStandby= */ true, "");
        learn(node, now -> now.with(4, new Member(TestKeys.named("voter").id(), "", true)));
        learn(node, now -> now.with(1, standby));
        node.decides(1, TestReplica.ONE);
        Roster next = new Roster(Membership.idAfter(0, 2), 2, Collections.nCopies(5, Digest.ZERO), 2, List.of());
        node.handle(new Event.Executed(1, Optional.of(next), List.of()));
        assertTrue(node.replica.isStandingBy());
        node.submit("first");
        node.submit("second");
        assertEquals(2, node.replica.pendingEnvelopes());

        node.waitUntil(node.now + node.replica.leaderTimeoutMicros());

        assertEquals(0, node.replica.pendingEnvelopes());
    }

    @Test
    void theVoteOfALearnerIsNotCountedUnverified() {
        TestReplica node = reconfigured(false);
        node.receive(
                4,
                new Message.VoteMessage(TestReplica.MEMBERSHIP.sign(
                        4, NEW, SignedKind.ACCEPT, new Slot(ID, 0, 3), Batch.EMPTY.digest())));
        assertEquals(Optional.of(Refusal.INVALID_SIGNATURE), node.replica.refusal());
    }

    /** The envelope of replica 3 is pending when its key is replaced. Agreed time is old afterwards. */
    @Test
    void aLeaderProposesTheReadingsWithoutTheEnvelopeOfARemovedReplica() {
        TestReplica node = new TestReplica(0, Incarnation.first(4), TestReplica.SETTINGS, new TestReplica.Trust() {
            @Override
            public Applicant admits(ByteString envelope, Digest digest) {
                return Applicant.of(TestReplica.KEYS
                        .get(Integer.parseInt(envelope.toStringUtf8()))
                        .id());
            }
        });
        node.replica.freshness().onSample(new TimeFreshness.Sample(1_000_000_000, node.now, 200_000));
        node.replica.submit(ByteString.copyFromUtf8("3"), node.now);
        node.replica.submit(ByteString.copyFromUtf8("2"), node.now);
        learn(node, now -> now.with(3, new Member(NEW.id(), "", true)));
        Roster next = new Roster(ID, 2, Collections.nCopies(4, Digest.ZERO), 2, List.of());
        Certificate decision = TestReplica.certificate(SignedKind.ACCEPT, 0, 1, TestReplica.ONE);
        node.replica.step(new Event.Received(1, new Message.Decided(decision, TestReplica.ONE)), node.now);

        List<Batch> proposed = node.handle(new Event.Executed(1, Optional.of(next), List.of())).stream()
                .filter(Effect.Broadcast.class::isInstance)
                .map(effect -> ((Effect.Broadcast) effect).message())
                .filter(Message.Propose.class::isInstance)
                .map(message -> ((Message.Propose) message).batch())
                .filter(batch -> !batch.isEmpty())
                .toList();

        assertEquals(List.of(TestReplica.batch("2")), proposed);
    }

    private static TestReplica follower() {
        return new TestReplica(1, Incarnation.first(4), TestReplica.SETTINGS);
    }

    private static void learn(TestReplica node, UnaryOperator<Configuration> change) {
        ConfigurationChain chain = node.replica.membership().chain();
        node.replica.learn(chain.trusting(List.of(ChainLink.unsigned(change.apply(chain.newest())))));
    }

    /** The leader is dead, so the quorum needs replica 3. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theSuspicionOfALeavingReplicaCountsUnlessItsLinkHasAnotherKey(boolean wasReplaced) {
        TestReplica node = follower();
        if (wasReplaced) {
            learn(node, now -> now.with(3, new Member(NEW.id(), "", true)));
        }
        learn(node, now -> now.without(3));
        node.receive(2, new Message.Suspect(0, 0));
        assertEquals(
                !wasReplaced,
                TestReplica.sent(node.receive(3, new Message.Suspect(0, 0))).contains("STOP 1.0"));
    }

    /** Replica 2 is the one faulty voter of configuration 1, and signs with a wrong key. */
    @Test
    void anEarlyVoteOfAReplacedKeyDoesNotCountForItsSuccessor() {
        TestReplica node = follower();
        Slot slot = new Slot(ID, 0, 3);
        Digest empty = Batch.EMPTY.digest();
        node.receive(3, new Message.VoteMessage(TestReplica.vote(3, SignedKind.WRITE, slot, empty)));
        learn(node, now -> now.with(3, new Member(NEW.id(), "", true)));
        node.decides(1, TestReplica.ONE);
        node.handle(new Event.Executed(
                1, Optional.of(new Roster(ID, 3, Collections.nCopies(4, Digest.ZERO), 3, List.of())), List.of()));
        node.executesUpTo(2, Digest.ZERO);
        node.receive(0, new Message.Propose(TestReplica.vote(0, SignedKind.PROPOSE, slot, empty), Batch.EMPTY));
        node.receive(0, new Message.VoteMessage(TestReplica.vote(0, SignedKind.WRITE, slot, empty)));
        Vote invalid = TestReplica.MEMBERSHIP.sign(2, NEW, SignedKind.WRITE, slot, empty);
        assertEquals(List.of(), TestReplica.sent(node.receive(2, new Message.VoteMessage(invalid))));
        Vote valid = TestReplica.MEMBERSHIP.sign(3, NEW, SignedKind.WRITE, slot, empty);
        assertEquals(List.of("ACCEPT 0.3"), TestReplica.sent(node.receive(3, new Message.VoteMessage(valid))));
    }
}
