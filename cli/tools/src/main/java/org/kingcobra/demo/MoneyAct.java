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
record MoneyAct(Population population, ParticipantKeys participants, ServiceHost host) {
    static final long BOND = 100;

    /** The value of a double spender's slip. */
    static final long SLIP = 50;

    private static final int SPENDER_COINS = 6;

    /** Each member can afford as many lost appeals as a rival brings. */
    void join() {
        // A verdict names the double spender's coin, so these serial numbers must be equal in each run.
        population
                .with(MemberBehavior.DOUBLE_SPENDER)
                .forEach(spender ->
                        participants.mint(SLIP, SPENDER_COINS, spender).join().orThrow());
        long fees = MarketAct.RIVAL_TRADES
                * (MarketAct.PRICE + CourtRules.SEATS + population.arbiters().size());
        ParticipantKeys.allDone(
                population.members().stream()
                        .filter(member -> population.conduct(member) != MemberBehavior.DOUBLE_SPENDER)
                        .toList(),
                member -> participants.mint(BOND * (2 + fees / BOND), 1, member));
        ParticipantKeys.allDone(
                population.members(), member -> participants.client(member).submit(new Join(member)));
    }

    /** Plays all double spends, and returns how much each victim has gained by them. A slip is a cheque, so that must be 0. */
    SortedMap<String, Long> spendTwice() {
        SortedMap<String, Long> balances = new TreeMap<>();
        for (String spender : population.with(MemberBehavior.DOUBLE_SPENDER)) {
            String victim = population.victim(spender);
            balances.computeIfAbsent(victim, participants::balance);
            spendTwice(spender, victim);
        }
        host.advanceTo(Duration.ofSeconds(1)); // The court would pay by a timer.
        balances.replaceAll((victim, before) -> participants.balance(victim) - before);
        return balances;
    }

    private void spendTwice(String spender, String victim) {
        MacClient purse = new MacClient(participants.client(spender));
        List<MacCoin> coins = purse.coins().join().orThrow();
        PaymentSlip slip = PaymentSlip.sign(
                participants.client(spender).groupId(),
                participants.identity(spender),
                new Spend(coins.getFirst().id(), coins.getFirst().hop(), participants.id(victim)),
                ServiceHost.epochMicros(Duration.ofHours(1)));
        MacTransaction flight = purse.transaction();
        coins.forEach(coin -> flight.pay(coin, participants.id("second key of " + spender)));
        flight.submit().join();
        new MacClient(participants.client(victim)).redeem(slip).join().orThrow();
    }
}
