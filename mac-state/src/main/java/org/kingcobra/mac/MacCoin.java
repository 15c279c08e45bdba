package org.kingcobra.mac;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.MacTransaction.Moves;

/**
 * A coin in one's hand. Moving it uses the handle up, as with an object that was moved from: there is no copy, and to touch it
 * again throws. What the ledger knows is the truth; the handle only keeps an honest program from spending twice.
 */
public final class MacCoin {
    private final MacClient owner;
    private final CoinId id;
    private final long denomination;
    private final int hop;
    private final AtomicBoolean moved = new AtomicBoolean();

    MacCoin(MacClient owner, CoinId id, long denomination, int hop) {
        this.owner = owner;
        this.id = id;
        this.denomination = denomination;
        this.hop = hop;
    }

    public CoinId id() {
        return id;
    }

    public long denomination() {
        return denomination;
    }

    /** How often the coin has moved so far. */
    public int hop() {
        return hop;
    }

    /** Gives the coin away and uses the handle up. */
    public CompletableFuture<Moves> move(ClientId receiver) {
        return owner.transaction().pay(this, receiver).submit();
    }

    /** Sends the coin to oneself: what was signed at its hop before can no longer be executed. */
    public CompletableFuture<Moves> renew() {
        return move(owner.id());
    }

    /** Gives up the coin for good and uses the handle up. */
    public CompletableFuture<Answer<Done>> retire() {
        return owner.retire(this);
    }

    /** Takes the coin out of the handle. */
    Spend take(ClientId receiver) {
        if (!moved.compareAndSet(false, true)) {
            throw new IllegalStateException("the handle of " + id + " is used up: get a new one from MacClient.coins");
        }
        return new Spend(id, hop, receiver);
    }

    /** A handle for the same coin, when the ledger says that it did not move. */
    MacCoin freshHandle() {
        return new MacCoin(owner, id, denomination, hop);
    }

    MacCoin renewed() {
        return new MacCoin(owner, id, denomination, hop + 1);
    }

    @Override
    public String toString() {
        return id + " of " + denomination + (moved.get() ? ", moved" : "");
    }
}
