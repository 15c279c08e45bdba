package org.kingcobra.bft.internal.client;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.util.Wire;
import org.kingcobra.bft.internal.wire.EnvelopeReply;
import org.kingcobra.bft.internal.wire.Leaf;
import org.kingcobra.bft.internal.wire.OperationResult;
import org.kingcobra.bft.model.ClientInstance;

/**
 * What a replica says that an envelope came to.
 *
 * @param client in the bytes as told: perhaps none of this group
 * @param replies of its first operations; from the first that is to be asked again on, none is here
 * @param told how many operations it speaks of
 */
public record EnvelopeAnswer(ByteString client, long instance, long firstOperation, List<Reply> replies, int told) {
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
                    Wire.bounded(Leaf.getDefaultInstance(), bytes).newCodedInput();
            leaf.enableAliasing(isView);
            Leaf told = Leaf.parseFrom(leaf);
            leaf.checkLastTagWas(0);
            return told.hasReply() ? Optional.of(of(told.getReply())) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty(); // not an answer at all: the replica is outvoted by those that answer
        }
    }

    /** The first operation of a leaf in its usual encoding, without parsing the results. Any number for other bytes. */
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
     * Whether no correct replica gives this answer to an envelope to which a correct one has given the other, in whichever batches:
     * an operation is executed once, so its result is one. Whether it found room, has expired by now or is forgotten is
     * not.
     */
    public boolean contradicts(EnvelopeAnswer other) {
        boolean contradicts = told != other.told;
        for (int i = 0; i < Math.min(replies.size(), other.replies.size()); i++) {
            Reply own = replies.get(i);
            Reply others = other.replies.get(i);
            contradicts |= !own.equals(others) && isForGood(own) && isForGood(others);
        }
        return contradicts;
    }

    private static boolean isForGood(Reply reply) {
        return !reply.is(CoreStatus.EXPIRED) && !reply.is(CoreStatus.RESULT_FORGOTTEN);
    }

    /** Whether it says nothing but that all must be asked again. */
    public boolean settlesNothing() {
        return replies.isEmpty() && told > 0;
    }
}
