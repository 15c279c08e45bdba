package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.AUTHORITY;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.GENESIS;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.KEYS;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.WINDOW;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.expect;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.Roster;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.node.client.ReplyCollector;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.util.wire.Attestation;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.Configuration.Member;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.membership.ConfigurationChain.ChainLink;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.model.SignatureCheck;
import org.kingcobra.bft.verify.OfflineVerifier;

class ConfigurationsTest {
    private static final Identity NEW = KEYS.get(4);
    private static final ByteString REJOIN =
            CoreCommands.rejoin(Digest.of(new byte[1]).bytes());
    private static final ConfigurationChain ROOT = ConfigurationChain.of(GENESIS);

    private final GovernedExecutor group = new GovernedExecutor();

    @Test
    void aChangeBeginsOneWindowAfterTheLastEndorsementOfAQuorum() throws MalformedStateException {
        expect(CoreStatus.NOT_THE_AUTHORITY, group.order(KEYS.get(0), AuthorityCommands.move(1, "b:1")));
        group.order(AUTHORITY, AuthorityCommands.remove(3, true)).orThrow();
        expect(CoreStatus.RECONFIGURATION_UNDER_WAY, group.order(AUTHORITY, AuthorityCommands.move(2, "c:1")));
        Configuration next = group.executor.state().toEndorse(KEYS.get(0).id()).orElseThrow();
        group.endorse(KEYS.get(0), next).orThrow();
        group.endorse(KEYS.get(1), next).orThrow();
        for (int repeatedOrNew : List.of(1, 4)) {
            expect(CoreStatus.RECONFIGURATION_REFUSED, group.endorse(KEYS.get(repeatedOrNew), next));
        }
        expect(
                CoreStatus.RECONFIGURATION_REFUSED,
                group.endorse(KEYS.get(2), ROOT.newest().without(1)));
        group.transferState();
        group.endorse(KEYS.get(2), next).orThrow();
        group.idle(WINDOW - 2);
        group.transferState();
        assertEquals(ROOT.newest(), group.executor.state().configuration());
        group.idle(1);
        assertEquals(next, group.executor.state().configuration());
        expect(CoreStatus.NOT_A_REPLICA, group.order(KEYS.get(3), REJOIN));
    }

    private static AuthorityCommands.Command successor(int replicaId, int voter) {
        return AuthorityCommands.addSuccessor(
                replicaId, voter, KEYS.get(replicaId).id(), "");
    }

    private List<Integer> voters() {
        return group.executor.state().configuration().voters();
    }

    @Test
    void aVoterKeepsItsVoteUntilItsSuccessorHasJoined() throws MalformedStateException {
        group.change(successor(4, 0));
        group.change(AuthorityCommands.move(4, "a:1"));
        group.transferState();
        assertEquals(List.of(0, 1, 2, 3), voters());

        group.rejoin(4).orThrow();
        group.endorseAll();

        assertEquals(List.of(1, 2, 3, 4), voters());
        expect(CoreStatus.NOT_A_REPLICA, group.rejoin(0));
    }

    @Test
    void aSuccessorThatNeverArrivesIsSupersededOrRemoved() {
        group.change(successor(4, 0));
        group.change(successor(5, 0));
        expect(CoreStatus.NOT_A_REPLICA, group.rejoin(4));
        group.change(AuthorityCommands.remove(5, false));
        assertEquals(
                ROOT.newest().members(), group.executor.state().configuration().members());
    }

    @Test
    void twoSuccessorsTakeTheirVotesInTurn() {
        group.change(successor(4, 0));
        group.change(successor(5, 1));
        group.rejoin(5).orThrow();
        expect(CoreStatus.RECONFIGURATION_UNDER_WAY, group.rejoin(4));
        group.endorseAll();
        group.rejoin(4).orThrow();
        group.endorseAll();
        assertEquals(List.of(2, 3, 4, 5), voters());
    }

