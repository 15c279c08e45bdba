package org.kingcobra.launcher;

import org.kingcobra.cli.CommandGroup;
import org.kingcobra.cli.CommandRunner;
import org.kingcobra.cli.bench.BenchCommand;
import org.kingcobra.cli.sim.SimCommand;
import org.kingcobra.tools.Tools;

/** The entry point of the script {@code kingcobra}: all commands of a checkout. */
public final class Launcher {
    public static final CommandRunner COMMANDS =
            Tools.COMMANDS.with(CommandGroup.of("Test and measure", SimCommand.class, BenchCommand.class));

    private Launcher() {}

    public static void main(String[] arguments) {
        COMMANDS.runAndExit(arguments);
    }
}
