package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.LedgerCommands.Retire;

/**
 * A single-use handle for a coin that this client holds.
 *
 * <p>Spending the coin consumes the handle, and a second attempt throws an {@link IllegalStateException}. The handle
 * only protects an honest program from accidentally spending a coin twice. Ownership itself is enforced by the ledger.
 *
 * <p>A payment by amount may split the coin, and an incoming payment may merge it if it is among the holder's
 * smallest. A transfer is then refused as {@link LedgerStatus#HOP_GONE_BY}, and {@link MacClient#coins} has its value.
 */
public final class MacCoin {
    private final MacClient owner;
    private final CoinId id;
    private final long denomination;
    private final long hop;
    private final AtomicBoolean moved = new AtomicBoolean();

    MacCoin(MacClient owner, CoinId id, long denomination, long hop) {
        this.owner = owner;
        this.id = id;
        this.denomination = denomination;
        this.hop = hop;
    }

    public CoinId id() {
        return id;
    }

    /** The name of the coin's asset. */
    public String asset() {
        return owner.asset();
    }

    /** The coin's value, in its asset's smallest unit. */
    public long denomination() {
        return denomination;
    }

    /** How often the coin has moved so far. */
    public long hop() {
        return hop;
    }

    /** Transfers the coin, and uses up the handle. */
    public CompletableFuture<Answer<Payment>> move(ClientId receiver) {
        return owner.transaction()
                .pay(this, receiver)
                .submit()
                .thenApply(answer -> answer.map(payments -> payments.getFirst()));
    }

    /** Transfers the coin to its own holder. That invalidates everything that was signed at its previous hop. */
    public CompletableFuture<Answer<Payment>> renew() {
        return move(owner.id());
    }

    /**
     * Signs a slip for the coin, and uses up the handle. Take the coin from {@link MacClient#coin}, so that nothing else names it.
     * A payment by amount may still take the coin. The slip is then refused, and accuses nobody.
     *
     * @param payer the identity of this client
     * @param deadlineMicros agreed time at which the slip expires
     * @throws IllegalArgumentException if the identity is another one
     */
    public PaymentSlip promise(ClientId receiver, Identity payer, long deadlineMicros) {
        checkArgument(payer.id().equals(owner.client().key()), "expected the identity of the coin's holder");
        return PaymentSlip.sign(owner.groupId(), payer, take(receiver), deadlineMicros);
    }

    /** Retires the coin permanently, and uses up the handle. */
    public CompletableFuture<Answer<Payment>> retire() {
        return owner.client().submit(new Retire(List.of(take(owner.id()).coin())));
    }

    /** Uses up the handle, and returns the spend. */
    Spend take(ClientId receiver) {
        if (!moved.compareAndSet(false, true)) {
            throw new IllegalStateException("the handle of " + id + " is used up: get a new one from MacClient.coins");
        }
        return new Spend(id, hop, receiver);
    }

    /** A new handle for the same coin, whose spend was never signed. */
    MacCoin freshHandle() {
        return new MacCoin(owner, id, denomination, hop);
    }

    @Override
    public String toString() {
        return id + " of " + denomination + (moved.get() ? ", moved" : "");
    }
}
