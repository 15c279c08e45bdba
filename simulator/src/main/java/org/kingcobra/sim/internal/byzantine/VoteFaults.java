package org.kingcobra.sim.internal.byzantine;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.stream.IntStream;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.internal.kernel.ReplicaSet;

/** A faulty replica sends votes that contradict each other or do not verify. */
final class VoteFaults {
    private VoteFaults() {}

    /** Votes for two values at once, in either order, and sends an ACCEPT with its WRITE. */
    record DoubleVote(BehaviorContext context) implements Misbehavior {
        @Override
        public List<Message> instead(int to, Message honest) {
            if (!(honest instanceof Message.VoteMessage cast) || !context.isOwn(cast.vote())) {
                return List.of(honest);
            }
            Vote vote = cast.vote();
            Digest otherValue = otherThan(vote.digest());
            Message second = context.cast(vote.kind(), vote.slot(), otherValue);
            Message acceptedToo = context.cast(SignedKind.ACCEPT, vote.slot(), vote.digest());
            return context.onceIn(2) ? List.of(second, honest) : List.of(honest, second, acceptedToo);
        }

        private Digest otherThan(Digest value) {
            return context.batches
                    .any(context.random)
                    .map(Batch::digest)
                    .filter(seen -> !seen.equals(value))
                    .orElse(value.equals(Batch.EMPTY.digest()) ? Digest.ZERO : Batch.EMPTY.digest());
        }
    }

    /** Sends the votes of others with a changed kind, slot, value or signer, and its own votes under their ids. */
    record Impersonation(BehaviorContext context) implements Misbehavior {
        private static final int SIGNATURE_BYTES = 64;

        @Override
        public void heard(int from, Message message) {
            Votes.in(message)
                    .filter(vote -> context.onceIn(4))
                    .ifPresent(vote ->
                            context.environment.send(context.anyPeer(), Votes.replaced(message, misused(vote))));
        }

        /** Now and then it votes in the name of every replica, which would be a quorum if its link vouched for them. */
        @Override
        public List<Message> instead(int to, Message honest) {
            if (!(honest instanceof Message.VoteMessage own) || !context.onceIn(4)) {
                return List.of(honest);
            }
            return IntStream.range(0, context.replicas())
                    .<Message>mapToObj(name -> new Message.VoteMessage(underTheNameOf(name, own.vote())))
                    .toList();
        }

        private Vote misused(Vote said) {
            Slot slot = said.slot();
            return switch (context.random.below(6)) {
                case 0 -> new Vote(said.kind(), slot, said.digest(), context.anyPeer(), said.signature());
                case 1 -> new Vote(otherKind(said.kind()), slot, said.digest(), said.replica(), said.signature());
                case 2 -> new Vote(said.kind(), shifted(slot), said.digest(), said.replica(), said.signature());
                case 3 -> new Vote(said.kind(), slot, otherValue(), said.replica(), said.signature());
                case 4 -> underTheNameOf(said.replica(), context.sign(said.kind(), slot, otherValue()));
                default ->
                    new Vote(
                            said.kind(),
                            slot,
                            otherValue(),
                            said.replica(),
                            ByteString.copyFrom(new byte[SIGNATURE_BYTES]));
            };
        }

        private static Vote underTheNameOf(int other, Vote own) {
            return new Vote(own.kind(), own.slot(), own.digest(), other, own.signature());
        }

        private static SignedKind otherKind(SignedKind kind) {
            return kind == SignedKind.WRITE ? SignedKind.ACCEPT : SignedKind.WRITE;
        }

        private Slot shifted(Slot slot) {
            return switch (context.random.below(3)) {
                case 0 -> new Slot(slot.membership() + 1, slot.regency(), slot.sequence());
                case 1 -> new Slot(slot.membership(), slot.regency() + 1, slot.sequence());
                default -> new Slot(slot.membership(), slot.regency(), slot.sequence() + 1);
            };
        }

        private Digest otherValue() {
            return context.batches.any(context.random).map(Batch::digest).orElse(Digest.ZERO);
        }
    }

    /**
     * Sends some peers votes with an invalid signature. All replicas judge a signature by one rule (docs/internals/protocol.md,
     * rule 3), which {@code SignatureRuleTest} of bft-core tests.
     */
    static final class OddSignatures implements Misbehavior {
        private final BehaviorContext context;
        private final ReplicaSet deceived;

        OddSignatures(BehaviorContext context) {
            this.context = context;
            deceived = context.somePeers();
        }

        @Override
        public List<Message> instead(int to, Message honest) {
            if (deceived.has(to)) {
                return List.of(Votes.in(honest)
                        .filter(context::isOwn)
                        .map(vote -> Votes.replaced(honest, withInvalidSignature(vote)))
                        .orElse(honest));
            }
            return List.of(honest);
        }

        private static Vote withInvalidSignature(Vote vote) {
            byte[] signature = vote.signature().toByteArray();
            signature[signature.length / 2] ^= 1;
            return new Vote(vote.kind(), vote.slot(), vote.digest(), vote.replica(), ByteString.copyFrom(signature));
        }
    }
}
