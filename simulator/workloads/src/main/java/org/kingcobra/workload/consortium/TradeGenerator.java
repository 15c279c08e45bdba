package org.kingcobra.workload.consortium;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.court.CourtCase;
import org.kingcobra.court.CourtCommands.AcceptGoods;
import org.kingcobra.court.CourtCommands.AcceptSplit;
import org.kingcobra.court.CourtCommands.Concede;
import org.kingcobra.court.CourtCommands.Contest;
import org.kingcobra.court.CourtCommands.DecideCase;
import org.kingcobra.court.CourtCommands.Dispute;
import org.kingcobra.court.CourtCommands.Join;
import org.kingcobra.court.CourtCommands.ListCases;
import org.kingcobra.court.CourtCommands.OfferSplit;
import org.kingcobra.court.CourtCommands.RevealVote;
import org.kingcobra.court.CourtCommands.SealVote;
import org.kingcobra.court.Panel;
import org.kingcobra.mac.LedgerCommands.RefundEscrows;
import org.kingcobra.mac.Money;
import org.kingcobra.market.MarketCommands.Buy;
import org.kingcobra.market.MarketCommands.DeclineRequest;
import org.kingcobra.market.MarketCommands.Deliver;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketCommands.WithdrawOffer;
import org.kingcobra.market.MarketService;
import org.kingcobra.market.OrderTerms;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.TypeId;
import org.kingcobra.sim.random.RandomStream;

/** Random steps of trades. Sellers often bring their money or their limit to the very edge of what a warranty needs. */
record TradeGenerator(CommerceClients merchants, List<Identity> traders, RandomStream random) {
    private ModelSales market() {
        return merchants.oracle().market;
    }

    private ModelBalances balances() {
        return merchants.oracle().balances;
    }

    void step() {
        Identity trader = random.pick(traders);
        switch (random.below(32)) {
            case 0, 1, 2 -> offer(trader);
            case 3 -> merchants.send(trader, new WithdrawOffer(anyType()));
            case 4 ->
                merchants.send(
                        trader, new Join("member", maybe(balances().bonds.of(trader.id()) + random.below(40) - 1)));
            case 5, 6 -> advance();
            case 7, 8, 9, 10, 11, 12, 13, 14 -> buy(trader);
            case 15, 16, 17 ->
                anyOf(merchants.testedGroup().read(new ListCases(Optional.empty(), 0)))
                        .ifPresent(this::onCase);
            case 18 -> anySale().flatMap(this::maybe).ifPresent(this::refundPrice);
            default -> anySale().ifPresentOrElse(this::onSale, () -> buy(trader));
        }
    }

    private <T> Optional<T> maybe(T value) {
        return Optional.of(value).filter(any -> random.below(2) == 0);
    }

    private <T> Optional<T> anyOf(Collection<T> all) {
        return all.isEmpty() ? Optional.empty() : Optional.of(random.pick(List.copyOf(all)));
    }

    private Optional<ModelSales.Sale> anySale() {
        return anyOf(market().sales.values());
    }

    private TypeId anyType() {
        return new TypeId(random.pick(List.of(1, 1, 1, 1, 2, 3)));
    }

    private Optional<Integer> anyPercent() {
        return maybe(random.pick(List.of(0, 0, 33, 199, 201, 1_000)));
    }

    /** The key whose turn it is, and sometimes another. */
    private Identity mostly(ClientId key) {
        return random.below(10) == 0 ? random.pick(traders) : traderOf(key);
    }

    private Identity traderOf(ClientId key) {
        return traders.stream()
                .filter(each -> each.id().equals(key))
                .findFirst()
                .orElse(traders.get(0));
    }

    void offer(Identity seller) {
        TypeId type = anyType();
        long lossMax = random.below(150);
        // Few offers lack the field, because it is required with a warranty.
        offer(seller, type, maybe(lossMax).or(() -> lossMax < 20 ? Optional.empty() : Optional.of(Long.MAX_VALUE)));
    }

    private void offer(Identity seller, TypeId type, Optional<Long> lossMax) {
        long price = traders.indexOf(seller) + (long) traders.size() * random.below(4);
        merchants.send(
                seller,
                new RegisterOffer(
                        type, "goods", price, ModelSales.HOUR_MICROS, Optional.empty(), anyPercent(), lossMax));
    }

