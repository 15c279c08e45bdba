package org.kingcobra.bft.internal.runtime.remote;

import com.google.common.base.Throwables;
import com.google.common.net.InetAddresses;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.ReplicaGroup.ReplicaStatus;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.ReplicaOptions.ConnectionLimits;
import org.kingcobra.bft.ReplicaServer;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.archive.backup.LogOwner;
import org.kingcobra.bft.internal.archive.history.HistoryUpkeepThreads;
import org.kingcobra.bft.internal.archive.history.RebuiltBatches;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.Refusal;
import org.kingcobra.bft.internal.node.replica.BootRecords;
import org.kingcobra.bft.internal.node.replica.Startup;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.runtime.ClientWorkers;
import org.kingcobra.bft.internal.runtime.GroupClient;
import org.kingcobra.bft.internal.runtime.GroupFolder;
import org.kingcobra.bft.internal.runtime.HeapShares;
import org.kingcobra.bft.internal.runtime.HeapShares.MemoryBudget;
import org.kingcobra.bft.internal.runtime.Inbox;
import org.kingcobra.bft.internal.runtime.Links;
import org.kingcobra.bft.internal.runtime.ReplicaClocks;
import org.kingcobra.bft.internal.runtime.ReplicaDisk;
import org.kingcobra.bft.internal.runtime.ReplicaHandle;
import org.kingcobra.bft.internal.runtime.ReplicaHandle.Self;
import org.kingcobra.bft.internal.runtime.ReplicaSetup;
import org.kingcobra.bft.internal.runtime.RunningReplica;
import org.kingcobra.bft.internal.runtime.net.NetworkThreads;
import org.kingcobra.bft.internal.runtime.net.TlsContexts;
import org.kingcobra.bft.internal.runtime.net.Transport;
import org.kingcobra.bft.internal.signer.AgentIdentity;
import org.kingcobra.bft.internal.storage.log.FileDescriptors;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.internal.util.EpochMicros;
import org.kingcobra.bft.internal.util.wire.BootRecord;
import org.kingcobra.bft.internal.util.wire.FrameKind;
import org.kingcobra.bft.internal.util.wire.Lane;
import org.kingcobra.bft.internal.util.wire.LinkHistory;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.status.ReplicaMetrics;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lifecycle of one replica on the network: its folder, its port, its clock and its stop. {@link Startup} decides
 * how it starts, and this class carries the events and performs the effects.
 */
final class NetworkReplica implements ReplicaServer, ReplicaEndpoint.Owner {
    private static final Logger LOG = LoggerFactory.getLogger(NetworkReplica.class);
    private static final long TIMER_MILLIS = 50;
    private static final long TICKS_PER_SECOND = 1_000 / TIMER_MILLIS;

    /** After this many ticks, the replica's turns have brought all its metrics up to date. */
    private static final int SETTLING_TICKS = 11;

    /** How long a start waits for a peer that neither answers nor refuses connections. */
    private static final Duration WITNESS_GRACE = Duration.ofSeconds(5);

    /** Its own commands never time out: one that was given up would hold the floor below a later REJOIN. */
    private static final ClientOptions OWN_CLIENT =
            ReplicaHandle.OWN_CLIENT.withRetryInterval(Duration.ofMillis(250)).withTimeout(Duration.ofDays(24));

    final ReplicaEndpoint endpoint;
    private final RunningReplica replica;
    private final BootFile boots;

    /** Guarded by this object. */
    private final Startup startup;

    private final ReplicaDisk disk;

    private final ReplicaOptions options;
    private final UnaryOperator<Links> wrapper;
    private final ReplicaClocks clock;
    private final NetworkThreads threads =
            new NetworkThreads(HeapShares.ofThisMachine(1).frames());
    private final ClientWorkers workers = new ClientWorkers();
    private final Executor bootWork = MoreExecutors.newSequentialExecutor(workers);
    private final AtomicBoolean isStopping = new AtomicBoolean();
    private final CountDownLatch stopped = new CountDownLatch(1);

