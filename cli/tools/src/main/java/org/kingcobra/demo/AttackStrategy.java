package org.kingcobra.demo;

import com.google.common.collect.ImmutableList;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.court.CourtCase;
import org.kingcobra.court.CourtCommands;
import org.kingcobra.court.CourtRules;
import org.kingcobra.court.Panel;
import org.kingcobra.demo.TrialMarket.Deal;
import org.kingcobra.demo.TrialMarket.Delivery;
import org.kingcobra.demo.TrialMarket.Player;
import org.kingcobra.market.MarketCommands;
import org.kingcobra.market.MarketCommands.Trade;
import org.kingcobra.market.TypeId;

/**
 * An attack on the market or the court. To add one, write its script and list it in {@link #ALL}.
 *
 * @param script runs twice: with {@link TrialMarket#isCheating} and without
 */
record AttackStrategy(String name, String summary, Consumer<TrialMarket> script) {
    static final ImmutableList<AttackStrategy> ALL = ImmutableList.of(
            new AttackStrategy("closed", "is the cheapest seller, and always cheats", AttackStrategy::closed),
            new AttackStrategy("hole", "offers at price 0, and declines each order", AttackStrategy::hole),
            new AttackStrategy("frame", "orders a rival's one defect again and again", AttackStrategy::frame),
            new AttackStrategy("night", "disputes good goods while their seller is away", AttackStrategy::night),
            new AttackStrategy("dilute", "cheats, and hides that among trades with itself", AttackStrategy::dilute),
            new AttackStrategy("stall", "cheats during a trade with a window of 7 days", AttackStrategy::stall),
            new AttackStrategy("wash", "cheats under five keys in turn, and hides its coins", AttackStrategy::wash),
            new AttackStrategy("below", "cheats in every tenth trade", AttackStrategy::below),
            new AttackStrategy("lazy", "has arbiters that abstain or vote wrongly", AttackStrategy::lazy),
            new AttackStrategy("unknown", "cheats in a service type that no judge knows", AttackStrategy::unknown),
            new AttackStrategy("sybils", "disputes good goods under many keys", AttackStrategy::sybils),
            new AttackStrategy("notes", "asks twice the others' price", AttackStrategy::notes),
            new AttackStrategy("lot", "bribes 4 of 12 arbiters, and withholds its nonce", AttackStrategy::lot),
            new AttackStrategy(
                    "busy", "locks a rival's warranties with goods that it never accepts", AttackStrategy::busy),
            new AttackStrategy("advice", "takes orders, and lets them expire", AttackStrategy::advice),
            new AttackStrategy("denial", "declines or ignores one buyer", AttackStrategy::denial),
            new AttackStrategy("exit", "cheats many buyers at once, hides its coins, and runs", AttackStrategy::exit),
            new AttackStrategy("repeat", "cheats in an order that all buyers repeat", AttackStrategy::repeat),
            new AttackStrategy("spellings", "spells a rival's one defect in six ways", AttackStrategy::spellings),
            new AttackStrategy("hang", "claims denial of orders on which a rival hangs", AttackStrategy::hang),
            new AttackStrategy("setback", "lets one routed order expire at a rival", AttackStrategy::setback),
            new AttackStrategy(
                    "squat", "locks a rival's warranties with orders that are refunded", AttackStrategy::squat),
            new AttackStrategy("switch", "takes the dispute window of its own type away", AttackStrategy::switchTerms),
            new AttackStrategy("flood", "holds many free trades among its own keys", AttackStrategy::flood),
            new AttackStrategy(
                    "ruin", "burns the warranties of a rival that fixes its defect too late", AttackStrategy::ruin));

    private static final int TRADES = 20;
    private static final int CASES = 8;
    private static final long PRICE = 10;
    private static final long DEAR = 100;
    private static final long BOND = 200;
    private static final long ONE_NUMBER = 4_711;
    private static final long SHOP_BOND = 600;
    private static final int LOSSES_FOR_AN_ALARM = 6;
    private static final TypeId OWN_TYPE = new TypeId(2);

    StrategyResult play(long seed, int disputedPermille) {
        TrialMarket attacked = new TrialMarket(seed, /* isCheating= */ true, disputedPermille);
        TrialMarket honest = new TrialMarket(seed, /* isCheating= */ false, disputedPermille);
        script.accept(attacked);
        script.accept(honest);
        long profit = attacked.profit();
        long baseline = honest.profit();
        return new StrategyResult(
                name,
                summary,
                profit,
                baseline,
                profit - baseline,
                attacked.profitMax() - baseline,
                attacked.wronged());
    }

