package org.kingcobra.sim.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.sim.internal.byzantine.PeerFlood;
import org.kingcobra.sim.internal.event.SimEvent.ReceivedFromFaulty;
import org.kingcobra.sim.internal.group.ClientPace;
import org.kingcobra.sim.internal.group.SimGroup;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.report.Mark;

/** A frame belongs to the key that has sent it, also if the sender's id gets a new key before the frame is read. */
class SimBudgetsTest {
    private static final int FLOODER = 3;
    private static final int VICTIM = 1;
    private static final long WAIT_MICROS = 300_000;

    /** More than two full budgets. */
    private static final int FLOOD_FRAMES = 512;

    private static final SimMessage FRAME = new SimMessage.Transfer(
            new TransferMessage.FoundChunk(1, 0, ByteString.copyFrom(new byte[PeerFlood.PAYLOAD_BYTES])));

    private final SimGroup group = new SimGroup(
            1,
            new SimGroup.Shape(
                    4, new NumberedOperations(4, 0, 0), ClientPace.of(0, TestCluster.SETTINGS), TestCluster.SETTINGS));
    private int framesRead;

    SimBudgetsTest() {
        group.faultBudget().setByzantine(FLOODER);
        group.log().observe(event -> framesRead += event instanceof ReceivedFromFaulty ? 1 : 0);
        group.machines().startReplica(VICTIM);
    }

    private void send(int frames) {
        IntStream.range(0, frames).forEach(_ -> group.network().transmit(FLOODER, VICTIM, FRAME));
    }

    private void replaceKey() {
        group.identities().install(FLOODER, group.identities().newReplicaKey());
    }

    /** Lets some time pass, and returns the number of frames that the victim has read since the last call. */
    private int read() {
        group.settle(group.nowMicros() + WAIT_MICROS);
        assertEquals(List.of(), group.log().violations());
        int read = framesRead;
        framesRead = 0;
        return read;
    }

    @Test
    void newKeyNeitherPaysNorWaitsForTheUnreadFramesOfTheOldOne() {
        send(FLOOD_FRAMES);
        assertTrue(read() < FLOOD_FRAMES && group.marks().has(Mark.PEER_PAUSED));

        replaceKey();
        send(1);

        assertEquals(1, read());
    }

    @Test
    void framesInTheNetworkDoNotPassForThoseOfTheNewKey() {
        send(1);
        group.network().clog(FLOODER, VICTIM);
        send(1);

        replaceKey();
        group.network().unclog(FLOODER, VICTIM);

        assertEquals(0, read());
    }

    @Test
    void framesInTheInboxDoNotPassForThoseOfTheNewKey() {
        group.replica(VICTIM).clock().pause();
        send(1);
        assertEquals(0, read());

        replaceKey();
        group.replica(VICTIM).clock().resume();

        assertEquals(0, read());
    }

    @Test
    void floodOfANewKeyIsCheckedAgainstItsOwnBudget() {
        send(FLOOD_FRAMES);
        int ofOldKey = read();

        replaceKey();
        send(FLOOD_FRAMES);

        assertEquals(ofOldKey, read(), 5);
    }
}
