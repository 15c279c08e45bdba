package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.internal.ledger.KeyNumbers;
import org.kingcobra.mac.wire.LedgerCommand;
import org.kingcobra.mac.wire.Transfer;

/**
 * Builds a bulk command of many coin transfers without allocating an object per transfer.
 *
 * <p>The output is identical to that of the generated Protocol Buffers code. For a few transfers,
 * {@link LedgerCommands#transfer} is simpler. This class is not thread-safe.
 */
public final class TransferColumns {
    private final KeyNumbers numbers = new KeyNumbers();
    private final Transfer.Builder table = Transfer.newBuilder();
    private final Varints coins;
    private final Varints hops;
    private final Varints receivers;

    /**
     * Creates an empty command.
     *
     * @param expectedTransfers the initial capacity
     * @throws IllegalArgumentException if the capacity is negative
     */
    public TransferColumns(int expectedTransfers) {
        checkArgument(expectedTransfers >= 0, "expected at least 0 transfers, got %s", expectedTransfers);
        coins = new Varints(Math.multiplyExact(Integer.BYTES, expectedTransfers));
        hops = new Varints(expectedTransfers);
        receivers = new Varints(expectedTransfers);
    }

    static TransferColumns of(List<Spend> spends) {
        TransferColumns columns = new TransferColumns(spends.size());
        for (Spend spend : spends) {
            columns.add(spend.coin().serial(), spend.hop(), columns.receiver(spend.receiver()));
        }
        return columns;
    }

    /** The number, from 0, by which {@link #add} names this receiver. The command lists each receiver once. */
    public int receiver(ClientId id) {
        int number = numbers.get(id);
        if (number == 0) {
            number = numbers.add(id);
            table.addReceiverTable(id.key());
        }
        return number - 1;
    }

    /**
     * Adds one transfer, with the meaning of a {@link Spend}.
     *
     * @param receiver a result of {@link #receiver}
     * @throws IllegalArgumentException if the serial number is below 1, the hop below 0, or the receiver unknown
     */
    public void add(long serial, int hop, int receiver) {
        checkArgument(serial >= 1, "expected a serial number from 1, got %s", serial);
        checkArgument(hop >= 0, "expected a hop of at least 0, got %s", hop);
        checkArgument(
                receiver >= 0 && receiver < table.getReceiverTableCount(),
                "expected a number that receiver(id) has returned, got %s",
                receiver);
        coins.add(serial);
        hops.add(hop);
        receivers.add(receiver);
    }

    /** The payload for {@link Ledger#TAG} that executes all transfers or none. */
    public ByteString allOrNothing() {
        return command(LedgerCommand.TRANSFER_FIELD_NUMBER);
    }

    /** The payload for {@link Ledger#TAG} that executes each transfer independently. */
    public ByteString each() {
        return command(LedgerCommand.TRANSFER_BATCH_FIELD_NUMBER);
    }

    private ByteString command(int field) {
        ByteString named = receivers.bytes();
        boolean isOneForAll = table.getReceiverTableCount() == 1 && !named.isEmpty();
        ByteString body = packed(Transfer.COINS_FIELD_NUMBER, coins.bytes())
                .concat(packed(Transfer.HOPS_FIELD_NUMBER, hops.bytes()))
                .concat(packed(Transfer.RECEIVERS_FIELD_NUMBER, isOneForAll ? named.substring(0, 1) : named))
                .concat(table.build().toByteString());
        return UnsafeByteOperations.unsafeWrap(field(field, body).toByteArray());
    }

    private static ByteString packed(int field, ByteString varints) {
        return varints.isEmpty() ? varints : field(field, varints);
    }

    private static ByteString field(int number, ByteString content) {
        Varints head = new Varints(Long.BYTES);
        head.add(SpendColumns.tag(number));
        head.add(content.size());
        return head.bytes().concat(content);
    }

    /** A column as it is on the wire. */
    private static final class Varints {
        private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
        private static final int BYTES_MAX = 10;
        private static final int SHORT_BITS = 28;
        private static final int CONTINUATION_BITS = 0x80_8080;

        private byte[] bytes;
        private int size;

        Varints(int expectedBytes) {
            bytes = new byte[Math.addExact(expectedBytes, BYTES_MAX)];
        }

        void add(long number) {
            if (bytes.length - size < BYTES_MAX) {
                bytes = Arrays.copyOf(bytes, Math.multiplyExact(2, bytes.length));
            }
            if (number >>> 7 == 0) {
                bytes[size++] = (byte) number;
            } else if (number >>> SHORT_BITS == 0) {
                addShort((int) number);
            } else {
                bytes[size++] = (byte) (number | 0x80);
                add(number >>> 7);
            }
        }

        /** Writes a varint without a branch on its length, which is random for serial numbers. */
        private void addShort(int number) {
            int halves = (number & 0x3FFF) | (number >>> 14) << 16;
            int spread = (halves & 0x007F_007F) | (halves & 0x3F80_3F80) << 1;
            int unusedBytes = Integer.numberOfLeadingZeros(spread) >>> 3;
            INT.set(bytes, size, spread | CONTINUATION_BITS >>> (Byte.SIZE * unusedBytes));
            size += Integer.BYTES - unusedBytes;
        }

        ByteString bytes() {
            return UnsafeByteOperations.unsafeWrap(bytes, 0, size);
        }
    }
}