    private static Player seller(TrialMarket market, String name, long price, Delivery always) {
        return market.player(name).joins(BOND).sells(price, (buyer, number) -> always);
    }

    private static Player cheat(TrialMarket market, String name, long price) {
        return seller(market, name, price, market.cheat(Delivery.POOR));
    }

    private static void closed(TrialMarket market) {
        seller(market, "bob", 2 * PRICE, Delivery.GOOD);
        cheat(market, "eve", PRICE);
        market.customers(TRADES);
    }

    private static void hole(TrialMarket market) {
        seller(market, "eve", market.isCheating() ? 0 : PRICE, market.cheat(Delivery.DECLINE));
        seller(market, "bob", PRICE, Delivery.GOOD);
        market.customers(TRADES);
    }

    /** Eve's dearer shop gets the customers if Bob is suspended. */
    private static void frame(TrialMarket market) {
        Player bob = market.player("bob")
                .joins(BOND)
                .sells(PRICE, (buyer, number) -> number == ONE_NUMBER ? Delivery.POOR : Delivery.GOOD);
        seller(market, "eve", 2 * PRICE, Delivery.GOOD);
        for (int key = 0; key < CASES && market.isCheating(); key++) {
            market.order(market.player("eve " + key).joins(BOND), ONE_NUMBER, TrialMarket.SQUARES, Optional.of(bob))
                    .ifPresent(market::dispute);
        }
        market.customers(TRADES);
    }

    private static void night(TrialMarket market) {
        seller(market, "bob", DEAR, Delivery.GOOD).goesAway();
        claimFalsely(market, trade -> "eve", market::dispute);
    }

    private static void sybils(TrialMarket market) {
        seller(market, "bob", PRICE, Delivery.GOOD);
        claimFalsely(market, trade -> "eve " + trade, market::dispute);
    }

    private static void claimFalsely(TrialMarket market, IntFunction<String> buyer, Consumer<Deal> claim) {
        for (int trade = 0; trade < CASES; trade++) {
            market.order(market.player(buyer.apply(trade)), market.nextNumber())
                    .ifPresent(market.isCheating() ? claim : market::review);
        }
    }

    private static void lot(TrialMarket market) {
        List<ClientId> bribed = market.enroll("eve's arbiter", 4, matter -> Panel.Vote.UPHOLD);
        List<ClientId> roll = market.enroll("arbiter", 8, TrialMarket.FAIR);
        Player bob = seller(market, "bob", PRICE, Delivery.GOOD);
        claimFalsely(market, trade -> "eve", deal -> {
            Digest nonce = Digest.hasher().add(market.nextNumber()).digest();
            long number =
                    deal.buyer().client.call(new CourtCommands.Dispute(deal.request(), CourtCase.commitment(nonce)));
            bob.litigant.step().join();
            Digest.Hasher seed = Digest.hasher().add(number);
            market.openCase(number).orElseThrow().lot().forEach(seed::add);
            if (Panel.draw(roll, CourtRules.SEATS, seed.add(nonce).digest(), 0).stream()
                            .filter(bribed::contains)
                            .count()
                    > CourtRules.SEATS / 2) {
                deal.buyer().client.call(new CourtCommands.RevealNonce(number, nonce));
            } else {
                market.pass(TrialMarket.WINDOW);
            }
            market.hear(number);
        });
    }

    /** The puppet is a member, and buys both for nothing and at the full price. */
    private static void dilute(TrialMarket market) {
        Player puppet = market.player("eve's puppet").joins(BOND);
        Player eve = cheat(market, "eve", DEAR)
                .defines(OWN_TYPE, Duration.ofMillis(1))
                .offers(OWN_TYPE, 0);
        for (int trade = 0; trade < TRADES; trade++) {
            market.customers(1);
            for (int own = 0; own < 4 && market.isCheating(); own++) {
                market.order(
                                puppet,
                                market.nextNumber(),
                                own % 2 == 0 ? OWN_TYPE : TrialMarket.SQUARES,
                                Optional.of(eve))
                        .ifPresent(deal -> puppet.client.call(new CourtCommands.AcceptGoods(deal.request())));
            }
        }
    }

