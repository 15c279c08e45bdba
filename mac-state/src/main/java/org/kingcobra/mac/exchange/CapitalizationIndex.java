package org.kingcobra.mac.exchange;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableSortedMap;
import java.util.Map;
import java.util.TreeMap;
import org.kingcobra.bft.math.Rational;
import org.kingcobra.mac.Asset;

/**
 * An exact stock index: market capitalization over a divisor. Only prices move the level; every other change adjusts
 * the divisor. An unknown symbol, an empty index or a number that is not positive is an
 * {@link IllegalArgumentException}. Source: S&amp;P Dow Jones Indices, Index Mathematics Methodology.
 *
 * @param constituents by symbol
 */
public record CapitalizationIndex(Map<String, Constituent> constituents, Rational divisor) {
    /** The outstanding shares of a stock, and the price of one in an asset. */
    public record Constituent(Rational shares, Rational price, String currency) {
        public Constituent {
            checkPositive("number of shares", shares);
            checkPositive("price", price);
        }

        public static Constituent of(long shares, long price) {
            return new Constituent(Rational.of(shares), Rational.of(price), Asset.FIRST);
        }
    }

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if there is no constituent, their currencies differ, or the divisor is not positive
     */
    public CapitalizationIndex {
        constituents = ImmutableSortedMap.copyOf(constituents);
        long currencies = constituents.values().stream()
                .map(Constituent::currency)
                .distinct()
                .count();
        checkArgument(currencies == 1, "expected constituents in one currency, got %s currencies", currencies);
        checkPositive("divisor", divisor);
    }

    /** An index that starts at the given level, such as 100. */
    public static CapitalizationIndex startingAt(Rational level, Map<String, Constituent> constituents) {
        checkPositive("level", level);
        return new CapitalizationIndex(
                constituents, capitalization(constituents).dividedBy(level));
    }

    /** The market capitalization divided by the divisor. */
    public Rational level() {
        return capitalization(constituents).dividedBy(divisor);
    }

    /** The index after a trade at this price. */
    public CapitalizationIndex withPrice(String symbol, long price) {
        Constituent old = get(symbol);
        return new CapitalizationIndex(
                replace(symbol, new Constituent(old.shares(), Rational.of(price), old.currency())), divisor);
    }

    /** The index after a split of each share into {@code ratio} shares. */
    public CapitalizationIndex withSplit(String symbol, Rational ratio) {
        checkPositive("ratio", ratio);
        Constituent old = get(symbol);
        return with(
                symbol, new Constituent(old.shares().times(ratio), old.price().dividedBy(ratio), old.currency()));
    }

    /** Adds a constituent, or restates one after a share issue or a special dividend. */
    public CapitalizationIndex with(String symbol, Constituent constituent) {
        return startingAt(level(), replace(symbol, constituent));
    }

    /** The index without a constituent, at the same level. */
    public CapitalizationIndex without(String symbol) {
        Map<String, Constituent> rest = new TreeMap<>(constituents);
        rest.remove(symbol, get(symbol));
        return startingAt(level(), rest);
    }

    private Constituent get(String symbol) {
        Constituent found = constituents.get(symbol);
        if (found == null) {
            throw new IllegalArgumentException("expected a constituent of the index, got " + symbol);
        }
        return found;
    }

    private Map<String, Constituent> replace(String symbol, Constituent constituent) {
        Map<String, Constituent> changed = new TreeMap<>(constituents);
        changed.put(symbol, constituent);
        return changed;
    }

    private static Rational capitalization(Map<String, Constituent> constituents) {
        return constituents.values().stream()
                .map(one -> one.shares().times(one.price()))
                .reduce(Rational.ZERO, Rational::plus);
    }

    private static void checkPositive(String label, Rational number) {
        checkArgument(number.signum() > 0, "expected a positive %s, got %s", label, number);
    }
}
