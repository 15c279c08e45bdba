package org.kingcobra.cli;

import java.util.function.Supplier;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.internal.text.SafeText;

/** An option or a file is invalid. The message explains the mistake, and nothing has been printed yet. */
public final class UsageException extends Exception {
    public UsageException(String message) {
        super(message);
    }

    /** Rejects the options unless the condition holds. The text completes "expected ...". */
    public static void expect(boolean condition, String expected) throws UsageException {
        if (!condition) {
            throw new UsageException("invalid options: expected " + expected);
        }
    }

    /** Rejects an option's value outside its inclusive range. The unit is empty, or begins with a space. */
    public static void checkRange(String option, int value, int least, int most, String unit) throws UsageException {
        if (value < least || value > most) {
            throw new UsageException(
                    "invalid " + option + ": expected " + least + " to " + most + unit + ", got " + value);
        }
    }

    /** Reports an argument or a group file that the action rejects as a usage error, which begins with the context. */
    public static <T> T checked(String context, Supplier<T> action) throws UsageException {
        try {
            return action.get();
        } catch (IllegalArgumentException | GroupStartException e) {
            throw new UsageException(context + SafeText.line(String.valueOf(e.getMessage())));
        }
    }
}
