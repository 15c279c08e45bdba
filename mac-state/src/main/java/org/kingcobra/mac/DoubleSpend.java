package org.kingcobra.mac;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.crypto.SignatureCheck;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.mac.internal.ledger.Participants;
import org.kingcobra.mac.ledger.Hop;
import org.kingcobra.mac.ledger.RecordProof;

/**
 * Evidence of class PROOF that somebody paid one coin to two: the payment slip that was not honoured, and the hop by which the coin
 * went to somebody else. Anybody can check it offline who knows the group and believes the roots. That the receiver brought the slip
 * before its deadline is what the ledger says by making the evidence: afterwards it makes none.
 *
 * @param owned the hop that had made the payer the holder
 * @param spent the hop by which the coin left them
 * @param payer their participant record
 * @param receiver that of the participant who got the coin
 * @param roots when the evidence was made
 */
public record DoubleSpend(
        PaymentSlip slip,
        RecordProof owned,
        RecordProof spent,
        RecordProof payer,
        RecordProof receiver,
        LedgerRoots roots) {
    /** Whom the evidence accuses; to be believed only if nothing speaks against it. */
    public ClientId accused() {
        return slip.payer();
    }

    public CoinId coin() {
        return new CoinId(Hop.of(spent).serial());
    }

    /** What is wrong with the evidence, or an empty string if it proves the double spend. */
    public String reasonAgainst(Digest group, SignatureCheck signatures) {
        boolean recordsLeadToRoots = owned.leadsTo(roots.hops())
                && spent.leadsTo(roots.hops())
                && payer.leadsTo(roots.participants())
                && receiver.leadsTo(roots.participants());
        if (!recordsLeadToRoots) {
            return "expected records that lead to the roots";
        }
        Hop before = Hop.of(owned);
        Hop after = Hop.of(spent);
        boolean follows = after.previous() == before.number() && after.position() == before.position() + 1;
        if (!follows || after.serial() != before.serial()) {
            return "expected two neighbouring hops of one coin";
        }
        if (before.receiver() != number(payer) || after.receiver() != number(receiver)) {
            return "expected the participants of the hops";
        }
        if (!after.kind().isSpentByHolder()) {
            return "expected a coin that its holder gave away, got one that was " + after.kind();
        }
        if (!Participants.id(payer).equals(slip.payer()) || !slip.isSigned(group, signatures)) {
            return "expected a slip signed by the holder";
        }
        Spend promised = new Spend(coin(), before.position(), slip.receiver());
        if (!slip.spends().contains(promised)) {
            return "expected a slip for this coin and hop";
        }
        return Participants.id(receiver).equals(slip.receiver())
                ? "expected a coin that went to somebody else than the slip says"
                : "";
    }

    private static int number(RecordProof participant) {
        return (int) participant.index() + 1;
    }

    private record EncodedEvidence(ByteString slip, Trail.Step owned, Trail.Step spent, LedgerRoots roots) {
        DoubleSpend with(PaymentSlip decoded) {
            return new DoubleSpend(decoded, owned.hop(), spent.hop(), owned.receiver(), spent.receiver(), roots);
        }
    }

    ByteString encode() {
        return RecordCodec.of(EncodedEvidence.class)
                .encode(new EncodedEvidence(
                        slip.encode(), new Trail.Step(owned, payer), new Trail.Step(spent, receiver), roots));
    }

    /** Total: the evidence that the bytes are, or why they are none. */
    public static Decoded<DoubleSpend> decode(ByteString bytes) {
        return Encodings.decode(EncodedEvidence.class, bytes)
                .match(
                        encoded -> PaymentSlip.decode(encoded.slip)
                                .match(slip -> Decoded.valid(encoded.with(slip)), Decoded::invalid),
                        Decoded::invalid);
    }
}