    @Test
    void theSuccessorOfARemovedVoterDoesNotOustTheNextHolderOfItsId() {
        group.change(successor(4, 0));
        group.change(AuthorityCommands.remove(0, true));
        group.change(AuthorityCommands.add(0, KEYS.get(5).id(), ""));
        for (int key : List.of(5, 4)) {
            group.rejoin(key).orThrow();
            group.endorseAll();
        }
        assertEquals(List.of(0, 1, 2, 3, 4), voters());
    }

    @Test
    void anEndorsementCoversThePredecessor() {
        Member learner = new Member(NEW.id(), "", false);
        assertNotEquals(
                ROOT.statement(ROOT.newest().with(4, learner)),
                ROOT.statement(ROOT.newest().with(4, learner.succeeding(Optional.of(0)))));
    }

    @Test
    void aLearnerVotesOnlyAfterItHasJoinedAndItsIdCanBeReused() {
        group.change(AuthorityCommands.add(9, NEW.id(), ""));
        assertEquals(List.of(0, 1, 2, 3), group.executor.state().configuration().voters());
        group.order(NEW, CoreCommands.clockReading(1)).orThrow();
        group.order(KEYS.get(0), CoreCommands.clockReading(1)).orThrow();
        assertEquals(0, group.executor.state().agreedTimeMicros(), "the clock of a learner does not count");
        group.order(NEW, REJOIN).orThrow();
        group.endorseAll();
        assertEquals(
                List.of(0, 1, 2, 3, 9), group.executor.state().configuration().voters());
        group.change(AuthorityCommands.remove(9, false));
        refuses(AuthorityCommands.add(9, NEW.id(), ""), "has used key");
        group.change(AuthorityCommands.add(9, KEYS.get(5).id(), ""));
        assertEquals(
                Roster.NOT_JOINED.bytes(),
                group.executor.state().membership().nonces().get(9));
    }

    @Test
    void changesThatDoNotFitAreRefusedWithTheirReason() {
        refuses(AuthorityCommands.add(0, NEW.id(), ""), "is taken");
        refuses(AuthorityCommands.add(100, NEW.id(), ""), "from 0 to 99");
        refuses(AuthorityCommands.add(4, AUTHORITY.id(), ""), "has used key");
        refuses(AuthorityCommands.move(4, "a:1"), "no replica 4");
        refuses(AuthorityCommands.move(0, "a\n"), "visible ASCII");
        refuses(AuthorityCommands.remove(0, false), "0 faults instead of 1");
        group.change(successor(4, 0));
        refuses(successor(5, 4), "no vote to hand over");
    }

    private void refuses(AuthorityCommands.Command command, String reason) {
        Reply reply = group.order(AUTHORITY, command);
        expect(CoreStatus.RECONFIGURATION_REFUSED, reply);
        assertTrue(reply.explanation().contains(reason), reply::text);
    }

    @Test
    void theClockReadingOfAReplacedKeyNoLongerCounts() {
        group.order(KEYS.get(0), CoreCommands.clockReading(9_000));
        group.order(KEYS.get(1), CoreCommands.clockReading(10));
        group.rotate(0, 4);
        group.order(KEYS.get(2), CoreCommands.clockReading(8_000));
        assertEquals(10, group.executor.state().agreedTimeMicros());
        group.order(NEW, CoreCommands.clockReading(20));
        assertEquals(20, group.executor.state().agreedTimeMicros());
    }

    @Test
    void aLinkNeedsAQuorumOfTheConfigurationBeforeIt() {
        Configuration next = ROOT.newest().with(0, new Member(NEW.id(), "", true));
        ChainLink proven = link(next, 1, 2, 3);
        assertEquals(1, verified(proven));
        assertEquals(0, verified(link(next, 1, 2)));
        assertEquals(0, verified(link(next, 1, 2, 4)));
        assertEquals(0, verified(new ChainLink(ROOT.newest().without(0), proven.signatures())));
        assertEquals(2, verified(proven, link(next.without(1), 1, 2, 3)));
        assertEquals(1, verified(proven, link(next.without(1), 0, 2, 3)), "key 0 was replaced");
        ByteString gap =
                ROOT.trusting(List.of(proven, link(next.without(1), 1, 2, 3))).linksAfter(1);
        assertSame(ROOT, ROOT.extendedBy(gap, Ed25519.fastest()));
        assertSame(ROOT, ROOT.extendedBy(gap.substring(1), Ed25519.fastest()));
    }

