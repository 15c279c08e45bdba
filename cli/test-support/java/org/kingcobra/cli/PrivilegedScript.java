package org.kingcobra.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.kingcobra.testing.ChildJvm;

/**
 * Runs a script that needs tools or privileges. Its exit status 77 skips the test, with its output as the reason. Where
 * {@code KINGCOBRA_PRIVILEGED} is set, the machine should have both, so that status fails the test.
 */
public final class PrivilegedScript {
    private static final int SKIPPED = 77;
    private static final int MINUTES_MAX = 30;

    private PrivilegedScript() {}

    /** Returns the output of a script that has succeeded and printed PASS. The folder gets its log. */
    public static String pass(ProcessBuilder script, Path folder) throws IOException, InterruptedException {
        Path log = folder.resolve("script.log");
        script.environment().put("JAVA_HOME", ChildJvm.HOME);
        Process process =
                script.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try {
            boolean hasEnded = process.waitFor(MINUTES_MAX, TimeUnit.MINUTES);
            String output = Files.readString(log);
            System.out.print(output);
            assertTrue(hasEnded, output);
            assumeTrue(process.exitValue() != SKIPPED || System.getenv("KINGCOBRA_PRIVILEGED") != null, output);
            assertEquals(0, process.exitValue(), output);
            assertTrue(output.contains("\nPASS"), output);
            return output;
        } finally {
            process.destroy();
            process.waitFor();
        }
    }
}
