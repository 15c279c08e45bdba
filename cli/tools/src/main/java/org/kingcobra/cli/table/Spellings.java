package org.kingcobra.cli.table;

import java.text.Normalizer;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.UsageException;

/** The ids of one kind in a table. Two that people would read alike may be one member or two, which only the user knows. */
public final class Spellings {
    enum Rule {
        REFUSE,
        MERGE,
        KEEP
    }

    private final Rule rule;
    private final Map<String, String> ids = new HashMap<>();
    private final Map<String, String> firstByLooks = new HashMap<>();

    Spellings(Rule rule) {
        this.rule = rule;
    }

    /** The id that a cell of this row stands for. */
    public String id(String cell, TableRow row) {
        String text = Normalizer.normalize(cell, Normalizer.Form.NFC); // macOS stores an accent as its own character.
        String id = rule == Rule.KEEP
                ? cell
                : ids.computeIfAbsent(text, _ -> firstByLooks.computeIfAbsent(looks(text), _ -> text));
        if (rule == Rule.REFUSE && !id.equals(text)) {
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
