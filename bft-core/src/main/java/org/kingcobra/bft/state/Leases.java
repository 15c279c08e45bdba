package org.kingcobra.bft.state;

import static com.google.common.base.Preconditions.checkArgument;
import static org.kingcobra.bft.model.Invariants.check;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.kingcobra.bft.model.ClientId;

/**
 * Places for what clients ask a service to keep: topics, queues, channels. Every place has an owner and lapses when nobody has used it for
 * long. When all are taken, a newcomer gets a place whose owner has less at stake for each of its places than the newcomer will have. The
 * owner with least yields first, and of its equals the place that was opened last. Two kinds of places are safe while they are in use, that
 * is, until they were unused for longer than the grace period: those of owners with as much at stake, and the half of all places that was
 * opened first. So keys that cost nothing lock out nobody who has something at stake, and a few coins take no more than half of what was
 * there before.
 *
 * @param <K> names a place; immutable, its order consistent with equals
 */
public final class Leases<K extends Comparable<K>> {
    /** Use is written down this many times in an idle period at the most. */
    private static final int USES_WRITTEN_PER_PERIOD = 64;
    /** What it costs to look at one place when all are taken. */
    private static final int LOOK_STEPS = 16;

    private static final int SURPLUS_DIVISOR = 8;

    /**
     * How many places there are and how long each is kept.
     *
     * @param places in all
     * @param placesPerOwner at the most
     * @param idleMicros agreed time after which an unused place lapses
     * @param graceMicros agreed time for which an unused place is safe from owners who have as much at stake
     */
    public record Terms(int places, int placesPerOwner, long idleMicros, long graceMicros) {
        public Terms {
            checkArgument(
                    places >= 1 && placesPerOwner >= 1,
                    "expected at least 1 place, got %s, %s",
                    places,
                    placesPerOwner);
            checkArgument(
                    idleMicros >= graceMicros && graceMicros >= 0,
                    "expected a grace of 0 to %s us, got %s",
                    idleMicros,
                    graceMicros);
        }
    }

    /** Whether there is a place. */
    public enum Admission {
        ADMITTED,
        /** The owner has as many places as one may have. */
        QUOTA_EXHAUSTED,
        /** All places are taken, by owners with no less at stake. */
        FULL
    }

    /**
     * What became of a request for a place.
     *
     * @param displaced whose place was given to the newcomer: the caller removes what was kept there
     * @param formerOwner the owner of that place
     */
    public record Outcome<K>(Admission admission, Optional<K> displaced, Optional<ClientId> formerOwner) {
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

        /** The time of what began before the group knew it begins now. */
        Lease usedAt(long nowMicros) {
            return new Lease(owner, openedMicros == 0 ? nowMicros : openedMicros, nowMicros);
        }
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
    private final ReplicatedMap<K, Lease> leases;
    private final ReplicatedMap<Use<K>, Long> uses;
    private final ReplicatedMap<ClientId, Long> owned;

    public Leases(StateSpace space, String collection, Codec<K> keys, Terms terms) {
        this.terms = terms;
        this.work = space.work();
        this.leases = space.map(collection + ".leases", keys, Lease.CODEC);
        this.uses = space.map(collection + ".uses", Use.codec(keys), Codec.LONG);
        this.owned = space.map(collection + ".owned", Codec.CLIENT, Codec.LONG);
    }

