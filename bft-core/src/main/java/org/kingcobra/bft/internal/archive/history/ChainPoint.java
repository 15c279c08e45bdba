package org.kingcobra.bft.internal.archive.history;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.List;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.internal.archive.backup.Successor;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.breaker.OpenBreakers;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.util.wire.HeadProto;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.status.Breaker;

/** The chain head after a batch. It covers every envelope, answer and event since the group's bootstrap. */
public record ChainPoint(long sequence, Digest head) {
    /** The point before a group's first batch. */
    static ChainPoint startOf(GroupConfig group) {
        Digest id = group.genesis().groupId();
        return group.succession()
                .map(from -> new ChainPoint(
                        Successor.firstSequence(from.sequence(), group.rules()),
                        BatchExecutor.headOfSuccessor(id, from.chainHead())))
                .orElseGet(() -> new ChainPoint(0, id));
    }

    /** The point after the next batch, as its execution computes it. */
    ChainPoint next(Batch batch, Digest root, int leafCount, List<Breaker> breakers) {
        Digest.Hasher hasher = Digest.hasher().add(head).add(sequence + 1);
        batch.digests().forEach(hasher::add);
        return new ChainPoint(
                sequence + 1, OpenBreakers.chain(hasher.add(root).add(leafCount).digest(), breakers));
    }

    HeadProto encode() {
        return HeadProto.newBuilder()
                .setSequence(sequence)
                .setChainHead(head.bytes())
                .build();
    }

    /** Throws {@link IllegalArgumentException} if it is malformed. */
    static ChainPoint decode(HeadProto encoded) {
        checkArgument(encoded.getSequence() >= 0 && encoded.getSequence() < Long.MAX_VALUE / 2, "expected a sequence");
        return new ChainPoint(encoded.getSequence(), new Digest(encoded.getChainHead()));
    }
}
