package org.kingcobra.server;

import java.util.List;
import org.kingcobra.cli.CommandGroup;
import org.kingcobra.cli.CommandRunner;
import org.kingcobra.cli.VersionCommand;
import org.kingcobra.cli.client.ArbiterCommand;
import org.kingcobra.cli.client.ClientCommand;
import org.kingcobra.cli.client.GatewayCommand;
import org.kingcobra.cli.client.VerifyCommand;
import org.kingcobra.cli.console.ConsoleCommand;
import org.kingcobra.cli.group.BackupCommand;
import org.kingcobra.cli.group.ConvictionsCommand;
import org.kingcobra.cli.group.FindForkCommand;
import org.kingcobra.cli.group.GovernCommand;
import org.kingcobra.cli.group.InitCommand;
import org.kingcobra.cli.group.LostVoterCommand;
import org.kingcobra.cli.group.PartyCommand;
import org.kingcobra.cli.group.RecoverCommand;
import org.kingcobra.cli.group.RehearseUpgradeCommand;
import org.kingcobra.cli.group.ReplicaCommand;
import org.kingcobra.cli.group.SchemaCommand;
import org.kingcobra.cli.group.StatusCommand;
import org.kingcobra.cli.group.TrustCommand;
import org.kingcobra.cli.history.HistoryCommand;

/** The entry point of the server's archive: the commands that run and operate a group. */
public final class KingCobra {
    public static final CommandRunner COMMANDS = new CommandRunner(List.of(
            CommandGroup.of(
                    "Run a group",
                    PartyCommand.class,
                    InitCommand.class,
                    ReplicaCommand.class,
                    StatusCommand.class,
                    ConsoleCommand.class,
                    ClientCommand.class,
                    GatewayCommand.class,
                    TrustCommand.class,
                    SchemaCommand.class,
                    VersionCommand.class),
            CommandGroup.of(
                    "Change and recover a group",
                    GovernCommand.class,
                    RehearseUpgradeCommand.class,
                    BackupCommand.class,
                    RecoverCommand.class,
                    LostVoterCommand.class),
            CommandGroup.of(
                    "Find corrupt nodes",
                    ConvictionsCommand.class,
                    VerifyCommand.class,
                    HistoryCommand.class,
                    FindForkCommand.class,
                    ArbiterCommand.class)));

    private KingCobra() {}

    public static void main(String[] arguments) {
        COMMANDS.runAndExit(arguments);
    }
}
