package org.kingcobra.bft.service;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;

import com.google.common.collect.Streams;
import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.bft.internal.store.KeyBounds;
import org.kingcobra.bft.internal.store.RunMap;
import org.kingcobra.bft.internal.store.SortKey;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.internal.typed.KeyCodec;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.schema.Shape;
import org.kingcobra.bft.state.WorkMeter;

/**
 * A replicated, sorted map of a typed service. {@link Definition#map} makes it. It keeps its keys and values encoded,
 * on disk if the replica has a folder. As a {@link MapRange}, it is the range of all its entries.
 *
 * <p>Records sort field by field, and scalars in their natural order. An empty optional or a shorter list comes first.
 * Enums sort by ordinal, and the cases of a sealed interface by name. A set or map sorts as the list of its ascending
 * elements. A {@code UUID}, a {@code Currency} or a {@code Period} sorts as its text does, and a
 * {@code ByteString} or a generated message by its unsigned bytes.
 */
@API(status = API.Status.STABLE)
public final class ServiceMap<K, V> extends MapRange<K, V> {
    /** The longest key of a map. Numbers take their width, Latin letters one byte, and other characters three. */
    public static final int KEY_BYTES_MAX = 2 << 10;

    private final ServiceState state;
    private final String name;
    private final int since;
    private final RecordCodec<K> keys;
    private final RecordCodec<V> values;
    private final boolean hasElements;
    private final KeyCodec<K> keyCodec;
    private final RunMap entries;
    private final List<ServiceIndex<?, K, V>> indexes = new ArrayList<>();
    private final TreeMap<Integer, UnaryOperator<V>> migrationByVersion = new TreeMap<>();

    /** Null unless a later version migrates or indexes the map, so other maps have no such collection. */
    private @Nullable Backfill<K, V> backfill;

    /** Only ever compared within one call, so it need not be replicated. */
    private long writes;

    ServiceMap(ServiceState state, String name, int since, RecordCodec<K> keys, RecordCodec<V> values) {
        super(KeyBounds.ALL, /* isReversed= */ false);
        this.state = state;
        this.name = name;
        this.since = since;
        this.keys = keys;
        this.values = values;
        this.hasElements = values.parts().stream()
                .anyMatch(part -> part instanceof Shape.ListOf || part instanceof Shape.Generated);
        this.keyCodec = new KeyCodec<>(keys);
        this.entries = RunMap.in(state.space(), name);
    }

    /**
     * Declares a secondary index, in the service's constructor. Each entry is charged about 50 bytes and both its keys for it.
     * A later version adds an index with {@link Definition#index}.
     *
     * @param indexKeys any type that a map takes as its key
     * @param function gives the index key. It must depend on the value alone, and stay the same in all releases
     * @throws IllegalArgumentException if the name is taken, or the type cannot be a key
     * @throws IllegalStateException if the constructor has returned, or has filled the map already
     */
    public <I> ServiceIndex<I, K, V> index(
            String indexName, Class<I> indexKeys, Function<? super V, ? extends I> function) {
        return addIndex(indexName, since, indexKeys, function);
    }

    <I> ServiceIndex<I, K, V> addIndex(
            String indexName, int version, Class<I> indexKeys, Function<? super V, ? extends I> function) {
        ServiceIndex<I, K, V> index =
                new ServiceIndex<>(this, indexName, Math.max(since, version), indexKeys, function);
        indexes.add(index);
        // The first refusal counts, and releases may declare the indexes in different orders.
        indexes.sort(Comparator.comparing(ServiceIndex::name));
        return index;
    }

    void addMigration(int version, UnaryOperator<V> migration, List<ServiceIndex<?, ?, ?>> changed) {
        checkArgument(
                version > since && !migrationByVersion.containsKey(version),
                "expected at most one migration of %s in each version after %s: declare it after service.since(...)",
                name,
                since);
        checkArgument(
                indexes.containsAll(changed), "expected a migration of %s to name only indexes of that map", name);
        List<String> names = changed.stream().map(ServiceIndex::name).sorted().toList();
        state.settings().set("migration " + version + " of " + name, version, names);
        migrationByVersion.put(version, migration);
        backfill().runIn(version);
        changed.forEach(index -> index.buildIn(version));
    }

    public Optional<V> get(K key) {
        return Optional.ofNullable(find(sortKey(key))).map(this::valueOf);
    }

    public V getOrDefault(K key, V otherwise) {
        return get(key).orElse(otherwise);
    }

    /**
     * The value under a key.
     *
     * @throws RefusedException with this reason if there is none
     */
    public V require(K key, Enum<?> reason) {
        return get(key).orElseThrow(() -> new RefusedException(reason));
    }

    public boolean contains(K key) {
        return find(sortKey(key)) != null;
    }

    /**
     * Adds or replaces an entry.
     *
     * @throws RefusedException if the client's share of the {@link Definition#capacity} is used up, a key is too long, or a
     *     {@link ServiceIndex#unique unique} index refuses the value. Nothing has changed then
     * @throws IllegalArgumentException if the key or value cannot be encoded, such as one with a null field
     */
    public void put(K key, V value) {
        SortKey sortKey = sortKey(key);
        put(key, sortKey, find(sortKey), value);
    }

