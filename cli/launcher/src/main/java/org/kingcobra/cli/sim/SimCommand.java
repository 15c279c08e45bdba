package org.kingcobra.cli.sim;

import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;

@Command(
        name = "sim",
        description = "Tests KingCobra by deterministic simulation with fault injection. A schedule is one simulated"
                + " run of a group with random faults, such as crashes, network partitions and Byzantine replicas."
                + " The simulator checks invariants during each schedule, and can replay any failure exactly.",
        subcommands = {
            SimRunCommand.class,
            SimReplayCommand.class,
            SimExplainCommand.class,
            SimPlantedCommand.class,
            HelpCommand.class
        },
        mixinStandardHelpOptions = true)
public final class SimCommand {}