    /** Asks for a place under a key that has none. */
    public Outcome<K> open(K key, ClientId owner, long nowMicros, ToLongFunction<ClientId> stakes) {
        check(!leases.contains(key), "%s has a place already", key);
        long others = owned.getOrDefault(owner, 0L);
        if (others >= terms.placesPerOwner) {
            return Outcome.refused(Admission.QUOTA_EXHAUSTED);
        }
        Optional<K> displaced = Optional.empty();
        Optional<ClientId> formerOwner = Optional.empty();
        if (leases.size() >= terms.places) {
            displaced = weakest(stakes.applyAsLong(owner) / (others + 1), nowMicros, stakes);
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

    /** The place that yields to a newcomer with so much at stake for it. */
    private Optional<K> weakest(long stake, long nowMicros, ToLongFunction<ClientId> stakes) {
        work.spend((long) LOOK_STEPS * (owned.size() + leases.size()));
        Map<ClientId, Long> shares = shares(stakes);
        long[] opened =
                leases.view().values().stream().mapToLong(Lease::openedMicros).toArray();
        Arrays.sort(opened);
        long laterHalfMicros = opened[opened.length / 2];
        return leases.view().entrySet().stream()
                .map(place -> new Standing<>(
                        shares.getOrDefault(place.getValue().owner, 0L), place.getValue(), place.getKey()))
                .filter(place -> {
                    boolean isUnused = place.lease.usedMicros <= nowMicros - terms.graceMicros;
                    boolean isOfTheLaterHalf = place.lease.openedMicros >= laterHalfMicros;
                    return place.share < stake ? isUnused || isOfTheLaterHalf : place.share == stake && isUnused;
                })
                .min(Comparator.<Standing<K>>comparingLong(Standing::share)
                        .thenComparingLong(place -> -place.lease.openedMicros)) // of equals the first
                .map(Standing::key);
    }

    /** What each owner has at stake for each of its places. */
    private Map<ClientId, Long> shares(ToLongFunction<ClientId> stakes) {
        Map<ClientId, Long> shares = new TreeMap<>();
        owned.view().forEach((owner, places) -> shares.put(owner, stakes.applyAsLong(owner) / places));
        return shares;
    }

    /**
     * If all places are taken, the eighth of them that yields first, weakest owners first and of each what was unused for longest: for
     * things that a service remembers by itself, without a client who could be refused. The caller removes what is kept there and closes
     * them.
     */
    public List<K> surplus(ToLongFunction<ClientId> stakes) {
        if (leases.size() < terms.places) {
            return List.of();
        }
        work.spend((long) LOOK_STEPS * (owned.size() + leases.size()));
        Map<ClientId, Long> shares = shares(stakes);
        return uses.view().keySet().stream()
                .map(use -> {
                    Lease lease = leases.get(use.key).orElseThrow();
                    return new Standing<>(shares.getOrDefault(lease.owner, 0L), lease, use.key);
                })
                .sorted(Comparator.comparingLong(Standing::share)) // stable: equals stay in order of use
                .limit(Math.max(1, terms.places / SURPLUS_DIVISOR))
                .map(Standing::key)
                .toList();
    }

    /** A place and what its owner has at stake for it. */
    private record Standing<K>(long share, Lease lease, K key) {}

    /** Notes that a place was used; nothing happens to one that does not exist. */
    public void use(K key, long nowMicros) {
        leases.get(key)
                .filter(lease -> nowMicros - lease.usedMicros > terms.idleMicros / USES_WRITTEN_PER_PERIOD)
                .ifPresent(lease -> put(key, lease.usedAt(nowMicros)));
    }

    private void put(K key, Lease lease) {
        leases.get(key).ifPresent(old -> uses.remove(new Use<>(old.usedMicros, key)));
        leases.put(key, lease);
        uses.put(new Use<>(lease.usedMicros, key), 0L);
    }

    /** Gives a place back. */
    public void close(K key) {
        Lease lease = leases.get(key).orElseThrow();
        leases.remove(key);
        uses.remove(new Use<>(lease.usedMicros, key));
        long left = owned.get(lease.owner).orElseThrow() - 1;
        if (left == 0) {
            owned.remove(lease.owner);
        } else {
            owned.put(lease.owner, left);
        }
        check(leases.size() == uses.size(), "%s places and %s uses", leases.size(), uses.size());
    }

    public Optional<ClientId> owner(K key) {
        return leases.get(key).map(Lease::owner);
    }

    /** How many places an owner has. */
    public long placesOf(ClientId owner) {
        return owned.getOrDefault(owner, 0L);
    }

    /**
     * Places that have lapsed, longest unused first, so many at the most: the caller removes what is kept there and closes them. A place
     * that was taken before the group knew the time is used now.
     */
    public List<K> lapsed(long nowMicros, int most) {
        if (uses.size() == 0 || uses.view().firstKey().micros > Math.max(0, nowMicros - terms.idleMicros)) {
            return List.of();
        }
        List<K> timeless = uses.view().keySet().stream()
                .takeWhile(use -> use.micros == 0)
                .map(Use::key)
                .toList();
        timeless.forEach(key -> use(key, nowMicros));
        return uses.view().keySet().stream()
                .takeWhile(use -> use.micros <= nowMicros - terms.idleMicros)
                .limit(most)
                .map(Use::key)
                .toList();
    }

    public int size() {
        return leases.size();
    }
}