    /** The newest vote of each peer in the files that this replica has quarantined. */
    private volatile Map<Integer, Certificate> quarantinedVotes = Map.of();

    /** As of the last step of the start, for the event loop. */
    private volatile Set<Integer> foreignPeers = Set.of();

    /**
     * Whether the peers have had their opportunity to show that its folder is outdated. Until then it orders nothing.
     */
    private volatile boolean isCleared;

    private volatile Optional<String> failure = Optional.empty();
    private volatile boolean isRetired;

    /**
     * As of the timer's previous question, so the timer never waits for the replica's lock. Clients begin once there is an
     * agreed time, so no clock is read before the group has its services.
     */
    private volatile boolean takesPart;

    /** Guarded by this object. */
    private final LostVoters lostVoters;

    private boolean hasReportedTime;
    private long lastExecuted;
    private long idleTicks;

    private NetworkReplica(
            GroupConfig config,
            Self member,
            ReplicaSetup setup,
            ConnectionLimits limits,
            TlsContexts tls,
            BootFile boots,
            UnaryOperator<Links> wrapper,
            ReplicaOptions options) {
        warnOfSlowSignatures();

        this.options = options;
        this.wrapper = wrapper;
        Transport.Settings settings = new Transport.Settings(
                "replica " + member.replicaId(),
                List.of(Lane.ORDER_LANE, Lane.BULK_LANE),
                limits,
                Math.max(config.rules().envelopeBytesMax(), 2 * Limits.UNORDERED_QUERY_BYTES_MAX));
        this.boots = boots;
        this.endpoint = new ReplicaEndpoint(
                config, member, setup, workers, this, handler -> new Transport(threads, tls, settings, handler));
        this.replica = endpoint.replica;

        this.disk = setup.disk();
        this.lostVoters = new LostVoters(
                member.replicaId(),
                boots.data(),
                options.lostVoters(),
                InstantSource.system(),
                System::nanoTime,
                LOG::warn);
        this.startup = new Startup(boots.settings(), boots.record(), new StartupIo());
        this.clock = new ReplicaClocks(List.of(replica), GroupOptions.DEFAULT.withSettings(options.settings()));
    }

    static ReplicaServer join(
            GroupConfig config, int id, ReplicaOptions options, List<Mount> mounts, UnaryOperator<Links> wrapper) {
        InetSocketAddress address = listenAddress(config, id, options);
        Self member = new Self(
                config.genesis(),
                id,
                options.identity().orElseGet(() -> config.identity(config.keys().nameOfReplica(id))));
        if (member.identity() instanceof AgentIdentity) {
            throw new GroupStartException(
                    "a replica signs several times for each batch, so its key cannot stay in an agent: give it a key file");
        }
        checkKey(config.chain(), id, member.identity().id());
        Path data = options.data().orElse(GroupFolder.replica(config.keyFolder(), id));
        FolderRelease.check(config, member, data);
        boolean needsHistory = !config.chain().newest().parties().isEmpty() && !options.isHistoryOff();
        ReplicaOptions resolved =
                needsHistory ? options.withHistory(options.history().orElse(data.resolve("history"))) : options;
        if (resolved.history().isEmpty()
                && (options.historyMaxAge().isPresent()
                        || options.historyMaxBytes().isPresent())) {
            LOG.warn(
                    "replica {} has a retention limit, but keeps no history: specify a history folder, or"
                            + " remove the limit",
                    id);
        }
        ReplicaSetup setup = ReplicaSetup.networked(config, options, data, mounts);
        TlsContexts tls = new TlsContexts(config.genesis().groupId(), member.identity());
        try {
            if (config.succession().isPresent()) {
                RebuiltBatches.adopt(
                        data, resolved.history(), config.succession().get().predecessor());
            }
            NetworkReplica server = new NetworkReplica(
                    config,
                    member,
                    setup,
                    affordable(id, options.limits()),
                    tls,
                    new BootFile(data, startupSettings(config, member, setup)),
                    wrapper,
                    resolved);
            server.start(address, mounts);
            return server;
        } catch (IOException e) {
            throw new GroupStartException(
                    "replica " + id + " cannot use the folder " + data + ": "
                            + (e instanceof FileSystemException ? e : e.getMessage()),
                    e);
        }
    }

