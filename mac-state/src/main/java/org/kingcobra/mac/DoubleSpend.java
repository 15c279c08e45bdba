package org.kingcobra.mac;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import org.kingcobra.bft.crypto.SignatureCheck;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.mac.ledger.Hop;
import org.kingcobra.mac.ledger.Participants;
import org.kingcobra.mac.ledger.RecordProof;
import org.kingcobra.mac.wire.DoubleSpendMessage;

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

    ByteString encode() {
        return DoubleSpendMessage.newBuilder()
                .setSlip(slip.toMessage())
                .setOwned(ProofMessages.encode(owned))
                .setSpent(ProofMessages.encode(spent))
                .setPayer(ProofMessages.encode(payer))
                .setReceiver(ProofMessages.encode(receiver))
                .setHopsRoot(roots.hops().bytes())
                .setParticipantsRoot(roots.participants().bytes())
                .build()
                .toByteString();
    }

    /** Total: the evidence that the bytes are, or why they are none. */
    public static Decoded<DoubleSpend> decode(ByteString bytes) {
        try {
            DoubleSpendMessage message = DoubleSpendMessage.parseFrom(bytes);
            return PaymentSlip.decode(message.getSlip().toByteString())
                    .match(slip -> Decoded.valid(of(slip, message)), Decoded::invalid);
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            return Decoded.invalid("expected evidence of a double spend: " + e.getMessage());
        }
    }

    private static DoubleSpend of(PaymentSlip slip, DoubleSpendMessage message) {
        DoubleSpend evidence = new DoubleSpend(
                slip,
                ProofMessages.decode(message.getOwned()),
                ProofMessages.decode(message.getSpent()),
                ProofMessages.decode(message.getPayer()),
                ProofMessages.decode(message.getReceiver()),
                new LedgerRoots(new Digest(message.getHopsRoot()), new Digest(message.getParticipantsRoot())));
        // these throw for bytes that are no hop or participant: better here than when the evidence is judged
        Hop.of(evidence.owned);
        Hop.of(evidence.spent);
        Participants.id(evidence.payer);
        Participants.id(evidence.receiver);
        return evidence;
    }
}
