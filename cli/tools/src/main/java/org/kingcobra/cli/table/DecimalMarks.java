package org.kingcobra.cli.table;

import com.google.common.base.CharMatcher;
import java.util.Optional;
import java.util.regex.Pattern;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.UsageException;

/** Collects the evidence that numbers give about their decimal mark. 1,5 and 1.234,5 show a comma; 1,234 shows nothing. */
public final class DecimalMarks {
    private static final CharMatcher MARKS = CharMatcher.anyOf(".,");
    private static final CharMatcher DIGITS = CharMatcher.inRange('0', '9');
    private static final Pattern OPEN = Pattern.compile("[1-9][0-9]{0,2}[.,][0-9]{3}");

    private long points;
    private long commas;
    private Optional<String> openPoint = Optional.empty();
    private Optional<String> openComma = Optional.empty();

    /** Takes a cell, which may have a sign and a unit. */
    public void add(String cell) {
        if (MARKS.matchesNoneOf(cell)) {
            return;
        }
        String digits = DIGITS.negate().trimFrom(cell);
        int last = MARKS.lastIndexIn(digits);
        if (last < 0) {
            return;
        }
        boolean isComma = digits.charAt(last) == ',';
        if (OPEN.matcher(digits).matches()) {
            openComma = isComma ? openComma.or(() -> Optional.of(cell)) : openComma;
            openPoint = isComma ? openPoint : openPoint.or(() -> Optional.of(cell));
        } else if (isComma == (digits.indexOf(digits.charAt(last)) == last)) {
            commas++; // one comma, or points between groups
        } else {
            points++;
        }
    }

    char likeliest() {
        return commas > points || (commas == points && openComma.isPresent()) ? ',' : '.';
    }

    /**
     * A number that may mean two things, if the others do not settle it.
     *
     * @param isPointAlwaysDecimal whether the file is of a kind in which a lone point is always the decimal mark
     */
    Optional<String> doubtful(boolean isPointAlwaysDecimal) {
        if ((points > 0) != (commas > 0)) {
            return Optional.empty();
        }
        return openComma.or(() -> isPointAlwaysDecimal && commas == 0 ? Optional.empty() : openPoint);
    }

    /** The mark, a point or a comma. */
    char decide(boolean isPointAlwaysDecimal) throws UsageException {
        Optional<String> doubtful = doubtful(isPointAlwaysDecimal);
        if (doubtful.isPresent()) {
            throw new UsageException("the decimal mark is ambiguous: " + SafeText.of(doubtful.get())
                    + " may have decimals or thousands, and the other numbers do not settle it; give "
                    + "--decimal-mark point or comma");
        }
        return likeliest();
    }
}
