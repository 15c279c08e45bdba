package org.kingcobra.bft.internal.node.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.bft.internal.node.client.InFlight.RECEIPTS_PER_PLACE;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.internal.message.Routing;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.Identity;

/** How many operations with a receipt a client has in flight. */
class ReceiptWindowTest {
    private static final Identity ALICE = Identities.wellKnown("alice");
    private static final int WINDOW = 2;

    /** It is so long that the concurrency limit holds nothing back. */
    private static final long TIMEOUT_MICROS = 1_000_000_000;

    private final ClientCore<String> core = new ClientCore<>(
            new FakeClientIo(),
            new ClientCore.Settings(WINDOW, 1_024, 1 << 20, 1_000_000, TIMEOUT_MICROS, 0, true, false),
            ALICE,
            0,
            1);

    private static RequestedOperation operation(int bytes) {
        return new RequestedOperation(1, ByteString.copyFrom(new byte[bytes]));
    }

    private void askForReceipts(int count, int bytes) {
        IntStream.range(0, count).forEach(i -> core.addForReceipt(operation(bytes), "caller " + i, TIMEOUT_MICROS));
        core.flush(0);
    }

    /** The number of operations in each envelope that has left since the last call. */
    private List<Integer> sent() {
        return core.takeEffects().stream()
                .<Integer>mapMulti((effect, sizes) -> {
                    if (effect instanceof ClientEffect.Send<String> send) {
                        sizes.accept(send.operations().size());
                    }
                })
                .toList();
    }

    @Test
    void smallReceiptsShareThePlacesOfTheWindowButNoEnvelope() {
        askForReceipts(100, 1);
        assertEquals(Collections.nCopies(WINDOW * RECEIPTS_PER_PLACE, 1), sent());

        for (int replica : List.of(0, 1)) {
            core.receive(replica, Replies.signed(replica, 1, Replies.reply(ALICE.id(), 1, "done")), 1);
        }
        assertEquals(List.of(1), sent());
    }

    @Test
    void aLargeReceiptTakesAWholePlace() {
        askForReceipts(10, Routing.OPERATION_BYTES_MAX);

        assertEquals(WINDOW, sent().size());
    }

    @Test
    void aFewReceiptsDoNotHoldBackACommand() {
        askForReceipts(RECEIPTS_PER_PLACE - 1, 1);
        assertEquals(RECEIPTS_PER_PLACE - 1, sent().size());

        core.add(operation(1), "plain", TIMEOUT_MICROS);
        core.flush(0);
        assertEquals(List.of(1), sent());
    }
}
