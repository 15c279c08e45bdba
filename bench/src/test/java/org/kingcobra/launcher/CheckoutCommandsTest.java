package org.kingcobra.launcher;

import org.kingcobra.server.KingCobra;
import org.kingcobra.cli.ExitCode;
import java.io.StringWriter;
import java.io.PrintWriter;
import java.util.Set;
import com.google.common.collect.Sets;
import java.util.List;
import org.junit.jupiter.api.Test;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import picocli.CommandLine;

class CheckoutCommandsTest {
    @Test
    void theServerSaysWhereEachOtherCommandIs() {
        CommandLine server = KingCobra.COMMANDS.parser();
        Set<String> others = Sets.difference(Launcher.COMMANDS.parser().getSubcommands().keySet(), server.getSubcommands().keySet());
        assertTrue(others.contains("history"));
        for (String name : others) {
            for (String line : List.of(name, name + " --json", "help " + name)) {
                StringWriter err = new StringWriter();
                assertEquals(ExitCode.USAGE, server.setErr(new PrintWriter(err, true)).execute(line.split(" ", -1)));
                assertTrue(err.toString().contains("run './kingcobra " + name + "' in a checkout"), err::toString);
            }
        }
    }
}
