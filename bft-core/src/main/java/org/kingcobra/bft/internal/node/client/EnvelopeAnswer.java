package org.kingcobra.bft.internal.node.client;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.bytes.BoundedProtoParser;
import org.kingcobra.bft.internal.util.wire.EnvelopeReply;
import org.kingcobra.bft.internal.util.wire.Leaf;
import org.kingcobra.bft.internal.util.wire.OperationResult;
import org.kingcobra.bft.model.ClientInstance;

/**
 * One replica's answer to an envelope.
 *
 * @param client the key as the replica has sent it, which may be no valid key
 * @param replies the results of the first operations, up to the first one that must be resent
 * @param resultCount the number of operations that the answer covers
 */
public record EnvelopeAnswer(
        ByteString client, long instance, long firstOperation, List<Reply> replies, int resultCount) {
    public EnvelopeAnswer {
        replies = ImmutableList.copyOf(replies);
    }

    public static Optional<EnvelopeAnswer> parse(ByteString leaf) {
        return parse(leaf, false);
    }

    /** As {@link #parse(ByteString)}, without copying the results. Each of them keeps the whole leaf in memory. */
    static Optional<EnvelopeAnswer> view(ByteString leaf) {
        return parse(leaf, true);
    }

    private static Optional<EnvelopeAnswer> parse(ByteString bytes, boolean isView) {
        try {
            CodedInputStream leaf =
                    BoundedProtoParser.bounded(Leaf.getDefaultInstance(), bytes).newCodedInput();
            leaf.enableAliasing(isView);
            Leaf parsed = Leaf.parseFrom(leaf);
            leaf.checkLastTagWas(0);
            return parsed.hasReply() ? Optional.of(of(parsed.getReply())) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty(); // It is no answer, so the other replicas outvote this one.
        }
    }

    /**
     * The first operation of a leaf in its normal encoding, without parsing the results. Any number for other bytes.
     */
    static long guessFirstOperation(ByteString leaf) {
        try {
            CodedInputStream input = leaf.newCodedInput();
            input.readTag(); // Leaf.reply
            input.readRawVarint32();
            input.readTag(); // EnvelopeReply.client
            input.skipRawBytes(input.readRawVarint32());
            input.readTag();
            return input.readUInt64();
        } catch (IOException e) {
            return 0;
        }
    }

    private static EnvelopeAnswer of(EnvelopeReply reply) {
        List<OperationResult> results = reply.getResultsList();
        return new EnvelopeAnswer(
                reply.getClient(), reply.getInstance(), reply.getFirstOperation(), settled(results), results.size());
    }

    private static ImmutableList<Reply> settled(List<OperationResult> results) {
        ImmutableList.Builder<Reply> settled = ImmutableList.builderWithExpectedSize(results.size());
        for (OperationResult result : results) {
            Reply reply = new Reply(result.getEffective(), result.getStatus(), result.getResult());
            if (reply.is(CoreStatus.AHEAD)) {
                return settled.build();
            }
            settled.add(reply);
        }
        return settled.build();
    }

    public boolean isTo(ClientInstance asking) {
        return instance == asking.id() && client.equals(asking.client().key());
    }

    /**
     * Whether a correct replica cannot give this answer if another correct one has given {@code other}, in any batch.
     * An operation executes once, so it has one result. But answers may differ in whether a result fitted, was put off,
     * has expired or was forgotten.
     */
    public boolean contradicts(EnvelopeAnswer other) {
        boolean contradicts = resultCount != other.resultCount;
        for (int i = 0; i < Math.min(replies.size(), other.replies.size()); i++) {
            Reply own = replies.get(i);
            Reply others = other.replies.get(i);
            contradicts |= !own.equals(others) && isFinal(own) && isFinal(others);
        }
        return contradicts;
    }

    /** Whether this answer has a result that {@code other} reports as put off, expired or forgotten. Both may be true. */
    boolean knowsMoreThan(EnvelopeAnswer other) {
        return IntStream.range(0, Math.min(replies.size(), other.replies.size()))
                .anyMatch(i -> isFinal(replies.get(i)) && !isFinal(other.replies.get(i)));
    }

    private static boolean isFinal(Reply reply) {
        return !reply.is(CoreStatus.EXPIRED)
                && !reply.is(CoreStatus.RESULT_FORGOTTEN)
                && !reply.is(CoreStatus.CHANGE_PENDING);
    }

    /** Whether the answer only says that all operations must be resent. */
    public boolean settlesNothing() {
        return replies.isEmpty() && resultCount > 0;
    }
}
