package org.kingcobra.sim.internal.byzantine;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.internal.message.LeaderHint;
import org.kingcobra.bft.internal.util.wire.SignedReply;

/** A faulty replica abuses the trust of clients that send to the leader alone and hear f+1 replicas (rule 23). */
final class RoutingFaults {
    private RoutingFaults() {}

    /** Sends a false leader hint in place of each true one, and another one with each request and each answer. */
    record FalseHints(BehaviorContext context) implements Misbehavior {
        @Override
        public Optional<LeaderHint> insteadOfHint(LeaderHint honest) {
            return Optional.of(falseHint());
        }

        @Override
        public void requested(int client, ByteString envelope) {
            context.environment.hint(client, falseHint());
        }

        @Override
        public Optional<ByteString> insteadOfAnswer(int client, ByteString leaf) {
            context.environment.hint(client, falseHint());
            return Optional.of(leaf);
        }

        private LeaderHint falseHint() {
            long membership = context.environment.membership().id();
            return new LeaderHint(
                    context.random.pick(List.of(membership, membership, membership + 1, Long.MAX_VALUE)),
                    context.random.pick(List.of(0L, 1L, 2L, -1L, Long.MAX_VALUE)),
                    context.random.pick(List.of(context.replicaId(), context.anyPeer(), -1, Integer.MAX_VALUE)));
        }
    }

    /** Takes part in ordering, and sends clients no answer and no hint. */
    static class SilentReplier implements Misbehavior {
        @Override
        public Optional<ByteString> insteadOfAnswer(int client, ByteString leaf) {
            return Optional.empty();
        }

        @Override
        public Optional<LeaderHint> insteadOfHint(LeaderHint honest) {
            return Optional.empty();
        }
    }

    /** Sends true answers under invalid signatures, so that none of them is evidence. */
    static final class UnsignedReplies implements Misbehavior {
        @Override
        public SignedReply insteadOfSigned(SignedReply honest) {
            byte[] signature = honest.getSignature().toByteArray();
            signature[0] ^= 1;
            return honest.toBuilder()
                    .setSignature(ByteString.copyFrom(signature))
                    .build();
        }
    }

    /** Drops each request. As leader it orders only the envelopes that followers forward. */
    static final class DroppedRequests implements Misbehavior {
        @Override
        public boolean takesRequests() {
            return false;
        }
    }
}
