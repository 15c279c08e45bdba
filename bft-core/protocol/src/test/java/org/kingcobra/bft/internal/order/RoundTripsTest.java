package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.bft.internal.order.TestReplica.sent;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.internal.message.Incarnation;
import org.kingcobra.bft.internal.message.Message;

/** The timers of replica 3 follow its round trips, within bounds that one faulty peer cannot move. */
class RoundTripsTest {
    private final TestReplica node = new TestReplica(
            3, Incarnation.first(4), OrderSettings.DEFAULT.withTimersMicros(1_000_000, 100_000, 1_000_000));

    /** Gives the replica one sample of each peer. */
    static void measure(TestReplica node, long... millisByPeer) {
        for (int peer = 0; peer < millisByPeer.length; peer++) {
            if (peer != node.me) {
                node.receive(peer, new Message.Echo(node.now - 1_000 * millisByPeer[peer], 0));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "1, 1, 1, 1000",
        "1, 1, 999, 1000",
        "80, 80, 999, 1920",
        "80, 80, 0, 1920",
        "80, 80, -5, 1920",
        "900, 900, 900, 4000"
    })
    void onePeerNeitherStretchesNorShortensTheLeaderTimeout(long first, long second, long faulty, long timeoutMillis) {
        measure(node, first, second, faulty);
        assertEquals(1_000 * timeoutMillis, node.replica.leaderTimeoutMicros());
    }

    @Test
    void aQueueIsNoDistanceButALastingDelayIs() {
        measure(node, 1, 1, 1);
        for (int sample = 0; sample < 8; sample++) {
            assertEquals(1_000_000, node.replica.leaderTimeoutMicros());
            measure(node, 100, 100, 100);
        }
        assertEquals(2_400_000, node.replica.leaderTimeoutMicros());
    }

    @ParameterizedTest
    @CsvSource({
        "10, 200, 10, false, true",
        "10, 60, 10, false, false",
        "0, 200, 200, false, false",
        "10, 200, 10, true, false"
    })
    void aFarLeadersTurnIsPassedOverOnlyWhileAQuorumIsNear(
            long first, long leader, long third, boolean losesFirst, boolean passesOver) {
        measure(node, first, leader, third);
        node.receive(0, TestReplica.stop(0, 1));
        node.receive(2, TestReplica.stop(2, 1));
        if (losesFirst) {
            node.handle(new Event.Unlinked(0));
        }
        assertEquals(passesOver, sent(node.tickAt(2)).contains("Suspect"));
    }

    @ParameterizedTest
    @CsvSource({"300, 900", "3, 9", "2, 0"})
    void aSilentLeaderHasThreeRoundTripsMoreToAnswerExceptOnALan(long roundTripMillis, long moreMillis) {
        assertEquals((83 + moreMillis) * 1.25, millisUntilSuspicion(node, roundTripMillis), 2);
    }

    @ParameterizedTest
    @CsvSource({"8, 0", "7, 6"})
    void aShortPingTimeoutGetsTheRoundTripsEvenOnALan(long timeoutMillis, long moreMillis) {
        TestReplica hasty = new TestReplica(
                3, Incarnation.first(4), OrderSettings.DEFAULT.withPingTimeoutMicros(1_000 * timeoutMillis));
        assertEquals((timeoutMillis + moreMillis) * 1.25, millisUntilSuspicion(hasty, 2), 2);
    }

    private static double millisUntilSuspicion(TestReplica node, long roundTripMillis) {
        measure(node, roundTripMillis, roundTripMillis, roundTripMillis);
        node.submit("one");
        long ticks = 0;
        while (!sent(node.tickAt(100 * ++ticks)).contains("Suspect")) {
            assertEquals(0, node.replica.replacedLeaders());
        }
        return ticks / 10.0;
    }

    @Test
    void noTurnIsPassedOverOnceAnotherOfTheRoundWasLost() {
        measure(node, 10, 10, 200);
        for (int regency = 1; regency <= 2; regency++) {
            node.receive(0, TestReplica.stop(0, regency));
            node.receive(1, TestReplica.stop(1, regency));
        }
        assertEquals(List.of(), sent(node.tickAt(2)));
    }
}
