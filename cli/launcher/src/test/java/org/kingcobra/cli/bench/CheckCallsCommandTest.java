package org.kingcobra.cli.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bench.hosts.RegisterCall;
import org.kingcobra.bench.hosts.RegisterHistory;
import org.kingcobra.sim.internal.check.Linearizability.Verdict;
import picocli.CommandLine;

class CheckCallsCommandTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            a fresh read     | swap 1 7 1 2 0;read 1 0 3 4 7                | true  | stale read: NOT_LINEARIZABLE
            a stale read     | swap 1 7 1 2 0;read 1 0 3 4 0                | false | answer: NOT_LINEARIZABLE
            a lost write     | swap 1 7 1 2 0;swap 1 8 3 4 0                | false | answer: NOT_LINEARIZABLE
            a repeated write | swap 1 7 1 2 ?;swap 1 8 3 4 7;read 1 0 5 6 7 | false | answer: NOT_LINEARIZABLE
            a late write     | swap 1 7 1 2 ?;swap 1 8 3 4 0;read 1 0 5 6 8;read 1 0 7 8 7 | true | answer: LINEARIZABLE
            two registers    | swap 1 7 1 2 0;read 2 0 3 4 0;read 1 0 5 6 7 | true  | answer: LINEARIZABLE
            nothing to plant | swap 1 7 1 4 0;read 1 0 3 5 7                | false | record for longer
            no answer        | swap 1 7 1 2 ?                               | false | nothing to check
            half a line      | swap 1 7 1                                   | false | expected a line
            """)
    void aHistoryPassesOnlyIfItIsLinearizableAndItsStaleCopyIsNot(
            String name, String lines, boolean passes, String expected, @TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve(name), lines.replace(';', '\n'));
        StringWriter output = new StringWriter();
        int status = new CommandLine(new CheckCallsCommand())
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output))
                .execute("--plant-stale-read", file.toString());
        assertEquals(passes, status == 0, output::toString);
        assertTrue(output.toString().contains(expected), output::toString);
    }

    @Test
    void manyUnansweredWritesDoNotHideAStaleRead() {
        List<RegisterCall> calls = new ArrayList<>();
        for (long i = 1; i <= 200; i++) {
            calls.add(new RegisterCall(1, 1_000 + i, 10 * i, 10 * i + 1, Optional.empty()));
            calls.add(new RegisterCall(1, i, 10 * i + 2, 10 * i + 3, Optional.of(i - 1)));
            calls.add(new RegisterCall(1, 0, 10 * i + 4, 10 * i + 5, Optional.of(i)));
        }
        calls.forEach(call -> assertEquals(call, RegisterCall.parse(call.line())));
        RegisterHistory history = new RegisterHistory(calls);
        assertEquals(Verdict.LINEARIZABLE, history.verdict());
        assertEquals(
                Verdict.NOT_LINEARIZABLE, history.withStaleRead().orElseThrow().verdict());
    }
}
