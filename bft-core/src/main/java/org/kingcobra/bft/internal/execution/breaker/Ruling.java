package org.kingcobra.bft.internal.execution.breaker;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableSortedMap;
import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.SortedMap;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.model.SignatureCheck;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.status.Breaker;

/**
 * How a batch continues after one of its handlers has hung or has exhausted the heap. The group cannot order anything then, so
 * a ruling is signed outside consensus. It holds once all voters of the batch have signed it, or enough keys of the authority.
 *
 * @param configuration the number of the configuration that has decided the batch
 * @param round the number of earlier rulings on this batch, which may contain several such handlers
 * @param breaker empty if the batch is to be tried again with a higher limit. Only the authority signs that
 */
public record Ruling(Digest historyId, long configuration, long batch, int round, Optional<Breaker> breaker) {
    private static final ByteString DOMAIN = ByteString.copyFromUtf8("kingcobra breaker ruling 1");

    public Ruling {
        checkArgument(batch >= 1 && round >= 0, "expected a batch and a round, got %s and %s", batch, round);
        checkArgument(
                breaker.stream().allMatch(each -> each.batch() == batch), "expected a breaker of batch %s", batch);
    }

    /** Another outcome for the same round of the same batch. */
    public Ruling with(Optional<Breaker> outcome) {
        return new Ruling(historyId, configuration, batch, round, outcome);
    }

    /** Whether the two rule on the same round of the same batch. */
    public boolean isRivalOf(Ruling other) {
        return with(Optional.empty()).equals(other.with(Optional.empty()));
    }

    /** A voter's vote, or the approval of one key of the authority. */
    public Signed signedBy(Identity key) {
        return new Signed(this, ImmutableSortedMap.of(key.id(), key.sign(statement())));
    }

    private Digest statement() {
        return Digest.hasher()
                .add(DOMAIN)
                .add(RecordCodec.of(Ruling.class).encode(this))
                .digest();
    }

    /** A ruling with one signature or more, by the keys of their signers. Nothing of it is verified yet. */
    public record Signed(Ruling ruling, SortedMap<ClientId, ByteString> signatures) {
        /** The signatures of the largest group, and long names. */
        private static final int BYTES_MAX = 128 * GroupSize.MAX_REPLICAS + 4_096;

        public Signed {
            signatures = ImmutableSortedMap.copyOf(signatures);
        }

        /** Empty if the bytes are no signed ruling. */
        public static Optional<Signed> decode(ByteString bytes) {
            try {
                return bytes.size() > BYTES_MAX
                        ? Optional.empty()
                        : Optional.of(RecordCodec.of(Signed.class).decodeRequest(bytes, RecordCodec.NEWEST));
            } catch (MalformedStateException e) {
                return Optional.empty();
            }
        }

        public ByteString encode() {
            return RecordCodec.of(Signed.class).encode(this);
        }

        /** Whether each signature is valid. */
        public boolean isAuthentic(SignatureCheck check) {
            Digest statement = ruling.statement();
            return signatures.entrySet().stream()
                    .allMatch(each -> check.verify(each.getKey(), statement, each.getValue()));
        }

        /** Whether its signers suffice in the ruling's configuration. */
        public boolean isComplete(Configuration signers) {
            return isByAuthority(signers)
                    || (ruling.breaker.isPresent()
                            && signers.voters().stream()
                                    .allMatch(voter -> signatures.containsKey(
                                            signers.key(voter).orElseThrow())));
        }

        /** Whether enough keys of the authority have signed it. */
        public boolean isByAuthority(Configuration signers) {
            return signers.authority()
                    .filter(authority -> authority.isMetBy(signatures.keySet()))
                    .isPresent();
        }
    }
}