    /** Returns the value as a read would find it; null before the version of this map. */
    private @Nullable V put(K plainKey, SortKey key, @Nullable StoredValue<V> old, V value) {
        if (!state.admitsWrite(name, since)) {
            return null;
        }
        checkState(
                !state.isDefining() || since == Mount.FIRST_VERSION,
                "the constructor cannot fill %s, which is new in version %s: fill it in a command",
                name,
                since);
        int version = state.versionFor(since);
        if (old == null) {
            requireShort(key, name);
            state.encode(keys, plainKey, version); // A key that no answer could hold is refused here.
        }
        StoredValue<V> next = stored(old, value, version);
        write(key, old, next, /* keepsAccount= */ false);
        if (state.isDefining()) {
            Digest entry = Digest.hasher()
                    .addSized(keys.encode(plainKey, version))
                    .add(values.encode(value, version))
                    .digest();
            state.settings().fill(name, since, entry.bytes());
        }
        return next.value();
    }

    /** Writes an old entry under the version in force. Its owner pays for any growth, even beyond its quota. */
    void rewrite(SortKey key, StoredValue<V> old) {
        V migrated = valueOf(old);
        if (awaitsMigration(old)) {
            indexes.forEach(index -> index.checkUnmoved(old, migrated));
        }
        StoredValue<V> next = stored(old, migrated, state.version());
        checkState(
                next.readSteps() <= Math.max(old.readSteps(), EnvelopeWork.CLIENT_STEPS_MAX / 2),
                "a migration of %s makes a value that is too large for a command: make a smaller one",
                name);
        write(key, old, next, /* keepsAccount= */ true);
    }

    /** The heap holds a few keys of each range whole, so their length needs a limit. */
    static void requireShort(SortKey key, String collection) {
        if (key.size() > KEY_BYTES_MAX) {
            throw new RefusedException(
                    CoreStatus.KEY_TOO_LONG, CoreReason.MAP_KEY_TOO_LONG.with(collection, key.size(), KEY_BYTES_MAX));
        }
    }

    private StoredValue<V> stored(@Nullable StoredValue<V> old, V value, int version) {
        long account = old != null ? old.account() : state.quota().account();
        ByteString encoded = state.encode(values, value, version);
        V kept = values.readBack(encoded);
        int elementSteps = hasElements ? StoredValue.elementSteps(values.shape(), kept) : 0;
        work().spend(elementSteps); // So a value that could be written can be read.
        return StoredValue.of(values, new StoredValue.Header(account, version, elementSteps), encoded)
                .decodedAs(kept);
    }

    /** The entry under a key; null if there is none. A lookup that reads no block is free. */
    @Nullable
    StoredValue<V> find(SortKey key) {
        long stepsBefore = work().stepsLeft();
        ByteString bytes = entries.get(key);
        if (work().stepsLeft() != stepsBefore) {
            work().spend(0);
        }
        return bytes == null ? null : parse(bytes);
    }

    StoredValue<V> parse(ByteString bytes) {
        return new StoredValue<>(values, bytes);
    }

    /** All checks come before the first change, because a handler may catch a refusal and go on. Null stands for no entry. */
    private void write(SortKey key, @Nullable StoredValue<V> old, @Nullable StoredValue<V> next, boolean keepsAccount) {
        int before = old == null ? 0 : StorageQuota.chargedBytes(key.size() + old.valueBytes());
        int after = next == null ? 0 : StorageQuota.chargedBytes(key.size() + next.valueBytes());
        if (old != null) { // This holds also without an index, because a later release may declare one.
            work().spend(old.readSteps());
        }
        List<Runnable> indexWrites = new ArrayList<>(indexes.size());
        for (ServiceIndex<?, K, V> index : indexes) {
            ServiceIndex.Change change = index.prepare(key, old, next, /* isRewrite= */ keepsAccount);
            before += change.bytesBefore();
            after += change.bytesAfter();
            indexWrites.add(change.write());
        }
        long account = charge(old, before, after, keepsAccount);
        if (backfill != null && entries.size() == 0) {
            backfill.finish();
        }
        writes++;
        indexWrites.forEach(Runnable::run);
        entries.write(
                key,
                old == null ? null : old.bytes(),
                next == null ? null : next.chargedTo(account).bytes());
    }

    /** An entry passes to the writer's account only when it grows, so nobody can enlarge another client's charge. */
    private long charge(@Nullable StoredValue<V> old, int before, int after, boolean keepsAccount) {
        StorageQuota quota = state.quota();
        if (old != null && (after <= before || keepsAccount)) {
            if (after != before) {
                quota.book(old.account(), after - before);
            }
            return old.account();
        }
        long account = quota.account();
        quota.require(
                old != null && old.account() == account ? after - before : after,
                after - before,
                state.versionFor(since));
        if (old != null) {
            quota.book(old.account(), -before);
        }
        quota.book(account, after);
        return account;
    }

