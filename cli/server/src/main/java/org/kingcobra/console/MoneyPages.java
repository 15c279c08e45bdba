package org.kingcobra.console;

import com.google.common.collect.Streams;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.admin.ClientRequests.PermitOf;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.console.ConsolePage.Detail;
import org.kingcobra.console.ConsolePage.Section;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.Coin;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.Hop;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.LedgerQueries.CoinCondition;
import org.kingcobra.mac.LedgerQueries.CoinState;
import org.kingcobra.mac.LedgerQueries.HoldersOf;
import org.kingcobra.mac.LedgerQueries.HopPage;
import org.kingcobra.mac.LedgerQueries.HopsAfter;
import org.kingcobra.mac.LedgerQueries.PaymentOf;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.Trail;

/** The pages of a payment and of a coin. */
record MoneyPages(Client client, KeyNames names, Amounts amounts) {
    private static final int HOPS_SHOWN = 12;
    private static final int PAGES_SEARCHED = 4;

    Optional<Detail> payment(long number, Instant now) {
        return Lookups.find(client, new PaymentOf(number).in(Asset.ANY))
                .map(payment -> including(payment.asset()).detail(payment, now));
    }

    MoneyPages including(String asset) {
        return new MoneyPages(client, names, amounts.including(client, asset));
    }

    private Detail detail(Payment payment, Instant now) {
        long number = payment.number();
        Html asset = Html.fact("Asset", names.link(AssetPages.path(payment.asset()), payment.asset()));
        Stream<Html> facts = Stream.of(
                Html.fact("From", Html.code(payment.from())),
                payment.kind() == Payment.Kind.RETIRED ? Html.EMPTY : Html.fact("To", Html.code(payment.to())),
                amounts.hasSeveral() ? asset : Html.EMPTY,
                Html.fact("Reference", reference(payment)),
                VerdictSection.download(ConsolePage.PAYMENT_PATH + number, "payment-" + number));
        Html heading =
                Html.heading("Payment " + number, describe(payment), payment.time(), Html.age(payment.time(), now));
        return new Detail(
                "Payment " + number, Html.of("{}<dl class='card'>{}</dl>", heading, facts), List.of(coinsOf(payment)));
    }

    private static Html reference(Payment payment) {
        String hidden =
                "<span class='dim'>Only payer and payee can read it. Start the console with <code>--as</code> and one of their keys.</span>";
        String quoted = "{}<small>These are the payer's words. Nobody has checked them.</small>";
        return payment.reference()
                .map(text ->
                        text.isEmpty() ? Html.of("<span class='dim'>none</span>") : Html.of(quoted, Html.quoted(text)))
                .orElse(Html.of(hidden));
    }

    private Html describe(Payment payment) {
        return describe(payment, names::of);
    }

    Html describe(Payment payment, Function<ClientId, Html> name) {
        Html payer = name.apply(payment.from());
        String amount = amounts.text(payment.amount(), payment.asset());
        return switch (payment.kind()) {
            case MINTED -> Html.of("{} minted {} for {}", payer, amount, name.apply(payment.to()));
            case SENT, PAID -> Html.of("{} paid {} to {}", payer, amount, name.apply(payment.to()));
            case CHANGED -> Html.of("{} got a coin of {} for its own coins", payer, amount);
            case RETIRED -> Html.of("{} retired {}", payer, amount);
        };
    }

    private Section coinsOf(Payment payment) {
        List<Coin> paid = client.call(new HopsAfter(payment.number() - 1).in(payment.asset())).hops().stream()
                .filter(hop -> hop.payment().number() == payment.number())
                .flatMap(hop -> hop.paid().stream())
                .toList();
        String lead = (payment.kind() == Payment.Kind.RETIRED ? "It has retired " : "The payee got ")
                + Html.count(paid.size(), "coin") + ".";
        return new Section("coins", "Coins", lead, chips(paid, payment.asset(), payment.number()));
    }

    /** Links to the coins' trails, from a payment that gave them, or with 0 from the newest. */
    Html chips(List<Coin> coins, String asset, long fromPayment) {
        return Html.of(
                "<div class='chips'>{}</div>",
                coins.stream()
                        .map(coin -> Html.of(
                                "<a href='/coin/{}{}'><b>{}</b><small>{}</small></a>",
                                coin.serial(),
                                fromPayment == 0 ? "" : "?before=" + fromPayment,
                                amounts.text(coin.value(), asset),
                                coin.id())));
    }

