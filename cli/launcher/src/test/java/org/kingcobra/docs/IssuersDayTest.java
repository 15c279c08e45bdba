package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.idempotency.RequestIds;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.DefineAsset;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.LedgerQueries.Balance;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.LedgerQueries.TotalSupply;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Money.Burn;
import org.kingcobra.mac.Money.Freeze;
import org.kingcobra.mac.Money.Grant;
import org.kingcobra.mac.Money.Pay;
import org.kingcobra.mac.Money.PayFor;
import org.kingcobra.mac.Money.Payout;
import org.kingcobra.mac.Payment;

/** The code of docs/how-to/use-the-ledger.md. */
class IssuersDayTest {
    private static final String EUR = "EUR";
    private static final int BILLING_TAG = 20;
    private static final Duration RETRY = Duration.ofHours(2);

    private final ServiceHarness harness = ServiceHarness.ofParties(
            List.of("bank", "utility"),
            2,
            Ledger.mount(LedgerConfiguration.defaults(ClientId.AUTHORITY, 1)),
            Services.mount(
                    BILLING_TAG,
                    "billing",
                    service -> new Billing(
                            service, ServiceHarness.identity("utility").id())));
    private final Client bank = harness.client("bank");
    private final Client utility = harness.client("utility");
    private final Client alice = customer("alice");
    private final Client bob = customer("bob");

    private Client customer(String name) {
        new GroupAuthority(bank).permit(ServiceHarness.identity(name));
        return harness.client(name);
    }

    private void assertBalances(long ofAlice, long ofBob, long ofUtility) {
        harness.advance(RETRY);
        assertEquals(
                List.of(ofAlice, ofBob, ofUtility),
                bank.call(new BalancesOf(List.of(alice.id(), bob.id(), utility.id())).in(EUR)).stream()
                        .map(Balance::value)
                        .toList());
    }

    private void bill(Client customer, long number, long cents) {
        utility.call(new Bill(new BillId(customer.id(), number), cents));
    }

    @Test
    void depositAndWithdrawal() {
        // guide
        RequestIds.call(bank, "deposit-17", new MintAmount(5_000, alice.id()).in(EUR));

        Payment order = RequestIds.call(alice, "withdrawal-4", new Pay(bank.id(), 2_000, "to my savings").in(EUR));
        RequestIds.call(bank, "burn-" + order.number(), new Burn(order.amount()).in(EUR));
        // end
        assertBalances(3_000, 0, 0);
        assertEquals(2_000, bob.call(new TotalSupply().in(EUR)).retired());
    }

    @Test
    void aBillingRunGoesOnPastAFrozenCustomer() {
        List.of(alice, bob).forEach(each -> bank.call(new MintAmount(500, each.id()).in(EUR)));
        // guide
        bank.call(new Freeze(alice.id(), true).in(EUR));
        // end
        List.of(alice, bob).forEach(each -> bill(each, 1, 300));
        assertBalances(500, 200, 300);

        bank.call(new Freeze(alice.id(), false).in(EUR));
        assertBalances(200, 200, 600);
    }

    @BeforeEach
    void open() {
        harness.govern(new DefineAsset(EUR, bank.id(), Optional.of(2), Optional.empty()))
                .orThrow();
        // guide
        bank.call(new Grant(BILLING_TAG, true).in(EUR));
        bank.call(new MintAmount(1_000_000, Money.account(BILLING_TAG)).in(EUR));
        // end
        alice.call(new Agree());
        bob.call(new Agree());
    }

    public record Agree() implements Command<Done> {}

    public record Repay(long cents) implements Command<Done> {}

    public record BillId(ClientId customer, long number) {}

    public record Bill(BillId id, long cents) implements Command<Done> {}

    enum Refusal {
        NOT_ALLOWED,
        OVER_THE_LIMIT
    }

    static final class Billing {
        private static final long CREDIT_LIMIT = 10_000;

        private final ClientId seller;
        private final ServiceMap<ClientId, Long> debts;
        private final ServiceMap<BillId, Long> unsettled;

