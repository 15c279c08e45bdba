package org.kingcobra.cli;

import org.kingcobra.tools.Tools;

/** The commands that {@link CommandRun} knows in this module. */
final class TestedCommands {
    static final CommandRunner ALL = Tools.COMMANDS;

    private TestedCommands() {}
}
