package org.kingcobra.cli.bench;

import com.google.common.base.Stopwatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.kingcobra.bench.compare.GroupSpec;
import org.kingcobra.bench.compare.TlsGroup;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bench.peer.TemporaryFolder;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientNotPermittedException;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.cli.StandardServices;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.group.GroupFileOptions;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands;

/** The measured group and its clients. With {@code --service} it is a temporary group in this JVM. */
final class LoadTarget implements AutoCloseable {
    private static final int CONNECT_SECONDS_MIN = 10;
    private static final long FUNDS = 1_000_000_000;

    private final LoadOptions options;
    private final Consumer<String> notices;
    private final Deque<Runnable> closers = new ArrayDeque<>();
    private final List<Client> clients = new ArrayList<>();

    LoadTarget(LoadOptions options, Consumer<String> notices) {
        this.options = options;
        this.notices = notices;
    }

    /** Connects the clients. Throws a {@code ClientException} if the group does not answer, or does not serve a key. */
    GroupConfig open() {
        if (!options.startsGroup()) {
            GroupConfig config = options.group.load();
            connectClients(config);
            return config;
        }
        Map<String, String> settings = new TreeMap<>(StandardServices.settings(List.of()));
        settings.putAll(options.settings);
        List<Mount> mounts = options.services.checkedMounts(settings, Optional.empty());
        TemporaryFolder folder = TemporaryFolder.create();
        closers.push(folder::close);
        TlsGroup group =
                new TlsGroup(GroupSpec.of(GroupSpec.Kind.TLS, true), folder.path(), mounts.toArray(Mount[]::new));

        closers.push(group::close);
        connectClients(group.config());
        if (mounts.stream().anyMatch(mount -> mount.name().equals(Ledger.NAME))) {
            fundClients(group.config());
        }
        return group.config();
    }

    private void connectClients(GroupConfig config) {
        List<String> names =
                options.signers.isEmpty() ? config.partyKeyName().stream().toList() : options.signers;
        List<Identity> keys = GroupFileOptions.checked(
                () -> names.stream().distinct().map(config::identity).toList());
        if (!keys.isEmpty() && options.clients() > Limits.CONNECTED_INSTANCES_MAX * keys.size()) {
            throw new UsageException("a key can have at most " + Limits.CONNECTED_INSTANCES_MAX
                    + " clients: lower --clients, or specify more keys with --as");
        }
        try {
            for (int i = 0; i < options.clients(); i++) {
                Identity key = keys.isEmpty() ? Identities.generate() : keys.get(i % keys.size());
                Client client = Clients.connect(config, key, ClientOptions.DEFAULT.withTimeout(options.timeout));
                closers.push(client::close);
                awaitConnected(client);
                clients.add(client);
            }
        } catch (ClientNotPermittedException e) {
            if (keys.isEmpty()) {
                throw new UsageException(
                        "the group serves only permitted keys: specify one with --as NAME, after 'kingcobra govern permit NAME'");
            }
            throw e;
        }
    }

    /** A short timeout for calls must not fail the first TLS handshakes of a cold JVM. */
    private static void awaitConnected(Client client) {
        Stopwatch waited = Stopwatch.createStarted();
        while (true) {
            try {
                client.awaitConnected();
                return;
            } catch (NotSentException e) {
                if (waited.elapsed().toSeconds() >= CONNECT_SECONDS_MIN) {
                    throw new LoadFailedException(
                            "cannot reach the group: " + e.getMessage() + ". Check it with 'kingcobra status'", e);
                }
            }
        }
    }

    private void fundClients(GroupConfig config) {
        try (Client mint = Clients.connect(config, config.identity(GroupConfig.AUTHORITY))) {
            for (Client client : clients) {
                mint.call(new LedgerCommands.MintAmount(FUNDS / clients.size(), client.id()));
            }
        } catch (RefusedException e) {
            notices.accept("the clients may lack coins, because the ledger refused to mint them: " + e.getMessage());
        }
    }

    List<Client> clients() {
        return clients;
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
    }
}
