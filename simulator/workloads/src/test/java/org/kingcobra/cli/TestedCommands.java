package org.kingcobra.cli;

import org.kingcobra.cli.sim.SimCommand;
import org.kingcobra.server.KingCobra;

/** The commands that {@link CommandRun} knows in this module. */
final class TestedCommands {
    static final CommandRunner ALL = KingCobra.COMMANDS.with(CommandGroup.of("Test", SimCommand.class));

    private TestedCommands() {}
}
