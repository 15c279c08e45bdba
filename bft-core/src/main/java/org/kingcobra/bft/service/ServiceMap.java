package org.kingcobra.bft.service;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.internal.typed.KeyCodec;
import org.kingcobra.bft.internal.typed.SortKey;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.bft.state.ReplicatedMap;
import org.kingcobra.bft.state.WorkMeter;

/**
 * A replicated, sorted map of a typed service. {@link Definition#map} makes it. It keeps immutable copies of its keys
 * and values. As a {@link MapRange}, it is the range of all its entries.
 *
 * <p>Records sort field by field, and scalars in their natural order. An empty optional or a shorter list comes first.
 * Enums sort by ordinal, and the cases of a sealed interface by name. A {@code UUID} sorts as its text does, and a
 * {@code ByteString} or a generated message by its unsigned bytes.
 */
public final class ServiceMap<K, V> extends MapRange<K, V> {
    /**
     * A value with its storage charge.
     *
     * @param account see {@link StorageQuota#account()}
     * @param keyBytes the size of the key's encoding
     * @param valueBytes the size of the value's
     * @param version the version of the service that has written it. Later migrations and indexes have not seen it
     */
    record Stored<V>(V value, long account, int keyBytes, int valueBytes, int version) {
        Stored<V> chargedTo(long payer) {
            return payer == account ? this : new Stored<>(value, payer, keyBytes, valueBytes, version);
        }

        int chargedBytes() {
            return StorageQuota.chargedBytes(keyBytes + valueBytes);
        }
    }

    private final ServiceState state;
    private final String name;
    private final int since;
    private final RecordCodec<K> keys;
    private final RecordCodec<V> values;
    private final KeyCodec<K> keyCodec;
    private final ReplicatedMap<SortKey<K>, Stored<V>> entries;
    private final List<ServiceIndex<?, K, V>> indexes = new ArrayList<>();
    private final TreeMap<Integer, UnaryOperator<V>> migrationByVersion = new TreeMap<>();

    /** Null unless a later version migrates or indexes the map, so other maps have no such collection. */
    private @Nullable Backfill<K, V> backfill;

    /** Only ever compared within one call, so it need not be replicated. */
    private long writes;

    ServiceMap(ServiceState state, String name, int since, RecordCodec<K> keys, RecordCodec<V> values) {
        super(null, null, /* isReversed= */ false);
        this.state = state;
        this.name = name;
        this.since = since;
        this.keys = keys;
        this.values = values;
        this.keyCodec = new KeyCodec<>(keys);
        this.entries = state.space().map(name, keyCodec, new StoredCodec<>(values));
    }

    /**
     * Declares a secondary index, in the service's constructor. Each entry is charged about 200 bytes and both its keys for it.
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
        return Optional.ofNullable(entries.view().get(sortKey(key))).map(this::valueOf);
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
        return entries.contains(sortKey(key));
    }

    /**
     * Adds or replaces an entry.
     *
     * @throws RefusedException if the client's share of the {@link Definition#capacity} is used up, or a
     *     {@link ServiceIndex#unique unique} index refuses the value. Nothing has changed then
     * @throws IllegalArgumentException if the key or value cannot be encoded, such as one with a null field
     */
    public void put(K key, V value) {
        SortKey<K> sortKey = sortKey(key);
        put(sortKey, entries.view().get(sortKey), value);
    }

    private void put(SortKey<K> key, @Nullable Stored<V> old, V value) {
        if (!state.admitsWrite(name, since)) {
            return;
        }
        checkState(
                !state.isDefining() || since == Mount.FIRST_VERSION,
                "the constructor cannot fill %s, which is new in version %s: fill it in a command",
                name,
                since);
        int version = state.versionFor(since);
        write(key, old, stored(key, old, value, version), /* keepsAccount= */ false);
        if (state.isDefining()) {
            Digest entry = Digest.hasher()
                    .addSized(keys.encode(key.key(), version))
                    .add(values.encode(value, version))
                    .digest();
            state.settings().fill(name, since, entry.bytes());
        }
    }

