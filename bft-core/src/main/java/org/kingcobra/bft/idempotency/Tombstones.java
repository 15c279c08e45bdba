package org.kingcobra.bft.idempotency;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Streams;
import com.google.common.math.LongMath;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.typed.StorageQuota;
import org.kingcobra.bft.internal.storage.state.Holder;
import org.kingcobra.bft.internal.storage.state.ReplicatedCell;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.internal.storage.state.StorageBudget;
import org.kingcobra.bft.internal.storage.store.KeyBounds;
import org.kingcobra.bft.internal.storage.store.RunMap;
import org.kingcobra.bft.internal.storage.store.SortKey;
import org.kingcobra.bft.internal.storage.store.StorageUsage;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.RecordCodec;

/**
 * Remembers request ids after their outcomes have expired, so that a late retry is refused instead of executed.
 *
 * <p>A tombstone is an entry of the outcomes' map that holds only its account. It lasts {@link IdempotencyService#REMEMBERED}. The
 * tombstones of one run of the timer are listed together, as a <em>grave</em>.
 *
 * <ul>
 *   <li>A <em>kept</em> tombstone belongs to a command that has asked for it, as each payment does. It never leaves early.
 *   <li>A <em>spare</em> tombstone must not cost its client a refusal. So that client's oldest ones leave when its quota is short, or
 *       when they exceed a part of it. Where keys cost nothing, the group's oldest ones also leave beyond a part of the budget.
 * </ul>
 *
 * <p>Graves expire while further ones are added, so they need no timer.
 */
final class Tombstones {
    static final int SLOT_BYTES = 16;

    /** A tombstone takes this much: its slot twice, its account and its lengths. */
    private static final int TOMBSTONE_BYTES = 48;

    /** A spare grave takes this much beside its slots, in two maps. */
    private static final int GRAVE_BYTES = 80;

    /** Spare tombstones take at most this part of an allowance, a share or the storage of an open group. */
    private static final int SPARE_PARTS = 8;

    /** Each step removes more graves than it adds. */
    private static final int REMOVED_AT_ONCE = 2;

    /** @param usedMicros the agreed time at which its newest id was used */
    private record Grave(long usedMicros, long account, ByteString slots) {}

    /** The last time that tombstones have left early, and their age then. */
    private record Shortening(long atMicros, long ageMicros) {}

    private static final RecordCodec<Grave> GRAVES = RecordCodec.of(Grave.class);

    private final RunMap outcomes;
    private final StorageBudget group;
    private final StorageQuota keptQuota;
    private final StorageQuota spareQuota;

    /** Both kinds of graves have their end and their number as the key. */
    private final RunMap keptGraves;

    private final RunMap spareGraves;

    /** The account, followed by the key of the grave. */
    private final RunMap spareByAccount;

    private final ReplicatedCell<Long> lastNumber;

    /** By the account of a party, or under {@link ClientId#AUTHORITY} for the clients without one. */
    private final ReplicatedMap<ClientId, Shortening> shortenings;

    Tombstones(StateSpace space, RunMap outcomes) {
        this.outcomes = outcomes;
        group = space.journal().storage();
        keptQuota = new StorageQuota(space, "/kept-tombstones", () -> StorageQuota.UNDECLARED_BYTES);
        spareQuota = new StorageQuota(space, "/tombstones", () -> StorageQuota.UNDECLARED_BYTES);
        keptGraves = RunMap.in(space, "kept-graves");
        spareGraves = RunMap.in(space, "spare-graves");
        spareByAccount = RunMap.in(space, "spare-graves-by-account");
        lastNumber = space.cell("last-grave", Codec.LONG, 0L);
        shortenings = space.map("shortenings", Codec.CLIENT, RecordCodec.of(Shortening.class));
    }

    static boolean isTombstone(ByteString stored) {
        return stored.size() == Long.BYTES;
    }

    static long accountOf(ByteString stored) {
        return stored.asReadOnlyByteBuffer().getLong();
    }

    /** The tombstones of one cohort. {@link #finish} must follow the last. */
    final class Burial {
        /** The tombstones that leave together. Kept ones have no common account. */
        private record Plot(long keptDays, long account) {}

        private final Map<Plot, ByteString> plots = new LinkedHashMap<>();

        /**
         * Replaces an outcome by its tombstone, and charges the same account for that.
         *
         * @param keptDays 0 for a spare tombstone
         */
        void add(SortKey slot, ByteString stored, long keptDays) {
            long account = accountOf(stored);
            outcomes.write(slot, stored, Codec.LONG.encode(account));
            (keptDays > 0 ? keptQuota : spareQuota).book(account, TOMBSTONE_BYTES);
            plots.merge(
                    new Plot(keptDays, keptDays > 0 ? StorageUsage.NOBODY : account),
                    slot.toByteString(),
                    ByteString::concat);
        }

