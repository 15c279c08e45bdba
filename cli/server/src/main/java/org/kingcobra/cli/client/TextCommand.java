package org.kingcobra.cli.client;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The words {@code [in ASSET] VERB ARGUMENT...}. A last argument TEXT or JSON takes all remaining words. The factories throw
 * {@link IllegalArgumentException} for words that do not fit the verb.
 */
record TextCommand(Optional<String> asset, Verb verb, List<String> arguments) {
    static final String IN = "in";
    private static final CharMatcher BLANK = CharMatcher.anyOf(" \t\r\n");
    static final Splitter WORDS = Splitter.on(BLANK).omitEmptyStrings().trimResults(BLANK);
    private static final Set<Verb> OF_ONE_ASSET = EnumSet.of(
            Verb.MINT,
            Verb.SEND,
            Verb.STATEMENT,
            Verb.HOLDS,
            Verb.BALANCE,
            Verb.SUPPLY,
            Verb.BURN,
            Verb.FREEZE,
            Verb.UNFREEZE,
            Verb.GRANT,
            Verb.REVOKE_GRANT);

    /** Splits a line at its blanks, and keeps those within its text. */
    static TextCommand ofLine(String line) {
        return of(WORDS.limit(textIndex(WORDS.splitToList(line)).orElse(line.length()) + 1)
                .splitToList(line));
    }

    /** Takes the words of a shell as they are: none is split, trimmed or dropped. */
    static TextCommand of(List<String> words) {
        int at = verbIndex(words);
        checkArgument(at == 0 || at < words.size(), "expected in ASSET COMMAND");
        String word = words.isEmpty() ? "" : words.get(at);
        Verb verb = Verb.of(word);
        checkArgument(
                at == 0 || OF_ONE_ASSET.contains(verb),
                "%s takes no asset: after in ASSET, expected one of %s",
                word,
                Verb.words(OF_ONE_ASSET));
        int text = Math.min(words.size(), textIndex(words).orElse(words.size()));
        List<String> given = new ArrayList<>(words.subList(at + 1, text));
        if (text < words.size()) {
            given.add(String.join(" ", words.subList(text, words.size())));
        }
        String usage = String.join(" ", verb.arguments());
        int required = verb.arguments().size() - CharMatcher.is('[').countIn(usage);
        boolean fits =
                given.size() >= required && (given.size() <= verb.arguments().size() || usage.endsWith("..."));
        checkArgument(fits && !given.subList(0, required).contains(""), "expected %s %s", word, usage);
        return new TextCommand(Optional.of(words).filter(_ -> at > 0).map(all -> all.get(1)), verb, List.copyOf(given));
    }

    private static int verbIndex(List<String> words) {
        return !words.isEmpty() && words.getFirst().equals(IN) ? 2 : 0;
    }

    /** The index at which TEXT or JSON begins, in a command that begins with these words. */
    static Optional<Integer> textIndex(List<String> words) {
        return words.stream()
                .skip(verbIndex(words))
                .findFirst()
                .flatMap(Verb::named)
                .map(Verb::arguments)
                .filter(names -> String.join(" ", names).matches(".*(TEXT|JSON)]?"))
                .map(names -> verbIndex(words) + names.size());
    }
}
