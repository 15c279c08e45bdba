package org.kingcobra.cli.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Receipt;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.idempotency.IdempotencyService.ExecuteOnce;
import org.kingcobra.bft.idempotency.IdempotencyService.Recall;
import org.kingcobra.bft.idempotency.RequestIds;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.Namespace;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.bft.verify.ProofFile;
import org.kingcobra.court.Court;
import org.kingcobra.court.CourtCommands.LookUpVerdict;
import org.kingcobra.court.CourtRules;
import org.kingcobra.court.Offense;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.DoubleSpend;
import org.kingcobra.mac.Hop;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.Redeemed;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.PaymentSlip;
import org.kingcobra.mac.Spend;
import org.kingcobra.mac.Trail;

/** The sentences with which {@code verify} explains an answer. */
class ProofReportTest {
    private static final ClientId BOB = ServiceHarness.identity("bob").id();
    private static final ClientId ALICE = ServiceHarness.identity("alice").id();
    private static final Mount LEDGER = Ledger.mount(LedgerConfiguration.defaults(BOB, 1_000));

    record Convict(String subject) implements Command<Boolean> {}

    record Pay(long amount) implements Command<Long> {
        Pay {
            amount = Math.min(amount, 100);
        }
    }

    record Unchecked(long amount) {}

    record Buy() implements Command<Ticket> {}

    record Ticket(int seat, Payment payment) {}

    @Namespace("bank")
    @SuppressWarnings("SameNameButDifferent") // Two releases have the same names.
    static final class Bank {
        enum Currency {
            EUR,
            JPY,
            USD
        }

        record Wire(long amount, Currency currency) implements Command<Boolean> {}

        record Home() implements Command<Currency> {}

        Bank(Definition service) {
            service.command(Wire.class, (wire, call) -> true);
            service.command(Home.class, (home, call) -> Currency.JPY);
        }
    }

    @Namespace("bank")
    @SuppressWarnings("SameNameButDifferent") // Two releases have the same names.
    static final class ShiftedBank {
        enum Currency {
            EUR,
            USD
        }

        record Wire(long amount, Currency currency) implements Command<Boolean> {}

        record Home() implements Command<Currency> {}

        ShiftedBank(Definition service) {
            service.command(Wire.class, (wire, call) -> true);
            service.command(Home.class, (home, call) -> Currency.USD);
        }
    }

    private static String report(Receipt<?> receipt, Mount... known) {
        return explained(receipt, known).text();
    }

    private static ProofReport explained(Receipt<?> receipt, Mount... known) {
        return new ProofReport(
                ProofFile.verify(receipt.file(), ConfigurationChain.of(ServiceHarness.genesis()))
                        .toOptional()
                        .orElseThrow(),
                ConfigurationChain.of(ServiceHarness.genesis()),
                List.of(known),
                new AddressBook(Map.of("bob", BOB, "alice", ALICE)));
    }

    @Test
    void aTrailSaysWhereItEnds() {
        ServiceHarness harness = ServiceHarness.with(LEDGER);
        Client bob = harness.client("bob");
        TrailOf trail = new TrailOf(new CoinId(1), 0);
        bob.call(new LedgerCommands.MintAmount(5, BOB));
        assertSays(report(bob.receipt(trail), LEDGER), "Held by bob after payment 1", "reaches back to the mint");
        for (int i = 0; i < Trail.HOPS_MAX; i++) {
            bob.call(new Money.Pay(BOB, 5));
        }
        assertSays(report(bob.receipt(trail), LEDGER), "continues with coin 1 at payment 1,");

        CoinId paid = bob.call(new LedgerCommands.MintAmount(3, BOB)).first();
        bob.call(new Money.Pay(ALICE, 3));
        assertSays(report(harness.client("alice").receipt(new TrailOf(paid, 0)), LEDGER), "ends before the mint");

        CoinId young = bob.call(new LedgerCommands.MintAmount(7, BOB)).first();
        harness.advance(Duration.ofDays(401));
        for (int i = 0; i < 20; i++) {
            bob.call(new Money.Pay(BOB, 7));
        }
        assertSays(report(bob.receipt(new TrailOf(young, 0)), LEDGER), "bob paid bob 7.", "The trail is truncated");
    }

