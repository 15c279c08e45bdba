package org.kingcobra.bft.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InboxTest {
    private final Inbox inbox = new Inbox(1_024, 4);

    private boolean put(int from, int bytes) {
        return inbox.put(new Inbox.Input.Frame(from, Links.Topic.ORDER, ByteString.copyFrom(new byte[bytes])));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1_024})
    void aFloodingPeerUsesOnlyItsOwnRoom(int bytes) throws InterruptedException {
        assertTrue(IntStream.range(0, 1_000).filter(again -> put(3, bytes)).count() <= 8);
        assertTrue(put(1, 100));
        inbox.take(0);
        assertTrue(put(3, bytes));
    }
}
