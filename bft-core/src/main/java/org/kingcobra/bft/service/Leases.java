package org.kingcobra.bft.service;

import static org.kingcobra.bft.model.Invariants.check;

import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import com.google.common.math.LongMath;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.storage.state.Holder;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.internal.storage.state.StorageBudget;
import org.kingcobra.bft.internal.storage.state.WorkMeter;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.MalformedStateException;

/**
 * The owners and the times of use of the entries of a {@code LeasedMap}, which states the rules.
 *
 * @param <K> the key of a lease. It is immutable, and its order is consistent with equals
 */
final class Leases<K extends Comparable<K>> {
    /** The cost in steps of examining one lease when all are taken. */
    private static final int SCAN_STEPS = 16;

    /** See {@link Holder#partOf}. */
    private static final int USEFUL_PLACES = 16;

    /**
     * The limits on the leases. Both periods are running time.
     *
     * @param idleMicros after this time, an unused lease expires
     * @param graceMicros for this time, an unused lease is safe from owners with equal stake
     */
    record Bounds(int places, int placesPerOwner, long idleMicros, long graceMicros) {}

    /** Whether a lease was granted. */
    enum Admission {
        ADMITTED,
        /** The owner has the most leases that one owner may have. */
        QUOTA_EXHAUSTED,
        /** The owner has all places that its allowance gives it. */
        ALLOWANCE_EXHAUSTED,
        /** The owner's party has all places of its share. */
        SHARE_EXHAUSTED,
        /** All leases are taken, and none yields to this owner. */
        FULL
    }

    /**
     * The outcome of a request for a lease.
     *
     * @param displaced the key whose lease went to the newcomer. The caller removes its data
     * @param formerOwner the owner of that lease
     */
    record Outcome<K>(Admission admission, Optional<K> displaced, Optional<ClientId> formerOwner) {
        static <K> Outcome<K> refused(Admission reason) {
            return new Outcome<>(reason, Optional.empty(), Optional.empty());
        }
    }

    /** @param sharer the account whose share has this place */
    private record Lease(ClientId owner, ClientId sharer, long openedMicros, long usedMicros) {
        static final Codec<Lease> CODEC = new Codec<>() {
            @Override
            public ByteString encode(Lease value) {
                return value.owner
                        .key()
                        .concat(value.sharer.key())
                        .concat(Codec.LONG.encode(value.openedMicros))
                        .concat(Codec.LONG.encode(value.usedMicros));
            }

            @Override
            public Lease decode(ByteString bytes) throws MalformedStateException {
                if (bytes.size() != 2 * ClientId.BYTES + 2 * Long.BYTES) {
                    throw new MalformedStateException(
                            "expected two accounts and two times, got " + bytes.size() + " bytes");
                }
                ByteBuffer times = bytes.substring(2 * ClientId.BYTES).asReadOnlyByteBuffer();
                return new Lease(
                        Codec.CLIENT.decode(bytes.substring(0, ClientId.BYTES)),
                        Codec.CLIENT.decode(bytes.substring(ClientId.BYTES, 2 * ClientId.BYTES)),
                        times.getLong(),
                        times.getLong());
            }
        };
    }

    /** By time of last use, then by key. */
    private record Use<K extends Comparable<K>>(long micros, K key) implements Comparable<Use<K>> {
        @Override
        public int compareTo(Use<K> other) {
            int byTime = Long.compare(micros, other.micros);
            return byTime != 0 ? byTime : key.compareTo(other.key);
        }

        static <K extends Comparable<K>> Codec<Use<K>> codec(Codec<K> keys) {
            return new Codec<>() {
                @Override
                public ByteString encode(Use<K> value) {
                    return Codec.LONG.encode(value.micros).concat(keys.encode(value.key));
                }

                @Override
                public Use<K> decode(ByteString bytes) throws MalformedStateException {
                    if (bytes.size() < Long.BYTES) {
                        throw new MalformedStateException("expected a time and a key, got " + bytes.size() + " bytes");
                    }
                    ByteBuffer buffer = bytes.asReadOnlyByteBuffer();
                    return new Use<>(buffer.getLong(), keys.decode(bytes.substring(Long.BYTES)));
                }
            };
        }
    }

