package org.kingcobra.bench.features;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bench.compare.GroupSpec;
import org.kingcobra.bench.compare.TlsGroup;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.court.Court;
import org.kingcobra.court.CourtRules;
import org.kingcobra.court.Panel;
import org.kingcobra.court.client.Arbiter;
import org.kingcobra.fusion.service.FusionService;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerConfiguration;

/** A group of four with TLS, fsync and the standard services, its clients, and the threads that run a job. */
public final class Site implements AutoCloseable {
    /** The name of the caller's key file. */
    public static final String CALLER = "caller";

    /** The number of requests that a job keeps in flight. */
    public static final int THREADS = 64;

    /** No wait of a job lasts longer. */
    public static final Duration WAIT_MAX = Duration.ofMinutes(1);

    static final GroupSpec GROUP = GroupSpec.of(GroupSpec.Kind.TLS, /* isSynced= */ true);
    static final long FUNDS = 1L << 40;

    private static final String RUN = UUID.randomUUID().toString();
    private static final AtomicLong REQUESTS = new AtomicLong();

    private final Deque<AutoCloseable> closers = new ArrayDeque<>();
    private final ExecutorService threads = Executors.newFixedThreadPool(
            THREADS, Thread.ofPlatform().daemon().name("bench-job-", 0).factory());
    private final List<Identity> idleArbiters = new ArrayList<>(
            Stream.generate(Identities::generate).limit(CourtRules.SEATS).toList());
    private final Identity callerKey = Identities.generate();
    private final Path folder;
    private final GroupConfig config;
    private final Client bank;
    private final Client caller;
    private int names;

    Site(Path folder) {
        this.folder = folder;
        Identity mint = Identities.generate();
        CourtRules court = CourtRules.defaults(
                mint.id(), idleArbiters.stream().map(Identity::id).toList());
        Mount[] mounts = Stream.concat(
                        Stream.of(Court.withMarket(court, LedgerConfiguration.defaults(mint.id(), Long.MAX_VALUE))),
                        Stream.of(FusionService.MOUNT, IdempotencyService.mount(), Chores.mount()))
                .toArray(Mount[]::new);
        TlsGroup group = new TlsGroup(GROUP, folder.resolve("group"), mounts);
        own(threads::shutdownNow);
        own(group::close);
        config = group.config();
        config.saveIdentity(CALLER, callerKey);
        bank = connect(config, mint);
        fund(bank.id());
        caller = connect(callerKey);
    }

    /** Closes this when the site closes, before what was handed over earlier. */
    public void own(AutoCloseable closer) {
        closers.push(closer);
    }

    public Path folder() {
        return folder;
    }

    public Path configFile() {
        return config.keyFolder().resolve(GroupConfig.FILE_NAME);
    }

    /** The client whose key the doors use. */
    public Client caller() {
        return caller;
    }

    Identity callerKey() {
        return callerKey;
    }

    /** The mint. It makes the plain payments, so that no job changes its coins. */
    Client bank() {
        return bank;
    }

    /** Starts the arbiters that do not run yet. They uphold every claim. */
    void startArbiters() {
        for (Identity key : idleArbiters) {
            own(new Arbiter(connect(key), key, matter -> Panel.Vote.UPHOLD).start());
        }
        idleArbiters.clear();
    }

    /** A new client with money. */
    Client connect(Identity key) {
        fund(key.id());
        return connect(config, key);
    }

    Client connect(GroupConfig group, Identity key) {
        Client client = Clients.connect(group, key);
        own(client);
        return client;
    }

    void fund(ClientId account) {
        bank.call(new MintAmount(FUNDS, account));
    }

    /** A number that no other job of this site has, for the name of a queue, a type or a file. */
    int newNumber() {
        return ++names;
    }

    /** Runs a step for each number below the count, on all threads, and rethrows a failure. */
    void inParallel(int count, IntConsumer step) {
        AtomicInteger next = new AtomicInteger();
        Runnable steps = () -> {
            for (int number = next.getAndIncrement(); number < count; number = next.getAndIncrement()) {
                step.accept(number);
            }
        };
        CompletableFuture.allOf(Stream.generate(() -> CompletableFuture.runAsync(steps, threads))
                        .limit(Math.min(count, THREADS))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    public static String newRequestId() {
        return RUN + "-" + REQUESTS.incrementAndGet();
    }

    public static <T> T await(CompletableFuture<T> result) {
        return result.orTimeout(WAIT_MAX.toSeconds(), TimeUnit.SECONDS).join();
    }

    /** Fails the row unless the two values are equal. */
    public static void expect(Object expected, @Nullable Object actual, String what) {
        if (!expected.equals(actual)) {
            throw new LoadFailedException("expected " + expected + " as " + what + ", got " + actual);
        }
    }

    @Override
    @SuppressWarnings("IllegalCatch") // AutoCloseable declares it
    public void close() {
        try {
            while (!closers.isEmpty()) {
                closers.pop().close();
            }
        } catch (Exception e) {
            throw new LoadFailedException("a door did not close: " + e, e);
        }
    }
}
