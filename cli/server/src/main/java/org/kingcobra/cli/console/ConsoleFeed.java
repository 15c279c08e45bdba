package org.kingcobra.cli.console;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.common.base.Stopwatch;
import com.google.common.base.Suppliers;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.admin.ClientRequests.ClientOf;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.internal.runtime.Relay;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.status.GroupStatus;
import org.kingcobra.bft.verify.ProofFile;
import org.kingcobra.cli.group.RequestText;
import org.kingcobra.console.ConsoleReader;
import org.kingcobra.console.ConsoleSite;
import org.kingcobra.console.ConsoleSnapshot;
import org.kingcobra.console.GroupActivity;
import org.kingcobra.console.PartyState;

/** Gives the server the pages and receipts of one group. It is safe to use from any thread. */
final class ConsoleFeed implements AutoCloseable {
    private static final Duration AGE_MAX = Duration.ofSeconds(15);
    private static final OnDemandValue.Pacing STATE = new OnDemandValue.Pacing(Duration.ofMillis(1_500), AGE_MAX);

    /** Each status opens a new connection to each replica, so it is asked for less often. */
    private static final OnDemandValue.Pacing STATUS = new OnDemandValue.Pacing(Duration.ofSeconds(5), AGE_MAX);

    /** A request waits this long for a read. Then it gets the last state. */
    private static final Duration WAIT = Duration.ofSeconds(2);

    private final Client client;
    private final GroupConfig atStart;

    private final InstantSource clock = InstantSource.system();
    private final ExecutorService readers = Executors.newCachedThreadPool(
            Thread.ofPlatform().daemon().name("kingcobra-console-read-", 0).factory());
    private final OnDemandValue<ConsoleSnapshot> state;
    private final OnDemandValue<GroupStatus> status;
    private final OnDemandValue<Duration> probe;
    private final AtomicReference<GroupActivity> activity = new AtomicReference<>(GroupActivity.NONE);

    // Only the one running read of the state uses these.
    private Map<ClientId, String> keyNames = Map.of();
    private Map<ClientId, String> clientNames = Map.of();
    private Instant namesDue = Instant.MIN;

    ConsoleFeed(Client client, Identity identity, GroupConfig config, Set<ClientId> seeds, Duration timeout) {
        this.client = client;
        atStart = config;
        Supplier<ConsoleReader> reader = Suppliers.memoize(() -> new ConsoleReader(
                client,
                seeds.stream()
                        .map(key -> client.call(new ClientOf(ClientKey.of(key))))
                        .collect(Collectors.toSet())));
        state = new OnDemandValue<>(
                () -> withParties(reader.get().read(names(), clock.instant())), STATE, clock, readers);
        status = new OnDemandValue<>(() -> readStatus(identity, timeout), STATUS, clock, readers);
        probe = new OnDemandValue<>(this::measureLatency, STATUS, clock, readers);
    }

    /** The group file with the newest members, which the client learns from the replicas. */
    private GroupConfig config() {
        return atStart.withChain(Relay.of(client).configurations());
    }

    /** Each name takes a query. So they are resolved when the key folder has changed, and each minute for replaced keys. */
    private Map<ClientId, String> names() {
        GroupConfig config = config();
        Map<ClientId, String> inFolder = ConsoleSnapshot.namesOf(
                config, config.chain().newest().parties().getOrDefault(client.key(), ""));
        if (!inFolder.equals(keyNames) || clock.instant().isAfter(namesDue)) {
            clientNames = ConsoleSnapshot.byClient(client::call, inFolder);
            keyNames = inFolder;
            namesDue = clock.instant().plus(Duration.ofMinutes(1));
        }
        return clientNames;
    }

    private ConsoleSnapshot withParties(ConsoleSnapshot snapshot) {
        return config().chain().newest().parties().isEmpty()
                ? snapshot
                : snapshot.withParties(PartyState.read(client, new RequestText(client)::describe));
    }

    /** The reports are dated by the start, because only a replica that is down makes the end late. */
    private GroupStatus readStatus(Identity key, Duration timeout) {
        Instant start = clock.instant();
        GroupStatus reports = Clients.status(config(), key, timeout);
        activity.updateAndGet(known -> known.withStatus(start, reports));
        return reports;
    }

    /** A read with a receipt is ordered like a command, and changes no service. The plain read opens the connections. */
    private Duration measureLatency() {
        ByteString query = AuthorityCommands.membershipStatus();
        untyped(client).read(AuthorityCommands.TAG, query);
        Stopwatch watch = Stopwatch.createStarted();
        untyped(client).readReceipt(AuthorityCommands.TAG, query);
        Duration latency = watch.elapsed();
        Instant end = clock.instant();
        activity.updateAndGet(known -> known.withLatency(end, latency));
        return latency;
    }

    ConsoleSite.Page page(String path, Map<String, String> parameters) {
        var _ = probe.refresh();
        CompletableFuture<?> reported = status.refresh();
        await(path.equals("/") ? CompletableFuture.allOf(state.refresh(), reported) : state.refresh(), WAIT);
        OnDemandValue.Latest<ConsoleSnapshot> agreed = state.latest();
        ConsoleSnapshot snapshot = agreed.value().orElseGet(() -> ConsoleSnapshot.unread(client.groupId()));
        return new ConsoleSite(
                        client,
                        status.latest()
                                .current()
                                .map(reports -> snapshot.withStatus(reports, atStart.historyId()))
                                .orElse(snapshot),
                        requireNonNull(activity.get()),
                        agreed.problem())
                .page(path, parameters);
    }

    private static void await(CompletableFuture<?> read, Duration most) {
        read.copy()
                .completeOnTimeout(null, most.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    /** The receipt of a record that the group still keeps. A plain read comes first, because a receipt is ordered. */
    Optional<ByteString> receipt(Query<?> query) {
        return client.submit(query)
                .join()
                .value()
                .map(_ -> client.receipt(query).file());
    }

    /** The proof of a replica's conviction that the group still keeps. */
    Optional<ByteString> convictionProof(long number) {
        return client.faultRecord().convictions().stream()
                .filter(conviction -> conviction.number() == number)
                .findFirst()
                .map(conviction ->
                        ProofFile.fetch(client, conviction, new GroupAuthority(client).chain(config().chain())));
    }

    @Override
    public void close() {
        readers.shutdownNow();
    }
}
