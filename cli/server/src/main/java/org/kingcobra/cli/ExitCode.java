package org.kingcobra.cli;

/** The exit statuses, which are the same for every subcommand. */
public final class ExitCode {
    /** The command succeeded. */
    public static final int OK = 0;

    /** The command ran and found a problem, such as a malformed line or a violated invariant. */
    public static final int FOUND_WRONG = 1;

    /** The command did not run, because an option or a file is invalid. It wrote nothing to standard output. */
    public static final int USAGE = 2;

    /** The build failed, the group could not be started or did not answer, or the output could not be written. */
    public static final int GROUP_FAILED = 3;

    /** The group has recorded an approval, and has changed nothing yet: other key holders must approve the proposal. */
    public static final int APPROVALS_NEEDED = 4;

    /**
     * {@code verify} has found a receipt {@code UNPROVEN}: its signatures are right, but at most f of its signers
     * still vote. Or {@code history} can prove only a part of a history.
     */
    public static final int UNPROVEN = 5;

    private ExitCode() {}
}
