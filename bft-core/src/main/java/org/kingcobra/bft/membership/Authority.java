package org.kingcobra.bft.membership;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import org.kingcobra.bft.internal.wire.AuthorityProto;
import org.kingcobra.bft.model.ClientId;

/**
 * The keys that govern a group: a command takes effect when {@code threshold} of them have approved it
 * (docs/explanation/reconfiguration.md).
 *
 * @param keys 1 to {@value #KEYS_MAX} different public keys; they are kept in ascending order
 * @param threshold from 1 to the number of keys
 */
public record Authority(List<ClientId> keys, int threshold) {
    /** The most keys of an authority. */
    public static final int KEYS_MAX = 16;

    /**
     * Sorts and checks the keys.
     *
     * @throws IllegalArgumentException if a key is repeated, or a number is out of range
     */
    public Authority {
        keys = ImmutableList.sortedCopyOf(keys);
        checkArgument(
                !keys.isEmpty() && keys.size() <= KEYS_MAX,
                "expected 1 to %s keys for the authority, got %s",
                KEYS_MAX,
                keys.size());
        checkArgument(keys.stream().distinct().count() == keys.size(), "expected each key of the authority once");
        checkArgument(
                threshold >= 1 && threshold <= keys.size(),
                "expected a threshold from 1 to %s, got %s",
                keys.size(),
                threshold);
    }

    /** One key that acts alone. A group begins with such an authority. */
    public static Authority of(ClientId key) {
        return new Authority(List.of(key), 1);
    }

    /** Whether the key is one of the authority's. */
    public boolean includes(ClientId key) {
        return keys.contains(key);
    }

    /** Whether at least {@code threshold} of the authority's keys are among these. Repeated and other keys do not count. */
    public boolean isMetBy(Collection<ClientId> signers) {
        return keys.stream().filter(signers::contains).count() >= threshold;
    }

    AuthorityProto encode() {
        return AuthorityProto.newBuilder()
                .addAllKeys(keys.stream().map(ClientId::key).toList())
                .setThreshold(threshold)
                .build();
    }

    static Authority decode(AuthorityProto encoded) {
        return new Authority(encoded.getKeysList().stream().map(ClientId::new).toList(), encoded.getThreshold());
    }

    @Override
    public String toString() {
        return threshold + " of the keys "
                + keys.stream().map(ClientId::abbreviated).collect(Collectors.joining(", "));
    }
}
