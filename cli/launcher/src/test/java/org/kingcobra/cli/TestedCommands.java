package org.kingcobra.cli;

import org.kingcobra.launcher.Launcher;

/** The commands that {@link CommandRun} knows in this module. */
final class TestedCommands {
    static final CommandRunner ALL = Launcher.COMMANDS;

    private TestedCommands() {}
}
