package org.kingcobra.bft.internal.contract;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.kingcobra.bft.internal.wire.EnvelopeReply;
import org.kingcobra.bft.internal.wire.Leaf;

/** Replicas that say, under their own signature, what they did not execute. */
public final class Lies {
    private Lies() {}

    /** Falsifies the first result of every reply. */
    public static FaultyAnswers inReplies(int liar) {
        return (replica, leaf) -> {
            Leaf.Builder told = parse(leaf);
            if (replica != liar || !told.hasReply()) {
                return leaf;
            }
            told.getReplyBuilder().getResultsBuilder(0).setResult(ByteString.copyFromUtf8("a lie"));
            return told.build().toByteString();
        };
    }

    /** Lies in one way after the other. */
    static FaultyAnswers changing(Supplier<FaultyAnswers> now) {
        return new FaultyAnswers() {
            @Override
            public ByteString falsify(int replica, ByteString leaf) {
                return now.get().falsify(replica, leaf);
            }

            @Override
            public long claimedSequence(int replica, long sequence) {
                return now.get().claimedSequence(replica, sequence);
            }
        };
    }

    /** Replaces the leaf of every reply. */
    static FaultyAnswers inEveryReply(int liar, UnaryOperator<ByteString> lie) {
        return (replica, leaf) -> replica == liar && parse(leaf).hasReply() ? lie.apply(leaf) : leaf;
    }

    /** Changes every reply. */
    static FaultyAnswers about(int liar, Consumer<EnvelopeReply.Builder> lie) {
        return inEveryReply(liar, leaf -> {
            Leaf.Builder told = parse(leaf);
            lie.accept(told.getReplyBuilder());
            return told.build().toByteString();
        });
    }

    /** Tells the truth of a batch that cannot be. */
    static FaultyAnswers ofABatchThatCannotBe(int liar) {
        return new FaultyAnswers() {
            @Override
            public ByteString falsify(int replica, ByteString leaf) {
                return leaf;
            }

            @Override
            public long claimedSequence(int replica, long sequence) {
                return replica == liar ? -sequence : sequence;
            }
        };
    }

    /** As {@link #inReplies}, and says that it happened in another batch, where nobody can contradict. */
    static FaultyAnswers inRepliesOfAnotherBatch(int liar) {
        return new FaultyAnswers() {
            @Override
            public ByteString falsify(int replica, ByteString leaf) {
                return inReplies(liar).falsify(replica, leaf);
            }

            @Override
            public long claimedSequence(int replica, long sequence) {
                return replica == liar ? sequence + 1_000_000 : sequence;
            }
        };
    }

    /** Falsifies the payload of every second event, and the number of the others. */
    static FaultyAnswers inEvents(int liar) {
        return (replica, leaf) -> {
            Leaf.Builder told = parse(leaf);
            if (replica != liar || !told.hasEvent()) {
                return leaf;
            }
            long number = told.getEvent().getNumber();
            if (number % 2 == 0) {
                told.getEventBuilder().setPayload(ByteString.copyFromUtf8("a lie"));
            } else {
                told.getEventBuilder().setNumber(number + 1);
            }
            return told.build().toByteString();
        };
    }

    private static Leaf.Builder parse(ByteString leaf) {
        try {
            return Leaf.parseFrom(leaf).toBuilder();
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError("the host's own leaf must parse", e);
        }
    }
}
