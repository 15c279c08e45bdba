package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.MINT;

import com.google.common.math.Stats;
import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.MintAmount;

class ProofOfWorkTest {
    private static final ProofOfWork FF = new ProofOfWork(2);

    @Test
    @Tag("full")
    void attemptsAreGeometricWithAMeanOf256() {
        int mints = 10_000;
        int binAttempts = 64;
        long[] attempts = IntStream.rangeClosed(1, mints)
                .mapToLong(minted -> FF.solve(Digest.ZERO, minted, 1))
                .toArray();
        int[] observed = new int[16];
        Arrays.stream(attempts).forEach(count -> observed[(int) Math.min(15, (count - 1) / binAttempts)]++);
        double survives = Math.pow(255.0 / 256, binAttempts);
        double chiSquared = 0;
        for (int bin = 0; bin < observed.length; bin++) {
            double expected = mints * Math.pow(survives, bin) * (bin == 15 ? 1 : 1 - survives);
            chiSquared += Math.pow(observed[bin] - expected, 2) / expected;
        }
        assertTrue(chiSquared < 37.7, "15 degrees of freedom, p = 0.001: " + chiSquared);
        assertEquals(256, Stats.of(attempts).mean(), 8); // three standard errors each
        assertEquals(255.5, Stats.of(attempts).sampleStandardDeviation(), 11);
    }

    @Test
    void workIsNeededForEachCoinAndReplacesNoKey() {
        Cast cast = new Cast(Cast.CONFIGURATION.with(FF));
        Mint proved = FF.mintCommand(ServiceHarness.groupId(), 0, 10, 3, ALICE.id());
        ByteString nonces = proved.nonces();
        cast.refused(LedgerStatus.NOT_THE_MINT, ALICE, proved);
        cast.refused(LedgerStatus.WORK_NOT_PROVED, MINT, new Mint(10, 3, ALICE.id()));
        cast.refused(LedgerStatus.WORK_NOT_PROVED, MINT, FF.mintCommand(Digest.ZERO, 0, 10, 3, ALICE.id()));
        cast.refused(LedgerStatus.WORK_NOT_PROVED, MINT, new Mint(100, 3, ALICE.id(), 1, nonces));
        cast.refused(LedgerStatus.WORK_NOT_PROVED, MINT, new Mint(10, 6, ALICE.id(), 1, nonces.concat(nonces)));
        cast.refused(LedgerStatus.WORK_NOT_PROVED, MINT, new MintAmount(10, ALICE.id()));
        cast.done(MINT, proved);
        cast.refused(LedgerStatus.WORK_NOT_PROVED, MINT, new Mint(10, 3, ALICE.id(), 0, nonces));
        MacClient restored = new MacClient(cast.harness.restoredCopy().client(MINT));
        assertEquals(new CoinId(4), restored.mint(1, 2, BOB.id(), FF).join().orThrow());
    }
}
