package org.kingcobra.cli.client;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Receipt;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.bft.verify.ProofFile;
import org.kingcobra.court.Court;
import org.kingcobra.court.CourtCommands.LookUpVerdict;
import org.kingcobra.court.CourtRules;
import org.kingcobra.court.Offence;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.Spend;

/** The sentences with which {@code verify} explains an answer. */
class ProofReportTest {
    private static final ClientId BOB = ServiceHarness.identity("bob").id();
    private static final Mount LEDGER = Ledger.mount(LedgerConfiguration.usual(BOB, 1_000));

    record Convict(String subject) implements Command<Boolean> {}

    private static String report(Receipt<?> receipt, Mount... known) {
        return new ProofReport(
                        ProofFile.verify(receipt.file(), ConfigurationChain.of(ServiceHarness.genesis()))
                                .toOptional()
                                .orElseThrow(),
                        ServiceHarness.groupId(),
                        List.of(known),
                        new AddressBook(Map.of("bob", BOB)))
                .text();
    }

    /** A user's service may have the ledger's tag, and may accept the bytes of a transfer. */
    @Test
    void foreignServiceAtTheLedgersTagMovesNoCoins() {
        Mount notes = new Mount(Ledger.TAG, "notes", space -> (command, context) -> Reply.DONE);
        Receipt<ByteString> receipt = ServiceHarness.with(notes)
                .client("alice")
                .receipt(Ledger.TAG, LedgerCommands.transfer(List.of(new Spend(new CoinId(1), 0, BOB))));

        assertTrue(report(receipt, LEDGER).contains("Coin 1 went to bob."), "the bytes are those of a transfer");
        for (String text : List.of(report(receipt, notes), report(receipt))) {
            assertFalse(text.contains("Coin"), text);
            assertTrue(text.contains("undecoded"), text);
        }
    }

    @Test
    void verdictIsExplainedInWordsThatCannotActOnTheTerminal() {
        Mount court = Court.mount(CourtRules.usual(BOB, List.of()));
        ServiceHarness harness = ServiceHarness.with(LEDGER, court, Services.mount("warden", service -> {
            service.command(Convict.class, (convict, call) -> {
                Offence.named("littering").prove(call, BOB, convict.subject(), ByteString.EMPTY);
                return true;
            });
            return this;
        }));
        harness.advanceTo(1_800_000_000_000_000L);
        Client alice = harness.client("alice");
        alice.call(new Convict("a can\u001b[2J\nVALID"));

        String text = report(alice.receipt(new LookUpVerdict(1)), LEDGER, court);

        assertTrue(text.contains("Verdict 1 of 2027-01-15T08:00:00Z is about bob. Proof of littering: a can"), text);
        assertFalse(text.contains("\u001b") || text.contains("\nVALID"), text);
    }
}
