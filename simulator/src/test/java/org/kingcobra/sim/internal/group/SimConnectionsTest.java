package org.kingcobra.sim.internal.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.sim.internal.kernel.EventQueue;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.internal.kernel.SimNetwork;
import org.kingcobra.sim.scenario.Geography;

/** At 8 Mbit/s, a byte takes a microsecond. */
class SimConnectionsTest {
    /** A hundred full segments, or 150,000 bytes on the wire. */
    private static final SimMessage LARGE = new SimMessage.Request(ByteString.copyFrom(new byte[144_773]));

    /** 100 bytes on the wire. */
    private static final SimMessage SMALL = new SimMessage.Request(ByteString.copyFrom(new byte[21]));

    private final EventQueue queue = new EventQueue();
    private final List<Long> arrivals = new ArrayList<>();
    private SimConnections connections = in("mbit=8");

    private SimConnections in(String geography) {
        return new SimConnections(queue, Geography.parse(geography), 4);
    }

    private void send(int from, int to, SimMessage message, long jitterMicros) {
        int index = arrivals.size();
        arrivals.add(-1L);
        connections.carry(
                new SimNetwork.Trip(from, to, 0, jitterMicros), message, () -> arrivals.set(index, queue.nowMicros()));
    }

    private List<Long> arrivals() {
        boolean more = true;
        while (more) {
            more = queue.runNext(10_000_000);
        }
        return arrivals;
    }

    @Test
    void aFrameWaitsOnlyForThoseOfItsOwnConnection() {
        connections = in("mbit=8,rtt=2");
        send(4, 0, LARGE, 0);
        send(4, 0, SMALL, 0);
        send(4, 1, SMALL, 0);

        assertEquals(List.of(151_100L, 151_200L, 1_200L), arrivals());
        assertEquals(151_200, connections.transitMicrosMax());
    }

    @Test
    void stateTransferHasItsOwnConnection() {
        send(0, 1, new SimMessage.Transfer(new TransferMessage.FoundLinks(LARGE.bytes())), 0);
        send(0, 1, SMALL, 0);

        assertEquals(200, arrivals().get(1));
    }

    @Test
    void sendersShareTheRateOfTheirReceiver() {
        send(0, 2, LARGE, 0);
        send(1, 2, LARGE, 0);
        send(2, 0, LARGE, 0);

        assertEquals(List.of(300_000L, 300_000L, 150_000L), arrivals());
    }

    @Test
    void theRateThatASlowReceiverLeavesGoesToTheOthers() {
        connections = in("mbit=8,r1/down=2");
        send(0, 1, LARGE, 0);
        send(0, 2, LARGE, 0);

        assertEquals(List.of(600_000L, 200_000L), arrivals());
    }

    @Test
    void jitterDoesNotReorderAConnection() {
        connections = in("rtt=2");
        send(0, 1, SMALL, 500);
        send(0, 1, SMALL, 0);

        assertEquals(List.of(1_500L, 1_500L), arrivals());
    }

    @Test
    void aCrashDropsUnsentFramesAndFreesTheirShare() {
        send(0, 2, LARGE, 0);
        send(1, 2, LARGE, 0);
        queue.after(100_000, () -> connections.close(0));

        assertEquals(List.of(-1L, 200_000L), arrivals());
    }
}
