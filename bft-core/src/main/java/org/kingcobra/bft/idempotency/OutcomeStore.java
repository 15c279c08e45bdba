package org.kingcobra.bft.idempotency;

import com.google.common.math.LongMath;
import com.google.protobuf.ByteString;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.idempotency.IdempotencyService.ExecuteOnce;
import org.kingcobra.bft.idempotency.IdempotencyService.Outcome;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.Namespace;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.bft.state.ReplicatedCell;
import org.kingcobra.bft.state.ReplicatedMap;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.bft.state.WorkMeter;

/**
 * The final outcomes of request ids, within a budget of heap. They are kept encoded, so their charge is their heap.
 *
 * <p>An id's age is counted in the ticks of a timer. Agreed time leaps after an outage or a recovery, just when callers
 * repeat their commands. Such a leap is one tick.
 *
 * <p>Expired ids are dropped when new ones come, oldest first. While all ids together take little memory, none ages.
 */
@Namespace(IdempotencyService.NAME)
final class OutcomeStore {
    private static final int TICKS_PER_RETENTION = 60;
    /** The first tick may come at once, and an outage may fill another. */
    private static final int TICKS_TO_EXPIRY = TICKS_PER_RETENTION + 2;

    /** Ids age only while they take more than this part of the budget. */
    private static final int SPARE_SHARE = 16;
    /** A key may hold this many times the free bytes: the dynamic threshold of Choudhury and Hahne (1998). */
    private static final int HELD_PER_FREE = 2;

    /** The heap of an id beside its encoded outcome, or of a key's account. */
    private static final int ENTRY_BYTES = 200;

    private static final int IDS_PER_RUN = 64;
    private static final int RUNS_DROPPED_MAX = 16;
    private static final int BYTES_PER_STEP = 4;

    /**
     * The outcome of an id.
     *
     * @param command the digest of the command that ran
     * @param kept that command itself, if it had a note
     */
    record Recorded(Digest command, Outcome outcome, Optional<ExecuteOnce> kept) {}

    /** 128 bits of the digest of a key and an id. A key that finds a collision among its own ids harms only itself. */
    private record Slot(long high, long low) implements Comparable<Slot> {
        static final int SIZE_BYTES = 2 * Long.BYTES;

        static final Codec<Slot> CODEC = new Codec<>() {
            @Override
            public ByteString encode(Slot slot) {
                return LONG.encode(slot.high).concat(LONG.encode(slot.low));
            }

            @Override
            public Slot decode(ByteString bytes) throws MalformedStateException {
                if (bytes.size() != SIZE_BYTES) {
                    throw new MalformedStateException("expected 16 bytes for an id, got " + bytes.size());
                }
                return read(bytes.asReadOnlyByteBuffer());
            }
        };

        static Slot of(ClientId key, String id) {
            return read(Digest.of(key.key().concat(ByteString.copyFromUtf8(id)))
                    .bytes()
                    .asReadOnlyByteBuffer());
        }

        static Slot read(ByteBuffer bytes) {
            return new Slot(bytes.getLong(), bytes.getLong());
        }

        @Override
        public int compareTo(Slot other) {
            return high != other.high ? Long.compare(high, other.high) : Long.compare(low, other.low);
        }
    }

    /** Ids that came one after the other, the last of them at this tick and agreed time. They are dropped together. */
    private record Run(long tick, long lastMicros, ByteString slots) {}

    private record Clock(long tick, boolean isRunning) {}

    private record Tick() {}

    private static final RecordCodec<Recorded> RECORDED = RecordCodec.of(Recorded.class);

    private final long tickMicros;
    private final WorkMeter work;
    /** Each value is the account in eight bytes, then the encoded {@link Recorded}. */
    private final ReplicatedMap<Slot, ByteString> outcomes;
    /** By ascending number, so the oldest is first. */
    private final ReplicatedMap<Long, Run> runs;

    private final ReplicatedMap<Long, Long> bytesByAccount;
    private final ReplicatedCell<Long> totalBytes;
    private final ReplicatedCell<Clock> clock;
    private final ReplicatedCell<Long> expiredUntilMicros;

    OutcomeStore(Definition service, long retentionMicros) {
        tickMicros = LongMath.divide(retentionMicros, TICKS_PER_RETENTION, RoundingMode.CEILING);
        StateSpace space = service.space();
        work = space.work();
        outcomes = space.map("outcomes", Slot.CODEC, Codec.BYTES);
        runs = space.map("runs", Codec.LONG, RecordCodec.of(Run.class));
        bytesByAccount = space.map("accounts", Codec.LONG, Codec.LONG);
        totalBytes = space.cell("bytes", Codec.LONG, 0L);
        clock = space.cell("clock", RecordCodec.of(Clock.class), new Clock(0, false));
        expiredUntilMicros = space.cell("expired-until", Codec.LONG, 0L);
        service.timer(Tick.class, (tick, call) -> tick(call));
    }

