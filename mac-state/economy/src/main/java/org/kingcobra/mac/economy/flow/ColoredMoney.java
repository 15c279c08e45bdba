package org.kingcobra.mac.economy.flow;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.kingcobra.bft.math.Rational;
import org.kingcobra.mac.economy.flow.MoneyFlowGraph.Edge;

/**
 * Colored money is tax that is due on stored money and never reached the tax hub. This class has an estimate
 * from three totals, beside an exact audit of every taxpayer. Either is statistical evidence, never proof: the ledger
 * does not know the tax law.
 *
 * <p>The estimate lets one party's loss or overpayment hide another's evasion. The audit does not. The certificate
 * is that these two effects explain the whole difference.
 *
 * @param assessments one for each taxpayer, largest shortfall first
 */
public record ColoredMoney<P extends Comparable<P>>(Estimate estimate, List<Assessment<P>> assessments) {
    /**
     * The estimate for direct taxes. Amounts are units of money.
     *
     * @param inflow In: the money that entered the economy
     * @param outflow Out: the money that left it, tax aside
     * @param taxRate r, from 0 to 1
     * @param collected H: the tax that reached the hub
     */
    public record Estimate(Rational inflow, Rational outflow, Rational taxRate, Rational collected) {
        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException unless the tax rate is from 0 to 1
         */
        public Estimate {
            checkArgument(taxRate.isProbability(), "expected a tax rate from 0 to 1, got %s", taxRate);
        }

        /** In x r - Out x r - H. It is negative if too much was paid. */
        public Rational signed() {
            return inflow.minus(outflow).times(taxRate).minus(collected);
        }

        /** The absolute value |In x r - Out x r - H|, which takes overpayment for evasion. */
        public Rational absolute() {
            return signed().abs();
        }

        /** The form ||In - Out| x r - H|. It differs from {@link #absolute} where Out exceeds In. */
        public Rational fromStorage() {
            return inflow.minus(outflow).abs().times(taxRate).minus(collected).abs();
        }
    }

    /**
     * One taxpayer's account.
     *
     * @param base inflow minus outflow, without payments to and from the hub; negative for a loss
     * @param due the tax rate times the base; 0 for a loss
     * @param paid the amount that the party paid to the hub, less refunds
     */
    public record Assessment<P>(P party, long base, Rational due, long paid) {
        /** The tax due minus the tax paid. It is negative if the party paid too much. */
        public Rational shortfall() {
            return due.minus(Rational.of(paid));
        }
    }

    public ColoredMoney {
        assessments = List.copyOf(assessments);
    }

    /**
     * The signed estimate for indirect taxes: sales x rate - collected, in units of money. GDP and the ratio of tax to
     * GDP may stand in for sales and rate.
     */
    public static Rational indirect(Rational sales, Rational taxRate, Rational collected) {
        return new Estimate(sales, Rational.ZERO, taxRate, collected).signed();
    }

    /**
     * Assesses all parties except the hub and the exempt ones. The graph must hold all payments of the period;
     * {@link TrailAudit} checks that.
     *
     * @param exempt parties outside the taxed economy, such as the mint and sinks
     * @throws IllegalArgumentException if the graph lacks the hub, or the rate is not from 0 to 1
     */
    public static <P extends Comparable<P>> ColoredMoney<P> audit(
            MoneyFlowGraph<P> graph, P hub, Rational taxRate, Set<P> exempt) {
        checkArgument(graph.contains(hub), "expected a tax hub that is a party of the graph, got %s", hub);
        Function<P, Sector> sector =
                party -> party.equals(hub) ? Sector.HUB : exempt.contains(party) ? Sector.EXEMPT : Sector.TAXED;
        List<Edge<Sector>> totals = graph.contract(sector).edges();
        Estimate estimate = new Estimate(
                between(totals, Sector.EXEMPT, Sector.TAXED),
                between(totals, Sector.TAXED, Sector.EXEMPT),
                taxRate,
                between(totals, Sector.TAXED, Sector.HUB).minus(between(totals, Sector.HUB, Sector.TAXED)));
        List<Assessment<P>> assessments = graph.parties().stream()
                .filter(party -> sector.apply(party) == Sector.TAXED)
                .map(party -> {
                    long paid = graph.amount(party, hub) - graph.amount(hub, party);
                    long base = graph.storage(party) + paid;
                    return new Assessment<>(party, base, taxRate.times(Rational.of(Math.max(0, base))), paid);
                })
                .sorted(Comparator.comparing(Assessment<P>::shortfall).reversed())
                .toList();
        ColoredMoney<P> result = new ColoredMoney<>(estimate, assessments);
        result.verify();
        return result;
    }

    private static Rational between(List<Edge<Sector>> totals, Sector payer, Sector payee) {
        return Rational.of(totals.stream()
                .filter(edge -> edge.payer() == payer && edge.payee() == payee)
                .mapToLong(Edge::amount)
                .sum());
    }

    /** The exact colored money: the sum of all positive shortfalls. */
    public Rational evaded() {
        return positiveSum(Assessment::shortfall);
    }

    /** The total that parties paid beyond their due. */
    public Rational overpaid() {
        return positiveSum(assessment -> Rational.ZERO.minus(assessment.shortfall()));
    }

    /** The tax rate times all losses. The estimate subtracts it. */
    public Rational lossOffset() {
        return positiveSum(assessment -> Rational.of(-assessment.base)).times(estimate.taxRate);
    }

    /** The error of the estimate: the exact amount minus the signed estimate. */
    public Rational difference() {
        return evaded().minus(estimate.signed());
    }

    /**
     * Checks that the assessments reconcile with the totals.
     *
     * @throws IllegalStateException if they do not
     */
    public void verify() {
        checkState(
                difference().equals(overpaid().plus(lossOffset())),
                "expected overpayments and losses that explain a difference of %s",
                difference());
    }

    private Rational positiveSum(Function<Assessment<P>, Rational> term) {
        return assessments.stream()
                .map(term)
                .filter(value -> value.signum() > 0)
                .reduce(Rational.ZERO, Rational::plus);
    }

    private enum Sector {
        TAXED,
        HUB,
        EXEMPT
    }
}
