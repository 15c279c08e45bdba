package org.kingcobra.mac.economy.flow;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;
import static java.util.Objects.requireNonNull;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import com.google.common.math.LongMath;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.kingcobra.bft.math.Rational;
import org.kingcobra.mac.economy.flow.MoneyFlowGraph.Edge;

/**
 * Redistribution that minimizes the weighted wealth of the rich minus that of the poor, and harms neither.
 *
 * <p>The variables of this linear program are transfers from rich to poor, within the limits of a {@link Policy}, so
 * it conserves money. Of several optima it takes the lexicographically most equal one.
 * The Gini coefficient never rises.
 *
 * <p>The program separates into two continuous knapsacks (Dantzig, Discrete-Variable Extremum Problems, 1957), so it is
 * solved exactly by sorting. The certificate is a dual solution with a gap of 0.
 */
public final class PovertyProgram<P extends Comparable<P>> {
    /**
     * The limits of redistribution. Amounts are units of money.
     *
     * @param povertyLine parties below it are poor, and are raised at most to it
     * @param richFloor parties above it are rich, and keep at least that much; not below the poverty line
     * @param budget the most that is moved
     * @param reserveRatio the share of its balance that each rich party keeps in any case, from 0 to 1
     * @param epsilon nothing is moved unless there are at least this many rich parties for each poor one, from 0 to 1
     */
    public record Policy(long povertyLine, long richFloor, long budget, Rational reserveRatio, Rational epsilon) {
        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException if an amount is negative, the floor is below the poverty line, or a share is
         *     not from 0 to 1
         */
        public Policy {
            checkArgument(
                    povertyLine >= 0 && richFloor >= povertyLine,
                    "expected a poverty line from 0 to the floor of the rich, got %s and %s",
                    povertyLine,
                    richFloor);
            checkArgument(budget >= 0, "expected a budget of at least 0, got %s", budget);
            checkArgument(
                    reserveRatio.isProbability() && epsilon.isProbability(),
                    "expected a reserve ratio and an epsilon from 0 to 1");
        }

        /** A policy without a reserve or a participation constraint. */
        public Policy(long povertyLine, long richFloor, long budget) {
            this(povertyLine, richFloor, budget, Rational.ZERO, Rational.ZERO);
        }
    }

    /**
     * An optimum.
     *
     * @param transfers from rich to poor, in whole units
     * @param balances after the transfers; of equal parties, the least ones give or get an odd unit
     * @param fractionalBalances the same optimum if units could be split
     * @param donorPrice the dual value of the rich side's total; with the next one it is the certificate
     * @param recipientPrice the dual value of the poor side's total
     */
    public record Plan<P>(
            List<Edge<P>> transfers,
            SortedMap<P, Long> balances,
            SortedMap<P, Rational> fractionalBalances,
            long donorPrice,
            long recipientPrice) {
        public Plan {
            transfers = List.copyOf(transfers);
            balances = ImmutableSortedMap.copyOfSorted(balances);
            fractionalBalances = ImmutableSortedMap.copyOfSorted(fractionalBalances);
        }

        /** The sum of all transfers, in units of money. */
        public long moved() {
            return transfers.stream().mapToLong(Edge::amount).sum();
        }
    }

    /** A party that can give or get up to its limit. Within a weight, the lowest rank goes first. */
    private record Account<P>(P party, long weight, long rank, long limit) {
        long amountAt(long level) {
            return Math.max(0, Math.min(limit, level - rank));
        }
    }

    private final SortedMap<P, Long> balances;
    private final List<Account<P>> rich = new ArrayList<>();
    private final List<Account<P>> poor = new ArrayList<>();
    private final long budget;

    /**
     * States the program.
     *
     * @param weights each at least 1; a missing weight is 1
     * @throws IllegalArgumentException if a balance is negative, or their sum exceeds 2^63 - 1
     */
    public PovertyProgram(Map<P, Long> balances, Map<P, Integer> weights, Policy policy) {
        this.balances = ImmutableSortedMap.copyOf(balances);
        long total = LorenzCurve.of(balances.values()).total();
        this.balances.forEach((party, balance) -> {
            int weight = weights.getOrDefault(party, 1);
            checkArgument(weight >= 1, "expected a weight of at least 1 for %s, got %s", party, weight);
            if (balance < policy.povertyLine) {
                poor.add(new Account<>(party, weight, balance, policy.povertyLine - balance));
            } else if (balance > policy.richFloor) {
                Rational free = policy.reserveRatio.complement().times(Rational.of(balance));
                long limit = Math.min(
                        balance - policy.richFloor,
                        free.numerator().divide(free.denominator()).longValueExact());
                rich.add(new Account<>(party, weight, total - balance, limit));
            }
        });
        boolean hasParticipation =
                Rational.of(rich.size()).compareTo(policy.epsilon.times(Rational.of(poor.size()))) >= 0;
        budget = hasParticipation ? policy.budget : 0;
    }

    /** The objective: the weighted balances of the initially rich parties, minus those of the poor ones. */
    public Rational objective(Map<P, Long> after) {
        Function<Account<P>, Rational> weighted =
                account -> Rational.of(account.weight).times(Rational.of(requireNonNull(after.get(account.party))));
        return sum(rich, weighted).minus(sum(poor, weighted));
    }

    private Rational sum(List<Account<P>> accounts, Function<Account<P>, Rational> term) {
        return accounts.stream().map(term).reduce(Rational.ZERO, Rational::plus);
    }

    private long totalAt(List<Account<P>> accounts, long level) {
        return accounts.stream().mapToLong(account -> account.amountAt(level)).reduce(0, LongMath::saturatedAdd);
    }

