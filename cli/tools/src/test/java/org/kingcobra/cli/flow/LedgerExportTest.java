package org.kingcobra.cli.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.cli.flow.FlowCommandTest.assertHas;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.HopReader.CoinMove;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.Spend;
import org.kingcobra.mac.ledger.HopKind;

class LedgerExportTest {
    private static final Identity MINT = Identities.wellKnown("mint");
    private static final ClientId BOB = Identities.wellKnown("bob").id();

    private static CommandRun flow(Path input, String from, String until) {
        return CommandRun.of(
                "analyse", "flow", "--json", "--input", input.toString(), "--from", from, "--until", until);
    }

    @Test
    @Tag("full")
    void anExportHasEachPaymentOnceAndNamesWhatItLacks(@TempDir Path folder) throws IOException {
        Path home = folder.resolve("group");
        try (ReplicaGroup group = Replicas.embedded(
                4,
                GroupOptions.DEFAULT.withFolder(home, Durability.ASYNC),
                Ledger.mount(LedgerConfiguration.defaults(MINT.id(), 1_000_000)))) {
            Client mint = group.client(MINT);
            mint.call(new Mint(100, 40, MINT.id()));
            assertTrue(mint.submit(Ledger.TAG, LedgerCommands.transfer(List.of(new Spend(new CoinId(1), 0, BOB))))
                    .join()
                    .isDone());
            IntStream.rangeClosed(1, 50).forEach(n -> mint.call(new Money.Pay(BOB, 37, "invoice " + n)));
            mint.call(new Money.Pay(BOB, 3, "=1+1"));
        }
        for (String format : List.of("csv", "parquet")) {
            Path tables = folder.resolve(format);
            assertHas(
                    CommandRun.of(
                            "analyse",
                            "export",
                            "--input",
                            home.toString(),
                            "--output",
                            tables.toString(),
                            "--format",
                            format),
                    "payments." + format + ": 52 rows",
                    "lacks transfers of named coins",
                    "from hop 41 to 41");
            assertHas(flow(tables, "2020-01-01", "2999-01-01"), "payments:52,volume:1953,", "selfPayments:1,");
            assertHas(
                    flow(tables.resolve("payments." + format), "2020-01-01", "2999-01-01"), "payments:51,volume:1853,");
        }
        assertHas(flow(home, "2020-01-01", "2999-01-01"), "payments:52,volume:1953,");
        assertLinesMatch(
                List.of(
                        "number,date,kind,payer,payee,amount,reference",
                        "1,2.*Z,MINT,.*,4000,",
                        "2,2.*Z,PAYMENT,.*,37,invoice 1",
                        ">> 49 >>",
                        "52,.*,3,'=1\\+1"),
                Files.readAllLines(folder.resolve("csv/payments.csv")));
    }

    @Test
    void aForgottenPaymentCountsOnceAndLiesBetweenItsNeighbours() {
        Payment kept = new Payment(2, Instant.ofEpochSecond(5), MINT.id(), BOB, 2, Optional.of(""), 3, 2, false);
        LedgerRows joined = new LedgerRows(List.of(kept).iterator(), Instant.ofEpochSecond(9), ClientId::toHex);
        assertEquals(
                List.of("1 0-5", "0 0-5", "1 5-5", "0 5-5", "1 5-9"),
                LongStream.rangeClosed(1, 5)
                        .mapToObj(hop ->
                                joined.next(new CoinMove(hop, 1, new CoinId(hop), 1, HopKind.SENT, MINT.id(), BOB, 1)))
                        .map(row -> {
                            PaymentRow.Dates dates =
                                    row.trace().flatMap(PaymentRow.Trace::dates).orElseThrow();
                            return row.payments() + " " + dates.earliest() + "-" + dates.latest();
                        })
                        .toList());
    }

    @Test
    void aHopWithoutADateIsReportedOnlyIfThePeriodCutsItsBounds(@TempDir Path folder) throws IOException {
        Files.writeString(folder.resolve("hops.csv"), """
                time,payer,payee,amount,payments,batch,coin,position,kind,payment,earliest,latest
                1,m,a,5,1,1,1,0,MINTED,1,2026-01-10T00:00:00Z,2026-01-10T00:00:00Z
                2,a,b,5,1,2,1,1,TRANSFERRED,,2026-01-10T00:00:00Z,2026-02-10T00:00:00Z
                3,b,c,5,1,3,1,2,SENT,2,2026-02-10T00:00:00Z,2026-02-10T00:00:00Z
                4,c,d,5,1,4,1,3,SENT,3,2026-03-10T00:00:00Z,2026-03-10T00:00:00Z
                """);
        assertHas(flow(folder, "2026-01-01", "2026-03-01"), "payments:3,", "inputWarnings:0,");
        assertHas(flow(folder, "2026-03-01", "2026-04-01"), "payments:1,", "inputWarnings:0,");
        assertHas(flow(folder, "2", "4"), "payments:2,");
        CommandRun cut = flow(folder, "2026-02-01", "2026-03-01");
        assertTrue(cut.status() == 1 && cut.err().contains("hops from 2 to 2"), cut::toString);
        assertEquals(2, flow(folder, "2", "2026-03-01").status());
    }
}