    private void buy(Identity buyer) {
        TypeId type = anyType();
        Optional<ClientId> seller = maybe(anySale()
                .flatMap(this::maybe)
                .map(ModelSales.Sale::seller)
                .orElse(random.pick(traders).id()));
        OrderTerms terms = new OrderTerms(
                Optional.empty(), maybe(ModelSales.termsOf(random.below(8) == 0 ? anyType() : type)), anyPercent());
        merchants.send(buyer, new Buy(type, 10L + random.below(30), "order", seller, Optional.empty(), maybe(terms)));
    }

    private void refundPrice(ModelSales.Sale sale) {
        MarketService service = merchants.testedGroup().state().service(MarketService.class);
        service.escrow(sale.id())
                .ifPresent(id -> merchants.govern(
                        new RefundEscrows(id.issuer(), id.number(), id.number()),
                        new CommerceOracle.PriceRefund(sale.id())));
    }

    private void onSale(ModelSales.Sale sale) {
        if (sale.dueMicros() <= market().nowMicros.get() && !market().isOverdue(sale, sale.stage())) {
            return; // The model does not know by how much a real clock has lengthened the delay.
        }
        RequestId id = sale.id();
        boolean isRemembered = market().nowMicros.get() < sale.assignment().deadlineMicros() + ModelSales.DAY_MICROS;
        boolean isSellersTurn =
                isRemembered && (sale.stage() == ModelSales.SaleStage.ORDERED) == (random.below(12) > 0);
        int choice = random.below(8);
        if (isSellersTurn && choice == 0) {
            merchants.send(mostly(sale.seller()), new DeclineRequest(id, "no"));
        } else if (isSellersTurn) {
            approachEdge(sale);
            merchants.send(mostly(sale.seller()), new Deliver(id, "goods"));
        } else if (choice == 0) {
            merchants.send(mostly(id.buyer()), new AcceptGoods(id));
        } else if (choice < 4) {
            merchants.send(mostly(id.buyer()), new Dispute(id));
        }
    }

    private void approachEdge(ModelSales.Sale sale) {
        Identity seller = traderOf(sale.seller());
        ClientId buyer = sale.id().buyer();
        int choice = random.below(6);
        if (choice == 0) {
            merchants.send(seller, new Money.Pay(buyer, market().moneyMargin(sale.quote(), buyer) + random.below(2)));
        } else if (choice == 1) {
            offer(
                    seller,
                    sale.quote().shelf().type(),
                    Optional.of(Math.max(0, market().lossNeeded(sale.quote(), buyer) - random.below(2))));
        }
    }

    private void onCase(CourtCase open) {
        Identity buyer = traderOf(open.matter().claimant());
        Identity seller = traderOf(open.matter().accused());
        int choice = random.below(12);
        if (choice == 0) {
            merchants.send(random.pick(List.of(buyer, seller)), new Concede(open.number()));
        } else if (choice == 1) {
            merchants.govern(new DecideCase(open.number(), random.pick(List.of(0, 33, 100)), "no arbiter"));
        } else if (choice == 2) {
            int percent = 50 + random.below(2);
            // The buyer may have lost its permit. The workload "court" accepts offers that nobody has made.
            if (merchants.send(buyer, new OfferSplit(open.number(), percent, 0)).isDone()) {
                merchants.send(seller, new AcceptSplit(open.number(), percent, 0));
            }
        } else if (open.phase() == CourtCase.Phase.ANSWER) {
            merchants.send(
                    seller,
                    random.below(3) == 0
                            ? new Concede(open.number())
                            : new Contest(open.number(), Digest.ZERO, /* appealIfAbsent= */ false));
        } else if (open.awaited().contains(Commerce.ARBITER.id())
                && open.panel().ballots().get(0).seal().isEmpty()) {
            Panel.Vote vote = random.pick(Panel.Vote.class);
            merchants.send(
                    Commerce.ARBITER,
                    new SealVote(open.number(), 0, Panel.seal(Commerce.ARBITER.id(), vote, Digest.ZERO)));
            merchants.send(Commerce.ARBITER, new RevealVote(open.number(), vote, Digest.ZERO));
        }
    }

    /** Time often stops at a deadline or just before it. */
    private void advance() {
        long nowMicros = market().nowMicros.get();
        long untilMicros = anySale()
                .filter(sale -> random.below(3) == 0)
                .map(sale -> Math.min(sale.dueMicros(), nowMicros + 10 * ModelSales.DAY_MICROS) - random.below(2))
                .orElse(nowMicros + TimeUnit.MINUTES.toMicros(random.below(20)));
        merchants.testedGroup().advance(Math.max(1, untilMicros - nowMicros));
    }
}
