package org.kingcobra.bft.service;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.internal.execution.typed.KeyCodec;
import org.kingcobra.bft.internal.execution.typed.StorageQuota;
import org.kingcobra.bft.internal.storage.state.WorkMeter;
import org.kingcobra.bft.internal.storage.store.KeyBounds;
import org.kingcobra.bft.internal.storage.store.RunMap;
import org.kingcobra.bft.internal.storage.store.SortKey;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.RecordCodec;

/**
 * A secondary index, which finds the entries of a {@link ServiceMap} by an attribute of their values. Declare it with
 * {@link ServiceMap#index}. Every write to the map updates the index automatically.
 *
 * <pre>{@code
 * record User(String email, String city) {}
 * record Page(List<Long> ids) {}
 * record UsersIn(String city, long afterId) implements Query<Page> {}
 * enum Refusal { EMAIL_TAKEN }
 *
 * ServiceMap<Long, User> users = service.map("users", Long.class, User.class);
 * users.index("email", String.class, User::email).unique(Refusal.EMAIL_TAKEN);
 * ServiceIndex<String, Long, User> byCity = users.index("city", String.class, User::city);
 * service.query(UsersIn.class, query ->
 *         new Page(byCity.withKey(query.city()).after(query.afterId()).keys().limit(100).toList()));
 * }</pre>
 *
 * <p>An index is also a {@link MapRange} from index keys to map entries, so it supports range queries. Entries with
 * equal index keys are sorted by their map keys. Index keys may have any length, but keys that share their first
 * {@link ServiceMap#KEY_BYTES_MAX} bytes are sorted by their hashes.
 *
 * <p>While the group builds the index after an upgrade, requests that read it are refused with
 * {@link CoreStatus#INDEX_NOT_READY}. A handler can check {@link #isReady} first. If the index function or a migration
 * throws for an entry, the refusal lasts until a command replaces that entry or a later version fixes the function.
 *
 * <p>This class is not thread-safe. A replica runs one handler at a time, so handlers require no locks.
 *
 * @param <I> the type of the index keys
 * @param <K> the type of the map's keys
 * @param <V> the type of the map's values
 */
@API(status = API.Status.STABLE)
public final class ServiceIndex<I, K, V> extends MapRange<I, Map.Entry<K, V>> {
    /**
     * A checked change of the index, which can no longer be refused.
     *
     * @param bytesBefore the storage charge of the entry's old posting; 0 if it has none
     */
    record Change(int bytesBefore, int bytesAfter, Runnable write) {}

    /** @param isExclusive whether no other entry may take this key */
    private record IndexKey(SortKey stored, boolean isExclusive) {}

    /** The value of a posting whose index key is {@link #cut}. */
    private static final ByteString CUT = ByteString.copyFrom(new byte[1]);

    private static final int CUT_KEY_BYTES = ServiceMap.KEY_BYTES_MAX + Digest.BYTES;

    private final ServiceMap<K, V> map;
    private final ServiceState state;
    private final String name;
    private final int since;
    private final RecordCodec<I> indexKeys;
    private final KeyCodec<I> keyCodec;
    private final Function<? super V, ? extends I> function;

    /**
     * The key of a posting (an index record) is the index key followed by the key of the map entry. Its value is empty,
     * or {@link #CUT}.
     */
    private final RunMap postings;

    private final PostingMoves moves;

    /** The versions in which a backfill adds or moves postings. */
    private final TreeSet<Integer> builds = new TreeSet<>();

    private @Nullable Enum<?> duplicateReason;

    /** The first version without this index. */
    private int droppedIn = Integer.MAX_VALUE;

    ServiceIndex(
            ServiceMap<K, V> map, String name, int since, Class<I> type, Function<? super V, ? extends I> function) {
        this.map = map;
        this.state = map.state();
        this.name = map.name() + "." + name;
        this.since = since;
        this.indexKeys = RecordCodec.of(type);
        this.keyCodec = new KeyCodec<>(indexKeys);
        this.function = function;
        state.declare(new Declaration(Declaration.Kind.INDEX, this.name, since, indexKeys, Optional.empty()));
        checkUnfilled();
        this.postings = RunMap.in(state.space(), "$index." + this.name);
        this.moves = new PostingMoves(state.space().journal());
        if (since > map.since()) {
            buildIn(since);
        }
    }

