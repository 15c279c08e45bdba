package org.kingcobra.console;

import com.google.common.collect.Streams;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.bft.Client;
import org.kingcobra.console.ConsolePage.Detail;
import org.kingcobra.console.ConsolePage.Section;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.LedgerQueries.CoinState;
import org.kingcobra.mac.LedgerQueries.HoldersOf;
import org.kingcobra.mac.LedgerQueries.HopsAfter;
import org.kingcobra.mac.LedgerQueries.PaymentOf;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.Trail;
import org.kingcobra.mac.ledger.HopKind;

/** The pages of a payment and of a coin. */
final class MoneyPages {
    static final int COINS_SHOWN = 24;
    private static final int HOPS_SHOWN = 12;

    private final Client client;
    private final KeyNames names;

    MoneyPages(Client client, KeyNames names) {
        this.client = client;
        this.names = names;
    }

    Optional<Detail> payment(long number, Instant now) {
        return Lookups.find(client, new PaymentOf(number))
                .map(payment -> new Detail(
                        "Payment " + number,
                        Html.of(
                                "{}<dl class='card'>{}</dl>",
                                Html.heading(
                                        "Payment " + number,
                                        Html.of(
                                                payment.minted() ? "{} minted {} for {}" : "{} paid {} to {}",
                                                names.of(payment.from()),
                                                Html.number(payment.amount()),
                                                names.of(payment.to())),
                                        payment.time(),
                                        Html.age(payment.time(), now)),
                                Stream.of(
                                        Html.fact(
                                                "From",
                                                Html.of(
                                                        "<code>{}</code>",
                                                        payment.from().toHex())),
                                        Html.fact(
                                                "To",
                                                Html.of(
                                                        "<code>{}</code>",
                                                        payment.to().toHex())),
                                        Html.fact("Reference", reference(payment)),
                                        VerdictSection.download(
                                                ConsolePage.PAYMENT_PATH + number, "payment-" + number))),
                        List.of(coinsOf(payment))));
    }

    private static Html reference(Payment payment) {
        return payment.reference()
                .map(text -> text.isEmpty()
                        ? Html.of("<span class='dim'>none</span>")
                        : Html.of(
                                "{}<small>These are the payer's words. Nobody has checked them.</small>",
                                Html.quoted(text)))
                .orElse(
                        Html.of(
                                "<span class='dim'>Only payer and payee can read it. Start the console with <code>--as</code> and one of their keys.</span>"));
    }

    private Section coinsOf(Payment payment) {
        List<CoinId> ids =
                client
                        .call(new HopsAfter(payment.firstHop() - 1, Math.min(payment.coins(), COINS_SHOWN)))
                        .hops()
                        .stream()
                        .map(hop -> new CoinId(hop.serial()))
                        .toList();
        return new Section(
                "coins",
                "Coins",
                "The payment moved " + Html.count(payment.coins(), "coin") + "."
                        + (payment.coins() > COINS_SHOWN ? " These are the first " + COINS_SHOWN + "." : ""),
                Html.of(
                        "<div class='chips'>{}</div>",
                        Streams.zip(
                                ids.stream(),
                                client.call(new HoldersOf(ids)).stream(),
                                (id, state) -> chip(id, state.denomination()))));
    }

    static Html chip(CoinId coin, long value) {
        return Html.of("<a href='/coin/{}'><b>{}</b><small>{}</small></a>", coin.serial(), Html.number(value), coin);
    }

    /** The trail begins at a hop, or with 0 at the newest. */
    Optional<Detail> coin(CoinId coin, long fromHop) {
        return Lookups.find(client, new HoldersOf(List.of(coin)))
                .flatMap(states -> Lookups.find(client, new TrailOf(coin, fromHop))
                        .map(trail -> new Detail(
                                "Coin " + coin.serial(),
                                head(coin, states.get(0)),
                                List.of(trail(coin, trail, fromHop)))));
    }

    private Html head(CoinId coin, CoinState state) {
        return Html.heading(
                "Coin " + coin.serial(),
                Html.of(
                        "Worth {}, {}",
                        Html.number(state.denomination()),
                        state.holder()
                                .map(holder -> Html.of("held by {}", names.of(holder)))
                                .orElse(Html.of("without a holder"))),
                Html.of("<span class='badge'>{}</span>", Html.words(state.condition())),
                Html.count(state.hop(), "hop") + " since its issue");
    }

    private Section trail(CoinId coin, Trail trail, long fromHop) {
        List<List<Object>> rows = trail.steps().stream()
                .map(step -> List.<Object>of(
                        Html.number(step.facts().position()),
                        describe(step.facts().kind()),
                        names.of(step.holder()),
                        Html.number(step.facts().sequence())))
                .toList();
        return new Section(
                "trail",
                "Trail",
                "Each holder of the coin, newest first.",
                Html.of(
                        "{}{}",
                        Html.folded(
                                "trail-more",
                                rows,
                                HOPS_SHOWN,
                                some -> Html.table(List.of("Hop", "Event", "Holder", "Batch"), some)),
                        Html.pager("/coin/" + coin.serial(), fromHop, trail.nextHop())));
    }

    private static String describe(HopKind kind) {
        return switch (kind) {
            case MINTED, TRANSFERRED -> Html.words(kind);
            case SENT -> "paid";
            case PAID -> "paid through a service";
            case RELEASED -> "released from escrow";
            case EXCHANGED -> "handed in for change";
            case CHANGED -> "issued as change";
        };
    }
}