    /** Computes an optimal plan with its certificate. */
    public Plan<P> solve() {
        long supply = totalAt(rich, Long.MAX_VALUE);
        long demand = totalAt(poor, Long.MAX_VALUE);
        long moved = Math.min(budget, Math.min(supply, demand));
        Allocation given = new Allocation(rich, moved);
        Allocation received = new Allocation(poor, moved);
        SortedMap<P, Rational> fractional =
                new TreeMap<>(Maps.transformValues(balances, balance -> Rational.of(balance)));
        given.fractional.forEach((party, amount) -> fractional.merge(party, amount, Rational::minus));
        received.fractional.forEach((party, amount) -> fractional.merge(party, amount, Rational::plus));
        List<Edge<P>> transfers = new ArrayList<>();
        while (!given.whole.isEmpty()) {
            Map.Entry<P, Long> donor = given.whole.firstEntry();
            Map.Entry<P, Long> recipient = received.whole.firstEntry();
            long amount = Math.min(donor.getValue(), recipient.getValue());
            transfers.add(new Edge<>(donor.getKey(), recipient.getKey(), amount, 1));
            given.set(donor.getKey(), donor.getValue() - amount);
            received.set(recipient.getKey(), recipient.getValue() - amount);
        }
        // If one side is exhausted, more budget is worth nothing, so the two prices cancel.
        Plan<P> plan = new Plan<>(
                transfers,
                after(transfers),
                fractional,
                moved == supply ? -received.marginalWeight : given.marginalWeight,
                moved == demand ? -given.marginalWeight : received.marginalWeight);
        verify(plan);
        return plan;
    }

    private SortedMap<P, Long> after(List<Edge<P>> transfers) {
        SortedMap<P, Long> after = new TreeMap<>(balances);
        for (Edge<P> transfer : transfers) {
            after.merge(transfer.payer(), -transfer.amount(), Math::addExact);
            after.merge(transfer.payee(), transfer.amount(), Math::addExact);
        }
        return after;
    }

    /**
     * Checks the certificate.
     *
     * @throws IllegalStateException if the plan's transfers are not feasible or not optimal
     */
    public void verify(Plan<P> plan) {
        checkLimits(plan, rich, Edge::payer);
        checkLimits(plan, poor, Edge::payee);
        checkState(plan.moved() <= budget, "expected transfers within the budget");
        checkState(plan.balances.equals(after(plan.transfers)), "expected the balances after the transfers");
        Rational budgetPrice = Rational.of(plan.donorPrice).plus(Rational.of(plan.recipientPrice));
        Rational bound = budgetPrice
                .times(Rational.of(budget))
                .plus(surplus(rich, plan.donorPrice))
                .plus(surplus(poor, plan.recipientPrice));
        Rational gain = objective(balances).minus(objective(plan.balances));
        checkState(
                budgetPrice.signum() >= 0 && gain.equals(bound),
                "expected a duality gap of 0, got %s against %s",
                gain,
                bound);
    }

    private void checkLimits(Plan<P> plan, List<Account<P>> side, Function<Edge<P>, P> party) {
        Map<P, Long> room = new TreeMap<>();
        side.forEach(account -> room.put(account.party, account.limit));
        for (Edge<P> transfer : plan.transfers) {
            checkState(
                    transfer.amount() > 0 && room.merge(party.apply(transfer), -transfer.amount(), Long::sum) >= 0,
                    "expected a transfer that harms nobody, got %s",
                    transfer);
        }
    }

    private Rational surplus(List<Account<P>> side, long price) {
        return sum(
                side,
                account -> Rational.of(Math.max(0, Math.subtractExact(account.weight, price)))
                        .times(Rational.of(account.limit)));
    }

    /** Spreads a total over one side: by descending weight, and within a weight by water-filling. */
    private final class Allocation {
        final TreeMap<P, Long> whole = new TreeMap<>();
        final TreeMap<P, Rational> fractional = new TreeMap<>();

        /** The largest weight of a party that has not reached its limit, or 0. */
        long marginalWeight;

        Allocation(List<Account<P>> side, long total) {
            TreeMap<Long, List<Account<P>>> byWeight =
                    side.stream().collect(Collectors.groupingBy(Account::weight, TreeMap::new, Collectors.toList()));
            long left = total;
            for (List<Account<P>> equals : byWeight.descendingMap().values()) {
                long room = totalAt(equals, Long.MAX_VALUE);
                fill(equals, Math.min(left, room));
                if (left < room) {
                    marginalWeight = equals.getFirst().weight;
                    break;
                }
                left -= room;
            }
        }

        private void fill(List<Account<P>> accounts, long total) {
            long level = level(accounts, total);
            Predicate<Account<P>> isRising =
                    account -> account.rank <= level && account.amountAt(level) < account.limit;
            long odd = total - totalAt(accounts, level);
            Rational fraction = Rational.of(
                    odd, Math.max(1, accounts.stream().filter(isRising).count()));
            for (Account<P> account : accounts) {
                long amount = account.amountAt(level);
                fractional.put(
                        account.party, Rational.of(amount).plus(isRising.test(account) ? fraction : Rational.ZERO));
                long extra = isRising.test(account) ? Math.min(1, odd) : 0;
                odd -= extra;
                set(account.party, amount + extra);
            }
        }

        /** The highest whole level that the total pays for. */
        private long level(List<Account<P>> accounts, long total) {
            long level = 0;
            for (long bit = Long.highestOneBit(Long.MAX_VALUE); bit > 0; bit >>= 1) {
                level += totalAt(accounts, level + bit) <= total ? bit : 0;
            }
            return level;
        }

        void set(P party, long amount) {
            if (amount == 0) {
                whole.remove(party);
            } else {
                whole.put(party, amount);
            }
        }
    }
}
