package org.kingcobra.cli.flow;

import com.google.common.base.Splitter;
import java.util.ArrayList;
import java.util.Currency;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The words in a column's name, in any style: {@code Value_IN(ETH)} has the words "value in" and the currency ETH.
 *
 * @param words in lower case, without the currency
 */
record ColumnWords(List<String> words, Optional<String> currency) {
    private static final Set<String> CODES = Stream.concat(
                    Currency.getAvailableCurrencies().stream().map(Currency::getCurrencyCode),
                    Stream.of("BTC", "ETH", "BNB", "SOL", "TRX", "XRP", "LTC", "USDT", "USDC", "DAI", "MATIC", "AVAX"))
            .collect(Collectors.toUnmodifiableSet());

    /** Codes that are also words. They count as currencies only in brackets. */
    private static final Set<String> WORDS = Set.of("all", "top", "try", "cup", "pen", "mad", "bob", "gel", "sos");

    private static final Pattern BRACKETED = Pattern.compile("[(\\[]\\s*([A-Z]{3,5}|\\p{Sc})\\s*[)\\]]");
    private static final Pattern REPETITION = Pattern.compile("[#.]\\d+$");
    private static final Splitter SPLITTER = Splitter.on(
                    Pattern.compile("[^\\p{L}\\d]+|(?<=\\p{Ll})(?=\\p{Lu})|(?<=\\p{Lu})(?=\\p{Lu}\\p{Ll})"))
            .omitEmptyStrings();

    static ColumnWords of(String name) {
        Matcher bracketed = BRACKETED.matcher(REPETITION.matcher(name).replaceFirst(""));
        Optional<String> currency = bracketed.find() ? Optional.of(bracketed.group(1)) : Optional.empty();
        List<String> words = new ArrayList<>();
        for (String part : SPLITTER.split(bracketed.replaceAll(" "))) {
            String word = part.toLowerCase(Locale.ROOT);
            if (isCurrency(word) && !WORDS.contains(word)) {
                currency = Optional.of(word.toUpperCase(Locale.ROOT));
            } else {
                words.add(word);
            }
        }
        return new ColumnWords(words, currency);
    }

    static boolean isCurrency(String code) {
        return CODES.contains(code.toUpperCase(Locale.ROOT));
    }

    /** Whether the words, joined by blanks, match a regular expression. */
    boolean matches(String pattern) {
        return String.join(" ", words).matches(pattern);
    }

    /** The starts of the words that do not match: "Amount Paid" and "Payment Currency" share "pa". */
    Set<String> stemsBeside(String pattern) {
        return words.stream()
                .filter(word -> !word.matches(pattern))
                .map(word -> word.substring(0, Math.min(word.length(), word.startsWith("pa") ? 2 : 4)))
                .collect(Collectors.toSet());
    }
}
