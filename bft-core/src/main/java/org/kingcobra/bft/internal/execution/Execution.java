package org.kingcobra.bft.internal.execution;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Digest;

/**
 * What one batch came to.
 *
 * @param chainHead digest over every batch so far and its replies
 * @param leaves encoded {@code Leaf} messages: one an envelope that was executed, then one an event
 * @param work the work for each envelope that was executed
 * @param failures what services threw, in this batch and in reads before it; to be logged
 */
public record Execution(
        long sequence,
        Digest chainHead,
        List<Answer> leaves,
        MerkleTree tree,
        List<EnvelopeWork> work,
        List<ServiceFailure> failures) {
    /** One that has settled every envelope. */
    public Execution(long sequence, Digest chainHead, List<Answer> leaves, MerkleTree tree) {
        this(sequence, chainHead, leaves, tree, List.of(), List.of());
    }

    /**
     * The envelopes that stay pending although they were ordered: the batch had no room for all of their work or answers, or another
     * change of the membership was pending.
     */
    public List<Digest> waitingOn() {
        return work.stream()
                .filter(done -> !done.isFinished())
                .map(EnvelopeWork::envelope)
                .toList();
    }

    /** The tree over the {@link BatchEntry entries} of a batch's answers. */
    public static MerkleTree tree(Digest group, long sequence, List<Answer> answers) {
        return new MerkleTree(Lists.transform(
                answers, answer -> new BatchEntry(group.bytes(), sequence, answer.request(), answer.leaf()).encode()));
    }

    /**
     * One leaf and whom it is for.
     *
     * @param client the instance that asked, or empty for an event
     * @param topic the event's topic, or empty for a reply
     * @param request as {@link BatchEntry#request()}
     */
    public record Answer(Optional<ClientInstance> client, Optional<String> topic, ByteString leaf, ByteString request) {
        /** An event, or an answer with remembered results. */
        public Answer(Optional<ClientInstance> client, Optional<String> topic, ByteString leaf) {
            this(client, topic, leaf, ByteString.EMPTY);
        }
    }
}
