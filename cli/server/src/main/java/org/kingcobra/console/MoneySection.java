package org.kingcobra.console;

import com.google.common.collect.Lists;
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
import org.kingcobra.mac.LedgerQueries.PaymentPage;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.Supply;

/** The supply of money, and the newest payments. */
record MoneySection(KeyNames names, Amounts amounts) {
    private static final int SHOWN = 6;
    private static final List<String> COLUMNS = List.of("Payment", "From", "To", "Amount");
    private static final List<String> ASSET_COLUMNS = List.of("Asset", "Issuer", "Supply", "Of that, in escrow");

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
                                ? Html.of("{}<br>", Html.table(ASSET_COLUMNS, Lists.transform(assets, this::cells)))
                                : figures(assets.getFirst().supply(), Asset.FIRST),
                        payments(
                                new PaymentPage(money.payments(), Optional.empty()),
                                Optional.empty(),
                                Map.of(),
                                "/",
                                0),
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

    private List<Object> cells(AssetState state) {
        Asset asset = state.asset();
        return List.of(
                names.link(AssetPages.path(asset.name()), asset.name()),
                names.of(asset.issuer()),
                Amounts.text(state.supply().minted() - state.supply().retired(), asset),
                Amounts.text(state.supply().escrowed(), asset));
    }

    /** In the list of one account, the amounts have a sign, and the balances after the payments are given by their numbers. */
    Html payments(PaymentPage page, Optional<ClientId> account, Map<Long, Long> balances, String path, long before) {
        Html table = page.payments().isEmpty()
                ? Html.none("There is no payment to show.")
                : Html.table("payments-more", COLUMNS, page.payments(), SHOWN, each -> cells(each, account, balances));
        return Html.of(
                "<div class='payments'>{}</div>{}",
                table,
                Html.pager(path, before, page.next().orElse(0L)));
    }

    static Optional<Html> reference(Optional<String> reference) {
        return reference.filter(text -> !text.isEmpty()).map(text -> Html.of("<small>{}</small>", Html.quoted(text)));
    }

    private List<Object> cells(Payment payment, Optional<ClientId> account, Map<Long, Long> balances) {
        Optional<String> balance =
                Optional.ofNullable(balances.get(payment.number())).map(after -> amounts.text(after, payment.asset()));
        String note = switch (payment.kind()) {
            case MINTED -> "new coins";
            case CHANGED -> "change";
            case RETIRED -> "retired";
            case SENT, PAID -> "";
        };
        long effect = account.map(payment::effectOn).orElse(0L);
        String amount = (effect > 0 ? "+" : effect < 0 ? "−" : "") + amounts.text(payment.amount(), payment.asset());
        return List.of(
                Html.of(
                        "{} <span class='dim'>{}</span>{}",
                        names.of(payment),
                        payment.time(),
                        reference(payment.reference())),
                Html.of("{}<small>{}</small>", names.of(payment.from()), note),
                payment.kind() == Payment.Kind.RETIRED ? "–" : names.of(payment.to()),
                Html.of("{}{}", amount, balance.map(after -> Html.of("<small>balance {}</small>", after))));
    }
}