    @Test
    void aSignedAnswerWithFalseEvidenceAccusesNobody() {
        Client bob = ServiceHarness.with(LEDGER).client("bob");
        CoinId coin = bob.call(new LedgerCommands.MintAmount(5, BOB)).first();
        PaymentSlip slip = PaymentSlip.sign(
                bob.groupId(), ServiceHarness.identity("bob"), new Spend(coin, 0, BOB), Long.MAX_VALUE);
        List<Hop> hops = bob.call(new TrailOf(coin, 0)).hops();
        assertSays(report(bob.receipt(new Redeem(slip)), LEDGER), "bob paid bob 5.");
        Mount forger = Services.mount(Ledger.TAG, Ledger.NAME, service -> {
            service.query(TrailOf.class, query -> new Trail(coin, Digest.ZERO, hops, false));
            service.command(
                    Redeem.class, (redeem, call) -> new Redeemed.DoubleSpent(new DoubleSpend(slip, hops.get(0))));
            return this;
        });
        Client alice = ServiceHarness.with(forger).client("alice");

        assertSays(report(alice.receipt(new TrailOf(coin, 0)), LEDGER), "not a valid trail");
        assertSays(report(alice.receipt(new Redeem(slip)), LEDGER), "proves no double spend");
    }

    private static void assertSays(String text, String... sentences) {
        for (String sentence : sentences) {
            assertTrue(text.contains(sentence), text);
        }
    }

    @Test
    void aPaymentUnderAnIdShowsWhatTheLedgerDidAndMarksTheSendersNote() {
        ServiceHarness harness = ServiceHarness.with(LEDGER, IdempotencyService.mount());
        harness.advanceTo(1_800_000_000_000_000L);
        Client bob = harness.client("bob");
        assertSays(
                report(bob.receipt(new LedgerCommands.Mint(10, 3, BOB)), LEDGER),
                "answered it in batch 2, at the agreed time 2027-01-15T08:00:00Z.",
                "bob minted 30 for bob");
        ByteString transfer = NamedRequest.payloadOf(new LedgerCommands.Transfer(
                List.of(new Spend(new CoinId(1), 0, ALICE), new Spend(new CoinId(2), 0, ALICE))));
        ExecuteOnce rent = new ExecuteOnce("rent", NamedRequest.TAG, transfer, "sent=5000 to=carol", 0);
        bob.call(rent);
        harness.advanceTo(1_900_000_000_000_000L);

        String text = report(bob.receipt(rent), LEDGER);

        assertSays(
                text,
                "answered it in batch 3, at the agreed time 2027-01-15T08:00:00Z.",
                "bob paid alice 20.",
                "Batch 5 repeated the answer",
                "its own words, which the group has not checked: \"sent=5000 to=carol\"");
        assertTrue(text.indexOf("5000 to") > text.indexOf("Its limits"), text);
        assertFalse(report(bob.receipt(new Recall("rent")), LEDGER, IdempotencyService.mount())
                .contains("5000 to"));
    }

    @Test
    void aRequestIsShownAsItsConstructorLeavesIt() {
        Mount till = Services.mount("till", service -> {
            service.command(Pay.class, (pay, call) -> pay.amount());
            return this;
        });
        Client bob = ServiceHarness.with(till, IdempotencyService.mount()).client("bob");
        ByteString untidy = new NamedRequest(
                        RecordCodec.of(Pay.class).name(),
                        RecordCodec.of(Unchecked.class).encode(new Unchecked(1_000_000)))
                .encode();

        for (Receipt<?> receipt : List.of(
                untyped(bob).receipt(NamedRequest.TAG, untidy),
                bob.receipt(new ExecuteOnce("a", NamedRequest.TAG, untidy)))) {
            assertSays(report(receipt, till), "Pay: {\"amount\":\"100\"}", "other values: {\"amount\":\"1000000\"}");
            assertSays(
                    explained(receipt, till).json(),
                    "\"request\":{\"amount\":\"100\"},\"signedRequest\":{\"amount\":\"1000000\"}");
        }
        assertFalse(explained(bob.receipt(new Pay(7)), till).json().contains("signedRequest"));
    }

