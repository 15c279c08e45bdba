package org.kingcobra.sim.internal.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.sim.check.InvariantId.BOUNDED_TRAFFIC;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.check.InvariantId;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.kernel.SimMessage;

class TrafficBoundTest {
    private static final ByteString BODY = ByteString.copyFrom(new byte[256 << 10]);

    private final List<InvariantId> found = new ArrayList<>();
    private final TrafficBound bound = new TrafficBound(4, 8, 1_000, violation -> found.add(violation.invariant()));

    private void send(long atMicros, int from, int copies) {
        for (int copy = 0; copy < copies; copy++) {
            bound.on(new SimEvent.Sent(atMicros, from, 1, new SimMessage.Ordering(new Message.Forward(BODY))));
        }
    }

    @Test
    void aFourthCopyOfABodyIsOneTooMany() {
        ClientInstance sender = new ClientInstance(Identities.generate().id(), 1);
        RequestedOperation operation = new RequestedOperation(Mount.FIRST_TAG, BODY);
        bound.on(new SimEvent.Signed(
                0, 4, new Envelope(BODY, Digest.of(BODY), sender, 1, 1, 0, List.of(operation)), true));
        send(0, 0, 3);
        assertEquals(List.of(), found);

        send(0, 2, 1);
        assertEquals(List.of(BOUNDED_TRAFFIC), found);
    }

    @Test
    void clientsAndTimesOfFaultsAreNotJudged() {
        send(0, 4, 1);
        send(1_000, 0, 1);

        assertEquals(List.of(), found);
    }
}
