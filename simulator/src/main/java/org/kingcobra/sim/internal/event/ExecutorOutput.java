package org.kingcobra.sim.internal.event;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Optional;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.util.wire.Leaf;
import org.kingcobra.bft.schema.RecordCodec;

/** Decodes what an executor has written. It is always well formed, unlike a message from a node. */
public final class ExecutorOutput {
    private ExecutorOutput() {}

    public static Leaf leaf(BatchOutcome.Answer answer) {
        try {
            return Leaf.parseFrom(answer.leaf());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("expected a leaf as an executor makes it", e);
        }
    }

    /** The event in a leaf; empty if it is not of this type. */
    public static <E> Optional<E> event(BatchOutcome.Answer answer, Class<E> type) {
        return RecordCodec.of(type).tryDecode(leaf(answer).getEvent().getPayload());
    }

    public static <R> Answer<R> read(GroupState state, Query<R> query) {
        return NamedRequest.answer(query, state.read(NamedRequest.TAG, NamedRequest.payloadOf(query)));
    }
}
