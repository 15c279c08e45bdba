package org.kingcobra.tools;

import org.kingcobra.cli.CommandGroup;
import org.kingcobra.cli.CommandRunner;
import org.kingcobra.cli.demo.DemoCommand;
import org.kingcobra.cli.equilibrium.EquilibriumCommand;
import org.kingcobra.cli.flow.ExportCommand;
import org.kingcobra.cli.flow.FlowCommand;
import org.kingcobra.cli.fuse.FuseCommand;
import org.kingcobra.cli.history.HistoryCommand;
import org.kingcobra.cli.legacy.EventNetCommand;
import org.kingcobra.cli.legacy.ImportLedgerCommand;
import org.kingcobra.cli.legacy.ImportQueueCommand;
import org.kingcobra.cli.merit.MeritCommand;
import org.kingcobra.cli.warehouse.TabledHistoryCommand;
import org.kingcobra.server.KingCobra;

/** The server's commands, plus the demo and the analysis tools. */
public final class Tools {
    public static final CommandRunner COMMANDS = KingCobra.COMMANDS
            .replacing(HistoryCommand.class, TabledHistoryCommand.class)
            .with(
                    CommandGroup.of("See a group at work", DemoCommand.class),
                    CommandGroup.of(
                            "Analyse data",
                            FuseCommand.class,
                            FlowCommand.class,
                            ExportCommand.class,
                            MeritCommand.class,
                            EquilibriumCommand.class,
                            EventNetCommand.class,
                            ImportQueueCommand.class,
                            ImportLedgerCommand.class));

    private Tools() {}

    public static void main(String[] arguments) {
        COMMANDS.runAndExit(arguments);
    }
}