    /**
     * Adds a unique constraint, which refuses any write that would give two entries the same index key. Duplicates
     * remain if they existed before the index, or if a migration creates them.
     *
     * <p>Like {@code NULL} in SQL, a key that contains an empty {@code Optional} never counts as a duplicate. If all
     * fields of the key are empty optionals, the index omits the entry. An empty string is an ordinary value.
     *
     * @param reason the reason with which a conflicting write is refused
     * @return this index
     * @throws IllegalStateException if the service's constructor has returned, or has already put entries into the map
     */
    public ServiceIndex<I, K, V> unique(Enum<?> reason) {
        state.checkDefining();
        checkUnfilled();
        state.settings().set("uniqueness of " + name, since, reason.name());
        duplicateReason = reason;
        return this;
    }

    private void checkUnfilled() {
        checkState(
                since > map.since() || map.size() == 0,
                "the constructor has filled %s before it declared the index %s: declare the index first",
                map.name(),
                name);
    }

    /**
     * Returns the entries that have the given index key. For pagination, {@code withKey(indexKey).after(lastKey)}
     * selects the entries after the previous page.
     *
     * @param indexKey the attribute value to look up
     * @return a live view of the matching entries, sorted by their map keys
     */
    public MapRange<K, V> withKey(I indexKey) {
        SortKey shared = sortKey(indexKey);
        return new Part<>(
                new UnderOneKey(shared),
                KeyBounds.ALL.under(shared),
                /* isReversed= */ false,
                /* endsBeforeIndexKey= */ false);
    }

    /**
     * Continues a page in ascending order, also among equal index keys (keyset pagination). The last entry of the
     * previous page need not exist any more.
     *
     * @param indexKey the index key that this entry had
     * @param mapKey its key in the map
     * @return a live view of the entries after that position, which further bounds can narrow
     */
    public MapRange<I, Map.Entry<K, V>> after(I indexKey, K mapKey) {
        return within(KeyBounds.from(positionOf(indexKey, mapKey).next()));
    }

    /**
     * Continues a page in descending order, as {@code before(indexKey, mapKey).reversed()}. The last entry of the
     * previous page need not exist any more.
     *
     * @param indexKey the index key that this entry had
     * @param mapKey its key in the map
     * @return a live view of the entries before that position, which further bounds can narrow
     */
    public MapRange<I, Map.Entry<K, V>> before(I indexKey, K mapKey) {
        return within(KeyBounds.before(positionOf(indexKey, mapKey)));
    }

    private SortKey positionOf(I indexKey, K mapKey) {
        return sortKey(indexKey).followedBy(map.sortKey(mapKey));
    }

    /**
     * Tests whether the index covers the entire map. It does not while the group builds it for a new version, or runs a
     * migration that changes its keys. Before the index's version is active, it is not ready either, and reads find it
     * empty.
     *
     * @return {@code true} if the index is complete and has not been dropped
     */
    public boolean isReady() {
        return state.versionFor(map.since()) >= since && !isDropped() && !isBuilding();
    }

    void dropIn(int version) {
        checkArgument(
                version > since && droppedIn == Integer.MAX_VALUE,
                "expected to drop %s once, in a version after %s: declare it after service.since(...)",
                name,
                since);
        state.settings().set("end of " + name, version, version);
        droppedIn = version;
        map.backfill().runIn(version);
    }

    private boolean isDropped() {
        return state.versionFor(map.since()) >= droppedIn;
    }

    private boolean isBuilding() {
        Integer build = builds.floor(state.versionFor(map.since()));
        return build != null && !map.backfill().hasReached(build);
    }

    /** Once the backfill has ended, an entry that it has left out blocks the reads of the index, but no write of another entry. */
    private boolean isFilling() {
        return isBuilding() && map.backfill().isRunning();
    }

    private RunMap readyPostings() {
        checkState(
                !isDropped(),
                "version %s has dropped the index %s: give that version a handler that does not read it",
                droppedIn,
                name);
        if (isBuilding()) {
            throw new RefusedException(CoreStatus.INDEX_NOT_READY, CoreReason.INDEX_BUILDING.with(name));
        }
        return postings;
    }

