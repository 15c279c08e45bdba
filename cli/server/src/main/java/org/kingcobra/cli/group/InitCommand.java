package org.kingcobra.cli.group;

import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.kingcobra.bft.Address;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.StandardServices;
import org.kingcobra.cli.UsageException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "init",
        description = "Creates the keys, the certificates and the group.yaml of a new group.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
@SuppressWarnings("NullAway.Init") // picocli sets the fields before the call
public final class InitCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private NewGroupOptions target;

    @Option(
            names = "--standbys",
            paramLabel = "N",
            description = "the number of standbys, which can replace convicted replicas; they use the last hosts "
                    + "(default: 0)")
    private int standbys;

    @Override
    public Integer call() throws UsageException {
        GroupConfig config = GroupFileOptions.checked(this::create);
        PrintWriter out = spec.commandLine().getOut();
        out.print(config.genesis() + " replicas, which tolerates "
                + config.genesis().size().f() + " faulty: " + target.folder.resolve(GroupConfig.FILE_NAME) + "\n");
        config.addresses()
                .forEach((id, address) -> out.print((config.chain().newest().isStandby(id) ? "standby " : "replica ")
                        + id + " at " + address + " needs that file and " + config.keyFile("replica-" + id) + "\n"));
        out.print("client keys: " + String.join(", ", config.clients().keySet()) + "\n");
        config.passwordWarning(GroupConfig.AUTHORITY)
                .ifPresent(warning -> spec.commandLine()
                        .getErr()
                        .println("kingcobra: " + warning + ". The same holds for the other key files"));
        return ExitCode.OK;
    }

    private GroupConfig create() {
        List<Address> all = target.addresses(standbys);
        int voters = all.size() - standbys;
        GroupConfig made = GroupConfig.create(
                target.folder,
                all.subList(0, voters),
                all.subList(voters, all.size()),
                target.rules().orElseGet(GroupConfig.Rules::usual));
        Map<String, ClientId> clients = new TreeMap<>(made.clients());
        for (String name : StandardServices.CLIENTS) {
            if (!clients.containsKey(name)) {
                Identity key = Identities.generate();
                made.saveIdentity(name, key);
                clients.put(name, key.id());
            }
        }
        GroupConfig config = made.withClients(clients).withServices(StandardServices.settings(clients));
        config.save(target.folder.resolve(GroupConfig.FILE_NAME));
        return config;
    }
}