    @Test
    void aLongChainTravelsInPages() {
        List<ChainLink> links = new ArrayList<>();
        SortedMap<Integer, ByteString> signatures = link(ROOT.newest(), 0, 1, 2).signatures();
        for (int number = 1; number <= 1_000; number++) {
            links.add(new ChainLink(new Configuration(number, ROOT.newest().members(), Optional.empty()), signatures));
        }
        ConfigurationChain whole = ROOT.trusting(links);
        SignatureCheck any = (signer, digest, signature) -> true;
        ConfigurationChain part = ROOT.extendedBy(whole.linksAfter(0), any);
        assertNotEquals(whole.newest(), part.newest());
        assertEquals(
                whole.newest(),
                part.extendedBy(whole.linksAfter(part.newest().number()), any).newest());
    }

    private static ChainLink link(Configuration next, int... signers) {
        ChainLink link = ChainLink.unsigned(next);
        for (int replicaId : signers) {
            link = link.endorsedBy(replicaId, KEYS.get(replicaId).sign(ROOT.statement(next)));
        }
        return link;
    }

    private static long verified(ChainLink... links) {
        return ROOT.extendedBy(ROOT.trusting(List.of(links)).linksAfter(0), Ed25519.fastest())
                .newest()
                .number();
    }

    @Test
    void evidenceConvictsTheKeyThatSignedAndNeverItsSuccessor() {
        group.rotate(0, 5);
        group.change(AuthorityCommands.addSuccessor(0, 5, NEW.id(), ""));
        group.rejoin(4).orThrow();
        group.endorseAll();
        long now = group.executor.state().membership().id();
        OfflineVerifier offline = new OfflineVerifier(group.executor.state().configurations(), Ed25519.fastest());
        assertEquals(Optional.of(KEYS.get(0).id()), offline.convicted(equivocation(KEYS.get(0), 0)));
        assertEquals(Optional.of(NEW.id()), offline.convicted(equivocation(NEW, now)));
        assertEquals(Optional.empty(), offline.convicted(equivocation(KEYS.get(0), now)));
        assertEquals(Optional.empty(), new OfflineVerifier(GENESIS).convicted(equivocation(KEYS.get(0), now)));
        for (Identity key : List.of(KEYS.get(0), NEW)) {
            assertEquals(Optional.of(key.id()), offline.signer(reply(0, key).toByteString()));
        }
    }

    private static SignedReply reply(int replicaId, Identity key) {
        Attestation.Builder batch = Attestation.newBuilder()
                .setGroup(GENESIS.groupId().bytes())
                .setReplica(replicaId)
                .setSequence(1)
                .setChainHead(Digest.ZERO.bytes());
        return SignedReplies.alone(key, batch, REJOIN);
    }

    private static ByteString equivocation(Identity key, long membership) {
        Function<Digest, Vote> write = digest -> Membership.first(ROOT, Ed25519.fastest())
                .sign(0, key, SignedKind.WRITE, new Slot(membership, 0, 1), digest);
        return MessageCodec.encode(new Evidence.Equivocation(write.apply(Digest.ZERO), write.apply(Digest.of(REJOIN))));
    }

    @Test
    void aClientDropsTheAnswerOfAReplacedKeyAndIgnoresLearners() {
        ReplyCollector replies = new ReplyCollector(
                () -> group.executor.state().configuration(),
                reply -> SignedReplies.verify(
                        reply, GENESIS.groupId(), group.executor.state().configuration(), Ed25519.fastest()),
                replicaId -> false);
        IntPredicate answers = replicaId -> replies.add(replicaId, reply(replicaId, KEYS.get(replicaId)));
        assertFalse(answers.test(0));
        assertFalse(replies.add(1, reply(1, NEW)), "this has the first one verified");
        group.change(AuthorityCommands.add(5, KEYS.get(5).id(), ""));
        group.rotate(0, 4);
        assertFalse(answers.test(5));
        assertFalse(answers.test(1));
        assertTrue(answers.test(2));
    }
}
