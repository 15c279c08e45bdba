package org.kingcobra.bft.service;

import static com.google.common.base.Preconditions.checkState;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.Optional;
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
     */
    record Stored<V>(V value, long account, int keyBytes, int valueBytes) {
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

    public Optional<V> get(K key) {
        return Optional.ofNullable(entries.view().get(sortKey(key))).map(Stored::value);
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
     * @throws RefusedException if the client's share of the {@link Definition#capacity} is used up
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
        int keyBytes = old != null
                ? old.keyBytes()
                : state.encode(keys, key.key(), version).size();
        int valueBytes = state.encode(values, value, version).size();
        V kept = values.copy(value, version);
        long account = charge(old, StorageQuota.chargedBytes(keyBytes + valueBytes), version);
        if (state.isDefining()) {
            Digest entry = Digest.hasher()
                    .addSized(keys.encode(key.key(), version))
                    .add(values.encode(value, version))
                    .digest();
            state.settings().fill(name, since, entry.bytes());
        }
        writes++;
        entries.put(key, new Stored<>(kept, account, keyBytes, valueBytes));
    }

    /** An entry passes to the writer's account only when it grows, so nobody can enlarge another client's charge. */
    private long charge(@Nullable Stored<V> old, int after, int version) {
        StorageQuota quota = state.quota();
        int before = old == null ? 0 : old.chargedBytes();
        if (old != null && after <= before) {
            if (after < before) {
                quota.book(old.account(), after - before);
            }
            return old.account();
        }
        long account = quota.account();
        quota.require(
                account, old != null && old.account() == account ? after - before : after, after - before, version);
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
        V changed = change.apply(old == null ? initial : old.value());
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
        state.quota().book(old.account(), -old.chargedBytes());
        writes++;
        entries.remove(sortKey);
        return Optional.of(old.value());
    }

    /** The number of entries. It costs nothing. */
    @Override
    public int size() {
        return entries.size();
    }

    @Override
    ServiceMap<K, V> map() {
        return this;
    }

    SortKey<K> sortKey(K key) {
        return keyCodec.of(key, Math.max(since, state.versionFor(since)));
    }

    /** All entries, without counting work. */
    Stream<StateEntry> listed() {
        return view().entrySet().stream()
                .map(entry -> new StateEntry(
                        name,
                        Optional.of(entry.getKey().key()),
                        entry.getValue().value()));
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

    /** The account in eight bytes, the key's size in four, then the value. */
    private record StoredCodec<V>(RecordCodec<V> values) implements Codec<Stored<V>> {
        private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;

        @Override
        public ByteString encode(Stored<V> stored) {
            ByteString value = values.encode(stored.value());
            ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + value.size())
                    .putLong(stored.account())
                    .putInt(stored.keyBytes());
            value.copyTo(bytes);
            return UnsafeByteOperations.unsafeWrap(bytes.array());
        }

        @Override
        public Stored<V> decode(ByteString bytes) throws MalformedStateException {
            if (bytes.size() < HEADER_BYTES) {
                throw new MalformedStateException("expected an account and a size, got " + bytes.size() + " bytes");
            }
            ByteBuffer header = bytes.asReadOnlyByteBuffer();
            return new Stored<>(
                    values.decode(bytes.substring(HEADER_BYTES)),
                    header.getLong(),
                    header.getInt(),
                    bytes.size() - HEADER_BYTES);
        }
    }
}
