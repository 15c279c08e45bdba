package org.kingcobra.bft.internal.node.replica;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Iterables;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.bft.status.Split;

/**
 * Decides whether a replica's group is split: its replicas have executed the same batches with different results.
 *
 * <p><b>Problem.</b> A replica that differs from a quorum learns that at the next checkpoint, and is repaired. But a
 * nondeterministic service can leave no quorum at all. The group then stands still, and its operators need to know why.
 *
 * <p><b>Steps.</b> The detector keeps the replica's newest chain heads and checkpoint digests, and those that its peers
 * claim. {@link #check} reports a split if more than f voters claim another head at the same batch. It also does if other
 * digests keep one of the replica's checkpoints from a quorum.
 *
 * <p><b>Invariants.</b> While all voters are heard, f faulty ones cannot cause a report. A peer's claims take constant memory.
 *
 * <p><b>Threads.</b> It is not thread-safe.
 */
public final class SplitDetector {
    /** A peer's chain head is compared if it is of one of this many newest batches. */
    public static final int HEADS_KEPT = 1_024;

    private static final int STATES_KEPT = 3;

    /** The digest over all batches up to a sequence, and over their results. */
    public record ChainHead(long sequence, Digest head) {
        static final ChainHead NONE = new ChainHead(0, Digest.ZERO);
    }

    /** The claims of one peer. */
    private static final class Claims {
        ChainHead head = ChainHead.NONE;

        /** Whether its last chain head that could be compared differed. */
        boolean differs;

        /** The digests of its latest CHECKPOINTs, by sequence. */
        Map<Long, Long> states = Map.of();
    }

    private final int replicaId;
    private final Map<Integer, Claims> claims = new TreeMap<>();
    private final ChainHead[] heads =
            Collections.nCopies(HEADS_KEPT, ChainHead.NONE).toArray(ChainHead[]::new);
    private ChainHead lastHead = ChainHead.NONE;
    private Split.Trace trace = Split.Trace.NONE;
    private long stableSequence;
    private long differingPeers;

    public SplitDetector(int replicaId) {
        this.replicaId = replicaId;
    }

    /** This replica has executed a batch. */
    public void onExecuted(long sequence, Digest chainHead) {
        lastHead = new ChainHead(sequence, chainHead);
        heads[Math.floorMod(sequence, HEADS_KEPT)] = lastHead;
    }

    /** This replica has voted for a checkpoint. */
    public void onOwnCheckpoint(Message.Checkpoint own) {
        trace = new Split.Trace(trace.heads(), withState(trace.states(), own));
    }

    /** A quorum has signed this replica's state, so other digests up to that checkpoint show no split. */
    public void onStable(long sequence) {
        stableSequence = sequence;
    }

    /** A restart or a state transfer has replaced this replica's state, so its earlier results no longer count. */
    public void onStateReplaced() {
        Arrays.fill(heads, ChainHead.NONE);
        trace = Split.Trace.NONE;
        differingPeers = 0;
        lastHead = ChainHead.NONE;
        claims.values().forEach(peer -> peer.differs = false);
    }

    public void onHead(int peer, ChainHead head) {
        claimsOf(peer).head = head;
    }

    public void onCheckpoint(int peer, Message.Checkpoint checkpoint) {
        claimsOf(peer).states = withState(claimsOf(peer).states, checkpoint);
    }

    /** The peer has left, or its id now belongs to another key. */
    public void forget(int peer) {
        claims.remove(peer);
    }

    /** The chain head of the last batch since this replica's state was replaced. */
    public ChainHead lastHead() {
        return lastHead;
    }

    /** This replica's newest checkpoints, and its chain heads from the moment when a voter began to differ. */
    public Split.Trace trace() {
        return trace;
    }

    /**
     * Compares the claims with this replica's results, and returns whether the group is split.
     *
     * @param heard the voters that are known to run, which may include this replica
     */
    public boolean check(List<Integer> heard, GroupSize size) {
        List<Claims> voters = heard.stream().map(this::claimsOf).toList();
        return compareHeads(voters, size) || compareStates(voters, size);
    }

    /** Whether a voter has other results, and no quorum is known to share this replica's. */
    public boolean isDisputed(List<Integer> voters) {
        long differing =
                voters.stream().map(this::claimsOf).filter(this::differs).count();
        long known = voters.stream()
                .filter(voter -> voter == replicaId || !claimsOf(voter).head.equals(ChainHead.NONE))
                .count();
        return differing > 0 && known - differing < new GroupSize(voters.size()).quorum();
    }

    /** Whether more than f of these voters have another chain head at the same batch. */
    private boolean compareHeads(List<Claims> voters, GroupSize size) {
        voters.forEach(voter -> voter.differs = differs(voter));
        long differing = voters.stream().filter(voter -> voter.differs).count();
        if (differing > differingPeers) {
            // Later batches would overwrite the heads before an operator asks.
            trace = new Split.Trace(
                    Stream.of(heads)
                            .distinct()
                            .collect(ImmutableMap.toImmutableMap(
                                    ChainHead::sequence, each -> each.head().prefix())),
                    trace.states());
        } else if (differing == 0) {
            trace = new Split.Trace(Map.of(), trace.states());
        }
        differingPeers = differing;
        return differing > size.f();
    }

    /** A claim about a batch whose head this replica lacks leaves the last result. */
    private boolean differs(Claims voter) {
        ChainHead own = heads[Math.floorMod(voter.head.sequence(), HEADS_KEPT)];
        return (own.sequence() == voter.head.sequence() && !own.equals(ChainHead.NONE))
                ? !own.equals(voter.head)
                : voter.differs;
    }

    /** Whether other states keep these voters from a quorum for one of this replica's checkpoints. */
    private boolean compareStates(List<Claims> voters, GroupSize size) {
        return trace.states().entrySet().stream()
                .filter(own -> own.getKey() > stableSequence)
                .anyMatch(own -> {
                    long differing = voters.stream()
                            .filter(voter -> !voter.states
                                    .getOrDefault(own.getKey(), own.getValue())
                                    .equals(own.getValue()))
                            .count();
                    return differing > 0 && voters.size() - differing < size.quorum();
                });
    }

    private static Map<Long, Long> withState(Map<Long, Long> earlier, Message.Checkpoint checkpoint) {
        TreeMap<Long, Long> states = new TreeMap<>(earlier);
        states.put(
                checkpoint.vote().slot().sequence(), checkpoint.vote().digest().prefix());
        return ImmutableSortedMap.copyOf(Iterables.limit(states.descendingMap().entrySet(), STATES_KEPT));
    }

    private Claims claimsOf(int peer) {
        return claims.computeIfAbsent(peer, _ -> new Claims());
    }
}