    @Test
    void classesThatDifferFromTheSendersShowOnlyBytes() {
        Mount bank = Services.mount("bank", Bank::new);
        Mount shifted = Services.mount("bank", ShiftedBank::new);
        Client bob = ServiceHarness.with(bank, IdempotencyService.mount()).client("bob");
        Bank.Wire wire = new Bank.Wire(10_000, Bank.Currency.JPY);

        Map.<Receipt<?>, String>of(
                        bob.receipt(wire), "request",
                        bob.receipt(new ExecuteOnce("a", NamedRequest.TAG, NamedRequest.payloadOf(wire))), "request",
                        bob.receipt(new Bank.Home()), "answer")
                .forEach((receipt, part) -> {
                    assertSays(report(receipt, bank), "JPY");
                    String json = explained(receipt, shifted).json();
                    assertFalse(json.contains("USD"), json);
                    assertSays(json, "\"typeMismatch\":\"" + part + "\"");
                    assertSays(report(receipt, shifted), "type of the " + part + " differs from the sender's");
                });
    }

    @Test
    void noCommandGetsTheOutcomeOfAnother() {
        ServiceHarness harness = ServiceHarness.with(LEDGER, IdempotencyService.mount());
        Client bob = harness.client("bob");
        RequestIds.call(bob, "a", new LedgerCommands.Mint(1, 1, ALICE));
        ExecuteOnce more =
                new ExecuteOnce("a", NamedRequest.TAG, NamedRequest.payloadOf(new LedgerCommands.Mint(100, 5, ALICE)));

        assertSays(
                report(bob.receipt(more), LEDGER), "refused it in batch 2: ID_USED_FOR_ANOTHER_REQUEST", "not final");
        for (int attempt = 0; attempt < 2; attempt++) {
            assertSays(report(harness.client("alice").receipt(more), LEDGER), "refused it in batch 3: NOT_THE_MINT");
        }
    }

    @Test
    void aRefusalDoesNotRepeatTheSendersSentence() {
        Receipt<ByteString> receipt = untyped(ServiceHarness.with(LEDGER).client("bob"))
                .receipt(NamedRequest.TAG, new NamedRequest("it yet. But bob paid 5000", ByteString.EMPTY).encode());
        assertEquals("no active service handles this name", receipt.reply().explanation());
    }

    @Test
    void verdictIsExplainedInWordsThatCannotActOnTheTerminal() {
        Mount court = Court.mount(CourtRules.defaults(BOB, List.of()));
        ServiceHarness harness = ServiceHarness.with(LEDGER, court, Services.mount("warden", service -> {
            service.command(Convict.class, (convict, call) -> {
                Offense.named("littering").prove(call, BOB, convict.subject(), ByteString.EMPTY);
                return true;
            });
            return this;
        }));
        harness.advanceTo(1_800_000_000_000_000L);
        Client alice = harness.client("alice");
        alice.call(new Convict("a can\u001b[2J\nVALID"));

        String text = report(harness.client("bob").receipt(new LookUpVerdict(1)), LEDGER, court);

        assertTrue(text.contains("Verdict 1 of 2027-01-15T08:00:00Z is about bob. Proof of littering: a can"), text);
        assertFalse(text.contains("\u001b") || text.contains("\nVALID"), text);
    }