    /** The trail begins at a payment, or with 0 at the newest. A reaped coin has no newest payment. The search for its successors begins after a payment. */
    Optional<Detail> coin(CoinId coin, long fromPayment, long after) {
        Optional<Trail> hops = Lookups.find(client, new TrailOf(coin, fromPayment).in(Asset.ANY));
        Optional<CoinState> state =
                Lookups.find(client, new HoldersOf(List.of(coin)).in(Asset.ANY)).map(states -> states.getFirst());
        Optional<String> asset = state.flatMap(CoinState::asset)
                .or(() -> hops.flatMap(page -> page.hops().stream().findFirst())
                        .map(hop -> hop.payment().asset()));
        MoneyPages pages = including(asset.orElse(Asset.FIRST));
        // The ledger forgets the asset of a reaped coin.
        Optional<Section> successors = state.filter(found -> found.holder().isEmpty())
                .map(_ -> pages.successors(
                        coin,
                        asset.map(Set::of).orElse(amounts.known().keySet()),
                        fromPayment,
                        Math.max(after, fromPayment)))
                .map(body -> new Section(
                        "successors", "Successors", "The payment that used it up, and the coins that it made.", body));
        Optional<Section> trail = hops.map(page -> pages.trail(page, fromPayment));
        return state.map(found -> pages.head(coin, found))
                .or(() -> trail.map(
                        earlier -> Html.heading("Coin " + coin.serial(), Html.of("Its present holder is private"))))
                .filter(head -> fromPayment == 0 || trail.isPresent())
                .map(head -> new Detail(
                        "Coin " + coin.serial(),
                        head,
                        Stream.concat(successors.stream(), trail.stream()).toList()));
    }

    /** The ledger has no index from a coin to the payment that used it up, so this searches a few pages of each asset. */
    private Html successors(CoinId coin, Set<String> assets, long fromPayment, long after) {
        long unsearched = Long.MAX_VALUE;
        for (String asset : assets) {
            Optional<Long> cursor = Optional.of(after);
            for (int pages = 0; pages < PAGES_SEARCHED && cursor.isPresent(); pages++) {
                HopPage page = client.call(new HopsAfter(cursor.get()).in(asset));
                for (Hop hop : page.hops()) {
                    boolean takesIt = hop.sources().stream()
                            .anyMatch(each -> each.coin().id().equals(coin));
                    if (takesIt && hop.receiverOf(coin).isEmpty()) {
                        Payment payment = hop.payment();
                        Html made = chips(
                                Stream.concat(hop.paid().stream(), hop.change().stream())
                                        .toList(),
                                asset,
                                payment.number());
                        return Html.of("<p class='lead'>{}: {}</p>{}", names.of(payment), describe(payment), made);
                    }
                }
                cursor = page.next();
            }
            unsearched = Math.min(unsearched, cursor.orElse(unsearched));
        }
        String further = "/coin/" + coin.serial() + "?before=" + fromPayment + "&after=" + unsearched;
        return unsearched == Long.MAX_VALUE
                ? Html.none("That payment is private, or has left the ledger's state.")
                : names.link(further, "Search after payment " + unsearched);
    }

    private Html head(CoinId coin, CoinState state) {
        Html badge = Html.of("<span class='badge'>{}</span>", condition(state));
        if (state.holder().isEmpty()) {
            return Html.heading("Coin " + coin.serial(), "Split, merged or retired", badge);
        }
        String worth = amounts.text(state.denomination(), state.asset().orElseThrow());
        Html title =
                Html.of("Worth {}, held by {}", worth, names.of(state.holder().get()));
        return Html.heading("Coin " + coin.serial(), title, badge, Html.count(state.hop(), "hop") + " since its issue");
    }

    /** The ledger calls a coin free if it is not in escrow, even if its holder cannot spend it. */
    String condition(CoinState coin) {
        if (coin.condition() != CoinCondition.FREE) {
            return Html.words(coin.condition());
        }
        ClientId holder = coin.holder().orElseThrow();
        boolean isBlocked = Lookups.find(client, new PermitOf(holder))
                .flatMap(found -> found)
                .filter(KeyPage::isBarred)
                .isPresent();
        BalancesOf balance = new BalancesOf(List.of(holder)).in(coin.asset().orElseThrow());
        boolean isFrozen = Lookups.find(client, balance)
                .map(all -> all.getFirst().isFrozen())
                .orElse(false);
        return isBlocked || isFrozen ? "frozen" : "free";
    }

    private Section trail(Trail trail, long fromPayment) {
        List<List<Object>> rows = Streams.zip(
                        trail.hops().stream(),
                        trail.holders().stream(),
                        (hop, holder) -> List.<Object>of(
                                names.of(hop.payment()),
                                describe(hop.payment()),
                                names.of(holder),
                                Html.number(hop.sequence())))
                .toList();
        return new Section(
                "trail",
                "Trail",
                "Each holder of the coin" + (fromPayment == 0 ? "" : " up to payment " + fromPayment)
                        + ", newest first. Before its issue, the trail follows the largest coin that it was made from."
                        + (trail.isTruncated() ? " Older payments have left the ledger's state." : "")
                        + (trail.hops().stream().anyMatch(hop -> hop.concealed().isPresent())
                                ? " Older payments are private."
                                : ""),
                Html.of(
                        "{}{}",
                        Html.table(
                                "trail-more",
                                List.of("Payment", "Event", "Holder", "Batch"),
                                rows,
                                HOPS_SHOWN,
                                row -> row),
                        trail.next()
                                .filter(next -> !trail.isTruncated())
                                .map(next -> Html.pager("/coin/" + next.coin().serial(), 0, next.payment()))));
    }
}
