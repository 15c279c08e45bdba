package org.kingcobra.mac;

import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.valid;

import java.util.List;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.JointTransaction.CoinPayment;
import org.kingcobra.mac.JointTransaction.Part;

/** Joint transactions as a cheat may build them, without the checks of {@link MacTransaction}. */
final class Trades {
    static final long DEADLINE = 1_000_000;
    static final long EXPIRY = 9_000_000;
    static final String TEA = "tea";
    static final String RICE = "rice";

    private Trades() {}

    static Part paying(Identity payer, Spend spend, long denomination) {
        return giving(payer, new CoinPayment(spend, denomination));
    }

    static Part giving(Identity signer, CoinPayment... payments) {
        return new Part(signer.id(), "", DEADLINE, List.of(payments));
    }

    static JointTransaction terms(Part... parts) {
        return JointTransaction.of(ServiceHarness.groupId(), List.of(parts));
    }

    static JointTransaction signed(Part... parts) {
        JointTransaction transaction = terms(parts);
        for (Identity signer : List.of(ALICE, BOB, CAROL)) {
            transaction = transaction.signers().contains(signer.id()) ? transaction.signUnchecked(signer) : transaction;
        }
        return transaction;
    }

    /** As another process receives it. */
    static JointTransaction sent(JointTransaction transaction) {
        return valid(JointTransaction.decode(transaction.encode()));
    }
}