    private static Startup.Settings startupSettings(GroupConfig config, Self member, ReplicaSetup setup) {
        return new Startup.Settings(
                member.genesis(),
                member.replicaId(),
                member.identity(),
                setup.signatures(),
                setup.order(),
                TimeUnit.MICROSECONDS.convert(WITNESS_GRACE),
                config.historyId());
    }

    private static void warnOfSlowSignatures() {
        if (Ed25519.fastest().isFallback()) {
            LOG.warn("signatures take about five times as long, because no native library has loaded: use"
                    + " AmazonCorrettoCryptoProvider with this system's classifier, and a temporary folder"
                    + " that is not mounted noexec");
        }
    }

    private static ConnectionLimits affordable(int id, ConnectionLimits wanted) {
        long free = FileDescriptors.free();
        ConnectionLimits limits = wanted.within(free);
        if (limits.clients() < wanted.clients()) {
            LOG.warn(
                    "replica {} accepts only {} client connections instead of {}, because its process may"
                            + " open only {} more files: raise the limit (ulimit -n, or LimitNOFILE)",
                    id,
                    limits.clients(),
                    wanted.clients(),
                    free);
        }
        return limits;
    }

    /** A key that the chain does not know may have been added since. */
    private static void checkKey(ConfigurationChain chain, int id, ClientId key) {
        chain.lastWith(key).ifPresent(last -> {
            if (last.replicaIdOf(key) != id) {
                throw new GroupStartException("wrong key for replica " + id + ": the key belongs to replica "
                        + last.replicaIdOf(key) + ". Check the id and the key file");
            }
            if (!chain.newest().key(id).orElse(key).equals(key)) {
                throw new GroupStartException(
                        "key " + key.abbreviated() + " has retired: start replica " + id + " with its current key");
            }
        });
    }

    private static InetSocketAddress listenAddress(GroupConfig config, int id, ReplicaOptions options) {
        Address address = options.listen()
                .or(() -> Optional.ofNullable(config.addresses().get(id)))
                .filter(known -> id >= 0 && id < GroupSize.MAX_REPLICAS)
                .orElseThrow(() -> new GroupStartException(
                        "expected one of the replica ids " + config.addresses().keySet() + ", got " + id));
        String host = address.host();
        boolean isLoopback = host.equals("localhost")
                || (InetAddresses.isInetAddress(host)
                        && InetAddresses.forString(host).isLoopbackAddress());
        return isLoopback || options.listen().isPresent()
                ? new InetSocketAddress(host, address.port())
                : new InetSocketAddress(address.port());
    }

    private void start(InetSocketAddress address, List<Mount> mounts) {
        boolean isStarted = false;
        try {
            ReleaseFile.check(boots, replica, mounts);
            replica.runInOwnJvm();
            endpoint.transport.bind(address);
            GroupClient own =
                    endpoint.open(replica.replies().identity(), OWN_CLIENT, new MemoryBudget(Long.MAX_VALUE), 0);
            own.connected();
            replica.attach(own);
            replica.replies().attach(own.instance(), own);
            replica.onStop(() -> stopSoon(Optional.of(replica.stopReason())));
            if (boots.wasDamaged()) {
                replica.monitor().damaged("has replaced the damaged file boots/record in its folder");
            }
            synchronized (this) {
                lostVoters.begin(endpoint.configurations().newest().voters());
                startup.begin();
            }
            if (historyId().isEmpty()) {
                LOG.info(
                        "replica {} has an empty folder, and asks its peers whether the group has started before",
                        id());
                endpoint.followChain(endpoint.configurations());
            }
            endpoint.transport.start();
            workers.every(this::onTimer, TIMER_MILLIS);
            isStarted = true;
        } catch (IOException e) {
            throw new GroupStartException("replica " + id() + " " + e.getMessage(), e);
        } catch (UncheckedIOException e) {
            throw new GroupStartException("replica " + id() + " cannot use its folder: " + e.getCause(), e);
        } finally {
            if (!isStarted) {
                stopSoon(Optional.of("its start has failed"));
                Uninterruptibles.awaitUninterruptibly(stopped);
            }
        }
    }