    Optional<Recorded> find(ClientId key, String id) {
        return outcomes.get(Slot.of(key, id)).map(stored -> {
            work.spend(stored.size() / BYTES_PER_STEP);
            return RECORDED.tryDecode(stored.substring(Long.BYTES)).orElseThrow();
        });
    }

    /** No id that came after this agreed time has been dropped. */
    long expiredUntilMicros() {
        return expiredUntilMicros.get();
    }

    /**
     * Drops some expired ids, and returns whether the client may add one. The size of the outcome is not known yet, so
     * the last one that is admitted may exceed the budget.
     */
    boolean makeRoom(Invocation call, long budgetBytes) {
        long account = accountOf(call.client());
        if (usedBytes() > budgetBytes / SPARE_SHARE) {
            int dropped = 0;
            while (hasExpiredRun() && dropped < (hasRoom(account, budgetBytes) ? 1 : RUNS_DROPPED_MAX)) {
                dropOldestRun();
                dropped++;
            }
            if (!clock.get().isRunning()) {
                clock.set(new Clock(clock.get().tick(), true));
                call.afterMicros(tickMicros, new Tick());
            }
        }
        return hasRoom(account, budgetBytes);
    }

    /** Records an outcome. It counts its work, and never refuses. */
    void add(ClientId key, String id, Recorded recorded) {
        Slot slot = Slot.of(key, id);
        ByteString stored = joined(Codec.LONG.encode(accountOf(key)), RECORDED.encode(recorded));
        work.count(stored.size() / BYTES_PER_STEP);
        outcomes.put(slot, stored);
        book(accountOf(key), ENTRY_BYTES + stored.size());

        Map.Entry<Long, Run> last = runs.view().lastEntry();
        long tick = clock.get().tick();
        boolean continues = last != null
                && last.getValue().tick() == tick
                && last.getValue().slots().size() < IDS_PER_RUN * Slot.SIZE_BYTES;
        long number = last == null ? 0 : last.getKey() + (continues ? 0 : 1);
        ByteString earlier = runs.get(number).map(Run::slots).orElse(ByteString.EMPTY);
        runs.put(
                number, new Run(tick, recorded.outcome().agreedTimeMicros(), joined(earlier, Slot.CODEC.encode(slot))));
    }

    /** The clock stops when all ids have expired, so an idle group has no timer. */
    private void tick(Invocation call) {
        long tick = clock.get().tick() + 1;
        boolean hasYoungIds =
                !runs.isEmpty() && tick - runs.view().lastEntry().getValue().tick() < TICKS_TO_EXPIRY;
        clock.set(new Clock(tick, hasYoungIds));
        if (hasYoungIds) {
            call.afterMicros(tickMicros, new Tick());
        }
    }

    private boolean hasExpiredRun() {
        return !runs.isEmpty()
                && clock.get().tick() - runs.view().firstEntry().getValue().tick() >= TICKS_TO_EXPIRY;
    }

    private void dropOldestRun() {
        Map.Entry<Long, Run> oldest = runs.view().firstEntry();
        ByteBuffer slots = oldest.getValue().slots().asReadOnlyByteBuffer();
        Map<Long, Long> changes = new TreeMap<>();
        while (slots.hasRemaining()) {
            Slot slot = Slot.read(slots);
            ByteString stored = outcomes.get(slot).orElseThrow();
            outcomes.remove(slot);
            changes.merge(stored.asReadOnlyByteBuffer().getLong(), -(long) (ENTRY_BYTES + stored.size()), Long::sum);
        }
        changes.forEach(this::book);
        runs.remove(oldest.getKey());
        // Agreed time lags behind the clocks of senders, so a tick is added.
        expiredUntilMicros.set(LongMath.saturatedAdd(oldest.getValue().lastMicros(), tickMicros));
    }

    private boolean hasRoom(long account, long budgetBytes) {
        return bytesByAccount.getOrDefault(account, 0L) / HELD_PER_FREE < budgetBytes - usedBytes();
    }

    private long usedBytes() {
        return totalBytes.get() + (long) ENTRY_BYTES * bytesByAccount.size();
    }

    private void book(long account, long bytes) {
        long held = bytesByAccount.getOrDefault(account, 0L) + bytes;
        if (held == 0) {
            bytesByAccount.remove(account);
        } else {
            bytesByAccount.put(account, held);
        }
        totalBytes.set(totalBytes.get() + bytes);
    }

    /** The first 64 bits of the public key. */
    private static long accountOf(ClientId key) {
        return key.key().asReadOnlyByteBuffer().getLong();
    }

    /** One array of the exact size. A concatenation would keep both parts and a node. */
    private static ByteString joined(ByteString first, ByteString second) {
        return ByteString.copyFrom(first.concat(second).toByteArray());
    }
}
