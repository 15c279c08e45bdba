package org.kingcobra.console;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.console.ConsolePage.Section;
import org.kingcobra.console.ConsoleSnapshot.AssetState;
import org.kingcobra.console.ConsoleSnapshot.MoneyState;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.Supply;

/** The supply of money, and the newest payments. */
record MoneySection(KeyNames names, Amounts amounts) {
    private static final int SHOWN = 6;
    private static final List<String> COLUMNS = List.of("Payment", "From", "To", "Amount");

    Section section(MoneyState money, List<AssetState> assets) {
        return new Section(
                "money",
                "Money",
                (amounts.hasSeveral()
                                ? "Some assets, and their newest payments."
                                : "The supply, and the newest payments. Making change mints nothing.")
                        + (money.isPartial()
                                ? " Only the group's last " + LedgerQueries.PAGE_PAYMENTS + " were searched."
                                : ""),
                Html.of(
                        "{}{}{}",
                        amounts.hasSeveral()
                                ? Html.of("{}<br>", assets(assets))
                                : figures(assets.getFirst().supply(), Asset.FIRST),
                        payments(money.payments(), Optional.empty(), Map.of()),
                        Html.when(
                                amounts.hasSeveral() && names.isLive(),
                                "<p class='pager'><a href='/assets'>All assets</a></p>")));
    }

    Html figures(Supply supply, String asset) {
        return Html.of(
                "<div class='figures'>{}</div>",
                Stream.of(
                        Html.figure("minted", amounts.text(supply.minted(), asset)),
                        Html.figure("held", amounts.text(supply.held(), asset)),
                        Html.figure("in escrow", amounts.text(supply.escrowed(), asset)),
                        Html.figure("retired", amounts.text(supply.retired(), asset))));
    }

    private Html assets(List<AssetState> assets) {
        return Html.table(
                List.of("Asset", "Issuer", "Supply", "Of that, in escrow"),
                assets.stream()
                        .map(each -> List.<Object>of(
                                names.link(
                                        AssetPages.path(each.asset().name()),
                                        each.asset().name()),
                                names.of(each.asset().issuer()),
                                Amounts.text(
                                        each.supply().minted() - each.supply().retired(), each.asset()),
                                Amounts.text(each.supply().escrowed(), each.asset())))
                        .toList());
    }

    /** In the list of one account, the amounts have a sign, and the balances after the payments are given by their numbers. */
    Html payments(List<Payment> payments, Optional<ClientId> account, Map<Long, Long> balances) {
        return payments.isEmpty()
                ? Html.none("There is no payment to show.")
                : Html.folded(
                        "payments-more",
                        payments,
                        SHOWN,
                        some -> Html.table(
                                "payments",
                                COLUMNS,
                                some.stream()
                                        .map(each ->
                                                row(each, account, Optional.ofNullable(balances.get(each.number()))))));
    }

    static Optional<Html> reference(Optional<String> reference) {
        return reference.filter(text -> !text.isEmpty()).map(text -> Html.of("<small>{}</small>", Html.quoted(text)));
    }

    private Html row(Payment payment, Optional<ClientId> account, Optional<Long> balance) {
        return Html.row(
                "payment-" + payment.number(),
                COLUMNS,
                Html.of(
                        "{} <span class='dim'>{}</span>{}",
                        names.link("/payment/" + payment.number(), "#" + payment.number()),
                        payment.time(),
                        reference(payment.reference())),
                Html.of(
                        switch (payment.kind()) {
                            case MINTED -> "{} <small>new coins</small>";
                            case CHANGED -> "{} <small>change</small>";
                            case RETIRED -> "{} <small>retired</small>";
                            case SENT, PAID -> "{}";
                        },
                        names.of(payment.from())),
                names.of(payment.to()),
                Html.of(
                        "{}{}{}",
                        account.map(payment::effectOn)
                                .filter(effect -> effect != 0)
                                .map(effect -> effect > 0 ? "+" : "−"),
                        amounts.text(payment.amount(), payment.asset()),
                        balance.map(
                                after -> Html.of("<small>balance {}</small>", amounts.text(after, payment.asset())))));
    }
}
