package org.kingcobra.cli.table;

import java.util.Collection;
import java.util.Currency;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Recognizes a column of currencies by its cells, because its header may be in any language. */
final class CurrencyText {
    /** A column with more distinct values holds something else. */
    static final int VALUES_MAX = 256;

    /** A currency sign such as that of the dollar, with an optional prefix, or a common code outside ISO 4217. */
    private static final Pattern SIGN = Pattern.compile("[A-Z]{0,3}\\p{Sc}|S?FR\\.|RMB|NTD|NIS|BTC|ETH|USDT|USDC");

    /** Words that are a currency code only by accident, such as Bob or pen. */
    private static final Pattern WORD = Pattern.compile("[A-Za-z][a-z]{2}");

    /** Codes and English names in upper case. Metals are left out, and so is CHE, which is also a country's code. */
    private static final Set<String> NAMES = Currency.getAvailableCurrencies().stream()
            .filter(currency -> currency.getDefaultFractionDigits() >= 0)
            .flatMap(currency -> Stream.of(currency.getCurrencyCode(), currency.getDisplayName(Locale.ENGLISH)))
            .map(CurrencyText::upper)
            .filter(name ->
                    !Locale.getISOCountries(Locale.IsoCountryCode.PART1_ALPHA3).contains(name))
            .collect(Collectors.toUnmodifiableSet());

    private CurrencyText() {}

    /**
     * Whether the distinct cells of a column differ, and at least half of the filled ones name a currency.
     * The others may be currencies that are unknown here, and an empty cell may stand for the home currency.
     */
    static boolean areMixed(Collection<String> cells) {
        List<String> known = cells.stream()
                .filter(cell ->
                        NAMES.contains(upper(cell)) || SIGN.matcher(upper(cell)).matches())
                .toList();
        return count(cells) > 1
                && 2 * known.size() >= cells.size() - (cells.contains("") ? 1 : 0)
                && (count(known) > 1 || !known.stream().allMatch(WORD.asMatchPredicate()));
    }

    private static long count(Collection<String> cells) {
        return cells.stream().map(CurrencyText::upper).distinct().count();
    }

    private static String upper(String text) {
        return text.toUpperCase(Locale.ROOT);
    }
}
