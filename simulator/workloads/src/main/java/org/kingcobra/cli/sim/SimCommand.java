package org.kingcobra.cli.sim;

import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;

@Command(
        name = "sim",
        description = "Simulates groups under random faults, and reports violated invariants.",
        subcommands = {
            SimRunCommand.class,
            SimReplayCommand.class,
            SimExplainCommand.class,
            SimPlantedCommand.class,
            HelpCommand.class
        },
        mixinStandardHelpOptions = true)
public final class SimCommand {}
