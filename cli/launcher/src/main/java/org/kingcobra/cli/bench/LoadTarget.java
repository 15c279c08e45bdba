package org.kingcobra.cli.bench;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.cli.UsageException.expect;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Maps;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bench.compare.GroupSpec;
import org.kingcobra.bench.compare.TlsGroup;
import org.kingcobra.bench.load.ReplicaCosts;
import org.kingcobra.bench.load.internal.ExecutionTotals;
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
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.testing.ConnectedClients;
import org.kingcobra.bft.testing.ConsortiumSetup;
import org.kingcobra.bft.testing.NamedClients;
import org.kingcobra.cli.StandardServices;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.group.GroupFileOptions;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands;

/** The measured group and its clients. With {@code --service} or {@code --consortium} it is a temporary group in this JVM. */
final class LoadTarget implements AutoCloseable {
    private static final int CONNECT_SECONDS_MIN = 10;
    private static final long FUNDS = 1_000_000_000;

    private final LoadOptions options;
    private final Consumer<String> notices;

    /** An operation may connect a role on its own thread. */
    private final Deque<Runnable> closers = new ConcurrentLinkedDeque<>();

    private final Optional<UserConsortium> consortium;
    private final Map<String, String> keysByRole;
    private @Nullable GroupConfig config;
    private ExecutionTotals.Source costs = ExecutionTotals.Source.NONE;
    private boolean mintsForClients;

    LoadTarget(LoadOptions options, Consumer<String> notices) {
        this.options = options;
        this.notices = notices;
        this.keysByRole = options.keysByRole();
        this.consortium = Optional.of(options.consortium)
                .filter(name -> !name.isEmpty())
                .map(name -> UserConsortium.load(name, options.services));
        consortium.ifPresent(user -> keysByRole.values().forEach(name -> keyOf(name, user.setup())));
    }

    /** Starts or finds the group. */
    GroupConfig open() {
        if (consortium.isPresent()) {
            adopt(consortium.get().startReplicas(newFolder()));
            setUp(consortium.get().setup());
        } else if (options.startsGroup()) {
            startServices();
        } else {
            config = options.group.load();
            if (!options.metrics.isEmpty()) {
                ScrapedCosts scraped = new ScrapedCosts(options.metrics, notices);
                closers.push(scraped::close);
                scraped.check();
                costs = scraped;
            }
        }
        return config();
    }

    private GroupConfig config() {
        return requireNonNull(config);
    }

    private void startServices() {
        Map<String, String> settings = new TreeMap<>(StandardServices.settings(List.of()));
        settings.putAll(options.settings);
        List<Mount> mounts = options.services.checkedMounts(settings, Optional.empty());
        adopt(new TlsGroup(GroupSpec.of(GroupSpec.Kind.TLS, true), newFolder(), mounts.toArray(Mount[]::new)));
        mintsForClients = mounts.stream().anyMatch(mount -> mount.name().equals(Ledger.NAME));
    }

    private Path newFolder() {
        TemporaryFolder folder = TemporaryFolder.create();
        closers.push(folder::close);
        return folder.path();
    }

    private void adopt(TlsGroup group) {
        closers.push(group::close);
        config = group.config();
        costs = new ReplicaCosts(
                group.config().addresses().keySet().stream().map(group::metrics).toList());
    }

    /** The set-up has the default timeout, because a short one is meant for the warm group. */
    private void setUp(ConsortiumSetup setup) {
        try {
            closers.push(
                    setup.applyTo(new ConnectedClients(setup.keys(), key -> connect(key, ClientOptions.DEFAULT)))
                            ::close);
        } catch (LoadFailedException e) {
            throw e;
        } catch (IllegalStateException | IllegalArgumentException e) {
            throw new UsageException(SafeText.line("invalid --consortium: " + e.getMessage()));
        }
    }

    /** Connects clients that use the keys in turn. Throws a {@code ClientException} if the group does not serve a key. */
    List<Client> clients(int count) {
        expect(
                keysByRole.keySet().equals(Set.copyOf(keysByRole.values())),
                "--as ROLE=NAME only for an operation that implements Consumer<NamedClients>");
        List<Identity> keys = List.copyOf(keys(keysByRole.isEmpty() ? defaultSigners() : keysByRole.values())
                .values());
        checkConnections(keys.isEmpty() ? 1 : Math.ceilDiv(count, keys.size()));
        List<Identity> signers = IntStream.range(0, count)
                .mapToObj(i -> keys.isEmpty() ? Identities.generate() : keys.get(i % keys.size()))
                .toList();
        try {
            List<Client> clients = signers.stream().map(this::connect).toList();
            fund(signers);
            return clients;
        } catch (ClientNotPermittedException e) {
            if (keys.isEmpty()) {
                throw new UsageException(
                        "the group serves only permitted keys: specify one with --as NAME, after 'kingcobra govern permit NAME'");
            }
            throw e;
        }
    }

