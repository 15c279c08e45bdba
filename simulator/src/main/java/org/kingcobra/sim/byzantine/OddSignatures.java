package org.kingcobra.sim.byzantine;

import com.google.protobuf.ByteString;
import java.util.List;
import org.kingcobra.bft.internal.order.Message;
import org.kingcobra.bft.internal.order.Vote;
import org.kingcobra.sim.kernel.SeatSet;

/**
 * Votes that some peers receive with a valid signature and others with an invalid one. Whether a signature is valid is one rule for
 * all (docs/PROTOCOL.md, rule 3); where its tests look for disagreement is {@code SignatureRuleTest} of bft-core.
 */
final class OddSignatures implements Lie {
    private final Seat seat;
    private final SeatSet deceived;

    OddSignatures(Seat seat) {
        this.seat = seat;
        deceived = seat.somePeers();
    }

    @Override
    public List<Message> instead(int to, Message honest) {
        if (deceived.has(to)) {
            return List.of(Votes.in(honest)
                    .filter(seat::isOwn)
                    .map(vote -> Votes.replaced(honest, withInvalidSignature(vote)))
                    .orElse(honest));
        }
        return List.of(honest);
    }

    private static Vote withInvalidSignature(Vote vote) {
        byte[] signature = vote.signature().toByteArray();
        signature[signature.length / 2] ^= 1;
        return new Vote(vote.kind(), vote.slot(), vote.digest(), vote.replica(), ByteString.copyFrom(signature));
    }
}
