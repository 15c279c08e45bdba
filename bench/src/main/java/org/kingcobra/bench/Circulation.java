package org.kingcobra.bench;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLongArray;
import org.kingcobra.bench.ledger.CoinHolders;
import org.kingcobra.bench.ledger.RandomTransfers;
import org.kingcobra.bench.measure.Pipeline;
import org.kingcobra.bft.ReplicaGroup;

/**
 * Coins that circulate among many people. A coin is drawn uniformly from all that are not in flight, and goes to a
 * random receiver. Its holder signs when they have a full command. The coin can be drawn again when the ledger has
 * answered. One thread draws.
 */
final class Circulation implements Pipeline.Target {
    private static final int SEED = 256;
    private static final long IN_FLIGHT = -1;

    private final SplittableRandom random = new SplittableRandom(SEED);
    private final CoinHolders holders;
    private final long[][] unsent;
    private final int[] unsentCounts;
    /** By serial number minus 1: the coin's next transfer, with its holder in the receiver's field. */
    private final AtomicLongArray coins;

    Circulation(ReplicaGroup group, int people, int coinCount, int transfersPerCommand) {
        // with fewer coins, all could end up in commands that never fill
        checkArgument(
                coinsMin(people, transfersPerCommand) <= coinCount,
                "expected at least %s coins, got %s",
                coinsMin(people, transfersPerCommand),
                coinCount);
        holders = new CoinHolders(group::client, people, coinCount);
        unsent = new long[people][transfersPerCommand];
        unsentCounts = new int[people];
        coins = new AtomicLongArray(coinCount);
        for (int person = 0; person < people; person++) {
            for (int coin = holders.firstCoin(person); coin < holders.firstCoin(person + 1); coin++) {
                coins.setPlain(coin - 1, RandomTransfers.transfer(coin, 0, person));
            }
        }
    }

    /** Each person needs one full command and one that is filling. */
    static long coinsMin(int people, int transfersPerCommand) {
        return 2L * people * transfersPerCommand;
    }

    /** Draws until a command is full, and sends that one. */
    @Override
    public void send(int thread, Pipeline.Receipt receipt) {
        int holder = draw();
        while (unsentCounts[holder] < unsent[holder].length) {
            holder = draw();
        }
        unsentCounts[holder] = 0;
        holders.send(holder, unsent[holder].clone(), receipt, this::arrived);
    }

    /** Adds one coin to its holder's command, and returns the holder. */
    private int draw() {
        int index;
        long held;
        do {
            index = random.nextInt(coins.length());
            held = coins.getAcquire(index);
        } while (held == IN_FLIGHT);
        coins.setPlain(index, IN_FLIGHT);
        int holder = RandomTransfers.receiver(held);
        unsent[holder][unsentCounts[holder]++] =
                RandomTransfers.transfer(index + 1, RandomTransfers.hop(held), random.nextInt(unsent.length));
        return holder;
    }

    private void arrived(long[] transfers) {
        for (long transfer : transfers) {
            int coin = RandomTransfers.coin(transfer);
            coins.setRelease(
                    coin - 1,
                    RandomTransfers.transfer(
                            coin, RandomTransfers.hop(transfer) + 1, RandomTransfers.receiver(transfer)));
        }
    }
}
