package org.kingcobra.workload.ledger;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.sim.check.InvariantId.NO_DOUBLE_SPEND;
import static org.kingcobra.workload.ledger.LedgerStep.check;
import static org.kingcobra.workload.ledger.LedgerStep.expect;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.mac.Coin;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.Hop;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.LedgerQueries.HopPage;
import org.kingcobra.mac.LedgerQueries.HopsAfter;
import org.kingcobra.mac.LedgerQueries.PaymentOf;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.Payment.Kind;
import org.kingcobra.mac.Spend;
import org.kingcobra.mac.Trail;
import org.kingcobra.workload.consortium.InvariantViolationException;

/** Every hop that the ledger has shown. */
final class ModelTrails {
    private final ModelAccounts accounts;
    private final ModelCoins coins;
    private final ModelRetention retention;
    private final TreeMap<Long, Hop> hops = new TreeMap<>();
    private final Map<CoinAt, Hop> takenBy = new LinkedHashMap<>();
    private final Map<CoinId, Hop> newest = new TreeMap<>();

    private record CoinAt(CoinId id, long hop) {}

    ModelTrails(ModelAccounts accounts, ModelCoins coins, ModelRetention retention) {
        this.retention = retention;
        this.accounts = accounts;
        this.coins = coins;
    }

    long lastNumber() {
        return hops.isEmpty() ? 0 : hops.lastKey();
    }

    Optional<Hop> hopThatTook(Spend spend) {
        return Optional.ofNullable(takenBy.get(new CoinAt(spend.coin(), spend.hop())));
    }

    List<Coin> coinsGivenBy(long payment) {
        return Optional.ofNullable(hops.get(payment)).map(ModelTrails::given).orElse(List.of());
    }

    private static List<Coin> given(Hop hop) {
        return Stream.concat(hop.paid().stream(), hop.change().stream()).toList();
    }

    void follow(LedgerView ledger) {
        List<Hop> page;
        do {
            page = ledger.hopsAfter(lastNumber());
            page.forEach(hop -> add(hop, ledger));
        } while (page.size() == LedgerQueries.PAGE_PAYMENTS);
        expect("the payments without a hop", Map.of(), accounts.payments.tailMap(lastNumber(), false));
    }

    private void add(Hop stored, LedgerView ledger) {
        Payment payment = stored.payment();
        Hop hop = new Hop(
                ModelReader.withoutReference(payment),
                stored.sequence(),
                stored.sources(),
                stored.paid(),
                stored.change(),
                stored.salt(),
                stored.concealed());
        expect("the number of a hop", lastNumber() + 1, payment.number());
        Payment booked = accounts.payments.getOrDefault(
                payment.number(),
                new Payment(
                        payment.number(),
                        ledger.now(),
                        payment.from(),
                        payment.from(),
                        payment.amount(),
                        Optional.of(""),
                        Kind.CHANGED,
                        payment.asset()));
        expect("the payment of a hop", booked, payment);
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
                    earlier != null
                            && earlier.payment().asset().equals(payment.asset())
                            && earlier.digest().equals(source.digest())
                            && earlier.receiverOf(coin.id()).equals(Optional.of(payment.from())),
                    "%s does not continue the trail of %s",
                    payment,
                    coin);
        }
        hops.put(payment.number(), hop);
        given(hop).forEach(coin -> newest.put(coin.id(), hop));
        retention.kept.put(payment.number(), booked);
    }

    /** A reader that sees only the payee gets a hash in place of the payer's coins. */
    private static Hop view(Hop hop, ModelReader reader) {
        if (hop.sources().isEmpty()
                || reader.sees(hop.payment().from(), hop.payment().asset())) {
            return hop;
        }
        Digest.Hasher hasher = Digest.hasher().add(hop.salt()).add(hop.sources().size());
        hop.sources()
                .forEach(source ->
                        hash(hasher, source.coin()).add(source.payment()).add(source.digest()));
        hop.change().ifPresent(coin -> hash(hasher, coin));
        return new Hop(
                hop.payment(),
                hop.sequence(),
                List.of(),
                hop.paid(),
                Optional.empty(),
                Digest.ZERO,
                Optional.of(hasher.digest()));
    }

    private static Digest.Hasher hash(Digest.Hasher hasher, Coin coin) {
        return hasher.add(coin.serial()).add(coin.hop()).add(coin.value());
    }

    HopPage page(HopsAfter query, LedgerStep step) {
        String asset = step.asset(query);
        List<Hop> page = hops.tailMap(query.payment(), false).values().stream()
                .filter(hop -> retention.keeps(hop.payment())
                        && hop.payment().asset().equals(asset)
                        && step.reader.lists(hop.payment()))
                .limit(LedgerQueries.PAGE_PAYMENTS)
                .toList();
        return new HopPage(
                page.stream().map(hop -> view(hop, step.reader)).toList(),
                ModelAccounts.lastIfFull(page).map(hop -> hop.payment().number()));
    }

    /** A trail has the hops as they were made. It ends at the mint, at a payer that the reader may not see, or at the retention. */
    Trail trail(TrailOf query, LedgerStep step) {
        Hop head = headOf(query, step);
        List<Hop> page = new ArrayList<>();
        CoinId followed = query.coin();
        Hop next = head;
        while (retention.keeps(next.payment()) && page.size() < Trail.HOPS_MAX) {
            Hop shown = view(next, step.reader);
            page.add(shown);
            Optional<Hop.Source> source = shown.sourceOf(followed);
            if (source.isEmpty()) {
                break;
            }
            followed = source.get().coin().id();
            next = requireNonNull(hops.get(source.get().payment()));
        }
        Trail trail = new Trail(query.coin(), head.digest(), page, !retention.keeps(next.payment()));
        expect("the flaw of the trail", "", trail.reasonAgainst(head.digest()));
        if (!page.isEmpty()) {
            checkEditIsDetected(trail);
        }
        return trail;
    }

    private Hop headOf(TrailOf query, LedgerStep step) {
        if (query.fromPayment() == 0) {
            coins.requireLiving(query.coin(), step);
            Optional<ClientId> holder = coins.state(query.coin()).holder();
            coins.accountOf(query.coin())
                    .map(step::requireVisible)
                    .ifPresent(account -> step.requireSelected(query, account.asset()));
            step.accept();
            Hop head = requireNonNull(newest.get(query.coin()));
            expect("the newest holder", holder, head.receiverOf(query.coin()));
            return head;
        }
        Hop head = requireNonNull(hops.get(accounts.payment(new PaymentOf(query.fromPayment(), query.asset()), step)
                .number()));
        step.require(view(head, step.reader).receiverOf(query.coin()).isPresent(), LedgerStatus.COIN_UNKNOWN);
        step.accept();
        return head;
    }

    private static void checkEditIsDetected(Trail trail) {
        List<Hop> edited = new ArrayList<>(trail.hops());
        Hop last = edited.removeLast();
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
    }
}
