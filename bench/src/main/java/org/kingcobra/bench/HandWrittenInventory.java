package org.kingcobra.bench;

import com.google.protobuf.ByteString;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;
import org.kingcobra.bft.Context;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Service;
import org.kingcobra.bft.Status;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.bft.state.ReplicatedCell;
import org.kingcobra.bft.state.ReplicatedMap;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.shop.Inventory;

/** The commands Restock, Reserve and Confirm of {@link Inventory} as a {@link Service} with its own bytes, for comparison. */
final class HandWrittenInventory implements Service {
    static final Mount MOUNT = new Mount(1, "inventory", HandWrittenInventory::new);

    private static final byte RESTOCK = 1;
    private static final byte RESERVE = 2;
    private static final byte CONFIRM = 3;
    private static final int EXPIRIES_PER_READING = 2_048;

    private enum Refusal implements Status {
        OUT_OF_STOCK,
        NO_SUCH_HOLD;

        @Override
        public int code() {
            return FIRST_SERVICE_CODE + (this == OUT_OF_STOCK ? 0 : 1);
        }
    }

    /** A stock's free and held amounts, or a hold's deadline and id. */
    private record Pair(long first, long second) implements Comparable<Pair> {
        static final Codec<Pair> CODEC = codec(
                pair -> ByteBuffer.allocate(2 * Long.BYTES).putLong(pair.first).putLong(pair.second),
                in -> new Pair(in.getLong(), in.getLong()));

        @Override
        public int compareTo(Pair other) {
            return first != other.first ? Long.compare(first, other.first) : Long.compare(second, other.second);
        }
    }

    private record Held(long id, long untilMicros, int amount, ClientId owner, String sku) {
        static final Codec<Held> CODEC = codec(
                held -> ByteBuffer.allocate(2 * Long.BYTES + Integer.BYTES + ClientId.BYTES + 3 * held.sku.length())
                        .putLong(held.id)
                        .putLong(held.untilMicros)
                        .putInt(held.amount)
                        .put(held.owner.key().asReadOnlyByteBuffer())
                        .put(held.sku.getBytes(StandardCharsets.UTF_8)),
                in -> new Held(
                        in.getLong(),
                        in.getLong(),
                        in.getInt(),
                        new ClientId(ByteString.copyFrom(in, ClientId.BYTES)),
                        rest(in)));
    }

    private final ReplicatedMap<String, Pair> stock;
    private final ReplicatedMap<Long, Held> holds;
    private final ReplicatedMap<Pair, Long> deadlines;
    private final ReplicatedCell<Long> lastId;

    private HandWrittenInventory(StateSpace space) {
        stock = space.map("stock", Codec.STRING, Pair.CODEC);
        holds = space.map("holds", Codec.LONG, Held.CODEC);
        deadlines = space.map("deadlines", Pair.CODEC, Codec.LONG);
        lastId = space.cell("id", Codec.LONG, 0L);
    }

    static ByteString restock(String sku, int amount) {
        return command(RESTOCK, amount, 0, sku);
    }

    static ByteString reserve(String sku, int amount, long micros) {
        return command(RESERVE, amount, micros, sku);
    }

    static ByteString confirm(long hold) {
        return command(CONFIRM, 0, hold, "");
    }

    /** The id in the answer to a reservation. */
    static long holdOf(Reply reply) {
        return reply.result().asReadOnlyByteBuffer().getLong();
    }

    private static ByteString command(byte kind, int amount, long number, String sku) {
        byte[] text = sku.getBytes(StandardCharsets.UTF_8);
        return ByteString.copyFrom(ByteBuffer.allocate(1 + Integer.BYTES + Long.BYTES + text.length)
                .put(kind)
                .putInt(amount)
                .putLong(number)
                .put(text)
                .array());
    }

    @Override
    public Reply apply(Ordered command, Context context) {
        ByteBuffer in = command.payload().asReadOnlyByteBuffer();
        if (in.remaining() < 1 + Integer.BYTES + Long.BYTES) {
            return Reply.malformed("expected a kind, an amount and a number");
        }
        byte kind = in.get();
        int amount = in.getInt();
        long number = in.getLong();
        return switch (kind) {
            case RESTOCK -> Reply.done(Pair.CODEC.encode(change(rest(in), amount, 0)));
            case RESERVE -> reserve(rest(in), amount, command.agreedTimeMicros() + number, command.client());
            default ->
                holds.get(number)
                        .filter(held -> held.owner.equals(command.client()))
                        .map(held -> Reply.done(Pair.CODEC.encode(end(held, 0))))
                        .orElseGet(() -> Reply.refused(Refusal.NO_SUCH_HOLD));
        };
    }

    private Reply reserve(String sku, int amount, long untilMicros, ClientId owner) {
        if (amount <= 0 || stock.getOrDefault(sku, new Pair(0, 0)).first < amount) {
            return Reply.refused(Refusal.OUT_OF_STOCK);
        }
        Held held = new Held(lastId.get() + 1, untilMicros, amount, owner, sku);
        lastId.set(held.id);
        holds.put(held.id, held);
        deadlines.put(new Pair(untilMicros, held.id), 0L);
        change(sku, -amount, amount);
        return Reply.done(Held.CODEC.encode(held));
    }

    @Override
    public void onTime(Ordered cause, Context context) {
        List<Pair> due = deadlines.view().headMap(new Pair(cause.agreedTimeMicros() + 1, 0)).keySet().stream()
                .limit(EXPIRIES_PER_READING)
                .toList();
        for (Pair deadline : due) {
            Held held = holds.get(deadline.second).orElseThrow();
            end(held, held.amount);
            context.publish("expired", Held.CODEC.encode(held));
        }
    }

    private Pair end(Held held, long returned) {
        holds.remove(held.id);
        deadlines.remove(new Pair(held.untilMicros, held.id));
        return change(held.sku, returned, -held.amount);
    }

    private Pair change(String sku, long free, long held) {
        Pair old = stock.getOrDefault(sku, new Pair(0, 0));
        Pair changed = new Pair(old.first + free, old.second + held);
        stock.put(sku, changed);
        return changed;
    }

    private static String rest(ByteBuffer in) {
        return ByteString.copyFrom(in).toStringUtf8();
    }

    private static <T> Codec<T> codec(Function<T, ByteBuffer> writer, Function<ByteBuffer, T> reader) {
        return new Codec<>() {
            @Override
            public ByteString encode(T value) {
                return ByteString.copyFrom(writer.apply(value).flip());
            }

            @Override
            public T decode(ByteString bytes) throws MalformedStateException {
                try {
                    return reader.apply(bytes.asReadOnlyByteBuffer());
                } catch (BufferUnderflowException e) {
                    throw new MalformedStateException("expected more than " + bytes.size() + " bytes", e);
                }
            }
        };
    }
}
