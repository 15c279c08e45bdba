package org.kingcobra.bft.internal.contract;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.kingcobra.bft.internal.util.wire.EnvelopeReply;
import org.kingcobra.bft.internal.util.wire.Leaf;

/** Makes replicas sign results that they have not executed. */
public final class FalseAnswers {
    private FalseAnswers() {}

    /** Falsifies the first result of every reply. */
    public static FaultyAnswers inReplies(int faulty) {
        return (replica, leaf) -> {
            Leaf.Builder told = parse(leaf);
            if (replica != faulty || !told.hasReply()) {
                return leaf;
            }
            told.getReplyBuilder().getResultsBuilder(0).setResult(ByteString.copyFromUtf8("a lie"));
            return told.build().toByteString();
        };
    }

    /** Uses the fault that the supplier currently returns. */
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
    static FaultyAnswers inEveryReply(int faulty, UnaryOperator<ByteString> falsehood) {
        return (replica, leaf) -> replica == faulty && parse(leaf).hasReply() ? falsehood.apply(leaf) : leaf;
    }

    /** Changes every reply. */
    static FaultyAnswers about(int faulty, Consumer<EnvelopeReply.Builder> falsehood) {
        return inEveryReply(faulty, leaf -> {
            Leaf.Builder told = parse(leaf);
            falsehood.accept(told.getReplyBuilder());
            return told.build().toByteString();
        });
    }

    /** Signs the true result for an impossible batch. */
    static FaultyAnswers ofABatchThatCannotBe(int faulty) {
        return new FaultyAnswers() {
            @Override
            public ByteString falsify(int replica, ByteString leaf) {
                return leaf;
            }

            @Override
            public long claimedSequence(int replica, long sequence) {
                return replica == faulty ? -sequence : sequence;
            }
        };
    }

    /** As {@link #inReplies}, but claims another batch, so that no other replica contradicts it. */
    static FaultyAnswers inRepliesOfAnotherBatch(int faulty) {
        return new FaultyAnswers() {
            @Override
            public ByteString falsify(int replica, ByteString leaf) {
                return inReplies(faulty).falsify(replica, leaf);
            }

            @Override
            public long claimedSequence(int replica, long sequence) {
                return replica == faulty ? sequence + 1_000_000 : sequence;
            }
        };
    }

    private static Leaf.Builder parse(ByteString leaf) {
        try {
            return Leaf.parseFrom(leaf).toBuilder();
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError("the executor's own leaf must parse", e);
        }
    }
}
