package org.kingcobra.console;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.console.ConsolePage.Section;
import org.kingcobra.console.ConsoleSnapshot.MoneyState;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.Supply;

/** The supply of money, and the newest payments. */
record MoneySection(KeyNames names) {
    private static final int SHOWN = 6;
    private static final List<String> COLUMNS = List.of("Payment", "From", "To", "Amount");

    Section section(MoneyState money) {
        Supply supply = money.supply();
        return new Section(
                "money",
                "Money",
                "The supply, and the newest payments. Making change mints nothing."
                        + (money.isPartial()
                                ? " Only the group's last " + LedgerQueries.PAGE_PAYMENTS + " were searched."
                                : ""),
                Html.of(
                        "<div class='figures'>{}</div>{}{}",
                        Stream.of(
                                Html.figure("minted", Html.number(supply.minted())),
                                Html.figure("held", Html.number(supply.held())),
                                Html.figure("in escrow", Html.number(supply.escrowed())),
                                Html.figure("retired", Html.number(supply.retired()))),
                        Html.when(
                                !supply.isConserved(),
                                "<p class='todo'>These sums do not add up. Stop the clients, and keep the replicas' folders.</p>"),
                        payments(money.payments(), Optional.empty())));
    }

    /** In the list of one account, the amounts have a sign. */
    Html payments(List<Payment> payments, Optional<ClientId> account) {
        return payments.isEmpty()
                ? Html.none("There is no payment to show.")
                : Html.folded(
                        "payments-more",
                        payments,
                        SHOWN,
                        some -> Html.table("payments", COLUMNS, some.stream().map(each -> row(each, account))));
    }

    private Html row(Payment payment, Optional<ClientId> account) {
        return Html.row(
                "payment-" + payment.number(),
                COLUMNS,
                Html.of(
                        "{} <span class='dim'>{}</span>{}",
                        names.link("/payment/" + payment.number(), "#" + payment.number()),
                        payment.time(),
                        payment.reference()
                                .filter(text -> !text.isEmpty())
                                .map(text -> Html.of("<small>{}</small>", Html.quoted(text)))),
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
                        "{}{}",
                        account.map(payment::effectOn)
                                .filter(effect -> effect != 0)
                                .map(effect -> effect > 0 ? "+" : "−"),
                        Html.number(payment.amount())));
    }
}
