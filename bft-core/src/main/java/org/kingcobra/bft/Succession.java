package org.kingcobra.bft;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableSortedMap;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/**
 * The proof that a recovered group continues a lost one. The new group's id covers the {@link #origin}, and the lost group's
 * authority has signed that id. Each {@link GroupConfig} checks this, so every replica and client does.
 *
 * @param predecessor the lost group, with its history, its newest configuration and its own succession
 * @param sequence its last recovered batch
 * @param chainHead its chain head after that batch
 * @param state a digest of its state after that batch
 * @param clockMicros the time of the recovery, in microseconds since the epoch. New ids continue from it
 * @param consents signatures of the {@link #statement}, by keys of the lost group's authority
 */
public record Succession(
        GroupConfig predecessor,
        long sequence,
        Digest chainHead,
        Digest state,
        long clockMicros,
        SortedMap<ClientId, ByteString> consents) {
    /**
     * Copies the values, without the predecessor's local names and paths.
     *
     * @throws IllegalArgumentException unless the predecessor names its history, and has an authority
     */
    public Succession {
        checkArgument(
                predecessor.historyId().isPresent()
                        && predecessor.chain().newest().authority().isPresent(),
                "expected a predecessor with a history and an authority");
        predecessor = predecessor.withKeyFolder(Path.of(""));
        consents = ImmutableSortedMap.copyOf(consents);
    }

    /** The digest that a key of the lost group signs to accept a successor. */
    public static Digest statement(Digest successor) {
        return Digest.hasher()
                .addSized(ByteString.copyFromUtf8("kingcobra succession 1"))
                .add(successor)
                .digest();
    }

    /** A digest of all but the consents, for the new group's charter. */
    public Digest origin() {
        ConfigurationChain chain = predecessor.chain();
        return Digest.hasher()
                .add(chain.statement(chain.newest()))
                .add(predecessor.historyId().orElseThrow())
                .add(sequence)
                .add(chainHead)
                .add(state)
                .add(clockMicros)
                .digest();
    }

    /** The keys whose consents count. */
    public Authority authority() {
        return predecessor.chain().newest().authority().orElseThrow();
    }

    /** A copy with these consents. */
    public Succession with(Map<ClientId, ByteString> signatures) {
        return new Succession(predecessor, sequence, chainHead, state, clockMicros, new TreeMap<>(signatures));
    }

    void check(Digest successor) {
        consents.forEach((key, signature) -> checkArgument(
                authority().includes(key) && Ed25519.fastest().verify(key, statement(successor), signature),
                "the consent of key %s is not signed by the old group's authority",
                key.abbreviated()));
        checkArgument(
                authority().isMetBy(consents.keySet()),
                "a recovery needs the consents of %s, and has %s",
                authority(),
                consents.size());
    }

    /**
     * Why a client that trusts a group must not move to this successor; empty if it may. Several recoveries may lie in between.
     * Keys that the trusted file knows as retired cannot name a successor.
     */
    public Optional<String> reasonAgainst(GroupConfig trusted) {
        if (!predecessor.genesis().equals(trusted.genesis())) {
            return predecessor
                    .succession()
                    .map(earlier -> earlier.reasonAgainst(trusted))
                    .orElse(Optional.of("it is not the successor of group "
                            + trusted.genesis().groupId().abbreviated()));
        } else if (trusted.historyId().isPresent() && !trusted.historyId().equals(predecessor.historyId())) {
            return Optional.of("it continues another history of the group");
        }
        Configuration newest = trusted.chain().newest();
        return predecessor.chain().numbered(newest.number()).equals(Optional.of(newest))
                ? Optional.empty()
                : Optional.of("it ignores the group's configuration " + newest.number()
                        + ", so retired keys may have signed it");
    }
}