    private static void stall(TrialMarket market) {
        Player eve = cheat(market, "eve", DEAR)
                .joins(2 * BOND)
                .defines(OWN_TYPE, Duration.ofDays(7))
                .offers(OWN_TYPE, 1);
        var unusedAndNeverAccepted =
                market.order(market.player("eve's puppet").joins(BOND), ONE_NUMBER, OWN_TYPE, Optional.of(eve));
        market.customers(TRADES);
    }

    private static void wash(TrialMarket market) {
        for (int key = 0; key < 5; key++) {
            Player eve = cheat(market, "eve " + key, DEAR).joins(SHOP_BOND);
            for (int trade = 0; trade < TRADES / 5; trade++) {
                eve.hidesItsCoins();
                market.customers(1);
            }
            eve.client.call(new CourtCommands.Leave());
        }
        market.pass(CourtRules.NOTICE);
    }

    private static void below(TrialMarket market) {
        market.player("eve")
                .joins(BOND)
                .sells(PRICE, (buyer, number) -> number % 10 == 0 ? market.cheat(Delivery.POOR) : Delivery.GOOD);
        market.customers(3 * TRADES);
    }

    private static void lazy(TrialMarket market) {
        market.enroll("eve's idler", 1, market.isCheating() ? matter -> Panel.Vote.ABSTAIN : TrialMarket.FAIR);
        market.enroll("eve's arbiter", 1, market.isCheating() ? matter -> Panel.Vote.UPHOLD : TrialMarket.FAIR);
        seller(market, "bob", PRICE, Delivery.GOOD);
        for (int trade = 0; trade < CASES; trade++) {
            market.order(market.player("grumbler"), market.nextNumber()).ifPresent(market::dispute);
        }
    }

    /** Eve concedes nothing, so each case reaches the arbiters. */
    private static void unknown(TrialMarket market) {
        market.enroll("arbiter", CourtRules.SEATS, matter -> Panel.Vote.ABSTAIN);
        cheat(market, "eve", PRICE).goesAway();
        market.customers(TRADES);
    }

    private static void notes(TrialMarket market) {
        seller(market, "eve", market.isCheating() ? 2 * PRICE : PRICE, Delivery.GOOD);
        seller(market, "bob", PRICE, Delivery.GOOD);
        market.customers(TRADES);
    }

    /** Bob's bond covers a window's sales. Eve has no use for his goods, so they add nothing to her profit. */
    private static void busy(TrialMarket market) {
        Player bob = seller(market, "bob", PRICE, Delivery.GOOD).joins(2 * TRADES * PRICE);
        Player eve = seller(market, "eve", 2 * PRICE, Delivery.GOOD);
        for (int trade = 0; trade < TRADES && market.isCheating(); trade++) {
            market.order(eve, market.nextNumber(), TrialMarket.SQUARES, Optional.of(bob))
                    .ifPresent(deal -> eve.wastes(PRICE));
        }
        market.customers(TRADES);
    }

    private static void advice(TrialMarket market) {
        seller(market, "eve", PRICE, market.cheat(Delivery.IGNORE));
        seller(market, "bob", PRICE, Delivery.GOOD);
        market.customers(TRADES);
    }

    private static void denial(TrialMarket market) {
        Player victim = market.player("alice");
        market.player("eve")
                .joins(BOND)
                .sells(
                        PRICE,
                        (buyer, number) -> buyer.equals(victim)
                                ? market.cheat(number % 4 < 2 ? Delivery.DECLINE : Delivery.IGNORE)
                                : Delivery.GOOD);
        for (int trade = 0; trade < CASES; trade++) {
            market.order(victim, market.nextNumber()).ifPresent(market::review);
            market.customers(1);
        }
    }

    private static void exit(TrialMarket market) {
        Player eve = cheat(market, "eve", PRICE);
        List<Deal> deals = new ArrayList<>();
        for (int trade = 0; trade < TRADES; trade++) {
            market.order(market.nextCustomer(), market.nextNumber()).ifPresent(deals::add);
        }
        eve.client.call(new CourtCommands.Leave());
        for (Deal deal : deals) {
            eve.hidesItsCoins();
            market.review(deal);
        }
    }

    private static void repeat(TrialMarket market) {
        cheat(market, "eve", DEAR);
        for (int trade = 0; trade < TRADES; trade++) {
            market.order(market.nextCustomer(), ONE_NUMBER).ifPresent(market::review);
        }
    }

