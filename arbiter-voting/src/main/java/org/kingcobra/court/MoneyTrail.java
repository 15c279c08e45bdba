package org.kingcobra.court;

import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.Trail;

/**
 * The money that a case is about, and where its payer got it. The court copies it from the ledger when the case opens,
 * so every panel sees the same trail, however long the case lasts.
 *
 * <p>Both sides see {@link #disputed}. The rest is part of the payer's account, so the other side sees only
 * {@link End#PRIVATE}. Nobody sees the payer's change, its other coins and payees, or any holder before the origin.
 *
 * <p><b>A trail without an origin proves nothing against anybody.</b> A judge must then reject a claim that depends on the
 * origin. It must not abstain for that reason, because a seller loses if most arbiters abstain.
 *
 * @param disputed the escrow or payment; empty if the ledger had no such record between the two sides
 * @param coin the disputed coin, or the largest one of a payment
 * @param exchanges the numbers of the hops since the origin, newest first. In each, the payer has merged or split its
 *     coins, or got change. There are at most {@value Trail#HOPS_MAX}
 * @param origin the payment by which the payer got the money, without its reference. Where coins were merged, the trail
 *     follows the largest
 * @param end why the trail goes no further
 */
@API(status = API.Status.EXPERIMENTAL)
public record MoneyTrail(
        Optional<Disputed> disputed, Optional<CoinId> coin, List<Long> exchanges, Optional<Payment> origin, End end) {
    /**
     * An escrow or a payment between the two sides of a case.
     *
     * @param state where the money was when the case opened
     * @param payer the side whose coins make up the amount
     * @param payee the other side
     * @param amount the value that was locked or paid
     * @param reference unverified text of the escrow or payment; an empty string if there is none, or after a refund
     * @param asset the asset of the amount and of the whole trail. A service's dispute may be about any asset
     */
    public record Disputed(State state, ClientId payer, ClientId payee, long amount, String reference, String asset) {}

    /** Where disputed money is. */
    public enum State {
        /** An escrow locks it for the payee. */
        IN_ESCROW,
        /** The price of an order has gone back to the buyer, as it does before a claim of denial. */
        REFUNDED,
        /** The payee has got it. */
        PAID
    }

    /** Why a trail goes no further. */
    public enum End {
        /** It has reached its origin, which is a payment from another account or the mint. */
        ORIGIN,
        /** The ledger no longer had the next hop, or the disputed escrow or payment itself. */
        MISSING,
        /** The origin lies more than {@value Trail#HOPS_MAX} hops back. */
        TOO_LONG,
        /** The reader is not on a panel of the case, and may not see the payer's account. */
        PRIVATE
    }

    /**
     * Tests a claim about the origin. A missing hop can turn the result from true to false, and never the other way.
     *
     * @param account any client, or the mint
     * @return whether the trail proves that the payer got the money from that account. False means unproven
     */
    public boolean provesOrigin(ClientId account) {
        return origin.filter(payment -> payment.from().equals(account)).isPresent();
    }
}
