package org.kingcobra.bench.ledger;

import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.TransferColumns;

/** Picks each coin at random from its holder's wallet, and a random receiver. A transfer is one {@code long}. */
public final class RandomTransfers {
    public static final int PEOPLE = 4;

    private static final int SEED = 1_007;
    private static final int HOP_SHIFT = 9;
    private static final int COIN_SHIFT = 33;

    private final SplittableRandom random = new SplittableRandom(SEED);

    /** By person: the next transfer of each coin, without a receiver. */
    private final long[][] wallets = new long[PEOPLE][];

    private final int[] counts = new int[PEOPLE];

    public RandomTransfers(int coins) {
        for (int person = 0; person < PEOPLE; person++) {
            wallets[person] = IntStream.range(firstCoin(person, PEOPLE, coins), firstCoin(person + 1, PEOPLE, coins))
                    .mapToLong(coin -> transfer(coin, 0, 0))
                    .toArray();
            counts[person] = wallets[person].length;
        }
    }

    /** The start of a person's share of the minted coins. */
    public static int firstCoin(int person, int people, int coins) {
        return 1 + (int) ((long) coins * person / people);
    }

    public static long transfer(int coin, int hop, int receiver) {
        return (long) coin << COIN_SHIFT | (long) hop << HOP_SHIFT | receiver;
    }

    public static int coin(long transfer) {
        return (int) (transfer >>> COIN_SHIFT);
    }

    public static int hop(long transfer) {
        return (int) (transfer >>> HOP_SHIFT) & ((1 << (COIN_SHIFT - HOP_SHIFT)) - 1);
    }

    public static int receiver(long transfer) {
        return (int) transfer & ((1 << HOP_SHIFT) - 1);
    }

    public static ByteString command(long[] transfers, ClientId[] ids) {
        TransferColumns columns = new TransferColumns(transfers.length);
        int[] numbers = new int[ids.length];
        Arrays.fill(numbers, -1);
        for (long transfer : transfers) {
            int person = receiver(transfer);
            if (numbers[person] < 0) {
                numbers[person] = columns.receiver(ids[person]);
            }
            columns.add(coin(transfer), hop(transfer), numbers[person]);
        }
        return transfers.length == 1 ? columns.allOrNothing() : columns.each();
    }

    /** The heap that the wallets themselves use. */
    public synchronized long heapBytes() {
        return Stream.of(wallets)
                .mapToLong(wallet -> (long) Long.BYTES * wallet.length)
                .sum();
    }

    /** Returns the payer. A client that is served faster runs short of coins: then the richest one pays instead. */
    public synchronized int draw(int client, long[] transfers) {
        int most = Ints.max(counts);
        int payer = counts[client] > most / 10 * 9 ? client : Ints.indexOf(counts, most);
        long[] wallet = wallets[payer];
        int count = counts[payer];
        if (count < transfers.length) {
            throw new LoadFailedException("a wallet ran empty: " + count + " of " + transfers.length + " coins");
        }
        for (int i = 0; i < transfers.length; i++) {
            long bits = random.nextLong();
            int at = (int) (((bits >>> Integer.SIZE) * count) >>> Integer.SIZE);
            transfers[i] = wallet[at] | (bits & Integer.MAX_VALUE) % PEOPLE;
            count--;
            wallet[at] = wallet[count];
        }
        counts[payer] = count;
        return payer;
    }

    public synchronized void received(long[] transfers) {
        for (long transfer : transfers) {
            int person = receiver(transfer);
            if (counts[person] == wallets[person].length) {
                wallets[person] = Arrays.copyOf(wallets[person], counts[person] + counts[person] / 4 + 1);
            }
            wallets[person][counts[person]++] = transfer(coin(transfer), hop(transfer) + 1, 0);
        }
    }
}
