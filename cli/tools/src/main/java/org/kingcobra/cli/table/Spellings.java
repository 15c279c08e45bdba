package org.kingcobra.cli.table;

import java.text.Normalizer;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.UsageException;

/** The ids of one kind in a table. Two that people would read alike may be one member or two, which only the user knows. */
public final class Spellings {
    enum Rule {
        REFUSE,
        MERGE,
        KEEP
    }

    /** In an id with digits and without spaces, such as a wallet's address, letter case can matter. */
    private static final Predicate<String> IS_CODE =
            Pattern.compile("\\S*\\d\\S*").asMatchPredicate();

    private final Rule rule;
    private final boolean mergesNames;
    private final Map<String, String> ids = new HashMap<>();
    private final Map<String, String> firstByLooks = new HashMap<>();

    /** @param areNames whether people have typed the ids. Without a rule, those that are no codes are then merged */
    Spellings(Optional<Rule> rule, boolean areNames) {
        this.rule = rule.orElse(Rule.REFUSE);
        mergesNames = areNames && rule.isEmpty();
    }

    /** How many spellings stand for an earlier one. */
    public int merged() {
        return ids.size() - firstByLooks.size();
    }

    /** The id that a cell of this row stands for. */
    public String id(String cell, TableRow row) {
        String text = Normalizer.normalize(cell, Normalizer.Form.NFC); // macOS stores an accent as its own character.
        String id = rule == Rule.KEEP
                ? cell
                : ids.computeIfAbsent(text, _ -> firstByLooks.computeIfAbsent(looks(text), _ -> text));
        if (rule == Rule.REFUSE && !id.equals(text) && (!mergesNames || (IS_CODE.test(id) && IS_CODE.test(text)))) {
            throw new UsageException(
                    SafeText.of(cell) + " in line " + row.line() + " differs from " + SafeText.of(id)
                            + " only in letter case, spaces, a final period or character width: give --similar-ids merge if they are the same, or else --similar-ids keep");
        }
        return id;
    }

    private static String looks(String id) {
        return Normalizer.normalize(id, Normalizer.Form.NFKC)
                .toUpperCase(Locale.ROOT)
                .replaceAll("[\\p{Z}\\p{Cc}\\p{Cf}]|\\.$", "");
    }
}