    private void onTimer() {
        step(() -> {
            lostVoters.poll();
            startup.onTick(RunningReplica.nowMicros());
        });
        if (isCleared && askWhetherItTakesPart()) {
            if (!hasReportedTime) {
                hasReportedTime = true;
                markStart();
                clock.reportNowUnlessClosed();
            }
            clock.onTimer(System.nanoTime());
        }
    }

    /** Returns the previous answer. Each question costs the replica a turn, so a healthy and idle one gets only one a second. */
    private boolean askWhetherItTakesPart() {
        long executed = replica.executed();
        boolean isIdle = executed == lastExecuted && replica.monitor().health() == ReplicaMetrics.Health.READY;
        lastExecuted = executed;
        idleTicks = isIdle ? idleTicks + 1 : 0;
        if (idleTicks > SETTLING_TICKS && idleTicks % TICKS_PER_SECOND != 0) {
            return takesPart;
        }
        return replica.afterInputs(
                        Inbox.OWN,
                        node -> takesPart =
                                node.takesPart() && node.executor().state().hasServices())
                && takesPart;
    }

    private void keepHistory(Path folder, Digest historyId) {
        try {
            replica.keepHistory(
                    new HistoryUpkeepThreads(folder, endpoint.config, historyId, new HistoryLinks(endpoint, options)));
        } catch (IOException e) {
            throw new GroupStartException(
                    "replica " + id() + " cannot keep its history in " + folder + " (" + e
                            + "): specify a writable folder of its own",
                    e);
        }
    }

    private void markStart() {
        try {
            var _ = replica.submitAsReplica(CoreCommands.started(endpoint.session));
        } catch (ClientException e) {
            LOG.debug("replica {} ended before it could mark its start", id());
        }
    }

    /** Passes one event to the start. Any failure stops the replica. */
    @SuppressWarnings("IllegalCatch") // A thread boundary: a service's constructor may throw anything.
    private synchronized void step(Runnable event) {
        if (isStopping.get()) {
            return;
        }
        try {
            event.run();
            foreignPeers = startup.foreignPeers();
            replica.monitor().setOutnumbered(startup.isOutnumbered());
            reportAwaited(startup.awaitedVoters());
        } catch (RuntimeException | Error e) {
            LOG.error("replica {} cannot start", id(), e);
            stopSoon(Optional.of("it could not start: " + e));
        }
    }

    private void reportAwaited(List<Integer> voters) {
        lostVoters.await(voters, replica.stateTime().agreedMicros());
        replica.monitor().setAwaitingVoters(!voters.isEmpty());
    }

    /** A stop holds the lock while it hands the lead over, so an event that waited would hold up the peers' frames. */
    @Override
    public void stepSoon(ObjLongConsumer<Startup> event) {
        bootWork.execute(() -> {
            if (!isStopping.get()) {
                step(() -> event.accept(startup, RunningReplica.nowMicros()));
            }
        });
    }

    @Override
    public Optional<Digest> historyId() {
        return BootRecords.historyId(boots.record());
    }

    @Override
    public Set<Integer> foreignPeers() {
        return foreignPeers;
    }

    @Override
    public boolean isCleared() {
        return isCleared;
    }

    @Override
    public Links wrap(Links direct) {
        return wrapper.apply(direct);
    }

    @Override
    public void afterBootFrames(Runnable task) {
        bootWork.execute(task);
    }

    @Override
    public void retired() {
        isRetired = true;
        LOG.info("replica {} has left the group, and stops: destroy its key, and archive its history", id());
        stopSoon(Optional.empty());
    }

