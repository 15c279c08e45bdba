package org.kingcobra.demo;

import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kingcobra.court.CourtCommands.Join;
import org.kingcobra.court.CourtRules;
import org.kingcobra.mac.MacClient;
import org.kingcobra.mac.MacCoin;
import org.kingcobra.mac.MacTransaction;
import org.kingcobra.mac.PaymentSlip;
import org.kingcobra.mac.Spend;

/** The members get their money and lock their bonds. Then each double spender pays with a coin that it moves away. */
final class MoneyAct {
    static final long BOND = 100;

    /** The value of a double spender's slip. */
    static final long SLIP = 50;

    private static final int SPENDER_COINS = 6;

    private final Cast cast;
    private final Company company;
    private final Venue venue;

    MoneyAct(Cast cast, Company company, Venue venue) {
        this.cast = cast;
        this.company = company;
        this.venue = venue;
    }

    /** Each member can afford as many lost appeals as a rival brings. */
    void join() {
        // A verdict names the double spender's coin, so these serial numbers must be equal in each run.
        cast.with(Conduct.DOUBLE_SPENDER)
                .forEach(spender ->
                        company.mint(SLIP, SPENDER_COINS, spender).join().orThrow());
        long fees = (long) MarketAct.RIVAL_TRADES
                * (CourtRules.SEATS + cast.arbiters().size());
        Company.allDone(
                cast.members().stream()
                        .filter(member -> cast.conduct(member) != Conduct.DOUBLE_SPENDER)
                        .toList(),
                member -> company.mint(BOND, 2 + (int) (fees / BOND), member));
        Company.allDone(cast.members(), member -> company.client(member).submit(new Join(member)));
    }

    /** Plays all double spends, and returns how much each victim lacks afterwards of the value of its slips. */
    SortedMap<String, Long> spendTwice() {
        SortedMap<String, Long> due = new TreeMap<>();
        List<String> spenders = cast.with(Conduct.DOUBLE_SPENDER);
        for (String spender : spenders) {
            String victim = cast.victim(spender);
            due.put(victim, due.computeIfAbsent(victim, company::balance) + SLIP);
            spendTwice(spender, victim);
        }
        venue.advanceTo(Duration.ofSeconds(1)); // The court pays by a timer.
        due.replaceAll((victim, balance) -> balance - company.balance(victim));
        return due;
    }

    private void spendTwice(String spender, String victim) {
        MacClient purse = new MacClient(company.client(spender));
        List<MacCoin> coins = purse.coins().join().orThrow();
        PaymentSlip slip = PaymentSlip.sign(
                company.client(spender).groupId(),
                company.identity(spender),
                0,
                List.of(new Spend(coins.get(0).id(), coins.get(0).hop(), company.id(victim))),
                Venue.epochMicros(Duration.ofHours(1)));
        MacTransaction flight = purse.transaction();
        coins.forEach(coin -> flight.pay(coin, company.id("second key of " + spender)));
        flight.submit().join();
        new MacClient(company.client(victim)).redeem(slip).join().orThrow();
    }
}