    /** Writes an old entry under the version in force. Its owner pays for any growth, even beyond its quota. */
    void rewrite(SortKey<K> key, Stored<V> old) {
        V migrated = valueOf(old);
        if (awaitsMigration(old)) {
            indexes.forEach(index -> index.checkUnmoved(old, migrated));
        }
        write(key, old, stored(key, old, migrated, state.version()), /* keepsAccount= */ true);
    }

    private Stored<V> stored(SortKey<K> key, @Nullable Stored<V> old, V value, int version) {
        int keyBytes = old != null
                ? old.keyBytes()
                : state.encode(keys, key.key(), version).size();
        int valueBytes = state.encode(values, value, version).size();
        long account = old != null ? old.account() : StorageQuota.GROUP;
        return new Stored<>(values.copy(value, version), account, keyBytes, valueBytes, version);
    }

    /** All checks come before the first change, because a handler may catch a refusal and go on. Null stands for no entry. */
    private void write(SortKey<K> key, @Nullable Stored<V> old, @Nullable Stored<V> next, boolean keepsAccount) {
        int before = old == null ? 0 : old.chargedBytes();
        int after = next == null ? 0 : next.chargedBytes();
        List<Runnable> indexWrites = new ArrayList<>(indexes.size());
        for (ServiceIndex<?, K, V> index : indexes) {
            ServiceIndex.Change change = index.prepare(key, old, next);
            before += change.bytesBefore();
            after += change.bytesAfter();
            indexWrites.add(change.write());
        }
        long account = charge(old, before, after, keepsAccount);
        if (backfill != null && entries.isEmpty()) {
            backfill.finish();
        }
        writes++;
        indexWrites.forEach(Runnable::run);
        if (next == null) {
            entries.remove(key);
        } else {
            entries.put(key, next.chargedTo(account));
        }
    }

    /** An entry passes to the writer's account only when it grows, so nobody can enlarge another client's charge. */
    private long charge(@Nullable Stored<V> old, int before, int after, boolean keepsAccount) {
        StorageQuota quota = state.quota();
        if (old != null && (after <= before || keepsAccount)) {
            if (after != before) {
                quota.book(old.account(), after - before);
            }
            return old.account();
        }
        long account = quota.account();
        quota.require(
                account,
                old != null && old.account() == account ? after - before : after,
                after - before,
                state.versionFor(since));
        if (old != null) {
            quota.book(old.account(), -before);
        }
        quota.book(account, after);
        return account;
    }

    /** Replaces the value under a key, or the initial value if there is none, by a function of it. Returns the new value. */
    public V update(K key, V initial, UnaryOperator<V> change) {
        SortKey<K> sortKey = sortKey(key);
        Stored<V> old = entries.view().get(sortKey);
        long writesBefore = writes;
        V changed = change.apply(old == null ? initial : valueOf(old));
        put(
                sortKey,
                writesBefore == writes ? old : entries.view().get(sortKey),
                changed); // The function may have written here.
        return changed;
    }

    /** Removes an entry, and returns its value if there was one. */
    public Optional<V> remove(K key) {
        SortKey<K> sortKey = sortKey(key);
        Stored<V> old = state.admitsWrite(name, since) ? entries.view().get(sortKey) : null;
        if (old == null) {
            return Optional.empty();
        }
        work().spend(1L + old.keyBytes() / ServiceState.BYTES_PER_STEP);
        V value = valueOf(old);
        write(sortKey, old, null, /* keepsAccount= */ true);
        return Optional.of(value);
    }

    /** The value that readers see. It has passed all migrations in force, whether or not the backfill has reached it. */
    V valueOf(Stored<V> stored) {
        return migrated(stored, state.space().work());
    }

