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
 * Proves that a payer promised a coin in a {@link PaymentSlip}, but transferred that coin to someone else.
 *
 * <p>The proof contains the signed payment slip and the ledger's record (<i>hop</i>) of the conflicting transfer.
 * Anyone who knows the group and trusts the ledger's Merkle roots can verify it offline. The ledger creates a proof
 * only before the slip's deadline, so it also shows that the receiver presented the slip in time.
 *
 * @param owned the hop that had made the payer the holder
 * @param spent the hop by which the coin left the payer
 * @param payer the payer's participant record
 * @param receiver the record of the participant that got the coin
 * @param roots the ledger's roots when the proof was created
 */
public record DoubleSpend(
        PaymentSlip slip,
        RecordProof owned,
        RecordProof spent,
        RecordProof payer,
        RecordProof receiver,
        LedgerRoots roots) {
    /** The accused payer. Trust it only if {@link #reasonAgainst} is empty. */
    public ClientId accused() {
        return slip.payer();
    }

    /** The coin that was spent twice. */
    public CoinId coin() {
        return new CoinId(Hop.of(spent).serial());
    }

    /** Verifies the proof. Returns why it is invalid, or an empty string if it is valid. */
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

    /** Decodes a proof without verifying it. Invalid bytes give a reason, not an exception. */
    public static Decoded<DoubleSpend> decode(ByteString bytes) {
        return Encodings.decode(EncodedEvidence.class, bytes)
                .match(
                        encoded -> PaymentSlip.decode(encoded.slip)
                                .match(slip -> Decoded.valid(encoded.with(slip)), Decoded::invalid),
                        Decoded::invalid);
    }
}
