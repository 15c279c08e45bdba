package org.kingcobra.tools;

import org.kingcobra.cli.CommandGroup;
import org.kingcobra.cli.CommandRunner;
import org.kingcobra.cli.demo.DemoCommand;
import org.kingcobra.cli.history.HistoryCommand;
import org.kingcobra.cli.warehouse.TabledHistoryCommand;
import org.kingcobra.server.KingCobra;

/** The server's commands, plus the demo and the analysis tools. */
public final class Tools {
    public static final CommandRunner COMMANDS = KingCobra.COMMANDS
            .replacing(HistoryCommand.class, TabledHistoryCommand.class)
            .with(CommandGroup.of("Explore", DemoCommand.class, AnalyseCommand.class));

    private Tools() {}

    public static void main(String[] arguments) {
        COMMANDS.runAndExit(arguments);
    }
}
