package org.kingcobra.bft.internal.archive.history;

import com.google.protobuf.ByteString;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.util.wire.HistoryRequestProto;
import org.kingcobra.bft.model.Usage;

/**
 * Decides which peer is asked for missing batches, and which responses count. A hole is filled from its end, whose chain head the
 * replica knows from its own state. So no key is trusted, and one correct peer with the batches is enough.
 */
final class HistoryGapRepair {
    /** The pause for a peer that lacks the batches, is busy, or has no link. */
    static final long RETRY_MICROS = 1_000_000;

    /** The pause for a peer that was silent, or sent other batches. */
    static final long PENALTY_MICROS = 60_000_000;

    /** Each response becomes a file for ever. So a peer that sends less than this, and leaves the hole open, must pause too. */
    private static final int LITTLE_BYTES = 64 << 10;

    private static final long RESERVE_BYTES_MAX = 256 << 20;

    private final Map<Integer, Long> pausedUntilMicros = new TreeMap<>();
    private final Supplier<Membership> signers;
    private int lastAsked = -1;

    /** The end of the last hole whose batches each peer has deleted, by its own word. */
    private final Map<Integer, ChainPoint> deleted = new TreeMap<>();

    /** @param signers supplies any membership that knows all configurations so far */
    HistoryGapRepair(Supplier<Membership> signers) {
        this.signers = signers;
    }

    /** Peers take turns, so a faulty one cannot hold up the others by sending little. Empty while all are paused. */
    Optional<Integer> nextPeer(Collection<Integer> peers, long nowMicros) {
        Optional<Integer> next = peers.stream()
                .filter(peer -> pausedUntilMicros.getOrDefault(peer, nowMicros) <= nowMicros)
                .min(Comparator.<Integer, Boolean>comparing(peer -> peer <= lastAsked)
                        .thenComparingInt(peer -> peer));
        next.ifPresent(peer -> lastAsked = peer);
        return next;
    }

    /** A full disk stops the replica's votes. So old batches leave a reserve for new ones. A disk of unknown size has space. */
    static boolean hasSpace(Usage disk) {
        return disk.capacityBytes() - disk.bytes() >= Math.min(disk.capacityBytes() / 10, RESERVE_BYTES_MAX);
    }

    static HistoryRequestProto request(BatchRangeIndex.Hole hole) {
        return HistoryRequestProto.newBuilder()
                .setAfter(hole.after())
                .setEnd(hole.end().encode())
                .build();
    }

    /** The response of a replica whose retention has deleted the batches up to this point. */
    static ByteString deletedUpTo(ChainPoint end) {
        return BatchRangeCodec.entry(end);
    }

    boolean hasDeleted(int peer, BatchRangeIndex.Hole hole) {
        return hole.end().equals(deleted.get(peer));
    }

    /** On a response, which may be any bytes: the batches to store, if they lead to the hole's end. */
    Optional<BatchRange> onResponse(int peer, BatchRangeIndex.Hole hole, ByteString response, long nowMicros) {
        if (response.equals(deletedUpTo(hole.end()))) {
            deleted.put(peer, hole.end());
            return Optional.empty();
        }
        BatchRange sent = BatchRangeCodec.decode(response, 0);
        if (!sent.steps().isEmpty() && sent.end().equals(hole.end()) && fitsOneFile(sent) && hasTrueDecisions(sent)) {
            BatchRange wanted = sent.between(hole.after(), hole.end().sequence());
            if (wanted.start().sequence() > hole.after()
                    && wanted.steps().stream()
                                    .mapToLong(step -> step.batch().bytes())
                                    .sum()
                            < LITTLE_BYTES) {
                pausedUntilMicros.put(peer, nowMicros + RETRY_MICROS);
            }
            return Optional.of(wanted);
        }
        pausedUntilMicros.put(peer, nowMicros + (response.isEmpty() ? RETRY_MICROS : PENALTY_MICROS));
        return Optional.empty();
    }

    /**
     * Whether each batch after the folder's newest checkpoint has its decision, which an audit needs. If not, the peer must pause.
     * It is not suspected, because a correct peer drops the decisions that a newer checkpoint covers.
     */
    boolean isAuditable(int peer, BatchRange sent, long checkpoint, long nowMicros) {
        if (sent.steps().stream()
                .anyMatch(step ->
                        step.after().sequence() > checkpoint && step.decision().isEmpty())) {
            pausedUntilMicros.put(peer, nowMicros + RETRY_MICROS);
            return false;
        }
        return true;
    }

    /** A faulty peer could compress so many true batches that their file would be too large to read. */
    private static boolean fitsOneFile(BatchRange sent) {
        return sent.steps().stream()
                        .mapToLong(step -> BatchRangeCodec.entry(step).size())
                        .sum()
                <= BatchRangeCodec.BYTES_MAX / 2;
    }

    /** The replica needs no decisions, but an auditor does until the next checkpoint. */
    private boolean hasTrueDecisions(BatchRange sent) {
        Membership known = signers.get();
        return sent.steps().stream()
                .allMatch(step -> !step.hasFalseDecision(known)
                        && step.decision().stream()
                                .allMatch(
                                        decision -> known.knows(decision.slot().membership())));
    }

    void onSilence(int peer, long nowMicros) {
        pausedUntilMicros.put(peer, nowMicros + PENALTY_MICROS);
    }
}
