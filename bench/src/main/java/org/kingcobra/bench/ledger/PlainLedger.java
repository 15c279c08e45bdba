package org.kingcobra.bench.ledger;

import java.security.MessageDigest;
import java.util.Arrays;
import org.kingcobra.bench.measure.LoadFailedException;
import org.kingcobra.bft.model.Digest;

/**
 * The least that a transfer can cost on this machine: check holder and position, write both, and append the hop to a
 * ring. It has no decoding, balances, undo, snapshots or archive.
 */
public final class PlainLedger {
    /** What the shipped ledger feeds to SHA-256 for a transfer: 9 bytes of a packed hop, padding and tree nodes. */
    private static final int HASHED_BYTES = 14;

    private static final int RUN = 100;

    private final RandomTransfers source;
    private final long[] coins;
    private final long[] states = new long[RUN];
    private final long[] hops = new long[2 * LoneLedger.COMMAND_TRANSFERS];
    private final long[][] batch = new long[LoneLedger.COMMANDS][LoneLedger.COMMAND_TRANSFERS];
    private final int[] payers = new int[LoneLedger.COMMANDS];
    private final MessageDigest sha256 = Digest.newSha256();
    private final byte[] hashed = new byte[HASHED_BYTES * LoneLedger.COMMAND_TRANSFERS];
    private long hop;

    public PlainLedger(int count) {
        source = new RandomTransfers(count);
        coins = new long[2 * count + 2];
        for (int person = 0; person < RandomTransfers.PEOPLE; person++) {
            Arrays.fill(
                    coins, 2 * RandomTransfers.firstCoin(person, RandomTransfers.PEOPLE, count), coins.length, person);
        }
    }

    public void prepare() {
        for (int i = 0; i < batch.length; i++) {
            payers[i] = source.draw(i % RandomTransfers.PEOPLE, batch[i]);
            source.received(batch[i]);
        }
    }

    public void execute() {
        for (int i = 0; i < batch.length; i++) {
            for (int from = 0; from < batch[i].length; from += RUN) {
                executeRun(payers[i], batch[i], from);
            }
        }
    }

    /** Also hashes as many bytes as the proofs of these hops take. */
    public void executeAndHash() {
        execute();
        for (int i = 0; i < batch.length; i++) {
            sha256.update(hashed);
        }
    }

    private void executeRun(int payer, long[] transfers, int from) {
        for (int i = 0; i < RUN; i++) {
            states[i] = coins[2 * RandomTransfers.coin(transfers[from + i])];
        }
        for (int i = 0; i < RUN; i++) {
            long transfer = transfers[from + i];
            int at = 2 * RandomTransfers.coin(transfer);
            int position = RandomTransfers.hop(transfer);
            if (states[i] != RandomTransfers.transfer(0, position, payer)) {
                throw new LoadFailedException("expected a transfer by the holder of coin " + at / 2);
            }
            hops[2 * (from + i)] = transfer;
            hops[2 * (from + i) + 1] = coins[at + 1];
            coins[at] = RandomTransfers.transfer(0, position + 1, RandomTransfers.receiver(transfer));
            coins[at + 1] = ++hop;
        }
    }
}
