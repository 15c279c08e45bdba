package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;

/**
 * Coins that the ledger has set aside for one payment slip, whose receiver is still open. The slip can be signed once,
 * and only in the program that set the coins aside. After a crash, or if nobody redeems the slip in time, the coins
 * return at the deadline.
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
     * @param payer the identity that set the coins aside
     * @throws IllegalStateException if it was signed before
     * @throws IllegalArgumentException if the payer is another identity
     */
    public PaymentSlip payTo(ClientId receiver, Identity payer) {
        checkArgument(payer.id().equals(coins.get(0).receiver()), "expected the identity that set the coins aside");
        checkState(
                signed.compareAndSet(false, true), "this slip is already signed: set other coins aside for a new one");
        List<Spend> spends = coins.stream()
                .map(coin -> new Spend(coin.coin(), coin.hop(), receiver))
                .toList();
        return PaymentSlip.sign(group, payer, escrow, spends, deadlineMicros);
    }
}