    String name() {
        return name;
    }

    void buildIn(int version) {
        builds.add(version);
        map.backfill().runIn(version);
    }

    /** Checks a write of the map. Null stands for no entry.  */
    Change prepare(SortKey key, @Nullable StoredValue<V> old, @Nullable StoredValue<V> next, boolean isRewrite) {
        Optional<SortKey> before = indexKeyOf(old).map(IndexKey::stored);
        Optional<IndexKey> wanted = indexKeyOf(next);
        Optional<SortKey> after = wanted.map(IndexKey::stored);
        boolean isMoved = !after.equals(before);
        Optional<SortKey> removed = before.filter(indexKey -> isMoved).map(indexKey -> indexKey.followedBy(key));
        checkState(
                removed.map(posting -> postings.get(posting) != null).orElse(true),
                "the function of the index %s returns a different key for a stored value than before:"
                        + " compute the key from the value alone",
                name);
        if (!isRewrite && (isMoved || isFilling())) {
            wanted.filter(IndexKey::isExclusive).ifPresent(indexKey -> requireUnique(indexKey, old));
        }

        return new Change(chargedBytes(before, key), chargedBytes(after, key), () -> {
            if (isMoved) {
                Optional<Map.Entry<SortKey, ByteString>> added =
                        after.map(indexKey -> Map.entry(indexKey.followedBy(key), markOf(indexKey)));
                removed.ifPresent(posting -> postings.write(posting, markOf(before.orElseThrow()), null));
                added.ifPresent(posting -> postings.write(posting.getKey(), null, posting.getValue()));
                moves.add(removed, added);
            }
        });
    }

    /** An entry may always keep the index key that readers see.  */
    private void requireUnique(IndexKey wanted, @Nullable StoredValue<V> old) {
        boolean isKept = old != null
                && isFilling()
                && Optional.of(wanted).equals(indexKeyOf(map.valueOf(old), state.versionFor(since)));
        if (!isKept
                && (isFilling() ? readyPostings() : postings)
                        .entries(KeyBounds.ALL.under(wanted.stored()), /* isReversed= */ false)
                        .hasNext()) {
            throw new RefusedException(requireNonNull(duplicateReason));
        }
    }

    /**
     * The index stays in use during a migration that does not list it as changed, so that migration must leave its keys
     * alone.
     */
    void checkUnmoved(StoredValue<V> stored, V migrated) {
        int version = stored.version();
        checkState(
                version < since
                        || isDropped()
                        || !builds.subSet(version, false, state.version(), true).isEmpty()
                        || indexKeyOf(stored.value(), version).equals(indexKeyOf(migrated, state.version())),
                "a migration changes a key of the index %s: pass that index to migrate(...)",
                name);
    }

    /** An entry has a posting if it was written under a version that has the index. */
    private Optional<IndexKey> indexKeyOf(@Nullable StoredValue<V> stored) {
        return stored == null || stored.version() < since || stored.version() >= droppedIn
                ? Optional.empty()
                : indexKeyOf(stored.value(), stored.version());
    }

    private Optional<IndexKey> indexKeyOf(V value, int version) {
        I indexKey = state.readOnly(() -> function.apply(value));
        state.encode(indexKeys, indexKey, version); // A stored key may be long, and a refused write pays for it too.
        List<Boolean> presence = duplicateReason == null ? List.of() : keyCodec.presence(indexKey, version, since);
        boolean hasAbsent = presence.contains(false);
        return hasAbsent && !presence.contains(true)
                ? Optional.empty()
                : Optional.of(new IndexKey(cut(keyCodec.of(indexKey, version)), duplicateReason != null && !hasAbsent));
    }

    /**
     * Shortens a long index key by replacing its end with a digest. Some keys stay on the heap, and building an index
     * cannot refuse a long one.
     */
    private static SortKey cut(SortKey indexKey) {
        ByteString whole = indexKey.toByteString();
        return whole.size() <= ServiceMap.KEY_BYTES_MAX
                ? indexKey
                : SortKey.of(whole.substring(0, ServiceMap.KEY_BYTES_MAX)
                        .concat(Digest.of(whole).bytes()));
    }

