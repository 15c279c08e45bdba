package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.order.TestReplica.ONE;
import static org.kingcobra.bft.internal.order.TestReplica.propose;
import static org.kingcobra.bft.internal.order.TestReplica.sent;
import static org.kingcobra.bft.internal.order.TestReplica.status;
import static org.kingcobra.bft.internal.order.TestReplica.voteMessage;

import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.model.Digest;

/** The messages that a replica retransmits, and their receivers. */
class RepeatsTest {
    @Test
    void openVotesAndTheProposalAreResentOnceAPeriod() {
        TestReplica node = TestReplica.of(1);
        node.receive(0, propose(0, 1, ONE));
        node.receive(0, voteMessage(0, SignedKind.WRITE, 0, 1, ONE));
        node.receive(2, voteMessage(2, SignedKind.WRITE, 0, 1, ONE));
        node.receive(3, voteMessage(3, SignedKind.WRITE, 0, 1, ONE));
        List<String> all = List.of("PROPOSE 0.1 >3", "WRITE 0.1 >3", "ACCEPT 0.1 >3");
        assertEquals(List.of(), sent(node.receive(3, status(0, true, 0, 0, 0))), "they are under way");
        node.now = 51;
        List<Effect> repeated = node.receive(3, status(0, true, 0, 0, 0));
        assertEquals(all, sent(repeated));
        assertTrue(
                ((Effect.Send) repeated.get(0)).message() instanceof Message.VoteMessage,
                "of the leader's batch only the vote");
        node.now = 100;
        assertEquals(List.of(), sent(node.receive(3, status(0, true, 0, 0, 0))), "too early");
        node.now = 101;
        assertEquals(all, sent(node.receive(3, status(0, true, 0, 0, 0))));
        assertEquals(
                List.of(), sent(node.receive(2, new Message.Status(1, 0, true, 0, 0, 0))), "of another membership");
        node.now = 200;
        assertEquals(List.of(), sent(node.receive(3, status(0, true, 0, 1, 0))), "has executed it");
    }

    @Test
    void aLeaderResendsLateProposalsUpToALimit() {
        TestReplica node = TestReplica.of(0);
        for (String text : List.of("a", "b")) {
            node.submit(text.repeat(90));
        }
        assertEquals(0, proposals(node.receive(3, status(0, true, 0, 0, 0))), "they are under way");
        node.now = 101;
        assertEquals(2, proposals(node.receive(3, status(0, true, 0, 0, 0))));
        node.now = 120;
        assertEquals(1, proposals(node.receive(1, status(0, true, 0, 1, 0))), "to each on its own");
        node.receive(
                2, new Message.FetchBatch(1, TestReplica.batch("a".repeat(90)).digest()));
        node.receive(
                2, new Message.FetchBatch(1, TestReplica.batch("a".repeat(90)).digest()));
        node.receive(
                2, new Message.FetchBatch(1, TestReplica.batch("a".repeat(90)).digest()));
        assertEquals(0, proposals(node.receive(2, status(0, true, 0, 0, 0))), "it was given as much as is due");
    }

    /** The missing messages are in the peer's queue. Repeats would only lengthen it. */
    @Test
    void nothingIsResentToAPeerThatMakesProgress() {
        TestReplica node = TestReplica.of(0);
        node.executesUpTo(2, Digest.ZERO);
        node.submit("open");
        node.now = 101;
        assertEquals(
                List.of("Decided >3"),
                sent(node.receive(3, status(0, true, 0, 1, 0))).subList(2, 3),
                "it is new here");
        node.now = 201;
        assertEquals(List.of(), sent(node.receive(3, status(0, true, 0, 2, 0))), "it goes on");
        node.now = 301;
        assertEquals(List.of("PROPOSE 0.3 >3", "WRITE 0.3 >3"), sent(node.receive(3, status(0, true, 0, 2, 0))));
    }

    @Test
    void aReconnectedPeerGetsAStatusAndAFullAnswer() {
        TestReplica node = TestReplica.of(0);
        node.submit("open");
        node.now = 101;
        node.receive(3, status(0, true, 0, 0, 0));
        assertEquals(List.of(), sent(node.receive(3, status(0, true, 0, 0, 0))), "too early");
        assertEquals(List.of("Status >3"), sent(node.handle(new Event.Linked(3))));
        assertEquals(List.of("PROPOSE 0.1 >3", "WRITE 0.1 >3"), sent(node.receive(3, status(0, true, 0, 0, 0))));
    }

    private static long proposals(List<Effect> effects) {
        return effects.stream()
                .filter(effect -> effect instanceof Effect.Send one && one.message() instanceof Message.Propose)
                .count();
    }

    @Test
    void reconnectingAgainAndAgainDoesNotLiftTheRateLimit() {
        TestReplica node = TestReplica.of(0);
        node.executesUpTo(1, Digest.ZERO);
        int decisions = 0;
        for (int link = 0; link < 10; link++) {
            node.handle(new Event.Linked(3));
            decisions += Collections.frequency(sent(node.receive(3, status(0, true, 0, 0, 0))), "Decided >3");
        }
        assertEquals(2, decisions);
    }

    @Test
    void aPeerThatMadeProgressBeforeItsLinkBrokeGetsTheRepeatsAtOnce() {
        TestReplica node = TestReplica.of(0);
        node.executesUpTo(2, Digest.ZERO);
        node.receive(3, status(0, true, 0, 0, 0));

        node.handle(new Event.Linked(3));

        assertEquals(List.of("Decided >3"), sent(node.receive(3, status(0, true, 0, 1, 0))));
    }
}
