package org.kingcobra.cli.sim;

import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;

@Command(
        name = "sim",
        description = "Runs groups in virtual time under drawn faults, and says what they broke.",
        subcommands = {
            SimRunCommand.class,
            SimReplayCommand.class,
            SimExplainCommand.class,
            SimPlantedCommand.class,
            HelpCommand.class
        },
        mixinStandardHelpOptions = true)
public final class SimCommand {}
