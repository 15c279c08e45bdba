package org.kingcobra.cli.console;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.FaultRecord;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.GroupStatus;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.verify.ProofFile;
import org.kingcobra.console.ConsolePage;
import org.kingcobra.console.ConsoleReader;
import org.kingcobra.console.ConsoleSnapshot;
import org.kingcobra.court.CourtCommands.LookUpVerdict;

/** Gives the server the current page and the receipts of one group. It is safe to use from any thread. */
final class ConsoleFeed implements AutoCloseable {
    private static final Duration AGE_MAX = Duration.ofSeconds(15);
    private static final OnDemand.Pacing STATE = new OnDemand.Pacing(Duration.ofMillis(1_500), AGE_MAX);

    /** Each status opens a new connection to each replica, so it is asked for less often. */
    private static final OnDemand.Pacing STATUS = new OnDemand.Pacing(Duration.ofSeconds(5), AGE_MAX);

    /** A request waits this long for a read. Then it gets the last state. */
    private static final Duration WAIT = Duration.ofSeconds(2);

    private final Client client;
    private final GroupConfig config;
    private final Map<ClientId, String> names = new TreeMap<>();
    private final ExecutorService readers = Executors.newFixedThreadPool(
            2,
            new ThreadFactoryBuilder()
                    .setDaemon(true)
                    .setNameFormat("kingcobra-console-read-%d")
                    .build());
    private final OnDemand<ConsoleSnapshot> state;
    private final OnDemand<GroupStatus> status;

    ConsoleFeed(Client client, GroupConfig config, Set<ClientId> seeds, Duration timeout) {
        this.client = client;
        this.config = config;
        new TreeMap<>(config.clients()).forEach((name, key) -> names.putIfAbsent(key, name));
        InstantSource clock = InstantSource.system();
        ConsoleReader reader = new ConsoleReader(client, names, seeds);
        state = new OnDemand<>(() -> reader.read(clock.instant()), STATE, clock, readers);
        status = new OnDemand<>(() -> Clients.status(config, timeout), STATUS, clock, readers);
    }

    String page() {
        CompletableFuture.allOf(state.refresh(), status.refresh())
                .completeOnTimeout(null, WAIT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        OnDemand.Latest<ConsoleSnapshot> agreed = state.latest();
        OnDemand.Latest<GroupStatus> reports = status.latest();
        ConsoleSnapshot snapshot = agreed.value().orElseGet(() -> ConsoleSnapshot.unread(client.groupId(), names));
        return ConsolePage.live(
                reports.value()
                        .filter(unused -> reports.problem().isEmpty())
                        .map(snapshot::withStatus)
                        .orElse(snapshot),
                agreed.problem());
    }

    /** The receipt of a verdict that the court still keeps. A plain read comes first, because a receipt is ordered. */
    Optional<ByteString> verdictReceipt(long number) {
        LookUpVerdict query = new LookUpVerdict(number);
        return client.submit(query)
                .join()
                .value()
                .map(unused -> client.receipt(query).file());
    }

    /** The proof of a replica's conviction that the group still keeps. */
    Optional<ByteString> convictionProof(long number) {
        return FaultRecord.read(client).convictions().stream()
                .filter(conviction -> conviction.number() == number)
                .findFirst()
                .map(conviction ->
                        ProofFile.fetch(client, conviction, new GroupAuthority(client).chain(config.chain())));
    }

    @Override
    public void close() {
        readers.shutdownNow();
    }
}
