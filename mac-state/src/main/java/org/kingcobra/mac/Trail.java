package org.kingcobra.mac;

import com.google.protobuf.ByteString;
import java.util.List;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.mac.internal.ledger.Participants;
import org.kingcobra.mac.ledger.Hop;
import org.kingcobra.mac.ledger.HopKind;
import org.kingcobra.mac.ledger.RecordProof;

/**
 * The verifiable chain of custody of a coin: its transfers (<i>hops</i>), newest first.
 *
 * <p>Each step has a Merkle inclusion proof, so it cannot be altered. Each step also refers to its predecessor, so none
 * can be omitted. The trail itself does not prove that its first step is the latest transfer. The client relies on f+1
 * matching replies for that.
 *
 * <p>If the coin was created as change, its oldest transfer (hop) refers to one of the coins that were exchanged for
 * it.
 *
 * @param steps {@code steps[0]} is the newest
 * @param nextHop the number of the transfer (hop) at which the trail continues, or 0 if it reaches the coin's origin
 */
public record Trail(LedgerRoots roots, List<Step> steps, long nextHop) {
    /** The most steps in one answer. */
    public static final int HOPS_MAX = 128;

    public Trail {
        steps = List.copyOf(steps);
    }

    /**
     * One holder of the coin.
     *
     * @param hop the hop by which the holder got the coin
     * @param receiver the holder's participant record
     */
    public record Step(RecordProof hop, RecordProof receiver) {
        public Step {
            Hop.of(hop); // Both throw for a malformed record.
            Participants.id(receiver);
        }

        /** The decoded hop. Trust it only if the trail's proofs are valid. */
        public Hop facts() {
            return Hop.of(hop);
        }

        public ClientId holder() {
            return Participants.id(receiver);
        }
    }

    /** The holders, newest first. */
    public List<ClientId> holders() {
        return steps.stream().map(Step::holder).toList();
    }

    /** Whether the trail goes back to where the coin was issued. */
    public boolean isComplete() {
        return nextHop == 0;
    }

    /**
     * Verifies the trail of a coin against trusted roots. Returns why it is invalid, or an empty string if it is valid.
     */
    public String reasonAgainst(CoinId coin, LedgerRoots believed) {
        if (!roots.equals(believed)) {
            return "expected proofs for the roots in question";
        }
        for (int i = 0; i < steps.size(); i++) {
            String reason = reasonAgainst(i, coin);
            if (!reason.isEmpty()) {
                return "step " + i + ": " + reason;
            }
        }
        return steps.isEmpty() ? "expected at least one step" : "";
    }

    private String reasonAgainst(int i, CoinId coin) {
        Step step = steps.get(i);
        Hop hop = step.facts();
        if (!step.hop().leadsTo(roots.hops()) || !step.receiver().leadsTo(roots.participants())) {
            return "expected records that lead to the roots";
        }
        if (hop.serial() != coin.serial()) {
            return "expected a hop of " + coin + ", got one of coin " + hop.serial();
        }
        if (step.receiver().index() + 1 != hop.receiver()) {
            return "expected participant " + hop.receiver() + " as the holder";
        }
        boolean isFirst = hop.position() == 0;
        if (hop.kind() != HopKind.CHANGED && isFirst != (hop.kind() == HopKind.MINTED)) {
            return "expected the coin's origin at position 0 and nowhere else";
        }
        long next = i + 1 < steps.size() ? steps.get(i + 1).facts().number() : nextHop;
        long expected = isFirst ? 0 : hop.previous();
        return expected == next ? "" : "expected hop " + expected + " to follow, got " + next;
    }

    /** The bytes to send to a verifier. */
    public ByteString encode() {
        return RecordCodec.of(Trail.class).encode(this);
    }

    /** Decodes a trail without verifying it. Invalid bytes give a reason, not an exception. */
    public static Decoded<Trail> decode(ByteString bytes) {
        return Encodings.decode(Trail.class, bytes);
    }
}