        void finish(long usedMicros, long nowMicros) {
            plots.forEach((plot, slots) -> {
                long days = Math.max(plot.keptDays, IdempotencyService.REMEMBERED.toDays());
                lastNumber.set(lastNumber.get() + 1);
                SortKey key = SortKey.of(
                        numbers(LongMath.saturatedAdd(nowMicros, TimeUnit.DAYS.toMicros(days)), lastNumber.get()));
                ByteString grave = GRAVES.encode(new Grave(usedMicros, plot.account, slots));
                (plot.keptDays > 0 ? keptGraves : spareGraves).write(key, null, grave);
                if (plot.keptDays == 0) {
                    spareByAccount.write(under(plot.account, key), null, ByteString.EMPTY);
                    spareQuota.book(plot.account, GRAVE_BYTES);
                }
            });
            for (int i = 0; i < plots.size() + 1; i++) {
                removeOldest(nowMicros);
            }
        }
    }

    private void removeOldest(long nowMicros) {
        KeyBounds ended = KeyBounds.before(SortKey.of(numbers(nowMicros)));
        first(keptGraves, ended).ifPresent(key -> removeTombstones(take(keptGraves, key), keptQuota));
        boolean isOpen = group.holderOf(ClientId.AUTHORITY).share().isEmpty();
        boolean isCrowded = isOpen && spareQuota.totalBytes() > group.bytesMax() / SPARE_PARTS;
        first(spareGraves, isCrowded ? KeyBounds.ALL : ended)
                .ifPresent(key -> removeSpare(key, ClientId.AUTHORITY, nowMicros));
    }

    /**
     * Removes a few of a client's oldest spare tombstones, if it has too many.
     *
     * @param isShort whether the client lacks the room for another id
     */
    void yieldTo(Holder holder, BooleanSupplier isShort, long nowMicros) {
        SortKey account = SortKey.of(numbers(StorageUsage.of(holder.client())));
        for (int i = 0; i < REMOVED_AT_ONCE && spareQuota.totalBytes() > 0; i++) {
            long held = spareQuota.heldBy(holder.client());
            if (held > 0 && (held > spareBytesMax(holder) || isShort.getAsBoolean())) {
                ByteString listed = first(spareByAccount, new KeyBounds(account, account.afterPrefix()))
                        .orElseThrow()
                        .toByteString();
                removeSpare(SortKey.of(listed.substring(Long.BYTES)), partyOf(holder), nowMicros);
            }
        }
    }

    /** A key without a permit may hold as many bytes as remain free, so it loses its own tombstones before those of others. */
    private long spareBytesMax(Holder holder) {
        return holder.share()
                .map(share -> Math.min(holder.allowanceBytes(), share.of(group.bytesMax())) / SPARE_PARTS)
                .orElseGet(() -> group.bytesMax() / SPARE_PARTS - spareQuota.totalBytes());
    }

    private void removeSpare(SortKey key, ClientId party, long nowMicros) {
        Grave grave = take(spareGraves, key);
        spareByAccount.write(under(grave.account, key), ByteString.EMPTY, null);
        spareQuota.book(grave.account, -GRAVE_BYTES);
        removeTombstones(grave, spareQuota);
        long ageMicros = nowMicros - grave.usedMicros;
        if (ageMicros < TimeUnit.MICROSECONDS.convert(IdempotencyService.REMEMBERED)) {
            shortenings.put(party, new Shortening(nowMicros, ageMicros));
        }
    }

    private void removeTombstones(Grave grave, StorageQuota quota) {
        for (int at = 0; at < grave.slots.size(); at += SLOT_BYTES) {
            SortKey slot = SortKey.of(grave.slots.substring(at, at + SLOT_BYTES));
            ByteString stored = requireNonNull(outcomes.get(slot));
            outcomes.write(slot, stored, null);
            quota.book(accountOf(stored), -TOMBSTONE_BYTES);
        }
    }

    /** The last shortening among the clients of a reader's party. */
    Optional<IdempotencyService.ShortWindow> shortWindowOf(ClientId reader) {
        return shortenings
                .get(partyOf(group.holderOf(reader)))
                .map(last -> new IdempotencyService.ShortWindow(
                        Instant.EPOCH.plus(last.atMicros, ChronoUnit.MICROS),
                        Duration.of(last.ageMicros, ChronoUnit.MICROS)));
    }

    private static ClientId partyOf(Holder holder) {
        return holder.party().orElse(ClientId.AUTHORITY);
    }

    private static Grave take(RunMap graves, SortKey key) {
        ByteString stored = requireNonNull(graves.get(key));
        graves.write(key, stored, null);
        return GRAVES.tryDecode(stored).orElseThrow();
    }

    private static Optional<SortKey> first(RunMap map, KeyBounds bounds) {
        return Streams.stream(map.entries(bounds, /* isReversed= */ false))
                .findFirst()
                .map(Map.Entry::getKey);
    }

    private static SortKey under(long account, SortKey grave) {
        return SortKey.of(numbers(account).concat(grave.toByteString()));
    }

    private static ByteString numbers(long... values) {
        ByteBuffer bytes = ByteBuffer.allocate(values.length * Long.BYTES);
        bytes.asLongBuffer().put(values);
        return ByteString.copyFrom(bytes);
    }
}
