package org.kingcobra.cli.console;

import com.google.common.collect.Lists;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.cli.TokenFile;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.group.GroupFileOptions;
import org.kingcobra.cli.group.ReaderOptions;
import org.kingcobra.http.internal.JsonEncoder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "console",
        description =
                "Serves a read-only web console for a running group, on localhost. Open the address that it"
                        + " prints, which contains a token, to watch replica health, warnings, corrupt members, parties, proposals, payments and sensors.")
public final class ConsoleCommand extends Subcommand {
    private static final int PORT_MAX = 65_535;
    private static final int TIMEOUT_SECONDS_MAX = 600;

    @Mixin
    private GroupFileOptions group;

    @Option(
            names = "--port",
            paramLabel = "N",
            description = "the port on 127.0.0.1; 0 picks a free one (default: 8035)")
    private int port = 8_035;

    @Mixin
    private ReaderOptions reader;

    @Option(
            names = "--seeds",
            paramLabel = "NAME",
            split = ",",
            description = "the trusted members, by name or key, from whose ratings reputation (merit) is computed"
                    + " (default: all clients in the key folder)")
    private List<String> seeds = new ArrayList<>();

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "how long to wait for an answer from the group, in seconds (default: 5)")
    private int timeoutSeconds = 5;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "the file with the token that a browser must send; a missing file is created with a random"
                    + " token (default: NAME.console-token in the key folder, with the NAME of --as)")
    private Optional<Path> tokenFile = Optional.empty();

    /** Serves until the process ends, or the thread is interrupted. The group need not run yet. */
    @Override
    public Integer call() {
        UsageException.checkRange("--port", port, 0, PORT_MAX, "");
        UsageException.checkRange("--timeout", timeoutSeconds, 1, TIMEOUT_SECONDS_MAX, " seconds");
        GroupConfig config = group.load();
        Set<ClientId> seedKeys = seedKeys(config);
        ClientOptions options = ClientOptions.DEFAULT.withTimeout(Duration.ofSeconds(timeoutSeconds));
        String name = reader.name(config).orElse("anonymous");
        Identity identity = reader.identity(config);
        ConsoleLogin login = new ConsoleLogin(
                TokenFile.readOrCreate(tokenFile.orElse(config.keyFolder().resolve(name + ".console-token"))));
        try (Client client = Clients.connect(config, identity, options);
                ConsoleFeed feed =
                        new ConsoleFeed(client, identity, config, seedKeys, Duration.ofSeconds(timeoutSeconds));
                ConsoleServer server = new ConsoleServer(port, feed, login)) {
            show("The console is at " + server.url() + login.query() + " until you press Ctrl-C.");
            return untilInterrupted();
        }
    }

    private Set<ClientId> seedKeys(GroupConfig config) {
        Map<String, ClientId> names = config.keys().names();
        List<ClientId> given = Lists.transform(seeds, seed -> JsonEncoder.key(names, seed));
        return UsageException.checked("unknown seed: ", () -> new TreeSet<>(seeds.isEmpty() ? names.values() : given));
    }
}