    private final Bounds bounds;
    private final WorkMeter work;
    private final StorageBudget group;
    private final ReplicatedMap<K, Lease> leases;
    private final ReplicatedMap<Use<K>, Long> uses;
    private final ReplicatedMap<ClientId, Long> owned;
    private final ReplicatedMap<ClientId, Long> shared;

    /** Declares four collections in the space, whose names begin with {@code collection}. */
    Leases(StateSpace space, String collection, Codec<K> keys, Bounds bounds) {
        this.bounds = bounds;
        this.work = space.work();
        this.group = space.journal().storage();
        this.leases = space.map(collection + ".leases", keys, Lease.CODEC);
        this.uses = space.map(collection + ".uses", Use.codec(keys), Codec.LONG);
        this.owned = space.map(collection + ".owned", Codec.CLIENT, Codec.LONG);
        this.shared = space.map(collection + ".shared", Codec.CLIENT, Codec.LONG);
    }

    /**
     * Requests a lease under a key. The key must have none: otherwise the replica stops, as for any broken invariant.
     *
     * @param nowMicros running time
     * @param stakes each client's stake, usually {@code Context::stake}
     * @param isRevoked whether the group no longer serves a client
     */
    Outcome<K> open(
            K key, ClientId owner, long nowMicros, ToLongFunction<ClientId> stakes, Predicate<ClientId> isRevoked) {
        check(!leases.contains(key), "%s has a lease already", key);
        Holder holder = group.holderOf(owner);
        if (placesOf(owner) >= bounds.placesPerOwner()) {
            return Outcome.refused(Admission.QUOTA_EXHAUSTED);
        } else if (placesOf(owner) >= allowedPlaces(holder)) {
            return Outcome.refused(Admission.ALLOWANCE_EXHAUSTED);
        }
        Optional<K> displaced = Optional.empty();
        boolean isShareTaken = holder.share().isPresent() && excessOf(holder) >= 0;
        if (isShareTaken) {
            displaced = newestOf(lease -> lease.sharer.equals(holder.sharer()) && isRevoked.test(lease.owner) ? 1 : 0);
        } else if (leases.size() >= bounds.places()) {
            displaced = holder.share().isPresent()
                    ? newestOf(this::excessOf)
                    : weakest(stakes.applyAsLong(owner) / (placesOf(owner) + 1), nowMicros, stakes);
        }
        if (displaced.isEmpty() && (isShareTaken || leases.size() >= bounds.places())) {
            return Outcome.refused(isShareTaken ? Admission.SHARE_EXHAUSTED : Admission.FULL);
        }
        Optional<ClientId> formerOwner = displaced.flatMap(this::owner);
        displaced.ifPresent(this::close);
        put(key, new Lease(owner, holder.sharer(), nowMicros, nowMicros));
        add(owned, owner, 1);
        add(shared, holder.sharer(), 1);
        return new Outcome<>(Admission.ADMITTED, displaced, formerOwner);
    }

    /** The most places of a client by its allowance. */
    long allowedPlaces(Holder holder) {
        return holder.partOf(bounds.places(), USEFUL_PLACES, group.bytesMax());
    }

    /** The places in the share of a client's party. A share that is not empty has at least one. */
    long sharedPlaces(Holder holder) {
        return holder.share()
                .filter(share -> share.numerator() > 0)
                .map(share -> Math.max(1, share.of(bounds.places())))
                .orElse(0L);
    }

    private long excessOf(Holder holder) {
        return shared.getOrDefault(holder.sharer(), 0L) - sharedPlaces(holder);
    }

    /** The places beyond a share that a lease stands for. It is outside any share if its owner has none, or has changed its party. */
    private long excessOf(Lease lease) {
        Holder holder = group.holderOf(lease.owner);
        return holder.sharer().equals(lease.sharer) ? excessOf(holder) : shared.getOrDefault(lease.sharer, 0L);
    }

    /** The newest lease with the highest rank, if that is above 0. */
    private Optional<K> newestOf(ToLongFunction<Lease> rank) {
        return ranked(rank)
                .filter(each -> each.rank > 0)
                .max(Comparator.<Standing<K>>comparingLong(Standing::rank)
                        .thenComparingLong(each -> each.lease.openedMicros))
                .map(Standing::key);
    }

