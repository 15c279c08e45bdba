package org.kingcobra.workload.ledger;

import static org.kingcobra.sim.check.InvariantId.NO_DOUBLE_SPEND;
import static org.kingcobra.workload.ledger.LedgerStep.check;
import static org.kingcobra.workload.ledger.LedgerStep.expect;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.Coin;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.Hop;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.LedgerQueries.HopsAfter;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.Payment.Kind;
import org.kingcobra.mac.Spend;
import org.kingcobra.mac.Trail;
import org.kingcobra.workload.consortium.InvariantViolationException;

/** Every hop that the ledger has shown. A sender without room can displace a hop within the command that made it. */
final class ModelTrails {
    private final ModelAccounts accounts;
    private final ModelCoins coins;
    private final TreeMap<Long, Hop> hops = new TreeMap<>();
    private final Map<CoinAt, Hop> takenBy = new LinkedHashMap<>();
    private final ArrayDeque<Payment> fromOldestKept = new ArrayDeque<>();

    private record CoinAt(CoinId id, long hop) {}

    ModelTrails(ModelAccounts accounts, ModelCoins coins) {
        this.accounts = accounts;
        this.coins = coins;
    }

    long lastNumber() {
        return hops.isEmpty() ? 0 : hops.lastKey();
    }

    Optional<Hop> hopThatTook(Spend spend) {
        return Optional.ofNullable(takenBy.get(new CoinAt(spend.coin(), spend.hop())));
    }

    void follow(LedgerView ledger) {
        long before = lastNumber();
        Payment oldest = fromOldestKept.peek();
        List<Hop> page;
        do {
            page = ledger.read(new HopsAfter(lastNumber())).hops();
            page.forEach(hop -> add(hop, ledger));
        } while (page.size() == LedgerQueries.PAGE_PAYMENTS);
        if (oldest != null && lastNumber() > before && accounts.isExpired(oldest, ledger)) {
            check(!ledger.keeps(oldest.number()), "%s outlasts the retention", oldest);
        }
        while (!fromOldestKept.isEmpty()
                && !ledger.keeps(fromOldestKept.element().number())) {
            fromOldestKept.remove();
        }
    }

    private void add(Hop hop, LedgerView ledger) {
        Payment payment = hop.payment();
        Payment exchange = new Payment(
                payment.number(),
                ledger.now(),
                payment.from(),
                payment.from(),
                payment.amount(),
                Optional.empty(),
                Kind.CHANGED);
        expect(
                "the payment of a hop",
                ModelAccounts.shownTo(ClientId.AUTHORITY, accounts.payments.getOrDefault(payment.number(), exchange)),
                payment);
        long taken = hop.sources().stream()
                        .mapToLong(source -> source.coin().value())
                        .sum()
                - hop.change().map(Coin::value).orElse(0L);
        expect("the value that a hop takes", payment.kind() == Kind.MINTED ? 0 : payment.amount(), taken);
        expect(
                "the value that a hop gives",
                payment.kind() == Kind.RETIRED ? 0 : payment.amount(),
                hop.paid().stream().mapToLong(Coin::value).sum());
        for (Hop.Source source : hop.sources()) {
            Coin coin = source.coin();
            InvariantViolationException.unless(
                    takenBy.put(new CoinAt(coin.id(), coin.hop()), hop) == null,
                    NO_DOUBLE_SPEND,
                    "two payments take %s",
                    coin);
            Hop earlier = hops.get(source.payment());
            check(
                    earlier == null
                            || (earlier.digest().equals(source.digest())
                                    && earlier.receiverOf(coin.id()).equals(Optional.of(payment.from()))),
                    "%s does not continue the trail of %s",
                    payment,
                    coin);
        }
        hops.put(payment.number(), hop);
        fromOldestKept.add(payment);
    }

    /** A trail verifies, begins at the holder, has the hops as they were made, and ends early only where it says so. */
    Trail trail(TrailOf query, LedgerStep step) {
        coins.requireLiving(query.coin(), step);
        coins.state(query.coin()).holder().ifPresent(holder -> accounts.requireVisible(holder, step));
        Trail trail = step.answer(query);
        expect("the flaw of the trail", "", trail.reasonAgainst(trail.head()));
        for (Hop hop : trail.hops()) {
            Hop made = hops.get(hop.payment().number());
            check(made != null && made.digest().equals(hop.digest()), "%s has changed", hop);
            expect(
                    "the view of the payer's coins",
                    hop.payment().kind() == Kind.MINTED
                            || accounts.isVisible(hop.payment().from(), step),
                    hop.equals(made));
        }
        if (trail.hops().isEmpty()) {
            check(
                    hops.values().stream()
                            .noneMatch(hop -> hop.digest().equals(trail.head())
                                    && step.ledger.keeps(hop.payment().number())),
                    "the trail omits its newest hop");
            return trail;
        }
        expect(
                "the newest holder",
                coins.state(query.coin()).holder(),
                trail.holders().stream().findFirst());
        expect(
                "the truncation",
                trail.next().filter(next -> !step.ledger.keeps(next.payment())).isPresent(),
                trail.isTruncated());
        List<Hop> edited = new ArrayList<>(trail.hops());
        Hop last = edited.remove(edited.size() - 1);
        edited.add(new Hop(
                last.payment(),
                last.sequence() + 1,
                last.sources(),
                last.paid(),
                last.change(),
                last.salt(),
                last.concealed()));
        check(
                !new Trail(trail.coin(), trail.head(), edited, trail.isTruncated())
                        .reasonAgainst(trail.head())
                        .isEmpty(),
                "an edited trail verifies");
        return trail;
    }
}
