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
 * A coin's holders, newest first: the money trail. Each step has its proof, so that none can be altered, and leads to the one
 * before, so that none can be left out (M-MAC-05). That the newest step is the newest of all is not proved, but answered by f+1
 * replicas. The trail of a coin that the ledger issued as change ends at a hop that names, as the hop before, the newest of the coin
 * that was broken: what follows is that coin's trail.
 *
 * @param steps {@code steps[0]} is the newest
 * @param nextHop number of the hop where the trail goes on; 0 if it goes back to the coin's origin
 */
public record Trail(LedgerRoots roots, List<Step> steps, long nextHop) {
    /** Steps in one answer. */
    public static final int HOPS_MAX = 128;

    public Trail {
        steps = List.copyOf(steps);
    }

    /**
     * One holder.
     *
     * @param hop how the coin came to them
     * @param receiver their participant record
     */
    public record Step(RecordProof hop, RecordProof receiver) {
        public Step {
            Hop.of(hop); // These throw for bytes that are no hop or no participant.
            Participants.id(receiver);
        }

        public Hop facts() {
            return Hop.of(hop);
        }

        public ClientId holder() {
            return Participants.id(receiver);
        }
    }

    public List<ClientId> holders() {
        return steps.stream().map(Step::holder).toList();
    }

    /** Whether the trail goes back to where the coin was issued. */
    public boolean isComplete() {
        return nextHop == 0;
    }

    /** What is wrong with the trail of this coin, or an empty string if every step is proved and none is missing. */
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
        boolean isFirst = hop.kind() == HopKind.MINTED || hop.kind() == HopKind.CHANGED;
        if (isFirst != (hop.position() == 0)) {
            return "expected the coin's origin at position 0 and nowhere else";
        }
        long next = i + 1 < steps.size() ? steps.get(i + 1).facts().number() : nextHop;
        long expected = isFirst ? 0 : hop.previous();
        return expected == next ? "" : "expected hop " + expected + " to follow, got " + next;
    }

    /** To be verified elsewhere. */
    public ByteString encode() {
        return RecordCodec.of(Trail.class).encode(this);
    }

    /** Total: the trail that the bytes are, or why they are none. */
    public static Decoded<Trail> decode(ByteString bytes) {
        return Encodings.decode(Trail.class, bytes);
    }
}
