package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.internal.message.Incarnation;
import org.kingcobra.bft.internal.message.Message;

/** Replica 3 compares the disks of its group. */
class FsyncLatenciesTest {
    private final TestReplica node = new TestReplica(
            3, Incarnation.first(4), OrderSettings.DEFAULT.withTimersMicros(1_000_000, 100_000, 1_000_000));

    private void hear(long... syncMillis) {
        for (int peer = 0; peer < syncMillis.length; peer++) {
            node.receive(peer, new Message.Echo(node.now - 1_000, 1_000 * syncMillis[peer]));
        }
    }

    private void sync(int count, long millis) {
        IntStream.range(0, count).forEach(_ -> node.replica.fsyncLatencies().onSynced(1_000 * millis));
    }

    private List<Integer> slow() {
        return IntStream.range(0, 4).filter(node.replica::hasSlowDisk).boxed().toList();
    }

    @ParameterizedTest
    @CsvSource({
        "1, 300, 1, 1, [1]",
        "1, 1, 1, 300, [3]",
        "1, 30, 1, 1, []",
        "300, 300, 300, 300, []",
        "1, 300, 300, 1, []",
        "-9999, 300, 300, 300, []",
        "9000000000000000, 300, 300, 300, [0]"
    })
    void aDiskIsSlowOnlyBesideAFastQuorumAndStretchesNoTimer(
            long first, long second, long third, long own, String expected) {
        hear(first, second, third);
        sync(5, own);

        assertEquals(expected, slow().toString());
        assertEquals(1_000_000, node.replica.leaderTimeoutMicros());
    }

    @Test
    void aDiskThatTheQuorumNeedsIsNotSlow() {
        hear(1, 300, 1);
        node.handle(new Event.Unlinked(0));

        assertEquals(List.of(), slow());
    }

    @Test
    void threeOfFiveSyncsChangeTheVerdict() {
        hear(1, 1, 1);
        sync(2, 300);
        assertEquals(List.of(), slow());
        sync(1, 300);
        assertEquals(List.of(3), slow());
        sync(3, 1);
        assertEquals(List.of(), slow());
    }

    @Test
    void anUnfinishedSyncCountsAfterALeaderTimeout() {
        hear(1, 1, 1);
        node.replica.fsyncLatencies().onSyncBegun(0);
        node.tickAt(999_999);
        assertEquals(List.of(), slow());
        node.tickAt(1_000_000);
        assertEquals(List.of(3), slow());
    }

    @Test
    void aPausedPeerIsSlowAndHasNoRoundTrip() {
        hear(1, 1);
        node.receive(2, new Message.Echo(node.now, Message.Echo.PAUSED));

        assertEquals(List.of(2), slow());
        assertEquals(
                List.of(0, 1),
                List.copyOf(node.replica.roundTrips().byPeerMicros().keySet()));
    }

    @ParameterizedTest
    @CsvSource({"1, true", "300, false"})
    void onlyAReplicaWithAFastDiskPingsItsLeader(long ownMillis, boolean pings) {
        hear(1, 1, 1);
        sync(5, ownMillis);
        node.submit("one");

        assertEquals(pings, TestReplica.sent(node.tickAt(500_000)).contains("Ping >0"));
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "300, 0"})
    void onlyAReplicaWithAFastDiskBlamesItsLeader(long ownMillis, long replaced) {
        hear(1, 1, 1);
        sync(5, ownMillis);
        node.peersSuspect(1, 2);
        node.receive(1, TestReplica.stop(1, 1));
        node.receive(2, TestReplica.stop(2, 1));

        assertEquals(1, node.replica.leader());
        assertEquals(replaced, node.replica.replacedLeaders());
    }

    @Test
    void aSlowHistoryDiskCountsToo() {
        hear(1, 1, 1);
        node.replica.fsyncLatencies().setHistoryMicros(300_000);

        assertEquals(List.of(3), slow());
    }
}
