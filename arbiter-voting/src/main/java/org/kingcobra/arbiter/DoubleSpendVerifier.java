package org.kingcobra.arbiter;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.crypto.SignatureCheck;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.mac.DoubleSpend;
import org.kingcobra.mac.ledger.Hop;

/**
 * Checks a payment slip that was not honoured. Where the coin went is a record of the ledger under roots that the evidence names itself,
 * and only the ledger knows that the slip was brought in time. So it proves nothing unless the ledger brings it.
 */
public final class DoubleSpendVerifier implements EvidenceVerifier {
    public static final String KIND = "double spend";

    private final Digest group;
    private final SignatureCheck signatures;

    /** @param group the id of the group whose ledger this is */
    public DoubleSpendVerifier(Digest group, SignatureCheck signatures) {
        this.group = group;
        this.signatures = signatures;
    }

    @Override
    public String kind() {
        return KIND;
    }

    @Override
    public boolean provesOnlyFromService() {
        return true;
    }

    @Override
    public Conclusion verify(ClientId accused, ByteString content) {
        return DoubleSpend.decode(content).match(evidence -> verify(accused, evidence), reason -> Conclusion.NOTHING);
    }

    private Conclusion verify(ClientId accused, DoubleSpend evidence) {
        boolean proves = evidence.reasonAgainst(group, signatures).isEmpty()
                && evidence.accused().equals(accused);
        if (!proves) {
            return Conclusion.NOTHING;
        }
        Hop owned = Hop.of(evidence.owned());
        return Conclusion.proof(Subject.of("coin", owned.serial() + " at hop " + owned.position()));
    }
}
