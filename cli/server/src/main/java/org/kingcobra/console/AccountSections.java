package org.kingcobra.console;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.console.ConsolePage.Section;
import org.kingcobra.mac.Coin;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.LedgerQueries.Balance;
import org.kingcobra.mac.LedgerQueries.EscrowState;
import org.kingcobra.mac.LedgerQueries.EscrowsOfAccount;
import org.kingcobra.mac.LedgerQueries.HoldingsOf;
import org.kingcobra.mac.LedgerQueries.PaymentPage;
import org.kingcobra.mac.LedgerQueries.RecentPayments;
import org.kingcobra.mac.LedgerQueries.Side;
import org.kingcobra.mac.LedgerQueries.StatementLine;
import org.kingcobra.mac.LedgerQueries.StatementOf;

/** The holds, the statement and the coins of one account. */
record AccountSections(Client client, KeyNames names, Amounts amounts, ClientId key, String asset) {
    private static final List<String> HOLD_COLUMNS = List.of("Hold", "From", "For", "Amount");

    /** A section that would be empty is left out. The payments are those before a number, or with 0 the newest. */
    Stream<Optional<Section>> read(Balance balance, long before) {
        List<Coin> coins = client.call(new HoldingsOf(key).in(asset));
        String lead = balance.isFrozen() ? "They are frozen." : "Those that are not in escrow.";
        Html chips = new MoneyPages(client, names, amounts).chips(coins, asset, 0);
        return Stream.of(holds(), payments(before), Section.of(coins, "coins", "Coins", lead, chips));
    }

    Html figures(Balance balance) {
        Html free =
                Html.figure(balance.isFrozen() ? "balance, frozen" : "balance", amounts.text(balance.value(), asset));
        return balance.escrowed() == 0
                ? free
                : Html.of("{}{}", free, Html.figure("in escrow", amounts.text(balance.escrowed(), asset)));
    }

    private Optional<Section> holds() {
        List<List<Object>> rows = Stream.of(Side.values())
                .flatMap(side -> client.call(new EscrowsOfAccount(key, side, Optional.empty()).in(asset)).stream())
                .distinct()
                .map(this::cells)
                .toList();
        String lead = "Money in escrow, from it and for it."
                + (rows.size() < LedgerQueries.PAGE_PAYMENTS
                        ? ""
                        : " Each side lists its first " + LedgerQueries.PAGE_PAYMENTS + ".");
        return Section.of(rows, "holds", "Holds", lead, Html.table(HOLD_COLUMNS, rows));
    }

    private List<Object> cells(EscrowState hold) {
        Html end = hold.deadline()
                .map(at -> Html.of("open; a refund is due at {}", at))
                .orElse(Html.of("held by a service"));
        return List.of(
                Html.of("{}{}", end, MoneySection.reference(hold.reference())),
                names.of(hold.payer()),
                names.of(hold.payee()),
                amounts.text(hold.value(), asset));
    }

    private Optional<Section> payments(long before) {
        PaymentPage page = client.call(new RecentPayments(Optional.of(key), before).in(asset));
        if (page.payments().isEmpty()) {
            return Optional.empty();
        }
        long after = page.payments().getLast().number() - 1;
        Map<Long, Long> balances = client.call(new StatementOf(key, after).in(asset)).lines().stream()
                .collect(Collectors.toMap(line -> line.payment().number(), StatementLine::balance));
        Html table = new MoneySection(names, amounts)
                .payments(page, Optional.of(key), balances, AssetPages.path(key, asset), before);
        String lead = "Newest first. A balance includes money in escrow. The ledger keeps payments for a limited time.";
        return Optional.of(
                new Section("payments", amounts.hasSeveral() ? "Payments in " + asset : "Payments", lead, table));
    }
}
