package org.kingcobra.sim.internal.check;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.storage.log.RecoveryResult;
import org.kingcobra.bft.internal.storage.transfer.TransferSettings;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.sim.internal.kernel.SimDisk;
import org.kingcobra.sim.internal.model.ModelReleases;

/**
 * The facts about a run that its invariants need.
 *
 * @param replicas the number of replicas, with the spare ones
 * @param limits how many clients and instances the group remembers
 * @param view the present state of the replicas
 * @param signedByReplicas reads an envelope that a replica's key has signed
 * @param isSignedBy whether a replica has signed a reply
 * @param proves whether evidence convinces an outsider who has only the group's public keys
 * @param first the first membership, with all configurations so far
 */
public record RunContext(
        int replicas,
        OrderSettings settings,
        ExecutionLimits limits,
        ReplicaView view,
        Function<ByteString, Optional<Envelope>> signedByReplicas,
        BiPredicate<Integer, SignedReply> isSignedBy,
        Predicate<Evidence> proves,
        Supplier<Membership> first) {
    /** Whether the replica is neither Byzantine nor amnesiac, so that every invariant applies to it. */
    public boolean isCorrect(int replicaId) {
        return !view.isFaulty(replicaId);
    }

    /** Whether the replica runs the library's own code. It may be amnesiac. */
    public boolean isHonest(int replicaId) {
        return !view.isByzantine(replicaId);
    }

    /** Whether the replica is bound by its earlier votes: it is honest, and its disk has lost nothing unnoticed. */
    public boolean isAccountable(int replicaId) {
        return view.isAccountable(replicaId);
    }

    ConfigurationChain chain() {
        return first.get().chain();
    }

    List<Integer> voters(Slot slot) {
        return first.get().numbered(slot.membership()).voters();
    }

    int leader(Slot slot) {
        List<Integer> skipped = view.skipped(slot.membership());
        List<Integer> eligible = voters(slot).stream()
                .filter(replicaId -> !skipped.contains(replicaId))
                .toList();
        return eligible.get(Math.floorMod(slot.regency(), eligible.size()));
    }

    /** f, so that n is at least 3f+1. */
    static int faultyMax(List<Integer> voters) {
        return (voters.size() - 1) / 3;
    }

    int faultyMax(Slot slot) {
        return faultyMax(voters(slot));
    }

    /** Q, the size of a quorum. Any two quorums share a correct replica. */
    int quorum(Slot slot) {
        return (voters(slot).size() + faultyMax(slot)) / 2 + 1;
    }

    /** L: how far the log reaches beyond the stable checkpoint at least (docs/internals/protocol.md, rule 6). */
    long openMin() {
        return 2L * settings.checkpointInterval() + settings.window();
    }

    /**
     * The most sequences between the stable checkpoint and the end of the log. Each K of L may stand for the longest
     * interval.
     */
    long openMax() {
        long interval = settings.checkpointInterval();
        long batches = Math.ceilDiv(settings.deferralBytesMax(), OrderSettings.BATCH_OVERHEAD_BYTES);
        long longest = Math.max(1, Math.ceilDiv(batches, interval)) * interval;
        return openMin() / interval * longest + openMin() % interval;
    }

    /**
     * The most states that a replica keeps: one for each checkpoint in its log, and the one that the log begins with.
     * For its peers it keeps the newest two, and one that each peer is downloading.
     */
    long statesMax() {
        return openMin() / settings.checkpointInterval() + 1 + TransferSettings.snapshotsMax(replicas);
    }

    /** The present state of a group's replicas. */
    public interface ReplicaView {
        /** Whether the replica counts against f, because it is Byzantine or amnesiac. */
        boolean isFaulty(int replicaId);

        /** Whether the replica misbehaves at any time of the run. */
        boolean isByzantine(int replicaId);

        /** Whether the replica is honest, and its disk has lost no votes unnoticed. */
        boolean isAccountable(int replicaId);

        /** The replica's regency, as its slot 0; empty while the replica is down or does not vote. */
        Optional<Slot> regency(int replicaId);

        /** Whether the replica would keep its leader's first proposal for a sequence. */
        boolean keepsProposal(int replicaId, long sequence);

        /** Whether the replica would also judge that proposal at once. */
        boolean judgesProposal(int replicaId, long sequence);

        /** The last sequence of its log, which deferred checkpoints extend; 0 if that cannot be seen. */
        default long logEnd(int replicaId) {
            return 0;
        }

        /** The time on the replica's own clock. */
        long clockMicros(int replicaId);

        /** Whether the replica has nothing of an envelope left to execute. */
        boolean isSpent(int replicaId, ByteString envelope);

        /** The number of the newest configuration that a client's node knows. */
        default long configurationOf(int client) {
            return 0;
        }

        /** Whether the replica's recent ECHOs allow it to take a peer for far, or its disk for slow. */
        default boolean maySeemFar(int replicaId, int peer) {
            return false;
        }

        /** The voters that do not lead in a membership. */
        default List<Integer> skipped(long membership) {
            return List.of();
        }

        /** The present contents of the replica's log; empty unless its votes are durable. */
        default Optional<RecoveryResult> log(int replicaId) {
            return Optional.empty();
        }

        /** The releases of KingCobra in this run. */
        default ModelReleases releases() {
            return ModelReleases.PLAIN;
        }

        SimDisk disk(int replicaId);
    }
}
