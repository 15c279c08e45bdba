package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.order.TestReplica.sent;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.internal.message.Admission;
import org.kingcobra.bft.internal.message.Incarnation;
import org.kingcobra.bft.internal.message.Message;

/** Single rules of fast failover. The simulator's FailoverTest measures whole groups. */
class FastFailoverTest {
    private static TestReplica replica(int replicaId) {
        return new TestReplica(replicaId, Incarnation.first(4), TestReplica.SETTINGS);
    }

    @Test
    void aReplicaThatTimesOutAloneSuspectsAndKeepsVoting() {
        TestReplica node = replica(2);
        node.submit("one");
        assertEquals(List.of("Suspect", "Forward >0", "Status"), sent(node.tickAt(2_000)));
        assertEquals(List.of(), sent(node.receive(3, new Message.Suspect(0, 0))));
        assertEquals(List.of("WRITE 0.1"), sent(node.receive(0, TestReplica.propose(0, 1, TestReplica.ONE))));
        assertEquals(List.of("STOP 1.0"), sent(node.receive(1, new Message.Suspect(0, 0))));
    }

    /** With one replica down, the leader's own suspicion would end a regency that has just begun to work. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLeaderJoinsSuspicionsOnceOneIsRepeatedOrBinding(boolean isBinding) {
        TestReplica node = replica(0);
        node.receive(1, new Message.Suspect(0, 0));
        assertEquals(List.of(), sent(node.receive(2, new Message.Suspect(0, 0))));
        assertFalse(sent(node.tickAt(500)).contains("Suspect"));

        Message again = isBinding ? TestReplica.stop(2, 1) : new Message.Suspect(0, 0);

        assertEquals(List.of("Suspect", "STOP 1.0"), sent(node.receive(2, again)));
    }

    @Test
    void theLeaderGetsTheOldestRequestEarlyAndAgainAfterHalfATimeout() {
        TestReplica node = replica(2);
        node.submit("one");
        assertEquals(
                List.of(false, true, false, true, false),
                Stream.of(60, 70, 560, 570, 600)
                        .map(micros -> sent(node.tickAt(micros)).contains("Forward >0"))
                        .toList());
    }

    /** Otherwise an overloaded leader would get each request n times. */
    @Test
    void aBusyLeaderGetsOneRequestAtATime() {
        TestReplica node = replica(2);
        node.submit("a");
        node.submit("b");
        node.submit("c");
        assertEquals(1, Collections.frequency(sent(node.tickAt(200)), "Forward >0"));
        node.decides(1, TestReplica.batch("c"));
        node.executes(1);
        assertFalse(sent(node.tickAt(210)).contains("Forward >0"));
        node.decides(2, TestReplica.batch("a"));
        node.executes(2);
        assertTrue(node.tickAt(220).contains(new Effect.Send(0, new Message.Forward(ByteString.copyFromUtf8("b")))));
    }

    @Test
    void aNextLeaderWithAClosedLinkIsSuspectedHoweverLongRequestsHaveWaited() {
        TestReplica node = replica(2);
        node.submit("one");
        node.handle(new Event.Unlinked(1));
        node.tickAt(5_000);
        node.receive(0, TestReplica.stop(0, 1));
        node.receive(3, TestReplica.stop(3, 1));
        assertEquals(List.of("Suspect"), sent(node.tickAt(5_001)));
    }

    @Test
    void aLaggardDropsARequestThatItsDecisionHasOvertakenButNotItsRetry() {
        String[] envelopes = IntStream.rangeClosed(0, RequestAdmission.OVERTAKEN_ANSWERED_MAX)
                .mapToObj(i -> i == RequestAdmission.OVERTAKEN_ANSWERED_MAX ? "refused" : "spent " + i)
                .toArray(String[]::new);
        TestReplica node = new TestReplica(1, Incarnation.first(4), OrderSettings.DEFAULT);
        node.decides(1, TestReplica.batch(envelopes));
        node.executes(1);
        Function<String, Admission.Outcome> request = envelope ->
                node.replica.submit(ByteString.copyFromUtf8(envelope), node.now).outcome();
        assertEquals(
                RequestAdmission.OVERTAKEN_ANSWERED_MAX,
                Stream.of(envelopes).map(request).toList().indexOf(Admission.Outcome.KNOWN));
        assertEquals(Admission.Outcome.REFUSED, request.apply("refused"));
    }

    @Test
    void onlyTheFirstCopyOfAnOvertakenRequestIsFree() {
        TestReplica node = replica(1);
        node.decides(1, TestReplica.batch("refused"));
        node.executes(1);
        ByteString late = ByteString.copyFromUtf8("refused");
        assertFalse(node.replica.submit(late, node.now).isInVain());
        assertTrue(node.replica.submit(late, node.now).isInVain());
    }

    @Test
    void anAbsentLeaderThatLagsAWholeWindowAnswersNoPing() {
        TestReplica node = replica(0);
        assertEquals(List.of("Pong >1"), sent(node.receive(1, new Message.Ping(1))));
        assertEquals(List.of(), sent(node.receive(1, new Message.Ping(2))));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void earlyStopDataCountsUnlessItsSenderHasOverfilledItsBuffer(boolean floods) {
        TestReplica node = replica(1);
        for (int peer : List.of(2, 3)) {
            node.receive(peer, new Message.StopData(TestReplica.stopData(peer, 1, TestReplica.emptyStopData())));
        }
        if (floods) {
            node.receive(3, TestReplica.propose(3, 1, TestReplica.batch("x".repeat(EarlyMessages.PEER_BYTES_MAX))));
        }
        node.receive(2, TestReplica.stop(2, 1));
        assertEquals(!floods, sent(node.receive(3, TestReplica.stop(3, 1))).contains("Sync"));
    }
}
