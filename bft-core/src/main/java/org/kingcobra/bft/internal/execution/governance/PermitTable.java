package org.kingcobra.bft.internal.execution.governance;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.admin.ClientRequests.PermitPage;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.typed.StorageQuota;
import org.kingcobra.bft.internal.storage.state.Holder;
import org.kingcobra.bft.internal.storage.state.Journal;
import org.kingcobra.bft.internal.storage.state.LostPageException;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.internal.storage.store.KeyBounds;
import org.kingcobra.bft.internal.storage.store.RunMap;
import org.kingcobra.bft.internal.storage.store.SortKey;
import org.kingcobra.bft.internal.storage.store.StorageUsage;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.RecordCodec;

/**
 * The record of each client, on disk and charged to that client.
 *
 * <p>Nothing is ever removed, because a revoked or replaced key must stay powerless, and its signatures attributable.
 *
 * <p>Every command looks up its client several times, so recent records are cached. Replicas differ in what they have cached.
 * Reads therefore count a fixed amount of work, or none.
 */
public final class PermitTable {

    /** The charge for a client: its record, its row in the table of usage, and the part of its reserve that is certain. */
    public static final int PERMIT_BYTES = 256 + StorageQuota.PREPAID_ID_BYTES + StorageQuota.PREPAID_KEY_BYTES;

    /** The charge for each further key. */
    private static final int KEY_BYTES = 96;

    /** The most records in one page. */
    public static final int LISTED_MAX = 128;

    private static final int SCANNED_MAX = 4_096;
    private static final int SCAN_STEPS = 32;
    private static final int CACHE_SLOTS = 1 << 10;
    private static final RecordCodec<Permit> CODEC = RecordCodec.of(Permit.class);

    private record Cached(ClientId key, Optional<Permit> permit, long generation) {}

    private final Journal journal;
    private final RunMap permitsByClient;

    /** The client of each key but its first. */
    private final RunMap clientsByKey;

    /** How often the revocation of each client has ended. */
    private final RunMap reinstatements;

    private final ReplicatedMap<String, Long> countsByParty;
    private final StorageQuota quota;
    private final @Nullable Cached[] cache = new @Nullable Cached[CACHE_SLOTS];
    private long generation;
    private BooleanSupplier isUnderRepair = () -> false;

    public PermitTable(StateSpace space) {
        journal = space.journal();
        permitsByClient = RunMap.in(space, "permits");
        clientsByKey = RunMap.in(space, "successor-keys");
        reinstatements = RunMap.in(space, "reinstatements");
        countsByParty = space.map("permits-by-party", Codec.STRING, Codec.LONG);
        quota = new StorageQuota(space, "", () -> StorageQuota.UNDECLARED_BYTES);
    }

    /** The charges for all that the executor itself stores for clients. */
    public StorageQuota quota() {
        return quota;
    }

    /** Takes over the clients of a recovered group. */
    public void inherit(PermitTable old) {
        permitsByClient.takeOver(old.permitsByClient);
        clientsByKey.takeOver(old.clientsByKey);
        reinstatements.takeOver(old.reinstatements);
        old.countsByParty.view().forEach(countsByParty::put);
        quota.takeOver(old.quota);
        clearCache();
    }

    /** While the condition holds, a key on a lost page has no record. A batch or a query that reads such a page still fails. */
    public void tolerateLostPagesWhile(BooleanSupplier condition) {
        isUnderRepair = condition;
    }

    /** Must follow each change of the maps, including an undo and a restore. */
    public void clearCache() {
        generation++;
    }

