package org.kingcobra.bft.service;

import static com.google.common.base.Preconditions.checkState;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.internal.typed.KeyCodec;
import org.kingcobra.bft.internal.typed.SortKey;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.ServiceMap.Stored;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.bft.state.ReplicatedMap;

/**
 * A secondary index of a {@link ServiceMap}, which every write of the map keeps up to date. {@link ServiceMap#index} makes it.
 * As a {@link MapRange}, it has each entry of the map under its index key. Entries with equal index keys sort by their own keys.
 *
 * <p>While the index is not {@link #isReady ready}, a read is refused as {@link CoreStatus#INDEX_NOT_READY}.
 *
 * @param <I> the index key
 * @param <K> the map's key
 * @param <V> the map's value
 */
public final class ServiceIndex<I, K, V> extends MapRange<I, Map.Entry<K, V>> {
    /** The place of one entry in the index. */
    private record Posting<I, K>(I indexKey, K key) {}

    private record EncodedPosting(ByteString indexKey, ByteString key) {}

    /**
     * A checked change of the index, which can no longer be refused.
     *
     * @param bytesBefore the storage charge of the entry's old posting; 0 if it has none
     */
    record Change(int bytesBefore, int bytesAfter, Runnable write) {}

    private static final RecordCodec<EncodedPosting> ENCODED = RecordCodec.of(EncodedPosting.class);

    private final ServiceMap<K, V> map;
    private final ServiceState state;
    private final String name;
    private final int since;
    private final RecordCodec<I> indexKeys;
    private final KeyCodec<I> keyCodec;
    private final Function<? super V, ? extends I> function;
    private final ReplicatedMap<SortKey<Posting<I, K>>, Done> postings;

    /** The versions in which a backfill adds or moves postings. */
    private final TreeSet<Integer> builds = new TreeSet<>();

    private @Nullable Enum<?> duplicateReason;

    ServiceIndex(
            ServiceMap<K, V> map, String name, int since, Class<I> type, Function<? super V, ? extends I> function) {
        super(null, null, /* isReversed= */ false);
        this.map = map;
        this.state = map.state();
        this.name = map.name() + "." + name;
        this.since = since;
        this.indexKeys = RecordCodec.of(type);
        this.keyCodec = new KeyCodec<>(indexKeys);
        this.function = function;
        state.declare(new Declaration(Declaration.Kind.INDEX, this.name, since, indexKeys, Optional.empty()));
        checkUnfilled();
        this.postings = state.space().map("$index." + this.name, new PostingCodec(), RecordCodec.of(Done.class));
        if (since > map.since()) {
            buildIn(since);
        }
    }

    /**
     * Declares that no write may give an entry the index key of another one, and returns this index. An empty index key, such
     * as "", counts like any other. Duplicates stay if they are older than the index, or if a migration makes them.
     *
     * @param reason refuses such a write
     * @throws IllegalStateException if the constructor has returned, or has filled the map already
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

    /** The entries with this index key, as a range of the map's own keys. So {@code withKey(i).after(k)} is the next page. */
    public MapRange<K, V> withKey(I indexKey) {
        SortKey<I> shared = sortKey(indexKey);
        return new Part<>(new UnderOneKey(shared), shared, shared.next(), /* isReversed= */ false);
    }

    /**
     * Whether the index covers the whole map. It does not while the group builds it for a new version, or runs a migration
     * that changes its keys. Before its version it is not ready either, and reads find it empty.
     */
    public boolean isReady() {
        return state.versionFor(map.since()) >= since && !isBuilding();
    }

    private boolean isBuilding() {
        Integer build = builds.floor(state.versionFor(map.since()));
        return build != null && !map.backfill().hasReached(build);
    }

    private NavigableMap<SortKey<Posting<I, K>>, Done> readyPostings() {
        if (isBuilding()) {
            throw new RefusedException(
                    CoreStatus.INDEX_NOT_READY, "the group is still building the index " + name + ": ask again later");
        }
        return postings.view();
    }

    String name() {
        return name;
    }

    void buildIn(int version) {
        builds.add(version);
        map.backfill().runIn(version);
    }

    /** Checks a write of the map. Null stands for no entry. */
    Change prepare(SortKey<K> key, @Nullable Stored<V> old, @Nullable Stored<V> next) {
        Optional<SortKey<I>> before = indexKeyOf(old);
        Optional<SortKey<I>> after = indexKeyOf(next);
        Optional<SortKey<Posting<I, K>>> removed = before.map(indexKey -> posting(indexKey, key));
        checkState(
                removed.map(postings::contains).orElse(true),
                "the function of the index %s gives another key for a stored value than before: let it use the value alone",
                name);
        after.ifPresent(indexKey -> requireUnique(indexKey, old));
        return new Change(chargedBytes(before, old), chargedBytes(after, next), () -> {
            if (!after.equals(before)) {
                removed.ifPresent(postings::remove);
                after.ifPresent(indexKey -> postings.put(posting(indexKey, key), Done.DONE));
            }
        });
    }

