package org.kingcobra.bft.service;

import static org.kingcobra.bft.model.Invariants.check;

import com.google.common.math.LongMath;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.storage.state.Accounts;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.internal.storage.state.StorageBudget;
import org.kingcobra.bft.internal.storage.state.WorkMeter;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.service.LeasedMap.Terms;

/**
 * The owners and the times of use of the entries of a {@link LeasedMap}, which states the rules.
 *
 * @param <K> the key of a lease. It is immutable, and its order is consistent with equals
 */
final class Leases<K extends Comparable<K>> {
    /** The cost in steps of examining one lease when all are taken. */
    private static final int SCAN_STEPS = 16;

    /** Whether a lease was granted. */
    enum Admission {
        ADMITTED,
        /** The owner has the most leases that one owner may have. */
        QUOTA_EXHAUSTED,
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

    private record Lease(ClientId owner, long openedMicros, long usedMicros) {
        static final Codec<Lease> CODEC = new Codec<>() {
            @Override
            public ByteString encode(Lease value) {
                return value.owner
                        .key()
                        .concat(Codec.LONG.encode(value.openedMicros))
                        .concat(Codec.LONG.encode(value.usedMicros));
            }

            @Override
            public Lease decode(ByteString bytes) throws MalformedStateException {
                if (bytes.size() != ClientId.BYTES + 2 * Long.BYTES) {
                    throw new MalformedStateException(
                            "expected an owner and two times, got " + bytes.size() + " bytes");
                }
                ByteBuffer times = bytes.substring(ClientId.BYTES).asReadOnlyByteBuffer();
                return new Lease(
                        Codec.CLIENT.decode(bytes.substring(0, ClientId.BYTES)), times.getLong(), times.getLong());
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

    private final Terms terms;
    private final WorkMeter work;
    private final StorageBudget group;
    private final ReplicatedMap<K, Lease> leases;
    private final ReplicatedMap<Use<K>, Long> uses;
    private final ReplicatedMap<ClientId, Long> owned;

    /** Declares three collections in the space, whose names begin with {@code collection}. */
    Leases(StateSpace space, String collection, Codec<K> keys, Terms terms) {
        this.terms = terms;
        this.work = space.work();
        this.group = space.journal().storage();
        this.leases = space.map(collection + ".leases", keys, Lease.CODEC);
        this.uses = space.map(collection + ".uses", Use.codec(keys), Codec.LONG);
        this.owned = space.map(collection + ".owned", Codec.CLIENT, Codec.LONG);
    }

    /**
     * Requests a lease under a key. The key must have none: otherwise the replica stops, as for any broken invariant.
     *
     * @param nowMicros running time
     * @param stakes each client's stake, usually {@code Context::stake}
     */
    Outcome<K> open(K key, ClientId owner, long nowMicros, ToLongFunction<ClientId> stakes) {
        check(!leases.contains(key), "%s has a lease already", key);
        long others = owned.getOrDefault(owner, 0L);
        if (others >= terms.placesPerOwner()) {
            return Outcome.refused(Admission.QUOTA_EXHAUSTED);
        }
        Optional<K> displaced = Optional.empty();
        Optional<ClientId> formerOwner = Optional.empty();
        if (leases.size() >= terms.places()) {
            displaced = yielding(owner, nowMicros, stakes);
            if (displaced.isEmpty()) {
                return Outcome.refused(Admission.FULL);
            }
            formerOwner = owner(displaced.get());
            close(displaced.get());
        }
        put(key, new Lease(owner, nowMicros, nowMicros));
        owned.put(owner, owned.getOrDefault(owner, 0L) + 1);
        return new Outcome<>(Admission.ADMITTED, displaced, formerOwner);
    }

    /** Each party has a share of the places. Its leases within that never yield, and it takes back the rest of it from the others. */
    private Optional<K> yielding(ClientId owner, long nowMicros, ToLongFunction<ClientId> stakes) {
        Accounts accounts = group.accounts();
        Map<ClientId, Long> held = new TreeMap<>();
        if (accounts.partyCount() > 0) {
            work.spend((long) SCAN_STEPS * (owned.size() + leases.size()));
            owned.view().forEach((key, places) -> held.merge(accounts.of(key), places, Long::sum));
        }
        ToLongFunction<ClientId> excess = key ->
                held.getOrDefault(accounts.of(key), 0L) - accounts.equalPart(accounts.of(key), terms.places() / 2);
        if (excess.applyAsLong(owner) < 0) {
            return leases.view().entrySet().stream()
                    .map(each ->
                            new Standing<>(excess.applyAsLong(each.getValue().owner), each.getValue(), each.getKey()))
                    .max(Comparator.<Standing<K>>comparingLong(Standing::share)
                            .thenComparingLong(each -> each.lease.openedMicros))
                    .map(Standing::key);
        }
        return weakest(
                stakes.applyAsLong(owner) / (placesOf(owner) + 1),
                nowMicros,
                stakes,
                key -> held.isEmpty() || excess.applyAsLong(key) > 0);
    }

    /** The lease that yields to a newcomer with this stake per lease. */
    private Optional<K> weakest(
            long stake, long nowMicros, ToLongFunction<ClientId> stakes, Predicate<ClientId> mayYield) {
        work.spend((long) SCAN_STEPS * (owned.size() + leases.size()));
        Map<ClientId, Long> shares = shares(stakes);
        long[] opened =
                leases.view().values().stream().mapToLong(Lease::openedMicros).toArray();
        Arrays.sort(opened);
        long laterHalfMicros = opened[opened.length / 2];
        return leases.view().entrySet().stream()
                .filter(candidate -> mayYield.test(candidate.getValue().owner))
                .map(candidate -> new Standing<>(
                        shares.getOrDefault(candidate.getValue().owner, 0L), candidate.getValue(), candidate.getKey()))
                .filter(candidate -> {
                    boolean isUnused = candidate.lease.usedMicros <= nowMicros - terms.graceMicros();
                    boolean isOfTheLaterHalf = candidate.lease.openedMicros >= laterHalfMicros;
                    return candidate.share < stake
                            ? isUnused || isOfTheLaterHalf
                            : candidate.share == stake && isUnused;
                })
                .min(Comparator.<Standing<K>>comparingLong(Standing::share)
                        .thenComparingLong(
                                candidate -> -candidate.lease.openedMicros)) // Among equals, the first key wins.
                .map(Standing::key);
    }

    /** Each owner's stake per lease. */
    private Map<ClientId, Long> shares(ToLongFunction<ClientId> stakes) {
        Map<ClientId, Long> shares = new TreeMap<>();
        owned.view().forEach((owner, places) -> shares.put(owner, stakes.applyAsLong(owner) / places));
        return shares;
    }

    /** A lease, and the figure of its owner by which it is ranked. */
    private record Standing<K>(long share, Lease lease, K key) {}

    /** Records that a lease was used. An unknown key is ignored. */
    void use(K key, long nowMicros) {
        leases.get(key)
                .filter(lease -> nowMicros > lease.usedMicros)
                .ifPresent(lease -> put(key, new Lease(lease.owner, lease.openedMicros, nowMicros)));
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
        long left = owned.get(lease.owner).orElseThrow() - 1;
        if (left == 0) {
            owned.remove(lease.owner);
        } else {
            owned.put(lease.owner, left);
        }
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
                .takeWhile(use -> use.micros <= nowMicros - terms.idleMicros())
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
        return LongMath.saturatedAdd(uses.view().firstKey().micros, terms.idleMicros());
    }

    /** The number of leases. */
    int size() {
        return leases.size();
    }
}