    @Override
    public ReplicaMetrics metrics() {
        return replica.monitor();
    }

    @Override
    public int id() {
        return replica.replicaId();
    }

    private boolean isReady() {
        return !isStopping.get()
                && replica.isStarted()
                && replica.inspectNode(node -> endpoint.isReady(node)
                        && !replica.monitor()
                                .mayBeSplit(node.configurations().newest().voters()));
    }

    private boolean isReadyAndLevel() {
        try {
            return isReady()
                    && endpoint.isLevel(
                            replica.inspect(executor -> executor.state().sequence()));
        } catch (IllegalStateException e) {
            if (replica.hasAbandonedHandler()) {
                return false; // Its stop follows.
            }
            throw e;
        }
    }

    @Override
    public boolean awaitReady(Duration timeout) throws InterruptedException {
        long beganNanos = System.nanoTime();
        while (!isReadyAndLevel()) {
            if (Duration.ofNanos(System.nanoTime() - beganNanos).compareTo(timeout) >= 0
                    || stopped.await(TIMER_MILLIS, TimeUnit.MILLISECONDS)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public ReplicaStatus status() {
        return replica.isStarted()
                ? replica.inspect(executor -> new ReplicaStatus(
                        id(),
                        executor.state().sequence(),
                        executor.state().chainHead(),
                        executor.state().stateRoots(),
                        !isStopping.get(),
                        isReady()))
                : new ReplicaStatus(id(), 0, endpoint.genesis().groupId(), new TreeMap<>(), !isStopping.get(), false);
    }

    @Override
    public <S, R> R inspect(Class<S> type, Function<S, R> view) {
        return replica.inspect(executor -> view.apply(executor.state().service(type)));
    }

    @Override
    public <R> R readLocal(Query<R> query, Duration timeout) {
        try {
            Reply reply = replica.readLocal(NamedRequest.payloadOf(query))
                    .get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
            return NamedRequest.answer(query, reply).orThrow();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NotSentException("interrupted while reading replica " + id());
        } catch (ExecutionException | TimeoutException e) {
            throw new NotSentException(
                    "replica " + id() + " has not answered (" + Throwables.getRootCause(e) + "): check its health");
        }
    }

    StateImage snapshot() {
        return replica.inspect(executor -> executor.snapshot().copy());
    }

    @Override
    public void renewCertificate() {
        endpoint.transport.renewCertificate(true);
    }

    @Override
    public Optional<String> awaitStop() throws InterruptedException {
        stopped.await();
        return failure;
    }

    @Override
    public void crash() {
        stopSoon(Optional.of("the application has called crash()"));
        Uninterruptibles.awaitUninterruptibly(stopped);
    }

    @Override
    public void close() {
        stopSoon(Optional.empty());
        Uninterruptibles.awaitUninterruptibly(stopped);
    }

    /** Any of its threads may ask for the stop, so a further one waits for them all. */
    private void stopSoon(Optional<String> reason) {
        if (!isStopping.getAndSet(true)) {
            failure = reason;
            new Thread(this::stop, "kingcobra-stop-" + id()).start();
        }
    }

    private void stop() {
        try (boots;
                threads) {
            synchronized (this) { // A start that is under way ends first.
                lostVoters.close();
                if (failure.isEmpty() && !isRetired) {
                    replica.handOver();
                }
                endpoint.transport.close();
                if (failure.isEmpty()) {
                    replica.close();
                }
                replica.stop(failure.orElse("it was closed"));
            }
            replica.historyKeeper().ifPresent(HistoryUpkeepThreads::close);
            endpoint.client().ifPresent(GroupClient::close);
            workers.close();
        } finally {
            stopped.countDown();
        }
    }

    /** The effects of the start. They run under the lock of the enclosing object. */
    private final class StartupIo implements Startup.Io {
        private boolean hasWarnedOfDisk;

        @Override
        public Configuration configuration() {
            return endpoint.configurations().newest();
        }

        @Override
        public boolean hasGroupRun() {
            return endpoint.sequence() > 0;
        }

        @Override
        public boolean isUnreachable(int peer) {
            return !endpoint.transport.problem(peer).isEmpty();
        }

        @Override
        public boolean isDeclaredLost(int peer) {
            return lostVoters.isLost(peer);
        }

        @Override
        public long folderAgeMicros() {
            return EpochMicros.of(lostVoters.began()) - replica.stateTime().agreedMicros();
        }

        @Override
        public boolean hasForgotten(Certificate vote) {
            return replica.isRunning() && replica.inspectNode(node -> node.hasForgotten(vote));
        }

        @Override
        public void send(int peer, FrameKind kind, ByteString payload) {
            endpoint.send(peer, kind, payload);
        }

        @Override
        public void announce(int peer, LinkHistory own) {
            Consumer<Optional<Certificate>> announce = logged -> {
                LinkHistory.Builder frame = own.toBuilder();
                Stream.concat(logged.stream(), Stream.ofNullable(quarantinedVotes.get(peer)))
                        .max(Comparator.comparingLong(Certificate::sequence))
                        .ifPresent(vote -> frame.setYourVote(MessageCodec.encode(vote)));
                endpoint.send(peer, FrameKind.HISTORY, frame.build().toByteString());
            };
            if (!replica.afterInputs(Inbox.OWN, node -> announce.accept(node.newestSignedBy(peer)))) {
                announce.accept(Optional.empty());
            }
        }

        @Override
        public void store(BootRecord record) {
            try {
                boots.store(record);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public boolean tryStore(BootRecord record) {
            try {
                boots.store(record);
                hasWarnedOfDisk = false;
                return true;
            } catch (IOException e) {
                if (!hasWarnedOfDisk) {
                    hasWarnedOfDisk = true;
                    LOG.warn(
                            "replica {} cannot write boots/record, so it confirms no new peer's first boot: {}. Check its disk",
                            id(),
                            e.toString());
                }
                return false;
            }
        }

        @Override
        public void setFirstBoot(boolean isFirst) {
            try {
                boots.setFirstBoot(isFirst);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void start(Digest historyId) {
            foreignPeers = startup.foreignPeers();
            replica.replies().enter(historyId);
            options.history()
                    .filter(_ -> replica.historyKeeper().isEmpty())
                    .ifPresent(folder -> keepHistory(folder, historyId));
            clock.beforeStart();
            replica.start();
            replica.awaitReplay();
            try {
                quarantinedVotes = disk.quarantinedCertificates(
                        new LogOwner(endpoint.genesis().groupId(), id(), historyId));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void beginOrdering() {
            foreignPeers = startup.foreignPeers();
            isCleared = true;
            endpoint.transport.linkedReplicas().forEach(replica::linked);
        }

        @Override
        public void quarantineFiles(Certificate vote) {
            replica.end();
            replica.distrustFiles(ReplicaDisk.forgotten(vote));
            start(historyId().orElseThrow());
            endpoint.transport.linkedReplicas().forEach(replica::linked);
        }

        @Override
        public void stop(String reason) {
            replica.close(); // In good order, so that its log holds all votes in mode ASYNC too.
            for (int peer : endpoint.transport.linkedReplicas()) {
                announce(peer, startup.announcement()); // So that 'status' can say why it is gone.
            }
            replica.halt(reason);
        }

        @Override
        public void reportLaterBoot() {
            LOG.warn(
                    "replica {} has an empty folder, but may have voted before: it fetches the state and rejoins."
                            + " If 'kingcobra status' says that too few replicas vote, run 'kingcobra recover'",
                    id());
        }

        @Override
        public void reportForeign(int peer, Digest own, Digest other) {
            replica.peerLog().foreign(peer, own, other);
        }

        @Override
        public void reportRefused(int peer, Refusal reason) {
            replica.peerLog().refused(peer, reason);
        }
    }
}
