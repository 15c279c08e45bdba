package org.kingcobra.bft.membership;

import com.google.common.collect.ImmutableBiMap;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import com.google.protobuf.ByteString;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apiguardian.api.API;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.internal.wire.AuthorityProto;
import org.kingcobra.bft.model.Charter;
import org.kingcobra.bft.model.ClientId;

/**
 * The keys that govern a group: a command takes effect when {@code threshold} of them have approved it
 * (docs/internals/reconfiguration.md).
 *
 * @param keys 1 to {@value #KEYS_MAX} different public keys; they are kept in ascending order
 * @param threshold from 1 to the number of keys
 * @param parties the name of the party that holds each key; empty if all keys have one owner
 */
public record Authority(List<ClientId> keys, int threshold, SortedMap<ClientId, String> parties) {
    /** The most keys of an authority. */
    public static final int KEYS_MAX = 16;

    /** The authority's encoding in a command. */
    public static final Codec<Authority> CODEC =
            Codec.message(AuthorityProto.parser(), Authority::encode, Authority::decode);

    /**
     * Sorts and checks the keys.
     *
     * @throws IllegalArgumentException if a key or a name is repeated, a name is malformed, or a number is out of range
     */
    public Authority {
        keys = ImmutableList.sortedCopyOf(keys);
        CoreReason.INVALID_AUTHORITY_SIZE.check(!keys.isEmpty() && keys.size() <= KEYS_MAX, KEYS_MAX, keys.size());
        CoreReason.DUPLICATE_AUTHORITY_KEY.check(keys.stream().distinct().count() == keys.size());
        CoreReason.INVALID_THRESHOLD.check(threshold >= 1 && threshold <= keys.size(), keys.size(), threshold);
        parties = ImmutableSortedMap.copyOf(parties);
        CoreReason.INVALID_PARTY_NAMES.check(parties.isEmpty()
                || (List.copyOf(parties.keySet()).equals(keys)
                        && parties.values().stream()
                                        .filter(Charter::isName)
                                        .distinct()
                                        .count()
                                == keys.size()));
        CoreReason.THRESHOLD_BELOW_MAJORITY.check(threshold > parties.size() / 2);
    }

    /** The keys of one owner. */
    public Authority(List<ClientId> keys, int threshold) {
        this(keys, threshold, ImmutableSortedMap.of());
    }

    /** Parties with one key each, of which {@code threshold} must approve. */
    public static Authority ofParties(Map<String, ClientId> keysByName, int threshold) {
        SortedMap<ClientId, String> names = new TreeMap<>();
        keysByName.forEach((name, key) -> names.put(key, name));
        return new Authority(List.copyOf(keysByName.values()), threshold, names);
    }

    /** One key that acts alone. */
    public static Authority of(ClientId key) {
        return new Authority(List.of(key), 1);
    }

    /** The key of each party, by its name; empty if all keys have one owner. */
    public SortedMap<String, ClientId> keysByParty() {
        return ImmutableSortedMap.copyOf(ImmutableBiMap.copyOf(parties).inverse());
    }

    /** Whether the key is one of the authority's. */
    public boolean includes(ClientId key) {
        return keys.contains(key);
    }

    /** Whether at least {@code threshold} of the authority's keys are among these. Repeated and other keys do not count. */
    public boolean isMetBy(Collection<ClientId> signers) {
        return keys.stream().filter(signers::contains).count() >= threshold;
    }

    /** The library's own form of this authority in a message. */
    @API(status = API.Status.INTERNAL)
    public AuthorityProto encode() {
        return AuthorityProto.newBuilder()
                .addAllKeys(keys.stream().map(ClientId::key).toList())
                .setThreshold(threshold)
                .addAllParties(parties.values())
                .build();
    }

    /** Reads the form of {@link #encode}, and checks it as the constructor does. */
    @API(status = API.Status.INTERNAL)
    public static Authority decode(AuthorityProto encoded) {
        // The keys are copied, because a slice would keep its envelope in memory.
        List<ClientId> keys = encoded.getKeysList().stream()
                .map(key -> new ClientId(ByteString.copyFrom(key.asReadOnlyByteBuffer())))
                .toList();
        CoreReason.PARTY_WITHOUT_KEY.check(encoded.getPartiesCount() <= keys.size());
        SortedMap<ClientId, String> parties = new TreeMap<>();
        for (int i = 0; i < encoded.getPartiesCount(); i++) {
            parties.put(keys.get(i), encoded.getParties(i));
        }
        return new Authority(keys, encoded.getThreshold(), parties);
    }

    @Override
    public String toString() {
        return !parties.isEmpty()
                ? threshold + " of the parties " + String.join(", ", new TreeSet<>(parties.values()))
                : threshold + " of the keys "
                        + keys.stream().map(ClientId::abbreviated).collect(Collectors.joining(", "));
    }
}
