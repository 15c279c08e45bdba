package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.admin.Backups;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerQueries.BalanceAt;
import org.kingcobra.mac.LedgerQueries.StatementOf;

/** The ledger answers nothing about a lost time as if it were complete. */
class LostTimeTest {
    private static final Identity MINT = Identities.wellKnown("mint");

    @Test
    void aRecoveredLedgerRefusesABalanceWithinTheLostTimeAndMarksStatementsAcrossIt(@TempDir Path folder)
            throws IOException, InterruptedException {
        Mount ledger = Ledger.mount(LedgerConfiguration.defaults(MINT.id(), 100));
        Instant before;
        Instant lost;
        try (ReplicaGroup old = Replicas.embedded(1, ledger)) {
            old.syncClocks();
            Client mint = old.client(MINT);
            mint.call(new MintAmount(30, MINT.id()));
            before = mint.call(new StatementOf(MINT.id(), 0))
                    .lines()
                    .get(0)
                    .payment()
                    .time();
            Backups.take(old, folder.resolve("backup"));
            mint.call(new MintAmount(70, MINT.id()));
            lost = Instant.now();
        }
        GroupOptions options = GroupOptions.in(folder.resolve("new"));
        Backups.recover(folder.resolve("backup"), 1, options, ledger);

        try (ReplicaGroup recovered = Replicas.embedded(1, options, ledger)) {
            recovered.syncClocks();
            Client mint = recovered.client(MINT);
            Instant after = Instant.now();
            assertTrue(mint.submit(new BalanceAt(MINT.id(), lost))
                    .join()
                    .explanation()
                    .contains("has lost this time"));
            assertEquals(
                    List.of(0L, 30L),
                    Stream.of(before, after)
                            .map(time -> mint.call(new BalanceAt(MINT.id(), time)))
                            .toList());
            assertTrue(mint.call(new StatementOf(MINT.id(), 0)).hasGap());
            assertFalse(mint.call(new StatementOf(MINT.id(), 0, Optional.of(after), Optional.empty()))
                    .hasGap());
            assertFalse(mint.call(new StatementOf(MINT.id(), 0, Optional.empty(), Optional.of(before)))
                    .hasGap());
        }
    }
}
