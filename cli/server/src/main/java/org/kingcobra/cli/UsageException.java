package org.kingcobra.cli;

import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.internal.text.SafeText;

/** An option or a file is invalid. The message explains the mistake, and nothing has been printed yet. */
public final class UsageException extends RuntimeException {
    /** More than in other lines, because a message may list choices, and ends with its advice. */
    private static final int CHARACTERS_MAX = 8_000;

    /** The message may quote untrusted text, so it is escaped here. */
    public UsageException(String message) {
        this(List.of(message));
    }

    UsageException(List<String> lines) {
        super(lines.stream().map(line -> SafeText.line(line, CHARACTERS_MAX)).collect(Collectors.joining("\n")));
    }

    public static void check(boolean condition, String message) {
        if (!condition) {
            throw new UsageException(message);
        }
    }

    /** Rejects the options unless the condition holds. The text completes "expected ...". */
    public static void expect(boolean condition, String expected) {
        check(condition, "invalid options: expected " + expected);
    }

    public static void checkAtLeast(String option, long value, int least) {
        check(value >= least, "invalid " + option + ": expected at least " + least + ", got " + value);
    }

    /** Rejects an option's value outside its inclusive range. The unit is empty, or begins with a space. */
    public static void checkRange(String option, int value, int least, int most, String unit) {
        String expected = least + " to " + most + unit;
        check(value >= least && value <= most, "invalid " + option + ": expected " + expected + ", got " + value);
    }

    /** Reports an argument or a group file that the action rejects as a usage error, which begins with the context. */
    public static <T> T checked(String context, Supplier<T> action) {
        try {
            return action.get();
        } catch (IllegalArgumentException | GroupStartException e) {
            throw new UsageException(context + e.getMessage());
        }
    }
}