    private static ByteString markOf(SortKey indexKey) {
        return indexKey.size() == CUT_KEY_BYTES ? CUT : ByteString.EMPTY;
    }

    private SortKey entryKeyOf(Map.Entry<SortKey, ByteString> posting) {
        return posting.getValue().isEmpty()
                ? keyCodec.second(posting.getKey())
                : posting.getKey().second(CUT_KEY_BYTES);
    }

    private int chargedBytes(Optional<SortKey> indexKey, SortKey key) {
        if (indexKey.isEmpty()) {
            return 0;
        }
        map.work().spend(key.size() / ServiceState.BYTES_PER_STEP);
        return StorageQuota.chargedBytes(indexKey.get().size() + key.size());
    }

    private SortKey sortKey(I indexKey) {
        return cut(keyCodec.of(indexKey, Math.max(since, state.versionFor(since))));
    }

    @Override
    Source<I, Map.Entry<K, V>> source() {
        return new UnderAllKeys();
    }

    /** The postings, as a range reads them. */
    private abstract class Postings<A, B> implements Source<A, B> {
        @Override
        public RunMap sorted() {
            return readyPostings();
        }

        @Override
        public Iterator<Map.Entry<SortKey, ByteString>> entries(RunMap sorted, KeyBounds bounds, boolean isReversed) {
            return moves.entries(sorted, bounds, isReversed);
        }

        @Override
        public void remove(Map.Entry<SortKey, ByteString> posting) {
            SortKey key = entryKeyOf(posting);
            if (map.admitsWrite()) {
                map.delete(key, requireNonNull(map.find(key)));
            }
        }

        @Override
        public WorkMeter work() {
            return map.work();
        }

        @Override
        public void verify(Map.Entry<SortKey, ByteString> posting) {
            if (map.hasOldEntries()) {
                StoredValue<V> stored = requireNonNull(map.find(entryKeyOf(posting)));
                if (map.awaitsMigration(stored)) {
                    checkUnmoved(stored, map.valueOf(stored));
                }
            }
        }

        /** The entry is a second read, beside that of the posting. */
        V valueUnder(SortKey key) {
            map.work().spend(stepsToRead(key));
            return map.valueOf(requireNonNull(map.find(key)));
        }
    }

    private final class UnderAllKeys extends Postings<I, Map.Entry<K, V>> {
        @Override
        public SortKey boundOf(I indexKey) {
            return sortKey(indexKey);
        }

        @Override
        public boolean hasIndexKeys() {
            return true;
        }

        @Override
        public KeyBounds prefixOf(List<?> firstFields) {
            KeyBounds bounds = keyCodec.prefix(firstFields);
            ServiceMap.requireShort(bounds.lower(), name);
            return bounds;
        }

        @Override
        public I readKey(Map.Entry<SortKey, ByteString> posting) {
            if (posting.getValue().isEmpty()) {
                return keyCodec.decode(posting.getKey());
            }
            V value = valueUnder(entryKeyOf(posting));
            return indexKeys.readBack(state.encode(indexKeys, state.readOnly(() -> function.apply(value))));
        }

        @Override
        public Map.Entry<K, V> readValue(Map.Entry<SortKey, ByteString> posting) {
            SortKey key = entryKeyOf(posting);
            return Map.entry(map.keyCodec().decode(key), valueUnder(key));
        }
    }

    private final class UnderOneKey extends Postings<K, V> {
        private final SortKey indexKey;

        UnderOneKey(SortKey indexKey) {
            this.indexKey = indexKey;
        }

        @Override
        public SortKey boundOf(K key) {
            return indexKey.followedBy(map.sortKey(key));
        }

        @Override
        public KeyBounds prefixOf(List<?> firstFields) {
            return map.keyCodec().prefix(firstFields).under(indexKey);
        }

        @Override
        public K readKey(Map.Entry<SortKey, ByteString> posting) {
            return map.keyCodec().decode(posting.getKey().second(indexKey.size()));
        }

        @Override
        public V readValue(Map.Entry<SortKey, ByteString> posting) {
            return valueUnder(posting.getKey().second(indexKey.size()));
        }
    }
}
