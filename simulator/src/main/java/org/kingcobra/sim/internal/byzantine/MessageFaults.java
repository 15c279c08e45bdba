package org.kingcobra.sim.internal.byzantine;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.wire.OrderMessage;
import org.kingcobra.bft.model.Digest;

/** A faulty replica sends damaged messages of any kind. */
final class MessageFaults {
    private MessageFaults() {}

    /** Sends random bytes, messages with extreme values, and votes for slots that do not exist. */
    static final class Garbage implements Misbehavior {
        private static final int BYTES_MAX = 200;
        private static final int CHANGES_MAX = 4;
        private static final List<Long> NUMBERS =
                List.of(0L, 1L, 2L, 5L, 1_000L, 1L << 32, Long.MAX_VALUE - 1, Long.MAX_VALUE);

        private final BehaviorContext context;
        private final MessageMutation mutation;

        Garbage(BehaviorContext context) {
            this.context = context;
            this.mutation = MessageMutation.odd(context.random);
        }

        @Override
        public void takeInitiative() {
            noise().ifPresent(message -> context.environment.send(context.anyPeer(), message));
            context.messages
                    .any(context.random)
                    .flatMap(this::spoilt)
                    .ifPresent(message -> context.environment.send(context.anyPeer(), message));
            context.environment.send(context.anyPeer(), aboutNothing());
        }

        private Optional<Message> noise() {
            byte[] bytes = new byte[context.random.below(BYTES_MAX)];
            for (int i = 0; i < bytes.length; i++) {
                bytes[i] = (byte) context.random.below(256);
            }
            return MessageCodec.decode(ByteString.copyFrom(bytes));
        }

        private Optional<Message> spoilt(Message message) {
            Optional<Message> spoilt = Optional.of(message);
            for (int change = context.random.below(CHANGES_MAX); change >= 0; change--) {
                spoilt = spoilt.flatMap(before -> Mutator.mutated(mutation, before));
            }
            return spoilt.map(changed -> Mutator.signedAgain(changed, context));
        }

        private Message aboutNothing() {
            SignedKind kind = context.random.pick(SignedKind.class);
            Slot slot = new Slot(number() % 3, number(), number());
            Digest digest =
                    context.batches.any(context.random).map(Batch::digest).orElse(Digest.ZERO);
            return switch (kind) {
                case PROPOSE -> context.propose(slot, Batch.EMPTY);
                case WRITE, ACCEPT -> context.cast(kind, slot, digest);
                case STOP -> new Message.Stop(context.sign(kind, slot, Digest.ZERO));
                case STOP_DATA, SYNC -> context.sync(slot, List.of());
                case CHECKPOINT -> new Message.Checkpoint(context.sign(kind, slot, digest));
            };
        }

        private long number() {
            return context.random.pick(NUMBERS);
        }
    }

    /** Sometimes changes one field of a message and signs it again, or sends an old message instead. */
    static final class Mutator implements Misbehavior {
        private static final int HONEST_BETWEEN = 6;

        private final BehaviorContext context;
        private final MessageMutation mutation;

        Mutator(BehaviorContext context) {
            this.context = context;
            this.mutation = MessageMutation.small(context.random);
        }

        @Override
        public List<Message> instead(int to, Message honest) {
            if (!context.onceIn(HONEST_BETWEEN)) {
                return List.of(honest);
            }
            if (context.onceIn(4)) {
                return List.of(context.messages.any(context.random).orElse(honest));
            }
            return mutated(mutation, honest).map(changed -> signedAgain(changed, context)).stream()
                    .toList();
        }

        /** The message with one field changed; empty if the result cannot be decoded. */
        static Optional<Message> mutated(MessageMutation mutation, Message message) {
            try {
                OrderMessage.Builder changed = OrderMessage.parseFrom(MessageCodec.encode(message)).toBuilder();
                mutation.mutate(changed);
                return MessageCodec.decode(changed.build().toByteString());
            } catch (InvalidProtocolBufferException e) {
                return Optional.empty();
            }
        }

        /** Signs the replica's own vote again, for the present contents of the message. */
        static Message signedAgain(Message message, BehaviorContext context) {
            Optional<Vote> own = Votes.in(message).filter(context::isOwn);
            return own.map(vote ->
                            Votes.replaced(message, context.sign(vote.kind(), vote.slot(), digest(message, vote))))
                    .orElse(message);
        }

        private static Digest digest(Message message, Vote vote) {
            if (message instanceof Message.Propose propose) {
                return propose.batch().digest();
            }
            if (message instanceof Message.StopData stopData) {
                return Digest.of(stopData.data().body());
            }
            if (message instanceof Message.Sync sync) {
                return Message.Sync.digest(sync.proofs());
            }
            return vote.digest();
        }
    }
}
