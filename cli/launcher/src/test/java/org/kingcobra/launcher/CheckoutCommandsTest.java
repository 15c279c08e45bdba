package org.kingcobra.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Sets;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.server.KingCobra;
import picocli.CommandLine;

class CheckoutCommandsTest {
    @Test
    void theServerSaysWhereEachOtherCommandIs() {
        CommandLine server = KingCobra.COMMANDS.parser();
        Set<String> others = Sets.difference(
                Launcher.COMMANDS.parser().getSubcommands().keySet(),
                server.getSubcommands().keySet());
        assertTrue(others.contains("analyse"));
        for (String name : others) {
            for (String line : List.of(name, name + " --json", "help " + name)) {
                StringWriter err = new StringWriter();
                assertEquals(
                        ExitCode.USAGE,
                        server.setErr(new PrintWriter(err, true)).execute(line.split(" ", -1)));
                assertTrue(err.toString().contains("run './kingcobra " + name + "' in a checkout"), err::toString);
            }
        }
    }

    @Test
    void theHelpFitsAScreenAndAHalf() {
        String help = Launcher.COMMANDS.parser().getUsageMessage(CommandLine.Help.Ansi.OFF);
        assertTrue(help.lines().count() <= 40 && help.lines().allMatch(line -> line.length() <= 100), help);
        assertTrue(help.lines().anyMatch(line -> line.startsWith("  5 ")), help);
    }
}