    /** An entry may always keep the index key that readers see. So the backfill is never refused. */
    private void requireUnique(SortKey<I> wanted, @Nullable Stored<V> old) {
        if (duplicateReason == null) {
            return;
        }
        boolean isKept = old != null
                && wanted.equals(indexKeyOf(isBuilding() ? map.valueOf(old) : old.value(), state.versionFor(since)));
        if (!isKept
                && !readyPostings()
                        .subMap(wanted.asBound(), wanted.next().asBound())
                        .isEmpty()) {
            throw new RefusedException(duplicateReason);
        }
    }

    /** The index stays in use during a migration that does not name it, so that migration must leave its keys alone. */
    void checkUnmoved(Stored<V> stored, V migrated) {
        int version = stored.version();
        checkState(
                version < since
                        || !builds.subSet(version, false, state.version(), true).isEmpty()
                        || indexKeyOf(stored.value(), version).equals(indexKeyOf(migrated, state.version())),
                "a migration changes a key of the index %s: name that index in migrate(...)",
                name);
    }

    /** An entry has a posting if it was written under a version that has the index. */
    private Optional<SortKey<I>> indexKeyOf(@Nullable Stored<V> stored) {
        return stored == null || stored.version() < since
                ? Optional.empty()
                : Optional.of(indexKeyOf(stored.value(), stored.version()));
    }

    private SortKey<I> indexKeyOf(V value, int version) {
        I indexKey = state.readOnly(() -> function.apply(value));
        state.encode(indexKeys, indexKey, version); // A stored key may be long, and a refused write pays for it too.
        return keyCodec.of(indexKey, version);
    }

    private int chargedBytes(Optional<SortKey<I>> indexKey, @Nullable Stored<V> stored) {
        if (stored == null || indexKey.isEmpty()) {
            return 0;
        }
        ByteString encoded = indexKeys.encode(indexKey.get().key(), stored.version());
        map.work().spend(stored.keyBytes() / ServiceState.BYTES_PER_STEP);
        return StorageQuota.chargedBytes(encoded.size() + stored.keyBytes());
    }

    private SortKey<I> sortKey(I indexKey) {
        return keyCodec.of(indexKey, Math.max(since, state.versionFor(since)));
    }

    private SortKey<Posting<I, K>> posting(SortKey<I> indexKey, SortKey<K> key) {
        return indexKey.followedBy(key, new Posting<>(indexKey.key(), key.key()));
    }

    @Override
    Source<?, ?, I, Map.Entry<K, V>> source() {
        return new UnderAllKeys();
    }

    /** The postings, as a range reads them. */
    private abstract class Postings<A, B> implements Source<Posting<I, K>, Done, A, B> {
        @Override
        public NavigableMap<SortKey<Posting<I, K>>, Done> sorted() {
            return readyPostings();
        }

        @Override
        public void remove(Posting<I, K> posting) {
            map.remove(posting.key());
        }

        /** It costs two reads: of the posting, and of the entry. */
        Map.Entry<K, V> entryOf(Posting<I, K> posting) {
            Stored<V> stored = requireNonNull(map.view().get(map.sortKey(posting.key())));
            map.work().spend(2L * ENTRY_STEPS + stored.keyBytes() / ServiceState.BYTES_PER_STEP);
            V value = map.valueOf(stored);
            if (map.awaitsMigration(stored)) {
                checkUnmoved(stored, value);
            }
            return Map.entry(posting.key(), value);
        }
    }

    private final class UnderAllKeys extends Postings<I, Map.Entry<K, V>> {
        @Override
        public SortKey<?> boundOf(I indexKey) {
            return sortKey(indexKey);
        }

        @Override
        public SortKey<?> prefixOf(List<?> firstFields) {
            return keyCodec.prefix(firstFields);
        }

        @Override
        public Map.Entry<I, Map.Entry<K, V>> read(Posting<I, K> posting, Done unused) {
            return Map.entry(posting.indexKey(), entryOf(posting));
        }
    }

    private final class UnderOneKey extends Postings<K, V> {
        private final SortKey<I> indexKey;

        UnderOneKey(SortKey<I> indexKey) {
            this.indexKey = indexKey;
        }

        @Override
        public SortKey<?> boundOf(K key) {
            return posting(indexKey, map.sortKey(key));
        }

        @Override
        public SortKey<?> prefixOf(List<?> firstFields) {
            return indexKey.followedBy(map.keyCodec().prefix(firstFields), null);
        }

        @Override
        public Map.Entry<K, V> read(Posting<I, K> posting, Done unused) {
            return entryOf(posting);
        }
    }

    private final class PostingCodec implements Codec<SortKey<Posting<I, K>>> {
        @Override
        public ByteString encode(SortKey<Posting<I, K>> posting) {
            return ENCODED.encode(new EncodedPosting(
                    indexKeys.encode(posting.key().indexKey()),
                    map.encodeKey(posting.key().key())));
        }

        @Override
        public SortKey<Posting<I, K>> decode(ByteString bytes) throws MalformedStateException {
            EncodedPosting encoded = ENCODED.decode(bytes);
            return posting(keyCodec.decode(encoded.indexKey()), map.keyCodec().decode(encoded.key()));
        }
    }
}
