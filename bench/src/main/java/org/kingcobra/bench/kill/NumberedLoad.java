package org.kingcobra.bench.kill;

import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import org.kingcobra.bench.measure.Pipeline;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.storage.state.ReplicatedCell;

/** Operations with distinct random numbers. The group sums them up, so one that is lost or done twice changes the sum. */
public final class NumberedLoad implements Pipeline.Target {
    private static final int TAG = 3;

    /** How many operations there were, and the sum of their numbers modulo 2^64. */
    public record Total(long count, long sum) {}

    private final List<Client> clients;
    private final LongAdder count = new LongAdder();
    private final LongAdder sum = new LongAdder();

    public NumberedLoad(List<Client> clients) {
        this.clients = clients;
    }

    /** An empty command changes nothing and returns the total. */
    public static Mount mount() {
        return Mounts.of(TAG, "sum", space -> {
            ReplicatedCell<Long> count = space.cell("count", Codec.LONG, 0L);
            ReplicatedCell<Long> sum = space.cell("sum", Codec.LONG, 0L);
            return (command, context) -> {
                if (command.payload().size() != Long.BYTES) {
                    return Reply.done(bytes(count.get()).concat(bytes(sum.get())));
                }
                count.set(count.get() + 1);
                sum.set(sum.get() + command.payload().asReadOnlyByteBuffer().getLong());
                return Reply.DONE;
            };
        });
    }

    private static ByteString bytes(long number) {
        return ByteString.copyFrom(Longs.toByteArray(number));
    }

    @Override
    public CompletableFuture<?> send(int client) {
        long number = ThreadLocalRandom.current().nextLong();
        return untyped(clients.get(client))
                .submit(TAG, bytes(number))
                .thenApply(Reply::orThrow)
                .thenRun(() -> {
                    count.increment();
                    sum.add(number);
                });
    }

    public Total acknowledged() {
        return new Total(count.sum(), sum.sum());
    }

    /** The total according to the group's state. */
    public Total executed() {
        ByteBuffer total = untyped(clients.getFirst())
                .execute(TAG, ByteString.EMPTY)
                .orThrow()
                .result()
                .asReadOnlyByteBuffer();
        return new Total(total.getLong(), total.getLong());
    }
}