    /** The record of the client whose current or former key this is. */
    public Optional<Permit> find(ClientId key) {
        try {
            return permitsByClient.size() == 0 ? Optional.empty() : cached(key);
        } catch (LostPageException e) {
            if (isUnderRepair.getAsBoolean()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private Optional<Permit> cached(ClientId key) {
        int slot = Math.floorMod(key.hashCode(), CACHE_SLOTS);
        Cached cached = cache[slot];
        if (cached == null || cached.generation != generation || !cached.key.equals(key)) {
            // A slice would keep its envelope in memory.
            cached = new Cached(
                    new ClientId(SortKey.of(key.key()).toByteString()), uncounted(() -> read(key)), generation);
            cache[slot] = cached;
        }
        return cached.permit;
    }

    boolean hasSuccessorKeys() {
        return clientsByKey.size() > 0;
    }

    private Optional<Permit> read(ClientId key) {
        ByteString client = clientsByKey.get(SortKey.of(key.key()));
        return Optional.ofNullable(permitsByClient.get(SortKey.of(client == null ? key.key() : client)))
                .map(PermitTable::decode);
    }

    private static Permit decode(ByteString stored) {
        return CODEC.tryDecode(stored).orElseThrow();
    }

    private <T> T uncounted(Supplier<T> read) {
        long stepsBefore = journal.work().stepsLeft();
        T result = read.get();
        journal.work().count(journal.work().stepsLeft() - stepsBefore);
        return result;
    }

    /** The matching records among a bounded number of clients after an id. */
    public PermitPage scan(Optional<ClientId> after, Predicate<Permit> filter) {
        journal.work().spend(SCAN_STEPS * Math.min(SCANNED_MAX, permitsByClient.size()));
        KeyBounds bounds =
                after.map(id -> KeyBounds.from(SortKey.of(id.key()).next())).orElse(KeyBounds.ALL);
        return uncounted(() -> {
            List<Permit> found = new ArrayList<>();
            Optional<ClientId> last = after;
            Iterator<Map.Entry<SortKey, ByteString>> rest = permitsByClient.entries(bounds, /* isReversed= */ false);
            for (int i = 0; i < SCANNED_MAX && found.size() < LISTED_MAX && rest.hasNext(); i++) {
                Permit next = decode(rest.next().getValue());
                last = Optional.of(next.client());
                Optional.of(next).filter(filter).ifPresent(found::add);
            }
            return new PermitPage(found, rest.hasNext() ? last : Optional.empty());
        });
    }

    /** How often the revocation of a client has ended. */
    public long reinstatements(ClientId client) {
        ByteString count = reinstatements.size() == 0 ? null : reinstatements.get(SortKey.of(client.key()));
        return count == null ? 0 : count.asReadOnlyByteBuffer().getLong();
    }

    /** The clients of a party, including revoked ones. */
    long count(String party) {
        return countsByParty.getOrDefault(party, 0L);
    }

    /** Stores a record. If a client joins a party without room, this refuses the command, which must then be undone. */
    public void put(Permit next) {
        Optional<Holder> before =
                find(next.client()).map(old -> journal.storage().holderOf(old.client()));
        Holder holder = store(next);
        boolean joins = !holder.isWaived()
                && before.filter(old -> !old.isWaived() && old.party().equals(holder.party()))
                        .isEmpty();
        // A full store must not stop a handover of the group, which has no payer.
        if (joins && journal.work().payer().isPresent()) {
            quota.require(holder, 0);
        }
    }

    /**
     * Stores a record with a further key, or refuses. The sender pays for the key, from its reserve if it has no room. So the thief
     * of a registrar's key can neither fill a victim's allowance, nor keep the party from a recovery.
     */
    public void putNextKey(Permit next, boolean isByParty) {
        store(next);
        Holder sender = quota.payer().orElseThrow();
        Optional<String> shortage = quota.shortage(sender, KEY_BYTES);
        if (shortage.isPresent() && !quota.fitsReserveForKeys(sender, KEY_BYTES, isByParty)) {
            throw new RefusedException(CoreStatus.STORAGE_QUOTA_EXHAUSTED, shortage.get());
        }
        quota.charge(sender, /* isReserve= */ shortage.isPresent(), KEY_BYTES);
        clientsByKey.write(
                SortKey.of(next.key().key()),
                null,
                ByteString.copyFrom(next.client().key().asReadOnlyByteBuffer()));
        clearCache();
    }

    /** Writes a record, and lets all bytes of its client count for the party that it names. */
    private Holder store(Permit next) {
        Optional<Permit> old = find(next.client());
        old.ifPresent(before -> count(before, -1));
        count(next, 1);
        boolean wasRevoked = old.filter(
                        before -> before.state() != Permit.State.PERMITTED && before.state() != Permit.State.UNLISTED)
                .isPresent();
        if (wasRevoked && next.state() == Permit.State.PERMITTED) {
            SortKey client = SortKey.of(next.client().key());
            reinstatements.write(
                    client, reinstatements.get(client), Codec.LONG.encode(reinstatements(next.client()) + 1));
        }
        journal.prepare();
        journal.record((key, value) -> clearCache(), null, null);
        clearCache();
        permitsByClient.write(
                SortKey.of(next.client().key()), old.map(CODEC::encode).orElse(null), CODEC.encode(next));
        Holder holder = journal.storage().holderOf(next.client());
        quota.charge(holder, /* isReserve= */ false, old.isEmpty() ? PERMIT_BYTES : 0);
        StorageUsage.of(journal).file(holder, /* isReserve= */ true);
        return holder;
    }

    private void count(Permit permit, int change) {
        if (permit.state() != Permit.State.DROPPED) {
            countsByParty.put(permit.party(), count(permit.party()) + change);
        }
    }
}
