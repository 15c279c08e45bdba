package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Random;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.kingcobra.mac.wire.Transfer;

class SpendColumnsProperties {
    @Property(tries = 100)
    void numbersOfAnyLengthAreReadAsProtobufWroteThem(@ForAll long seed) throws InvalidProtocolBufferException {
        Random random = new Random(seed);
        int bits = 1 + random.nextInt(63);
        Transfer.Builder written = Transfer.newBuilder().addReceivers(1);
        for (int i = random.nextInt(200); i >= 0; i--) {
            written.addCoins(random.nextLong() >>> (63 - random.nextInt(bits))).addHops(random.nextInt(140));
        }
        SpendColumns columns = new SpendColumns();

        columns.read(written.build().toByteString());

        assertEquals(
                written.getCoinsList(),
                IntStream.range(0, columns.count()).mapToObj(columns::coin).toList());
        assertEquals(
                written.getHopsList(),
                IntStream.range(0, columns.count()).mapToObj(columns::hop).toList());
    }
}
