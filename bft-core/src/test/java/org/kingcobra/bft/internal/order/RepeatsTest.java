package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.order.TestReplica.ONE;
import static org.kingcobra.bft.internal.order.TestReplica.cast;
import static org.kingcobra.bft.internal.order.TestReplica.propose;
import static org.kingcobra.bft.internal.order.TestReplica.said;
import static org.kingcobra.bft.internal.order.TestReplica.status;

import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.model.Digest;

/** What is sent again, and to whom. */
class RepeatsTest {
    @Test
    void openVotesAndTheProposalAreSaidAgainOncePerWhile() {
        TestReplica scene = TestReplica.of(1);
        scene.hear(0, propose(0, 1, ONE));
        scene.hear(0, cast(0, SignedKind.WRITE, 0, 1, ONE));
        scene.hear(2, cast(2, SignedKind.WRITE, 0, 1, ONE));
        scene.hear(3, cast(3, SignedKind.WRITE, 0, 1, ONE));
        List<String> all = List.of("PROPOSE 0.1 >3", "WRITE 0.1 >3", "ACCEPT 0.1 >3");
        assertEquals(List.of(), said(scene.hear(3, status(0, true, 0, 0, 0))), "they are under way");
        scene.now = 51;
        List<Effect> repeated = scene.hear(3, status(0, true, 0, 0, 0));
        assertEquals(all, said(repeated));
        assertTrue(
                ((Effect.Send) repeated.get(0)).message() instanceof Message.VoteMessage,
                "of the leader's batch only the vote");
        scene.now = 100;
        assertEquals(List.of(), said(scene.hear(3, status(0, true, 0, 0, 0))), "too early");
        scene.now = 101;
        assertEquals(all, said(scene.hear(3, status(0, true, 0, 0, 0))));
        assertEquals(List.of(), said(scene.hear(2, new Message.Status(1, 0, true, 0, 0, 0))), "of another membership");
        scene.now = 200;
        assertEquals(List.of(), said(scene.hear(3, status(0, true, 0, 1, 0))), "has executed it");
    }

    @Test
    void aLeaderRepeatsProposalsThatAreLateAndOnlySoMuchOfThem() {
        TestReplica scene = TestReplica.of(0);
        for (String text : List.of("a", "b")) {
            scene.submit(text.repeat(90));
        }
        assertEquals(0, proposals(scene.hear(3, status(0, true, 0, 0, 0))), "they are under way");
        scene.now = 101;
        assertEquals(2, proposals(scene.hear(3, status(0, true, 0, 0, 0))));
        scene.now = 120;
        assertEquals(1, proposals(scene.hear(1, status(0, true, 0, 1, 0))), "to each on its own");
        scene.hear(
                2, new Message.FetchBatch(1, TestReplica.batch("a".repeat(90)).digest()));
        scene.hear(
                2, new Message.FetchBatch(1, TestReplica.batch("a".repeat(90)).digest()));
        scene.hear(
                2, new Message.FetchBatch(1, TestReplica.batch("a".repeat(90)).digest()));
        assertEquals(0, proposals(scene.hear(2, status(0, true, 0, 0, 0))), "it was given as much as is due");
    }

    /** What it lacks waits in its queue: more of the same would only make that longer. */
    @Test
    void nothingIsRepeatedToAPeerThatGoesOn() {
        TestReplica scene = TestReplica.of(0);
        scene.goesTo(2, Digest.ZERO);
        scene.submit("open");
        scene.now = 101;
        assertEquals(
                List.of("Decided >3"),
                said(scene.hear(3, status(0, true, 0, 1, 0))).subList(2, 3),
                "it is new here");
        scene.now = 201;
        assertEquals(List.of(), said(scene.hear(3, status(0, true, 0, 2, 0))), "it goes on");
        scene.now = 301;
        assertEquals(List.of("PROPOSE 0.3 >3", "WRITE 0.3 >3"), said(scene.hear(3, status(0, true, 0, 2, 0))));
    }

    @Test
    void whoIsLinkedAnewIsToldWhereThisReplicaStandsAndAnsweredInFull() {
        TestReplica scene = TestReplica.of(0);
        scene.submit("open");
        scene.now = 101;
        scene.hear(3, status(0, true, 0, 0, 0));
        assertEquals(List.of(), said(scene.hear(3, status(0, true, 0, 0, 0))), "too early");
        assertEquals(List.of("Status >3"), said(scene.happens(new Event.Linked(3))));
        assertEquals(List.of("PROPOSE 0.1 >3", "WRITE 0.1 >3"), said(scene.hear(3, status(0, true, 0, 0, 0))));
    }

    private static long proposals(List<Effect> effects) {
        return effects.stream()
                .filter(effect -> effect instanceof Effect.Send one && one.message() instanceof Message.Propose)
                .count();
    }

    @Test
    void reconnectingAgainAndAgainDoesNotLiftTheRateLimit() {
        TestReplica scene = TestReplica.of(0);
        scene.goesTo(1, Digest.ZERO);
        int decisions = 0;
        for (int link = 0; link < 10; link++) {
            scene.happens(new Event.Linked(3));
            decisions += Collections.frequency(said(scene.hear(3, status(0, true, 0, 0, 0))), "Decided >3");
        }
        assertEquals(2, decisions);
    }

    @Test
    void aPeerThatMadeProgressBeforeItsLinkBrokeGetsTheRepeatsAtOnce() {
        TestReplica scene = TestReplica.of(0);
        scene.goesTo(2, Digest.ZERO);
        scene.hear(3, status(0, true, 0, 0, 0));

        scene.happens(new Event.Linked(3));

        assertEquals(List.of("Decided >3"), said(scene.hear(3, status(0, true, 0, 1, 0))));
    }
}
