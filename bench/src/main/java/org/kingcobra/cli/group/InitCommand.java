package org.kingcobra.cli.group;

import static com.google.common.base.Preconditions.checkArgument;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Address;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.cli.CommandProvider;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.StandardServices;
import org.kingcobra.cli.UsageException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "init",
        description = "Makes a group for several machines: its keys, their certificates and group.yaml.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
@SuppressWarnings("NullAway.Init") // picocli sets the fields before the call
final class InitCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(
            names = "--dir",
            required = true,
            paramLabel = "FOLDER",
            description = "where the files go; none is replaced")
    private Path folder;

    @Option(names = "--replicas", paramLabel = "N", description = "how many (default: one for each host, or 4)")
    private @Nullable Integer replicas;

    @Option(
            names = "--hosts",
            split = ",",
            paramLabel = "HOST[:PORT]",
            description = "one for each replica (default: localhost, with consecutive ports)")
    private List<String> hosts = new ArrayList<>();

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description = "of hosts that name none, or the first on localhost (default: 7400)")
    private int port = 7_400;

    @Option(
            names = "--heap-mb",
            paramLabel = "N",
            description = "the smallest Java heap of a replica, from which the group's limits follow (default: 2048)")
    private int heapMegabytes = 2_048;

    @Override
    public Integer call() throws UsageException {
        GroupConfig config = GroupFileOptions.checked(this::create);
        PrintWriter out = spec.commandLine().getOut();
        out.print(config.genesis() + " replicas, which tolerates "
                + config.genesis().size().f() + " faulty: " + folder.resolve(GroupConfig.FILE_NAME) + "\n");
        config.addresses()
                .forEach((id, address) -> out.print("replica " + id + " at " + address + " needs that file and "
                        + config.keyFile("replica-" + id) + "\n"));
        out.print("client keys: " + String.join(", ", config.clients().keySet()) + "\n");
        config.passwordWarning(GroupConfig.AUTHORITY)
                .ifPresent(warning -> spec.commandLine()
                        .getErr()
                        .println("kingcobra: " + warning + ". The same holds for the other key files"));
        return ExitCode.OK;
    }

    private GroupConfig create() {
        GroupConfig made =
                GroupConfig.create(folder, addresses(), GroupConfig.Rules.forHeap((long) heapMegabytes << 20));
        Map<String, ClientId> clients = new TreeMap<>(made.clients());
        for (String name : StandardServices.CLIENTS) {
            if (!clients.containsKey(name)) {
                Identity key = Identities.generate();
                made.saveIdentity(name, key);
                clients.put(name, key.id());
            }
        }
        GroupConfig config = made.withClients(clients).withServices(StandardServices.settings(clients));
        config.save(folder.resolve(GroupConfig.FILE_NAME));
        return config;
    }

    private List<Address> addresses() {
        if (hosts.isEmpty()) {
            return IntStream.range(0, new GroupSize(replicas == null ? 4 : replicas).n())
                    .mapToObj(id -> new Address("localhost", port + id))
                    .toList();
        }
        checkArgument(
                replicas == null || replicas == hosts.size(), "expected %s hosts, got %s", replicas, hosts.size());
        return hosts.stream()
                .map(host -> Address.parse(host.contains(":") && !host.endsWith("]") ? host : host + ":" + port))
                .toList();
    }

    /** Contributes this command. */
    public static final class Provider implements CommandProvider {
        @Override
        public Object command() {
            return new InitCommand();
        }
    }
}
