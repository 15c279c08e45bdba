package org.kingcobra.cli;

import org.kingcobra.launcher.Launcher;

/** The commands that {@link CommandRun} knows in this module. */
public final class TestedCommands {
    public static final CommandRunner ALL = Launcher.COMMANDS;

    private TestedCommands() {}
}