    /** Replaces the value under a key, or the initial value if there is none, by a function of it. Returns the value as stored. */
    public V update(K key, V initial, UnaryOperator<V> change) {
        SortKey sortKey = sortKey(key);
        StoredValue<V> old = find(sortKey);
        long writesBefore = writes;
        V changed = change.apply(old == null ? initial : valueOf(old));
        // The function may have written here.
        V stored = put(key, sortKey, writesBefore == writes ? old : find(sortKey), changed);
        return stored == null ? values.copy(changed, RecordCodec.NEWEST) : stored;
    }

    /** Removes an entry, and returns its value if there was one. */
    public Optional<V> remove(K key) {
        SortKey sortKey = sortKey(key);
        StoredValue<V> old = state.admitsWrite(name, since) ? find(sortKey) : null;
        if (old == null) {
            return Optional.empty();
        }
        V value = valueOf(old);
        delete(sortKey, old);
        return Optional.of(value);
    }

    void delete(SortKey key, StoredValue<V> old) {
        work().spend(1L + key.size() / ServiceState.BYTES_PER_STEP);
        write(key, old, null, /* keepsAccount= */ true);
    }

    /** Removes an account's entries from a key on, until the budget ends. Returns the key at which to continue. */
    Optional<SortKey> sweep(long account, SortKey from, BooleanSupplier hasBudget) {
        Iterator<Map.Entry<SortKey, ByteString>> rest = storedFrom(from);
        while (rest.hasNext()) {
            Map.Entry<SortKey, ByteString> entry = rest.next();
            if (!hasBudget.getAsBoolean() && !entry.getKey().equals(from)) {
                return Optional.of(entry.getKey());
            }
            work().count(ENTRY_STEPS);
            StoredValue<V> stored = parse(entry.getValue());
            if (stored.account() == account) {
                delete(entry.getKey(), stored);
            }
        }
        return Optional.empty();
    }

    /** The value that readers see. It has passed all migrations in force, whether or not the backfill has reached it. */
    V valueOf(StoredValue<V> stored) {
        return migrated(stored, state.space().work());
    }

    boolean hasOldEntries() {
        return backfill != null && backfill.hasOldEntries();
    }

    boolean awaitsMigration(StoredValue<V> stored) {
        Integer next = migrationByVersion.higherKey(stored.version());
        return next != null && next <= state.versionFor(since);
    }

    private V migrated(StoredValue<V> stored, WorkMeter meter) {
        meter.spend(stored.readSteps());
        V value = stored.value();
        if (awaitsMigration(stored)) {
            for (var migration : migrationByVersion
                    .subMap(stored.version(), false, state.version(), true)
                    .entrySet()) {
                meter.spend((long) ENTRY_STEPS + stored.valueBytes() / ServiceState.BYTES_PER_STEP);
                V before = value;
                V after = state.readOnly(() -> migration.getValue().apply(before));
                value = values.copy(after, migration.getKey());
            }
        }
        return value;
    }

    /** The number of entries. It costs nothing. */
    @Override
    public int size() {
        return Ints.saturatedCast(entries.size());
    }

    @Override
    Source<K, V> source() {
        return new Entries();
    }

    ServiceState state() {
        return state;
    }

    String name() {
        return name;
    }

    int since() {
        return since;
    }

    /** The first call declares the backfill, so it must come from the service's constructor. */
    Backfill<K, V> backfill() {
        if (backfill == null) {
            backfill = new Backfill<>(this);
            state.add(name, backfill);
        }
        return backfill;
    }

    SortKey sortKey(K key) {
        return keyCodec.of(key, Math.max(since, state.versionFor(since)));
    }

    /** All entries, without a limit on the work. */
    Stream<StateEntry> listed() {
        return Streams.stream(storedFrom(SortKey.EMPTY))
                .map(entry -> new StateEntry(
                        name,
                        Optional.of(keyCodec.decode(entry.getKey())),
                        migrated(parse(entry.getValue()), new WorkMeter())));
    }

    KeyCodec<K> keyCodec() {
        return keyCodec;
    }

    Iterator<Map.Entry<SortKey, ByteString>> storedFrom(SortKey key) {
        return entries.entries(KeyBounds.from(key), /* isReversed= */ false);
    }

    WorkMeter work() {
        return state.space().work();
    }

    boolean admitsWrite() {
        return state.admitsWrite(name, since);
    }

    /** The entries, as a range reads them. */
    private final class Entries implements Source<K, V> {
        @Override
        public RunMap sorted() {
            return entries;
        }

        @Override
        public SortKey boundOf(K key) {
            return sortKey(key);
        }

        @Override
        public KeyBounds prefixOf(List<?> firstFields) {
            return keyCodec.prefix(firstFields);
        }

        @Override
        public WorkMeter work() {
            return ServiceMap.this.work();
        }

        @Override
        public K readKey(Map.Entry<SortKey, ByteString> stored) {
            return keyCodec.decode(stored.getKey());
        }

        @Override
        public V readValue(Map.Entry<SortKey, ByteString> stored) {
            return valueOf(parse(stored.getValue()));
        }

        @Override
        public void remove(Map.Entry<SortKey, ByteString> stored) {
            if (admitsWrite()) {
                delete(stored.getKey(), parse(stored.getValue()));
            }
        }
    }
}
