package org.kingcobra.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** One run of the command line, by default in this process. */
public record CommandRun(int status, String out, String err) {
    public static CommandRun of(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int status = TestedCommands.ALL.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments);
        return new CommandRun(status, out.toString(), err.toString());
    }

    /** Runs a child process, whose output goes to files in the folder. It is killed if it takes too long. */
    public static CommandRun ofChild(ProcessBuilder command, Path folder, long minutesMax)
            throws IOException, InterruptedException {
        Path out = folder.resolve("out.txt");
        Path err = folder.resolve("err.txt");
        Process child =
                command.redirectOutput(out.toFile()).redirectError(err.toFile()).start();
        if (!child.waitFor(minutesMax, TimeUnit.MINUTES)) {
            child.destroyForcibly().waitFor();
        }
        return new CommandRun(child.exitValue(), Files.readString(out), Files.readString(err));
    }

    /** Fails the test unless the command succeeds. Returns its standard output. */
    public static String succeed(String... arguments) {
        CommandRun run = of(arguments);
        assertEquals(ExitCode.OK, run.status(), () -> String.join(" ", arguments) + ": " + run);
        return run.out();
    }

    public List<String> lines() {
        return out.lines().toList();
    }
}
