package org.kingcobra.mac;

import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.valid;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.JointTransaction.CoinPayment;
import org.kingcobra.mac.JointTransaction.Delivery;
import org.kingcobra.mac.JointTransaction.Part;

/** Joint transactions as a cheat may build them, without the checks of {@link MacTransaction}. */
final class Trades {
    static final long DEADLINE = 1_000_000;
    static final long EXPIRY = 9_000_000;
    static final Goods TEA = new Goods(ALICE.id(), "tea", 3, EXPIRY);
    static final Goods RICE = new Goods(BOB.id(), "rice", 5, EXPIRY);

    private Trades() {}

    static Part paying(Identity payer, Spend spend, long denomination) {
        return new Part(payer.id(), "", DEADLINE, List.of(new CoinPayment(spend, denomination)), List.of());
    }

    static Part issuing(Goods goods, Identity receiver, String reference, int count) {
        return new Part(
                goods.issuer(),
                reference,
                DEADLINE,
                List.of(),
                Collections.nCopies(count, new Delivery(goods, receiver.id(), Optional.empty(), 0)));
    }

    static Part handing(GoodsReceipt receipt, Identity receiver) {
        return new Part(
                receipt.holder(),
                "",
                2 * EXPIRY,
                List.of(),
                List.of(new Delivery(receipt.goods(), receiver.id(), Optional.of(receipt.id()), receipt.hop())));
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
