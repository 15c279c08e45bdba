package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageBodyId;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.StopDataBody;

/** The rules for a starved replica. The window is 2, and the leader timeout 1,000 us. */
class StarvationGuardTest {
    private static final Message.Have FALSE_OFFER = new Message.Have(MessageBodyId.decisions(1, 500), 1 << 20);

    /** A replica that has seen its peers at its own sequence. */
    private static TestReplica present(int replicaId) {
        TestReplica node = TestReplica.of(replicaId);
        reports(node, 0, 0, 1, 2, 3);
        return node;
    }

    private static List<Effect> reports(TestReplica node, long executed, int... peers) {
        List<Effect> effects = new ArrayList<>();
        for (int peer : peers) {
            if (peer != node.me) {
                effects.addAll(node.receive(peer, TestReplica.status(0, true, 0, executed, 0)));
            }
        }
        return effects;
    }

    private static List<Integer> asked(List<Effect> effects) {
        return effects.stream()
                .filter(effect -> effect instanceof Effect.Send send && send.message() instanceof Message.Want)
                .map(effect -> ((Effect.Send) effect).to())
                .toList();
    }

    private static boolean answersPing(TestReplica node) {
        return node.receive(3, new Message.Ping(4)).contains(new Effect.Send(3, new Message.Pong()));
    }

    @Test
    void aNewLeaderThatLacksAWindowAsksAllPeersAndAnswersPings() {
        TestReplica node = present(1);
        node.receive(0, FALSE_OFFER);
        node.receive(0, TestReplica.stop(0, 1));
        node.receive(2, TestReplica.stop(2, 1));
        StopDataBody ahead = new StopDataBody(
                Optional.of(TestReplica.checkpoint(4, TestReplica.ONE.digest())), List.of(), List.of());

        List<Effect> effects = node.receive(2, new Message.StopData(TestReplica.stopData(2, 1, ahead)));

        assertEquals(List.of(0, 2, 3), asked(effects));
        assertTrue(answersPing(node));
    }

    @Test
    void aFollowerAsksOneCorrectPeerOnceAndAgainOnlyAfterItsAnswer() {
        TestReplica node = present(2);
        assertEquals(List.of(), asked(reports(node, 2, 0, 3)));
        assertEquals(List.of(0, 3), asked(node.waitUntil(200)));
        assertEquals(List.of(), asked(reports(node, 6, 0, 3)));
        assertEquals(List.of(), asked(node.decides(1, TestReplica.ONE)));
        assertEquals(List.of(0), asked(node.decides(2, TestReplica.TWO)));
    }

    @Test
    void oneFaultyReportCausesNoRequest() {
        TestReplica node = present(2);
        reports(node, Long.MAX_VALUE, 0);
        assertEquals(List.of(), asked(node.waitUntil(900)));
    }

    @Test
    void aLeaderThatLagsSinceItsStartKeepsNobodyWaiting() {
        TestReplica node = TestReplica.of(0);
        assertEquals(List.of(), asked(reports(node, 4, 1, 2, 3)));
        assertFalse(answersPing(node));
    }

    @Test
    void aLeaderThatHasLaggedForALeaderTimeoutKeepsNobodyWaiting() {
        TestReplica node = present(0);
        reports(node, 4, 1, 2, 3);
        node.tickAt(1_000);
        assertTrue(answersPing(node));
        assertEquals(List.of(), asked(node.tickAt(1_001)));
        assertFalse(answersPing(node));
    }

    @Test
    void aFalseOfferDelaysTheLeadersOwnBatchByAQuarterOfATimeout() {
        TestReplica node = present(2);
        assertEquals(List.of(3), asked(node.receive(3, FALSE_OFFER)));
        node.receive(
                0, new Message.Have(new MessageBodyId(MessageBodyId.Kind.PROPOSE, 1, TestReplica.ONE.digest()), 50));
        assertEquals(List.of(), asked(node.waitUntil(250)));
        assertEquals(List.of(0), asked(node.waitUntil(260)));
    }

    /** The replica is less than a window behind, but would suspect the new leader after a timeout. */
    @Test
    void aFalseOfferDelaysAnInheritedDecisionByAQuarterOfATimeout() {
        TestReplica node = present(2);
        StopDataBody ahead = new StopDataBody(
                Optional.empty(),
                List.of(TestReplica.certificate(SignedKind.ACCEPT, 0, 1, TestReplica.ONE)),
                List.of());
        node.receive(
                1,
                TestReplica.sync(
                        new Slot(0, 1, 0),
                        List.of(
                                TestReplica.stopData(0, 1, ahead),
                                TestReplica.stopData(1, 1, ahead),
                                TestReplica.stopData(3, 1, ahead))));
        assertEquals(List.of(0), asked(node.receive(0, FALSE_OFFER)));
        node.receive(3, new Message.Have(MessageBodyId.decisions(1, 1), 50));
        assertEquals(List.of(), asked(node.waitUntil(250)));
        assertEquals(List.of(3), asked(node.waitUntil(260)));
    }
}