    /** The lease that yields to a key without a share that has this stake per lease. A lease within a share never does. */
    private Optional<K> weakest(long stake, long nowMicros, ToLongFunction<ClientId> stakes) {
        long[] opened =
                leases.view().values().stream().mapToLong(Lease::openedMicros).toArray();
        Arrays.sort(opened);
        long laterHalfMicros = opened[opened.length / 2];
        return ranked(lease ->
                        excessOf(lease) > 0 ? stakes.applyAsLong(lease.owner) / placesOf(lease.owner) : Long.MAX_VALUE)
                .filter(candidate -> {
                    boolean isUnused = candidate.lease.usedMicros <= nowMicros - bounds.graceMicros();
                    boolean isOfTheLaterHalf = candidate.lease.openedMicros >= laterHalfMicros;
                    return candidate.rank < stake ? isUnused || isOfTheLaterHalf : candidate.rank == stake && isUnused;
                })
                .min(Comparator.<Standing<K>>comparingLong(Standing::rank)
                        .thenComparingLong(
                                candidate -> -candidate.lease.openedMicros)) // Among equals, the first key wins.
                .map(Standing::key);
    }

    /** All leases with their ranks. The function runs once for each owner and share. */
    private Stream<Standing<K>> ranked(ToLongFunction<Lease> rank) {
        work.spend((long) SCAN_STEPS * (owned.size() + leases.size()));
        Table<ClientId, ClientId, Long> ranks = TreeBasedTable.create();
        return leases.view().entrySet().stream().map(each -> {
            Lease lease = each.getValue();
            long figure = ranks.row(lease.owner).computeIfAbsent(lease.sharer, _ -> rank.applyAsLong(lease));
            return new Standing<>(figure, lease, each.getKey());
        });
    }

    /** A lease, and the figure of its owner by which it is ranked. */
    private record Standing<K>(long rank, Lease lease, K key) {}

    private static void add(ReplicatedMap<ClientId, Long> counts, ClientId account, long change) {
        long next = counts.getOrDefault(account, 0L) + change;
        if (next == 0) {
            counts.remove(account);
        } else {
            counts.put(account, next);
        }
    }

    /** Records that a lease was used. An unknown key is ignored. */
    void use(K key, long nowMicros) {
        leases.get(key)
                .filter(lease -> nowMicros > lease.usedMicros)
                .ifPresent(lease -> put(key, new Lease(lease.owner, lease.sharer, lease.openedMicros, nowMicros)));
    }

    private void put(K key, Lease lease) {
        leases.get(key).ifPresent(old -> uses.remove(new Use<>(old.usedMicros, key)));
        leases.put(key, lease);
        uses.put(new Use<>(lease.usedMicros, key), 0L);
    }

    /**
     * Ends a lease.
     *
     * @throws java.util.NoSuchElementException if the key has none
     */
    void close(K key) {
        Lease lease = leases.get(key).orElseThrow();
        leases.remove(key);
        uses.remove(new Use<>(lease.usedMicros, key));
        add(owned, lease.owner, -1);
        add(shared, lease.sharer, -1);
        check(leases.size() == uses.size(), "%s leases and %s uses", leases.size(), uses.size());
    }

    /** The owner of a lease; empty if the key has none. */
    Optional<ClientId> owner(K key) {
        return leases.get(key).map(Lease::owner);
    }

    /** The number of an owner's leases. */
    long placesOf(ClientId owner) {
        return owned.getOrDefault(owner, 0L);
    }

    /**
     * At most {@code most} expired leases, longest unused first. The caller removes their data and closes them.
     */
    List<K> expired(long nowMicros, int most) {

        return uses.view().keySet().stream()
                .takeWhile(use -> use.micros <= nowMicros - bounds.idleMicros())
                .limit(most)
                .map(Use::key)
                .toList();
    }

    /**
     * The running time from which {@link #expired} has work, in microseconds; {@link Long#MAX_VALUE} if
     * there is no lease.
     */
    long nextExpiryMicros() {
        if (uses.size() == 0) {
            return Long.MAX_VALUE;
        }
        return LongMath.saturatedAdd(uses.view().firstKey().micros, bounds.idleMicros());
    }

    /** The number of leases. */
    int size() {
        return leases.size();
    }
}
