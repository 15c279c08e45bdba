package org.kingcobra.bft.internal.execution;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.order.Validation;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.ReplicatedCell;
import org.kingcobra.bft.state.ReplicatedMap;
import org.kingcobra.bft.state.StateSpace;

/**
 * The bytes that each party has had ordered, as replicated state. A history keeps every envelope for ever, also a refused one. So
 * each party has a leaky bucket, which holds the budget of one day, and drains in one day of agreed time. Its own key
 * has another, so that it can still govern.
 *
 * <p>A refusal at execution would come too late, so admission applies the limit. Envelopes that were admitted before can still
 * overfill the bucket. That debt is cut at one hour, so no party is locked out for longer.
 */
final class OrderedBytes {
    static final long DEFAULT_BYTES_PER_DAY = 16L << 30;

    /** The parties must always be able to raise the budget again. */
    private static final long BYTES_PER_DAY_MIN = 1 << 20;

    private static final long BYTES_PER_DAY_MAX = 1L << 45;
    private static final long DAY_SECONDS = TimeUnit.DAYS.toSeconds(1);
    private static final long DAY_HOURS = TimeUnit.DAYS.toHours(1);

    private record Bucket(long bytes, long epochSecond) {}

    private final ReplicatedCell<AgreedTime> time;
    private final ReplicatedCell<Long> bytesPerDay;
    private final ReplicatedMap<ClientId, Bucket> buckets;

    OrderedBytes(StateSpace space, ReplicatedCell<AgreedTime> time) {
        this.time = time;
        bytesPerDay = space.cell("ordered-bytes-per-day", Codec.LONG, DEFAULT_BYTES_PER_DAY);
        buckets = space.map("ordered-bytes", Codec.CLIENT, RecordCodec.of(Bucket.class));
    }

    void inherit(OrderedBytes old) {
        bytesPerDay.set(old.bytesPerDay());
    }

    long bytesPerDay() {
        return bytesPerDay.get();
    }

    /** On the authority's command. All parties begin the new budget with an empty bucket. */
    Reply limitTo(long bytes) {
        if (bytes < BYTES_PER_DAY_MIN || bytes > BYTES_PER_DAY_MAX) {
            return Reply.malformed(CoreReason.INVALID_BUDGET.with());
        }
        bytesPerDay.set(bytes);
        List.copyOf(buckets.view().keySet()).forEach(buckets::remove);
        return Reply.DONE;
    }

    void charge(ClientId account, int bytes) {
        buckets.put(
                account,
                new Bucket(Math.min(usedBy(account) + bytes, bytesPerDay() + bytesPerDay() / DAY_HOURS), nowSeconds()));
    }

    long usedBy(ClientId account) {
        Bucket bucket = buckets.getOrDefault(account, new Bucket(0, 0));
        return Math.max(
                0,
                bucket.bytes()
                        - Math.min(2 * DAY_SECONDS, nowSeconds() - bucket.epochSecond()) * bytesPerDay() / DAY_SECONDS);
    }

    Validation.Credit creditOf(ClientId account) {
        long debt = usedBy(account) - bytesPerDay();
        return debt <= 0
                ? Validation.Credit.GOOD
                : debt <= bytesPerDay() / DAY_HOURS / 2 ? Validation.Credit.SPENT : Validation.Credit.OVERDRAWN;
    }

    private long nowSeconds() {
        return TimeUnit.MICROSECONDS.toSeconds(time.get().nowMicros());
    }
}
