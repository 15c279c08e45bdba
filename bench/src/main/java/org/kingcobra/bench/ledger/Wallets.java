package org.kingcobra.bench.ledger;

import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.kingcobra.bench.measure.Pipeline;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.internal.execution.EnvelopeSigner;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.Ledger;

/**
 * A few people that hand each other coins. A coin is drawn at random from its holder's wallet and goes to a random
 * receiver. It can move again when the ledger has answered, signed by its new holder.
 */
public final class Wallets {
    private static final int SEED = 1_007;
    private static final int PEOPLE = RandomTransfers.PEOPLE;

    private final CoinHolders holders;
    private final SplittableRandom random = new SplittableRandom(SEED);
    private final RandomTransfers source;

    public Wallets(Function<Identity, Client> connect, int coins) {
        this.holders = new CoinHolders(connect, PEOPLE, coins);
        this.source = new RandomTransfers(coins);
    }

    public long heapBytes() {
        return source.heapBytes();
    }

    /** The size of a signed envelope with this number of transfers. */
    public synchronized int bytesOf(int count) {
        long[] transfers = new long[count];
        Arrays.setAll(
                transfers,
                i -> RandomTransfers.transfer(random.nextInt(1, holders.firstCoin(PEOPLE)), 1, random.nextInt(PEOPLE)));
        return new EnvelopeSigner(holders.groupId(), Identities.generate())
                .sign(1, 1, List.of(new RequestedOperation(Ledger.TAG, holders.command(transfers))))
                .size();
    }

    public Pipeline.Target moving(int count) {
        return (client, receipt) -> {
            long[] transfers = new long[count];
            holders.send(source.draw(client, transfers), transfers, receipt, source::received);
        };
    }
}
