package org.kingcobra.bench;

import com.google.common.primitives.Ints;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bench.measure.LoadFailedException;
import org.kingcobra.bench.measure.Pipeline;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.internal.execution.Envelope.RequestedOperation;
import org.kingcobra.bft.internal.execution.EnvelopeSigner;
import org.kingcobra.mac.Ledger;

/**
 * A few people who hand each other coins. A coin is drawn at random from its holder's purse and goes to a random
 * receiver. It can move again when the ledger has answered, signed by its new holder.
 */
final class Purses {
    private static final int SEED = 1_007;
    private static final int PEOPLE = EchoLoad.CLIENTS;

    private final ReplicaGroup group;
    private final Holders holders;
    private final SplittableRandom random = new SplittableRandom(SEED);
    /** By person: the next transfer of each coin, without a receiver. */
    private final long[][] purses = new long[PEOPLE][];

    private final int[] counts = new int[PEOPLE];

    Purses(ReplicaGroup group, int coins) {
        this.group = group;
        this.holders = new Holders(group, PEOPLE, coins);
        for (int person = 0; person < PEOPLE; person++) {
            purses[person] = IntStream.range(holders.firstCoin(person), holders.firstCoin(person + 1))
                    .mapToLong(coin -> Holders.transfer(coin, 0, 0))
                    .toArray();
            counts[person] = purses[person].length;
        }
    }

    /** The heap that the purses themselves take. */
    synchronized long heapBytes() {
        return Stream.of(purses)
                .mapToLong(purse -> (long) Long.BYTES * purse.length)
                .sum();
    }

    /** Of a signed envelope with so many transfers. */
    synchronized int bytesOf(int count) {
        long[] transfers = new long[count];
        Arrays.setAll(
                transfers,
                i -> Holders.transfer(random.nextInt(1, holders.firstCoin(PEOPLE)), 1, random.nextInt(PEOPLE)));
        return new EnvelopeSigner(group.genesis().groupId(), Identities.generate())
                .sign(1, 1, List.of(new RequestedOperation(Ledger.TAG, holders.command(transfers))))
                .size();
    }

    Pipeline.Target moving(int count) {
        return (client, receipt) -> {
            long[] transfers = new long[count];
            holders.send(draw(client, transfers), transfers, receipt, this::received);
        };
    }

    /** Returns the payer. A client that is served faster runs short of coins: then the richest pays in its place. */
    private synchronized int draw(int client, long[] transfers) {
        int most = Ints.max(counts);
        int payer = counts[client] > most / 10 * 9 ? client : Ints.indexOf(counts, most);
        long[] purse = purses[payer];
        int count = counts[payer];
        if (count < transfers.length) {
            throw new LoadFailedException("a purse ran empty: " + count + " of " + transfers.length + " coins");
        }
        for (int i = 0; i < transfers.length; i++) {
            long bits = random.nextLong();
            int at = (int) (((bits >>> Integer.SIZE) * count) >>> Integer.SIZE);
            transfers[i] = purse[at] | (bits & Integer.MAX_VALUE) % PEOPLE;
            count--;
            purse[at] = purse[count];
        }
        counts[payer] = count;
        return payer;
    }

    private synchronized void received(long[] transfers) {
        for (long transfer : transfers) {
            int person = Holders.receiver(transfer);
            if (counts[person] == purses[person].length) {
                purses[person] = Arrays.copyOf(purses[person], counts[person] + counts[person] / 4 + 1);
            }
            purses[person][counts[person]++] = Holders.transfer(Holders.coin(transfer), Holders.hop(transfer) + 1, 0);
        }
    }
}
