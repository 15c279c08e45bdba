package org.kingcobra.cli;

/** An option or a file is invalid. The message explains the mistake, and nothing has been printed yet. */
public final class UsageException extends Exception {
    public UsageException(String message) {
        super(message);
    }
}
