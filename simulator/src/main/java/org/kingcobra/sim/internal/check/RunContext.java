package org.kingcobra.sim.internal.check;

import com.google.common.math.LongMath;
import com.google.protobuf.ByteString;
import java.math.RoundingMode;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.kingcobra.bft.internal.execution.Envelope;
import org.kingcobra.bft.internal.execution.ExecutionLimits;
import org.kingcobra.bft.internal.log.Recovered;
import org.kingcobra.bft.internal.log.VoteRing;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.transfer.TransferSettings;
import org.kingcobra.bft.internal.wire.SignedReply;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.sim.internal.kernel.SimDisk;

/**
 * What is known of a run beforehand.
 *
 * @param replicas seats, spare ones included
 * @param rules how many clients and instances the group remembers
 * @param seats what can be seen of them at any moment
 * @param signedByReplicas envelopes under the key of a replica, which no client needs to have asked for
 * @param isSaidBy whether a replica has signed an answer
 * @param proves whether evidence convinces who has the group's keys alone
 * @param first the first membership, with all configurations so far
 */
public record RunContext(
        int replicas,
        OrderSettings settings,
        ExecutionLimits rules,
        ReplicaView seats,
        Function<ByteString, Optional<Envelope>> signedByReplicas,
        BiPredicate<Integer, SignedReply> isSaidBy,
        Predicate<Evidence> proves,
        Supplier<Membership> first) {
    /** How large a file of a replica's log may grow before the next one begins: small, so that there are several. */
    public static final int SEGMENT_BYTES = 1 << 14;

    /** A replica's ring of votes: small, so that long runs overwrite it. */
    public static final VoteRing.Capacity RING = new VoteRing.Capacity(4, 1 << 17, 1 << 13);

    /** Whether all is expected of it: it neither misbehaves nor has forgotten what it may have voted. */
    public boolean isCorrect(int replicaId) {
        return !seats.isFaulty(replicaId);
    }

    /** Whether it runs the library's own code, whatever it has forgotten: what needs no memory is expected of it. */
    public boolean isHonest(int replicaId) {
        return !seats.isByzantine(replicaId);
    }

    /** Whether it is held to what it has said: it runs the library's own code, and knows what its disk has forgotten. */
    public boolean isAccountable(int replicaId) {
        return seats.isAccountable(replicaId);
    }

    ConfigurationChain chain() {
        return first.get().chain();
    }

    List<Integer> voters(Slot slot) {
        return first.get().numbered(slot.membership()).voters();
    }

    int leader(Slot slot) {
        List<Integer> skipped = seats.skipped(slot.membership());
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

    /** Q, of which two share a correct replica. */
    int quorum(Slot slot) {
        return (voters(slot).size() + faultyMax(slot)) / 2 + 1;
    }

    /** L: how far the log reaches beyond the stable checkpoint at least (docs/PROTOCOL.md, rule 6). */
    long openMin() {
        return 2L * settings.checkpointInterval() + settings.window();
    }

    /** Everything between the stable checkpoint and the end of the log: each K of L may stand for the longest interval. */
    long openMax() {
        long interval = settings.checkpointInterval();
        long batches =
                LongMath.divide(settings.deferralBytesMax(), OrderSettings.BATCH_OVERHEAD_BYTES, RoundingMode.UP);
        long longest = Math.max(1, LongMath.divide(batches, interval, RoundingMode.UP)) * interval;
        return openMin() / interval * longest + openMin() % interval;
    }

    /** One for each checkpoint on that way, and the one that it begins with; for others the newest two, and one that each is taking. */
    long statesMax() {
        return openMin() / settings.checkpointInterval() + 1 + TransferSettings.snapshotsMax(replicas);
    }

    /** What can be seen of a group's seats at the moment. */
    public interface ReplicaView {
        /** Whether it counts against f: it misbehaves, or has forgotten what it may have voted. */
        boolean isFaulty(int replicaId);

        /** Whether it misbehaves, or will. */
        boolean isByzantine(int replicaId);

        /** Whether it neither misbehaves nor has been deceived by its disk about what it has said before. */
        boolean isAccountable(int replicaId);

        /** The regency that it is in, as slot 0 of it; none while it is down or takes no part. */
        Optional<Slot> regency(int replicaId);

        /** Whether it would keep a proposal for a sequence by the leader of its regency, having none. */
        boolean keepsProposal(int replicaId, long sequence);

        /** Whether it would judge it at once, too. */
        boolean judgesProposal(int replicaId, long sequence);

        /** The last sequence of its log, which deferred checkpoints extend; 0 if that cannot be seen. */
        default long logEnd(int replicaId) {
            return 0;
        }

        /** What its own clock shows. */
        long clockMicros(int replicaId);

        /** Whether nothing of an envelope is left to be executed there. */
        boolean isSpent(int replicaId, ByteString envelope);

        /** The number of the newest configuration that a client's node knows. */
        default long configurationOf(int client) {
            return 0;
        }

        /** The voters that do not lead in a membership. */
        default List<Integer> skipped(long membership) {
            return List.of();
        }

        /** The present contents of its files; empty unless its votes wait for them. */
        default Optional<Recovered> log(int replicaId) {
            return Optional.empty();
        }

        /** Its disk. */
        SimDisk disk(int replicaId);
    }
}
