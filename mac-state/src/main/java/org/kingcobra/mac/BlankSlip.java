package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;

/**
 * A reservation of coins for one {@link PaymentSlip} whose receiver has not been chosen yet, like a blank cheque.
 *
 * <p>A blank payment slip can be signed only once, and only in the process that reserved the coins. If that process
 * crashes or nobody redeems the slip, the coins return to the payer at the deadline.
 */
public final class BlankSlip {
    private final Digest group;
    private final long escrow;
    private final List<Spend> coins;
    private final long deadlineMicros;
    private final AtomicBoolean signed = new AtomicBoolean();

    BlankSlip(Digest group, long escrow, List<Spend> coins, long deadlineMicros) {
        this.group = group;
        this.escrow = escrow;
        this.coins = coins;
        this.deadlineMicros = deadlineMicros;
    }

    /**
     * Signs the slip. A slip to the payer itself takes the coins back before the deadline.
     *
     * @param payer the identity that reserved the coins
     * @throws IllegalStateException if it was signed before
     * @throws IllegalArgumentException if the payer is another identity
     */
    public PaymentSlip payTo(ClientId receiver, Identity payer) {
        checkArgument(payer.id().equals(coins.get(0).receiver()), "expected the identity that reserved the coins");
        checkState(signed.compareAndSet(false, true), "this slip is already signed: reserve other coins for a new one");
        List<Spend> spends = coins.stream()
                .map(coin -> new Spend(coin.coin(), coin.hop(), receiver))
                .toList();
        return PaymentSlip.sign(group, payer, escrow, spends, deadlineMicros);
    }
}
