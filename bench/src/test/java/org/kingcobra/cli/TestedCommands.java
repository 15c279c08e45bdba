package org.kingcobra.cli;

import org.kingcobra.bench.BenchCommand;
import org.kingcobra.tools.Tools;

/** The commands that {@link CommandRun} knows in this module. */
public final class TestedCommands {
    public static final CommandRunner ALL = Tools.COMMANDS.with(CommandGroup.of("Measure", BenchCommand.class));

    private TestedCommands() {}

    public static void main(String[] arguments) {
        ALL.runAndExit(arguments);
    }
}
