package org.kingcobra.market;

import static org.kingcobra.bft.model.Invariants.check;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.kingcobra.bft.model.ClientId;

/**
 * Generates unique {@link MessageId}s for one run of a client program. This class is thread-safe.
 *
 * <p>The generator reads the clock only once, so setting the clock back during a run cannot cause duplicates. To be
 * safe against a clock that is set back between runs, store {@link #bootEpochMillis()} and pass it to the next run's
 * generator.
 */
public final class MessageIds {
    private final int node;
    private final long bootEpochMillis;
    private final AtomicLong counter = new AtomicLong();

    /**
     * Begins a boot.
     *
     * @param node the same for every boot of this node, and different from all other nodes
     * @param lastBootEpochMillis the epoch of the node's last boot, or -1 if there was none. After
     *     {@link MarketStatus#REQUEST_ID_TOO_OLD}, pass the epoch in that answer if it is later
     * @param clockMillis milliseconds since the epoch
     */
    public MessageIds(int node, long lastBootEpochMillis, LongSupplier clockMillis) {
        this.node = node;
        this.bootEpochMillis = Math.max(clockMillis.getAsLong(), Math.addExact(lastBootEpochMillis, 1));
        check(
                bootEpochMillis >= 0 && bootEpochMillis <= MessageId.BOOT_EPOCH_MILLIS_MAX,
                "boot epoch %s ms does not fit",
                bootEpochMillis);
    }

    /** Begins a boot for a client that runs on one node. The first four bytes of its key identify the node. */
    public static MessageIds of(ClientId client, long lastBootEpochMillis, LongSupplier clockMillis) {
        return new MessageIds(client.key().asReadOnlyByteBuffer().getInt(), lastBootEpochMillis, clockMillis);
    }

    /** Returns an id that is unique across all boots. */
    public MessageId next() {
        return new MessageId(node, bootEpochMillis, counter.incrementAndGet());
    }

    /** The epoch of this boot, in milliseconds since 1970. */
    public long bootEpochMillis() {
        return bootEpochMillis;
    }
}
