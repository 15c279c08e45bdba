package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkState;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;

/**
 * Several coins to several receivers in one command: a payment with its change, say. Paying takes the coins out of the hand;
 * nothing happens on the ledger before {@link #submit}. For one thread.
 */
public final class MacTransaction {
    private final MacClient purse;
    private final List<MacCoin> coins = new ArrayList<>();
    private final List<Spend> spends = new ArrayList<>();
    private boolean ended;

    MacTransaction(MacClient purse) {
        this.purse = purse;
    }

    /** Adds a coin, whose handle is used up. */
    public MacTransaction pay(MacCoin coin, ClientId receiver) {
        checkState(!ended, "expected an open transaction");
        spends.add(coin.take(receiver));
        coins.add(coin);
        return this;
    }

    /**
     * All coins or none.
     *
     * @throws IllegalStateException if another payment uses one of the coins; the transaction stays open
     */
    public CompletableFuture<Moves> submit() {
        return submit(LedgerCommands.transfer(spends));
    }

    /** As {@link #submit()}, each coin for itself: the fast way for many independent payments. */
    public CompletableFuture<Moves> submitEach() {
        return submit(LedgerCommands.transferBatch(spends));
    }

    private CompletableFuture<Moves> submit(ByteString payment) {
        checkState(!ended && !spends.isEmpty(), "expected an open transaction with coins to pay");
        CompletableFuture<Reply> reply = purse.pay(spends, payment);
        end();
        return reply.thenApply(this::came);
    }

    /** Gives the coins back; nothing was signed. */
    public List<MacCoin> cancel() {
        end();
        return coins.stream().map(MacCoin::inHandAgain).toList();
    }

    private void end() {
        checkState(!ended, "expected an open transaction");
        ended = true;
    }

    private Moves came(Reply reply) {
        List<LedgerStatus> statuses = MacClient.statuses(reply, spends.size());
        List<MacCoin> inHand = new ArrayList<>();
        for (int i = 0; i < statuses.size(); i++) {
            MacCoin coin = coins.get(i);
            boolean toMyself = spends.get(i).receiver().equals(purse.id());
            if (statuses.get(i).isDone() && toMyself) {
                inHand.add(coin.renewed());
            } else if (!statuses.get(i).isDone() && !statuses.get(i).isFinal()) {
                inHand.add(coin.inHandAgain());
            }
        }
        return new Moves(statuses, inHand, MacClient.againMicros(reply));
    }
}
