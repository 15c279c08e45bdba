package org.kingcobra.bench.compare;

import com.google.common.primitives.Longs;
import java.nio.ByteBuffer;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.UnaryOperator;
import org.kingcobra.bench.load.internal.LoadFailedException;

/** The service of every compared system. A command puts 100 bytes into one of 1,024 rows, and returns the count of puts. */
final class ValueTable implements UnaryOperator<byte[]> {
    private static final int ROWS = 1_024;
    private static final int VALUE_BYTES = 100;

    private final ByteBuffer state = ByteBuffer.allocate(Long.BYTES + ROWS * VALUE_BYTES);

    @Override
    public byte[] apply(byte[] value) {
        int row = Math.floorMod(ByteBuffer.wrap(value).getInt(), ROWS);
        state.put(Long.BYTES + row * VALUE_BYTES, value, 0, VALUE_BYTES);
        state.putLong(0, state.getLong(0) + 1);
        return Longs.toByteArray(state.getLong(0));
    }

    /** The live state, not a copy. */
    byte[] bytes() {
        return state.array();
    }

    static byte[] randomValue() {
        byte[] value = new byte[VALUE_BYTES];
        ThreadLocalRandom.current().nextBytes(value);
        return value;
    }

    /** One client's operation. It fails unless the count grows, so a system cannot win by skipping the work. */
    static Runnable putting(UnaryOperator<byte[]> client) {
        long[] last = {0};
        return () -> {
            byte[] answer = client.apply(randomValue());
            if (answer == null || answer.length != Long.BYTES || Longs.fromByteArray(answer) <= last[0]) {
                throw new LoadFailedException("expected a count above " + last[0] + " as the answer to a put");
            }
            last[0] = Longs.fromByteArray(answer);
        };
    }
}