    private Collection<String> defaultSigners() {
        return consortium
                .map(UserConsortium::setup)
                .map(setup -> setup.clientNames().stream().findFirst().orElse(ConsortiumSetup.OPERATOR))
                .or(config()::partyKeyName)
                .stream()
                .toList();
    }

    /** Connects the clients of all roles, once for each instance of the operation. */
    List<NamedClients> roles(int instances) {
        expect(
                !keysByRole.isEmpty() || consortium.isPresent(),
                "the roles of the operation, as in --as buyer,seller or --as buyer=alice,seller=bob");
        Map<String, Identity> byName = keys(keysByRole.values());
        Map<String, Identity> keys = new LinkedHashMap<>();
        consortium.ifPresent(user -> keys.putAll(user.setup().keys()));
        keysByRole.forEach((role, name) -> keys.put(role, byName.get(name)));
        checkConnections(instances * (1 + keysByRole.size() - byName.size()));
        List<NamedClients> all = new ArrayList<>();
        while (all.size() < instances) {
            NamedClients roles = new Roles(new ConnectedClients(keys, this::connect));
            Stream.concat(
                            keysByRole.keySet().stream(),
                            consortium.stream().flatMap(user -> user.setup().clientNames().stream()))
                    .forEach(roles::client);
            all.add(roles);
        }
        fund(byName.values());
        return all;
    }

    /** The set-up of a consortium keeps one client for each key. */
    private void checkConnections(int perKey) {
        int most = Limits.CONNECTED_INSTANCES_MAX - (consortium.isPresent() ? 1 : 0);
        if (perKey > most) {
            throw new UsageException(
                    "a key can have at most " + most + " clients: lower --clients, or specify more keys with --as");
        }
    }

    private Map<String, Identity> keys(Collection<String> names) {
        return Maps.toMap(names, name -> {
            if (consortium.isPresent()) {
                return keyOf(name, consortium.get().setup());
            }
            return options.startsGroup() && !name.equals(GroupConfig.AUTHORITY)
                    ? Identities.generate()
                    : GroupFileOptions.checked(() -> config().identity(name));
        });
    }

    private static Identity keyOf(String name, ConsortiumSetup setup) {
        Map<String, Identity> keys = setup.keys();
        expect(keys.containsKey(name), "--as with some of " + keys.keySet() + ", got " + SafeText.of(name));
        return requireNonNull(keys.get(name));
    }

    private Client connect(Identity key) {
        return connect(key, ClientOptions.DEFAULT.withTimeout(options.timeout));
    }

    private Client connect(Identity key, ClientOptions clientOptions) {
        Client client = Clients.connect(config(), key, clientOptions);
        closers.push(client::close);
        awaitConnected(client);
        return client;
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

    private void fund(Collection<Identity> keys) {
        if (!mintsForClients) {
            return;
        }
        try (Client mint = Clients.connect(config(), config().identity(GroupConfig.AUTHORITY))) {
            for (Identity key : keys) {
                mint.call(new LedgerCommands.MintAmount(FUNDS / keys.size(), key.id()));
            }
        } catch (RefusedException e) {
            notices.accept("the clients may lack coins, because the ledger refused to mint them: " + e.getMessage());
        }
    }

    ExecutionTotals.Source costs() {
        return costs;
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
    }

    /** Reports an unknown role as a mistake in the options. */
    private record Roles(NamedClients known) implements NamedClients {
        @Override
        public Client client(String name) {
            return known.client(checked(name));
        }

        @Override
        public Identity identity(String name) {
            return known.identity(checked(name));
        }

        private String checked(String name) {
            if (!names().contains(name)) {
                throw new UsageException("the operation acts as " + SafeText.of(name) + ", but the roles are " + names()
                        + ": add that role to --as");
            }
            return name;
        }

        @Override
        public Set<String> names() {
            return known.names();
        }
    }
}