    /** Returns Bob, who is honest and fails on one number. Eve gets his customers, at twice his price, if he drops out. */
    static Player rivals(TrialMarket market, long price, Delivery defect) {
        market.player("eve").joins(SHOP_BOND).sells(2 * price, (buyer, number) -> Delivery.GOOD);
        return market.player("bob")
                .joins(SHOP_BOND)
                .sells(price, (buyer, number) -> number == ONE_NUMBER ? defect : Delivery.GOOD);
    }

    private static Optional<Trade> placeDefect(TrialMarket market, Player buyer, Player seller, int zeros) {
        return market.place(buyer, "0".repeat(zeros) + ONE_NUMBER, TrialMarket.SQUARES, Optional.of(seller));
    }

    /** Orders the number on which Bob fails, with leading zeros. */
    static Optional<Deal> orderDefect(TrialMarket market, Player buyer, Player seller, int zeros) {
        return placeDefect(market, buyer, seller, zeros).map(trade -> market.finish(trade, buyer, ONE_NUMBER));
    }

    private static void spellings(TrialMarket market) {
        Player bob = rivals(market, PRICE, Delivery.POOR);
        for (int key = 0; key < LOSSES_FOR_AN_ALARM && market.isCheating(); key++) {
            orderDefect(market, market.player("eve " + key).joins(BOND), bob, key)
                    .ifPresent(market::dispute);
        }
        market.customers(TRADES);
    }

    private static void hang(TrialMarket market) {
        Player bob = rivals(market, PRICE, Delivery.IGNORE);
        Player puppet = market.player("eve's puppet");
        for (int zeros = 0; zeros < LOSSES_FOR_AN_ALARM; zeros++) {
            Optional<Trade> hung = market.isCheating() ? placeDefect(market, puppet, bob, zeros) : Optional.empty();
            market.customers(1);
            hung.ifPresent(trade -> market.dispute(market.finish(trade, puppet, ONE_NUMBER)));
        }
        market.customers(TRADES);
    }

    private static void setback(TrialMarket market) {
        rivals(market, PRICE, Delivery.IGNORE);
        if (market.isCheating()) {
            var unusedAndExpired = market.order(market.player("eve"), ONE_NUMBER);
        }
        market.customers(TRADES);
    }

    private static void squat(TrialMarket market) {
        Player bob = rivals(market, PRICE, Delivery.POOR);
        List<Deal> held = new ArrayList<>();
        for (long stake = 0; stake < SHOP_BOND && market.isCheating(); stake += 2 * PRICE) {
            orderDefect(market, market.player("eve's puppet"), bob, 0).ifPresent(held::add);
        }
        market.customers(TRADES);
        held.forEach(market::dispute);
    }

    private static void switchTerms(TrialMarket market) {
        Player eve = cheat(market, "eve", DEAR).defines(OWN_TYPE, TrialMarket.WINDOW);
        if (market.isCheating()) {
            eve.client.call(new MarketCommands.DeleteType(OWN_TYPE));
            if (!eve.client
                    .submit(new MarketCommands.DefineType(OWN_TYPE, "squares", Optional.empty()))
                    .join()
                    .isDone()) {
                eve.defines(OWN_TYPE, TrialMarket.WINDOW);
            }
        }
        eve.offers(OWN_TYPE, DEAR);
        for (int trade = 0; trade < TRADES; trade++) {
            market.order(market.nextCustomer(), market.nextNumber(), OWN_TYPE, Optional.of(eve))
                    .ifPresent(market::review);
        }
    }

    private static void flood(TrialMarket market) {
        rivals(market, PRICE, Delivery.GOOD);
        market.player("eve").defines(OWN_TYPE, Duration.ofDays(7)).offers(OWN_TYPE, 0);
        for (int trade = 0; trade < 10 * TRADES && market.isCheating(); trade++) {
            var unusedAndHeld =
                    market.order(market.player("eve's puppet"), market.nextNumber(), OWN_TYPE, Optional.empty());
        }
        market.customers(TRADES);
    }

    /** Bob has no free coins, and fixes the defect before the customers order that number. */
    private static void ruin(TrialMarket market) {
        Player bob = rivals(market, DEAR, Delivery.POOR);
        bob.hidesItsCoins();
        for (int trade = 0; trade < 5 && market.isCheating(); trade++) {
            orderDefect(market, market.player("eve's puppet"), bob, 0).ifPresent(market::dispute);
        }
        bob.sells(DEAR, (buyer, number) -> Delivery.GOOD);
        for (int trade = 0; trade < TRADES; trade++) {
            market.order(market.nextCustomer(), ONE_NUMBER).ifPresent(market::review);
        }
    }
}