        Billing(Definition service, ClientId seller) {
            this.seller = service.setting("seller", seller);
            debts = service.map("debts", ClientId.class, Long.class);
            unsettled = service.map("unsettled", BillId.class, Long.class);
            ServiceMap<BillId, Long> bills = service.map("bills", BillId.class, Long.class);
            ClientId pool = Money.account(service);
            service.temporaryRefusals(Refusal.OVER_THE_LIMIT);
            service.action(Agree.class, (agree, call) -> debts.update(call.client(), 0L, debt -> debt));
            service.action(Repay.class, (repay, call) -> {
                call.require(
                        repay.cents() > 0 && repay.cents() <= debts.getOrDefault(call.client(), 0L),
                        Refusal.NOT_ALLOWED);
                call.call(new Pay(pool, repay.cents(), "repayment").in(EUR));
                debts.update(call.client(), 0L, debt -> debt - repay.cents());
            });
            service.action(Bill.class, (bill, call) -> {
                call.require(
                        call.client().equals(seller) && debts.contains(bill.id().customer()) && bill.cents() >= 0,
                        Refusal.NOT_ALLOWED);
                long difference = bill.cents() - bills.getOrDefault(bill.id(), 0L);
                bills.put(bill.id(), bill.cents());
                unsettled.update(bill.id(), 0L, cents -> cents + difference);
                call.afterRunningTime(Duration.ZERO, bill.id());
            });
            service.timer(BillId.class, this::settle);
        }

        private void settle(BillId bill, Invocation call) {
            ClientId customer = bill.customer();
            long cents = unsettled.getOrDefault(bill, 0L);
            unsettled.remove(bill);
            if (cents < 0) {
                call.call(new PayFor(seller, new Pay(customer, -cents, "correction of bill " + bill.number()).in(EUR)));
            } else if (cents > 0) {
                long free = call.call(new BalancesOf(List.of(customer)).in(EUR))
                        .get(0)
                        .value();
                long credit = Math.max(0, cents - free);
                call.require(credit <= CREDIT_LIMIT - debts.getOrDefault(customer, 0L), Refusal.OVER_THE_LIMIT);
                debts.update(customer, 0L, debt -> debt + credit);
                call.call(new Payout(customer, credit, "credit").in(EUR));
                call.call(new PayFor(customer, new Pay(seller, cents, "bill " + bill.number()).in(EUR)));
            }
        }
    }

    @Test
    void aFreezeHoldsAWaitingDebitAfterTheReinstatement() {
        GroupAuthority desk = new GroupAuthority(bank);
        List.of(alice, bob).forEach(each -> {
            bank.call(new MintAmount(500, each.id()).in(EUR));
            desk.revoke(each.id());
            bill(each, 1, 300);
        });
        assertBalances(500, 500, 0);

        bank.call(new Freeze(alice.id(), true).in(EUR));
        List.of("alice", "bob")
                .forEach(name -> desk.reinstate(ServiceHarness.identity(name).id()));
        assertBalances(500, 200, 300);
    }

    @Test
    void creditEndsAtTheLimitAndACorrectionMovesTheDifference() {
        bill(alice, 1, 9_000);
        assertBalances(0, 0, 9_000);
        bill(alice, 2, 2_000);
        assertBalances(0, 0, 9_000);

        bill(alice, 1, 6_000);
        bill(alice, 1, 6_000);
        assertBalances(1_000, 0, 8_000);
        alice.call(new Repay(1_000));
        bill(alice, 3, 2_000);
        assertBalances(0, 0, 10_000);
        assertTrue(bob.submit(new Bill(new BillId(alice.id(), 1), 0)).join().is(Refusal.NOT_ALLOWED));
    }

    @Test
    void thePageShowsThisCode() throws IOException {
        ClientCodeTest.assertShowsCode(
                TutorialPage.section(Path.of("../../docs/how-to/use-the-ledger.md"), "Issue an asset"),
                IssuersDayTest.class);
    }
}
