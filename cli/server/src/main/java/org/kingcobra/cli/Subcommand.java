package org.kingcobra.cli;

import java.io.PrintWriter;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.kingcobra.bft.internal.text.SafeText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A command of {@code kingcobra}, with the common help options and output streams. It returns an {@link ExitCode}. */
@Command(mixinStandardHelpOptions = true, sortOptions = false)
public abstract class Subcommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    protected final CommandSpec spec() {
        return spec;
    }

    /** Standard output, which is buffered. */
    protected final PrintWriter out() {
        return spec.commandLine().getOut();
    }

    protected final PrintWriter err() {
        return spec.commandLine().getErr();
    }

    /** Prints a line on standard output at once. The caller must escape untrusted text. */
    protected final void show(String line) {
        out().append(line + "\n").flush();
    }

    /** Prints a message on standard error, after the program's name. It is escaped, and shortened to one line. */
    protected final void warn(String message) {
        err().println("kingcobra: " + SafeText.line(message));
    }

    /** Waits while the command's programs work in the background, and returns the exit status. */
    protected static int untilInterrupted() {
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return ExitCode.OK;
    }
}
