package org.kingcobra.cli;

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
}