    boolean awaitsMigration(Stored<V> stored) {
        Integer next = migrationByVersion.higherKey(stored.version());
        return next != null && next <= state.versionFor(since);
    }

    private V migrated(Stored<V> stored, WorkMeter meter) {
        V value = stored.value();
        if (awaitsMigration(stored)) {
            for (var migration : migrationByVersion
                    .subMap(stored.version(), false, state.version(), true)
                    .entrySet()) {
                meter.spend((long) ENTRY_STEPS + stored.valueBytes() / ServiceState.BYTES_PER_STEP);
                V before = value;
                V after = state.readOnly(() -> migration.getValue().apply(before));
                values.encode(after, migration.getKey()); // Only a later release's copy would notice a null field.
                value = values.copy(after, migration.getKey());
            }
        }
        return value;
    }

    /** The number of entries. It costs nothing. */
    @Override
    public int size() {
        return entries.size();
    }

    @Override
    Source<?, ?, K, V> source() {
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

    ByteString encodeKey(K key) {
        return keys.encode(key);
    }

    SortKey<K> sortKey(K key) {
        return keyCodec.of(key, Math.max(since, state.versionFor(since)));
    }

    /** All entries, without counting work. */
    Stream<StateEntry> listed() {
        return view().entrySet().stream()
                .map(entry -> new StateEntry(
                        name, Optional.of(entry.getKey().key()), migrated(entry.getValue(), new WorkMeter())));
    }

    KeyCodec<K> keyCodec() {
        return keyCodec;
    }

    NavigableMap<SortKey<K>, Stored<V>> view() {
        return entries.view();
    }

    WorkMeter work() {
        return state.space().work();
    }

    boolean admitsWrite() {
        return state.admitsWrite(name, since);
    }

    /** The entries, as a range reads them. */
    private final class Entries implements Source<K, Stored<V>, K, V> {
        @Override
        public NavigableMap<SortKey<K>, Stored<V>> sorted() {
            return view();
        }

        @Override
        public SortKey<?> boundOf(K key) {
            return sortKey(key);
        }

        @Override
        public SortKey<?> prefixOf(List<?> firstFields) {
            return keyCodec.prefix(firstFields);
        }

        @Override
        public Map.Entry<K, V> read(K key, Stored<V> stored) {
            work().spend(ENTRY_STEPS);
            return Map.entry(key, valueOf(stored));
        }

        @Override
        public void remove(K key) {
            ServiceMap.this.remove(key);
        }
    }

    /** The account in eight bytes, the negated version in four unless it is the first, the key's size in four, then the value. */
    private record StoredCodec<V>(RecordCodec<V> values) implements Codec<Stored<V>> {
        private static final int HEADER_BYTES_MAX = Long.BYTES + 2 * Integer.BYTES;

        @Override
        public ByteString encode(Stored<V> stored) {
            ByteString value = values.encode(stored.value());
            ByteBuffer bytes =
                    ByteBuffer.allocate(HEADER_BYTES_MAX + value.size()).putLong(stored.account());
            if (stored.version() != Mount.FIRST_VERSION) {
                bytes.putInt(-stored.version());
            }
            value.copyTo(bytes.putInt(stored.keyBytes()));
            return UnsafeByteOperations.unsafeWrap(bytes.array(), 0, bytes.position());
        }

        @Override
        public Stored<V> decode(ByteString bytes) throws MalformedStateException {
            ByteBuffer header = bytes.asReadOnlyByteBuffer();
            try {
                long account = header.getLong();
                int version = header.slice().getInt() < -Mount.FIRST_VERSION ? -header.getInt() : Mount.FIRST_VERSION;
                int keyBytes = header.getInt();
                ByteString value = bytes.substring(bytes.size() - header.remaining());
                return new Stored<>(values.decode(value), account, keyBytes, value.size(), version);
            } catch (BufferUnderflowException e) {
                throw new MalformedStateException("expected an account and a size, got " + bytes.size() + " bytes", e);
            }
        }
    }
}
