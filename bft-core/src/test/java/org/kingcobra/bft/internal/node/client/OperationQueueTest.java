package org.kingcobra.bft.internal.node.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.node.client.OperationQueue.Asked;
import org.kingcobra.bft.internal.request.RequestedOperation;

class OperationQueueTest {
    private static final ClientCore.Settings WIDE =
            new ClientCore.Settings(8, 1_024, 1_000, 1_000, 1_000, 0, false, false);

    private final OperationQueue<String> queue =
            new OperationQueue<>(new ClientCore.Settings(1, 3, 140, 1_000, 1_000, 0, false, false), 1);

    @Test
    void anEnvelopeHoldsNoMoreOperationsThanItsLimit() {
        add(5, 1);
        assertTrue(queue.isFull());
        assertEquals(3, queue.take(1, 1_024).size());
        assertEquals(4, queue.nextNumber());
        assertFalse(queue.isFull());
        assertEquals(2, queue.take(1, 1_024).size());
        assertTrue(queue.isEmpty());
        assertEquals(6, queue.nextNumber());
    }

    @Test
    void anEnvelopeHoldsNoMoreBytesThanItsLimit() {
        add(3, 50);
        assertTrue(queue.isFull());
        assertEquals(2, queue.take(1, 1_024).size());
        assertEquals(1, queue.take(1, 1_024).size());
    }

    @Test
    void anOperationLargerThanAnEnvelopeShouldBeTravelsAlone() {
        add(1, 1);
        add(1, 1_000);
        add(1, 1);
        assertEquals(1, queue.take(1, 1_024).size());
        assertEquals(1_000, queue.take(1, 1_024).get(0).operation().payload().size());
        assertEquals(1, queue.take(1, 1_024).size());
    }

    @Test
    void anEnvelopeIsNeverLargerThanTheGroupCanCarry() {
        OperationQueue<String> narrow =
                new OperationQueue<>(new ClientCore.Settings(8, 1_024, 100, 1_000, 1_000, 0, false, false), 1);
        for (int i = 0; i < 4; i++) {
            narrow.add(operation(30));
        }
        assertTrue(narrow.isFull());
        assertEquals(2, narrow.take(1, 1_024).size());
    }

    @Test
    void nothingLeavesBeyondTheWindow() {
        add(3, 1);
        OperationQueue<String> late = new OperationQueue<>(WIDE, OperationQueue.OPERATIONS_AHEAD_MAX);
        late.add(operation(1));
        late.add(operation(1));
        assertEquals(1, late.take(1, 1_024).size());
        assertEquals(0, late.take(1, 1_024).size());
        assertEquals(1, late.take(2, 1_024).size());
    }

    @Test
    void aClosedClientsQueueGivesUpEverythingInOrder() {
        add(5, 1);
        assertEquals(5, queue.takeAll().size());
        assertTrue(queue.isEmpty());
        assertFalse(queue.isFull());
    }

    @Test
    void aWithdrawnOperationIsNeverSent() {
        queue.add(operation(140));
        assertTrue(queue.remove("a caller"));
        assertTrue(queue.isEmpty());
        assertFalse(queue.isFull());
        assertFalse(queue.remove("a caller"));
    }

    private void add(int count, int bytes) {
        for (int i = 0; i < count; i++) {
            queue.add(operation(bytes));
        }
    }

    private static Asked<String> operation(int bytes) {
        return new Asked<>(
                new RequestedOperation(1, ByteString.copyFrom(new byte[bytes])), "a caller", ClientCore.NO_DEADLINE);
    }
}
