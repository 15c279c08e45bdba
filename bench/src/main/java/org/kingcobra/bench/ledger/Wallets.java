package org.kingcobra.bench.ledger;

import java.util.function.Function;
import org.kingcobra.bench.measure.Pipeline;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.model.Identity;

/**
 * A few people that hand each other coins. A coin is chosen at random from its holder's wallet and goes to a random
 * receiver. It can move again when the ledger has answered, signed by its new holder.
 */
public final class Wallets {
    private static final int PEOPLE = RandomTransfers.PEOPLE;

    private final CoinHolders holders;
    private final RandomTransfers source;

    public Wallets(Function<Identity, Client> connect, int coins) {
        this.holders = new CoinHolders(connect, PEOPLE, coins);
        this.source = new RandomTransfers(coins);
    }

    public long heapBytes() {
        return source.heapBytes();
    }

    public Pipeline.Target moving(int count) {
        return (client, receipt) -> {
            long[] transfers = new long[count];
            holders.send(source.draw(client, transfers), transfers, receipt, source::received);
        };
    }
}
