package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;

import java.util.concurrent.atomic.AtomicBoolean;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;

/**
 * A reserved coin for one {@link PaymentSlip} whose receiver has not been chosen yet, like a blank cheque.
 *
 * <p>A blank payment slip can be signed only once, and only in the process that reserved the coin. If that process
 * crashes or nobody redeems the slip, the coin returns to the payer at the deadline.
 */
public final class BlankSlip {
    private final MacClient owner;
    private final Coin coin;
    private final long deadlineMicros;
    private final AtomicBoolean signed = new AtomicBoolean();

    BlankSlip(MacClient owner, Coin coin, long deadlineMicros) {
        this.owner = owner;
        this.coin = coin;
        this.deadlineMicros = deadlineMicros;
    }

    /**
     * Signs the slip. A slip to the payer itself takes the coin back before the deadline.
     *
     * @param payer the identity that reserved the coin
     * @throws IllegalStateException if it was signed before
     * @throws IllegalArgumentException if the payer is another identity
     */
    public PaymentSlip payTo(ClientId receiver, Identity payer) {
        checkArgument(payer.id().equals(owner.client().key()), "expected the identity that reserved the coin");
        checkState(
                signed.compareAndSet(false, true), "this slip is already signed: reserve another coin for a new one");
        return PaymentSlip.sign(owner.groupId(), payer, coin.to(receiver), deadlineMicros);
    }
}
