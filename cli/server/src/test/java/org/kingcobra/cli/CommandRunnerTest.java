package org.kingcobra.cli;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.IndeterminateOutcomeException;
import org.kingcobra.bft.model.OperationId;
import picocli.CommandLine.Command;

class CommandRunnerTest {
    private final ClientException silence = IndeterminateOutcomeException.unanswered(
            new OperationId(Identities.wellKnown("somebody").id(), 7), 15_000);

    /** The failure that {@link Failing} throws. */
    private static final AtomicReference<RuntimeException> FAILURE = new AtomicReference<>();

    @Command(name = "fail")
    static final class Failing implements Callable<Integer> {
        @Override
        public Integer call() {
            throw requireNonNull(FAILURE.get());
        }
    }

    @Test
    void theHelpListsTheCommandsOfARunningGroupFirst() {
        List<String> headings = CommandRun.of("--help").lines().stream()
                .filter(line -> line.matches("[A-Z][a-z ]+:"))
                .toList();
        assertEquals(
                List.of("Run a group:", "Change and recover a group:", "Find corrupt nodes:", "Exit status:"),
                headings);
    }

    @Test
    void aGroupThatDoesNotAnswerEndsWithOneLineAndNoStackTrace() {
        assertIsOneLine(silence);
    }

    // however many stages of a future the failure went through
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 5})
    void theWrappersOfAFutureAreNotShown(int wrappings) {
        RuntimeException thrown = silence;
        for (int i = 0; i < wrappings; i++) {
            thrown = new CompletionException(thrown);
        }
        assertIsOneLine(thrown);
    }

    private void assertIsOneLine(RuntimeException thrown) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        FAILURE.set(thrown);
        int status = new CommandRunner(List.of(CommandGroup.of("Fail", Failing.class)))
                .run(new PrintWriter(out, true), new PrintWriter(err, true), "fail");
        assertEquals(ExitCode.GROUP_FAILED, status);
        assertEquals("", out.toString());
        assertEquals("kingcobra: " + silence.getMessage() + "\n", err.toString());
    }
}