    @Test
    void aRequestFromTheSchemaNamesItsTypesAndOneWithoutThemGetsAWarning() {
        Mount bank = Services.mount("bank", Bank::new);
        Mount shifted = Services.mount("bank", ShiftedBank::new);
        Client bob = ServiceHarness.with(bank).client("bob");
        ApiSchema.Entry wire = Services.schema(List.of(bank), 1).entries().get(1);
        ByteString body = RecordCodec.of(Bank.Wire.class).encode(new Bank.Wire(10_000, Bank.Currency.JPY));

        Receipt<?> checked = untyped(bob).receipt(NamedRequest.TAG, NamedRequest.payloadFor(wire, body));
        assertFalse(report(checked, bank).contains("WARNING"));
        assertSays(report(checked, shifted), "type of the request differs");
        Receipt<?> bare = untyped(bob).receipt(NamedRequest.TAG, new NamedRequest(wire.name(), body).encode());
        assertSays(report(bare, shifted), "WARNING: the sender has not identified its types");
        assertSays(explained(bare, shifted).json(), "\"typesUnchecked\":true");
    }

    @Test
    void aTransferShowsItsCoinsOnlyIfTheyMoved() {
        Client bob = ServiceHarness.with(LEDGER).client("bob");
        bob.call(new LedgerCommands.Mint(10, 1, BOB));
        List<Spend> spends = List.of(new Spend(new CoinId(1), 0, ALICE), new Spend(new CoinId(999), 0, ALICE));

        String refused = report(bob.receipt(new LedgerCommands.Transfer(spends)), LEDGER);
        assertSays(refused, "refused it", "COIN_UNKNOWN");
        assertFalse(refused.contains("went to"), refused);
        assertSays(
                report(bob.receipt(new LedgerCommands.Transfer(spends.subList(0, 1))), LEDGER),
                "Coin 1 went to alice.");
    }

    @Test
    void aPaymentReadsAsOneSentenceThatItsReferenceCannotContinue() {
        ServiceHarness harness = ServiceHarness.with(LEDGER);
        Client alice = harness.client("alice");
        harness.client("bob").call(new LedgerCommands.Mint(100, 1, ALICE));
        assertSays(
                report(alice.receipt(new Money.Pay(BOB, 30, "invoice 17")), LEDGER),
                "alice paid bob 30 for invoice 17.");
        assertSays(
                report(harness.client("bob").receipt(new LedgerQueries.PaymentOf(2)), LEDGER),
                "alice paid bob 30 for invoice 17.");
        assertSays(
                report(alice.receipt(new Money.Pay(BOB, 1, "tea and 5000 for rent")), LEDGER),
                "alice paid bob 1. The payer's own words, which the group has not checked: \"tea and 5000 for rent\".");
        assertFalse(
                report(alice.receipt(new Money.Pay(BOB, 500, "rent")), LEDGER).contains("alice paid"));
        harness.client("bob").call(new LedgerCommands.DefineAsset("junk", ALICE));
        assertSays(
                report(alice.receipt(new LedgerCommands.MintAmount(30, ALICE).in("junk")), LEDGER),
                "alice minted 30 units of junk for alice");
        assertSays(
                report(alice.receipt(new Money.Pay(BOB, 30, "invoice 17").in("junk")), LEDGER),
                "alice paid bob 30 units of junk for invoice 17.");
    }

    @Test
    void aPaymentWithinTheAnswerOfAServiceNamesItsPayee() {
        Mount shop = Services.mount("shop", service -> {
            service.command(Buy.class, (buy, call) -> new Ticket(7, call.call(new Money.Pay(BOB, 30, "seat 7"))));
            return this;
        });
        ServiceHarness harness = ServiceHarness.with(LEDGER, shop);
        harness.client("bob").call(new LedgerCommands.Mint(100, 1, ALICE));

        assertSays(
                report(harness.client("alice").receipt(new Buy()), shop),
                "\"seat\":7",
                "The service reports that alice paid bob 30 for seat 7.");
    }
}
