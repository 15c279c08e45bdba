package org.kingcobra.bft.internal.runtime.remote;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Stopwatch;
import com.google.common.base.Ticker;
import com.google.common.collect.Comparators;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.ClientNotPermittedException;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.GroupClosedException;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.ReplicaOptions.ConnectionLimits;
import org.kingcobra.bft.internal.bytes.BoundedProtoParser;
import org.kingcobra.bft.internal.node.client.ClientIdPoll;
import org.kingcobra.bft.internal.node.client.FirstOperationPoll;
import org.kingcobra.bft.internal.runtime.GroupClient;
import org.kingcobra.bft.internal.runtime.net.Connection;
import org.kingcobra.bft.internal.runtime.net.TlsContexts;
import org.kingcobra.bft.internal.runtime.net.Transport;
import org.kingcobra.bft.internal.runtime.net.TransportHandler;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.util.CallScope;
import org.kingcobra.bft.internal.util.wire.BackupRequest;
import org.kingcobra.bft.internal.util.wire.BackupResponse;
import org.kingcobra.bft.internal.util.wire.FrameKind;
import org.kingcobra.bft.internal.util.wire.HeadProto;
import org.kingcobra.bft.internal.util.wire.Lane;
import org.kingcobra.bft.internal.util.wire.LinkHello;
import org.kingcobra.bft.internal.util.wire.LinkReport;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.Configuration.Member;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.status.GroupStatus;
import org.kingcobra.bft.status.GroupStatus.MemberStatus;
import org.kingcobra.bft.status.GroupStatus.SelfReport;
import org.kingcobra.bft.status.Split;

/** An application's links to a group: for one client, or for one question about the group's status. */
final class ClientEndpoint extends RemoteGroup implements TransportHandler, AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(20);

    /** The time that the slowest replicas get after n-f have answered. */
    private static final Duration GRACE = Duration.ofMillis(250);

    private static final Duration GRACE_MAX = Duration.ofSeconds(1);

    /** While no quorum answers, the delay between two probes doubles up to this. */
    private static final Duration PROBE_DELAY_MAX = Duration.ofMillis(250);

    private final ClientThreads threads;
    private final Transport transport;
    private final Identity identity;
    private final Lane lane;
    private final Duration timeout;
    private final AtomicLong lastProbe = new AtomicLong();
    private final AtomicLong lastQuestion = new AtomicLong();
    private final Map<Integer, LinkReport> reports = new ConcurrentHashMap<>();
    private final Map<Integer, Connection> newestLinks = new ConcurrentHashMap<>();
    private final Object progress = new Object();

    /** The running polls for a free operation number, by configuration and history. Guarded by {@link #progress}. */
    private final Map<Configuration, Map<ByteString, FirstOperationPoll>> polls = new HashMap<>();

    private boolean isPolling;

    /** The number of the running poll's first probe. */
    private long pollFrom;

    /** The result of the last poll; 0 until the client is connected. */
    private volatile long firstFree;

    private final ClientIdPoll id;
    private volatile boolean wasIdAsked;
    private volatile boolean isClosed;

    /** As of the last heartbeat, so that a call need not examine the links. */
    private volatile boolean wasSuspended;

    /** A backup has one request at each replica at a time. */
    private final Map<Integer, BackupCall> backupCalls = new ConcurrentHashMap<>();

    private record BackupCall(long number, CompletableFuture<BackupResponse> response) {}

    private record Question(int replica, long number) {}

    private final Map<Question, CompletableFuture<ByteString>> attestations = new ConcurrentHashMap<>();

    /**
     * The history of the group.yaml, or else of the first quorum that answered. A client never follows another history.
     */
    private volatile Optional<Digest> historyId;

    private ClientEndpoint(
            GroupConfig config,
            Identity identity,
            Lane lane,
            Duration timeout,
            TlsContexts tls,
            ClientThreads threads) {
        super(config, threads.workers());
        this.threads = threads;
        this.historyId = config.historyId();
        this.identity = identity;
        this.id = new ClientIdPoll(identity.id());
        this.lane = lane;
        this.timeout = timeout;
        this.transport = new Transport(
                threads.network(),
                tls,
                new Transport.Settings(identity.id().toString(), List.of(lane), ConnectionLimits.DEFAULT, 0),
                this);
    }

    private static ClientEndpoint start(GroupConfig config, Identity identity, Lane lane, Duration timeout) {
        TlsContexts tls = new TlsContexts(config.genesis().groupId(), identity);
        ClientEndpoint endpoint = new ClientEndpoint(config, identity, lane, timeout, tls, ClientThreads.acquire());
        endpoint.route(endpoint.configurations());
        endpoint.transport.start();
        endpoint.searchIfLost(endpoint.transport);
        return endpoint;
    }

    static Client connect(GroupConfig config, Identity identity, ClientOptions options) {
        checkArgument(
                !config.genesis().replicas().contains(identity.id())
                        && !config.genesis().standbys().contains(identity.id()),
                "a client cannot use the key of a replica: generate a separate identity");
        ClientEndpoint endpoint = start(config, identity, Lane.CLIENT_LANE, options.timeout());
        GroupClient client = endpoint.open(identity, options, endpoint.threads.budget(), endpoint.session);
        endpoint.refreshNumber();
        return client;
    }

    /** Starts a poll for a number above those of the key's other instances, and so above its watermark. */
    @Override
    public void refreshNumber() {
        synchronized (progress) {
            if (!isPolling) {
                isPolling = true;
                long firstProbe = probe();
                pollFrom = firstProbe;
                later(() -> pollAgain(firstProbe, POLL), POLL.toNanos());
            }
        }
    }

    private void pollAgain(long firstProbe, Duration delay) {
        synchronized (progress) {
            if (!isPolling || pollFrom != firstProbe || isClosed) {
                return;
            }
        }
        var _ = probe();
        refusedNanos(ClientConnections.NOT_PERMITTED).ifPresent(client().orElseThrow()::failUnconnectedCallsBefore);
        Duration next = Comparators.min(delay.multipliedBy(2), PROBE_DELAY_MAX);
        later(() -> pollAgain(firstProbe, next), next.toNanos());
    }

    private void onReport(int replicaId, LinkReport report) {
        reachedTime(replicaId, report.getAgreedTimeMicros());
        synchronized (progress) {
            reports.put(replicaId, report);
            id.add(configurations().newest(), replicaId, report.getClient());
            if (isPolling
                    && report.getNumber() >= pollFrom
                    && report.hasMark()
                    && !report.getHistory().isEmpty()) {
                FirstOperationPoll poll = polls.computeIfAbsent(configurations().newest(), _ -> new HashMap<>())
                        .computeIfAbsent(
                                report.getHistory(),
                                _ -> new FirstOperationPoll(configurations().newest()));
                poll.add(replicaId, LinkCodec.mark(report.getMark()), report.getFirstFree());
                poll.result().ifPresent(number -> endPoll(new Digest(report.getHistory()), number));
            }
            progress.notifyAll();
        }
    }

    private void endPoll(Digest ofQuorum, long number) {
        isPolling = false;
        polls.clear();
        historyId = historyId.or(() -> Optional.of(ofQuorum));
        firstFree = number;
        workers().execute(client().orElseThrow()::connected);
    }

    @Override
    public Optional<Digest> historyId() {
        return historyId;
    }

    /** An open group lets a key connect before it replaces another. So the first call asks again, and later a new link reports it. */
    @Override
    public ClientId clientOf(ClientId key) {
        if (firstFree == 0) {
            awaitConnected();
        } else if (!wasIdAsked && !isClosed && id.result().equals(key)) {
            awaitProbe();
        }
        wasIdAsked = true;
        return id.result();
    }

    @Override
    public long freshOperation() {
        return Math.max(super.freshOperation(), firstFree);
    }

    @Override
    public void awaitConnected() {
        long startNanos = CallScope.current().startNanos();
        BooleanSupplier isRefusedSinceStart = () -> refusedNanos(ClientConnections.NOT_PERMITTED)
                .filter(nanos -> nanos >= startNanos)
                .isPresent();
        await(
                timeout.minusNanos(System.nanoTime() - startNanos),
                () -> firstFree > 0 || isClosed || isRefusedSinceStart.getAsBoolean());
        if (isClosed) {
            throw new GroupClosedException();
        } else if (firstFree == 0) {
            throw Thread.currentThread().isInterrupted()
                    ? new NotSentException("interrupted while connecting")
                    : whyNotConnected();
        }
    }

    @Override
    public ClientException whyNotConnected() {
        Configuration newest = configurations().newest();
        long ready = newest.voters().stream()
                .map(reports::get)
                .filter(report -> report != null && report.hasMark())
                .count();
        return isRefused(ClientConnections.NOT_PERMITTED)
                ? new ClientNotPermittedException(identity.id(), isRefused(ClientConnections.SUSPENDED))
                : new NotSentException("no quorum: " + ready + " of "
                        + newest.size().n() + " replicas were ready within " + timeout.toMillis() + " ms, and "
                        + newest.size().quorum() + " are required"
                        + newest.voters().stream()
                                .map(replicaId -> "; replica " + replicaId + ": " + describe(replicaId))
                                .collect(Collectors.joining()));
    }

    @Override
    public boolean isSuspended() {
        return wasSuspended && isRefused(ClientConnections.SUSPENDED);
    }

    private boolean isRefused(String reason) {
        return refusedNanos(reason).isPresent();
    }

    /**
     * The latest time since which n-f replicas have refused the key. Fewer would not do, because up to 2f may lack a permit that was just
     * acknowledged. The refusals say nothing about a later call, because the key may have been permitted in between.
     */
    private Optional<Long> refusedNanos(String reason) {
        Configuration newest = configurations().newest();
        return newest.voters().stream()
                .flatMap(replicaId -> transport.failedNanos(replicaId, reason).stream())
                .sorted(Comparator.reverseOrder())
                .skip(newest.size().responsive() - 1)
                .findFirst();
    }

    private String describe(int replicaId) {
        LinkReport report = reports.get(replicaId);
        if (report != null) {
            return report.hasMark() ? "ready" : "not ready";
        }
        return transport.problem(replicaId).isEmpty() ? "no answer" : transport.problem(replicaId);
    }

    /** A replica lags if it does not reach, within the grace period, what f+1 replicas had executed at first. */
    static GroupStatus status(GroupConfig config, Identity identity, Duration timeout) {
        try (ClientEndpoint endpoint = start(config, identity, Lane.MONITOR_LANE, timeout)) {
            return endpoint.pollStatus();
        }
    }

    /** Links on which a backup is taken. */
    static ClientEndpoint monitor(GroupConfig config, Identity key) {
        return start(config, key, Lane.MONITOR_LANE, Duration.ZERO);
    }

    /** As {@link #monitor}, but returns only when each replica has answered, is out of reach, or has timed out. */
    static ClientEndpoint linkedMonitor(GroupConfig config, Identity key, Duration timeout) {
        ClientEndpoint endpoint = start(config, key, Lane.MONITOR_LANE, timeout);
        endpoint.awaitFirstReports();
        return endpoint;
    }

    /** The response is empty if the replica has no link. */
    CompletableFuture<BackupResponse> askForBackup(int replica, BackupRequest.Builder request) {
        BackupCall call = new BackupCall(lastQuestion.incrementAndGet(), new CompletableFuture<>());
        backupCalls.put(replica, call);
        transport
                .connection(replica, lane)
                .ifPresentOrElse(
                        link -> link.send(FrameKind.BACKUP, encode(request, call.number, link)),
                        () -> call.response.complete(BackupResponse.getDefaultInstance()));
        return call.response;
    }

    /** A group of release 1 is backed up before its switch, and would close the link on a field that it does not know. */
    private static ByteString encode(BackupRequest.Builder request, long number, Connection link) {
        BackupRequest.Builder sent = request.clone().setNumber(number);
        return (LinkCodec.release(link) == Release.FIRST ? sent.clearCheckpointAt() : sent)
                .build()
                .toByteString();
    }

    @Override
    public CompletableFuture<ByteString> attest(int replica, HeadProto batch) {
        if (!isLinked(replica)) {
            return CompletableFuture.completedFuture(ByteString.EMPTY);
        }
        Question question = new Question(replica, lastQuestion.incrementAndGet());
        CompletableFuture<ByteString> signature = new CompletableFuture<>();
        attestations.put(question, signature);
        var _ = signature.thenRun(() -> attestations.keySet().remove(question));
        send(
                replica,
                FrameKind.BACKUP,
                BackupRequest.newBuilder()
                        .setNumber(question.number())
                        .setAttest(batch)
                        .build()
                        .toByteString());
        return signature;
    }

    private void awaitFirstReports() {
        PollTimer timer = new PollTimer(Ticker.systemTicker());
        long first = probe();
        while (!isPollComplete(first, timer) && !timer.hasWaited(timeout) && sleepOneStep()) {
            timer.slept(POLL);
        }
    }

    private GroupStatus pollStatus() {
        Stopwatch asking = Stopwatch.createStarted();
        awaitFirstReports();
        Configuration newest = configurations().newest();
        long reached = newest.vouchedFor(voter ->
                reports.getOrDefault(voter, LinkReport.getDefaultInstance()).getSequence());
        BooleanSupplier areLevel = () -> reports.values().stream().allMatch(report -> report.getSequence() >= reached);
        // A far replica lags by its distance, which the first answers have shown.
        Duration grace = Comparators.min(Comparators.max(GRACE, asking.elapsed()), GRACE_MAX);
        for (long tries = grace.dividedBy(POLL); tries > 0 && !areLevel.getAsBoolean(); tries--) {
            var _ = probe();
            if (!sleepOneStep()) {
                break;
            }
        }
        StatusComparison compared = new StatusComparison(newest, new TreeMap<>(reports), historyId, reached);
        return new GroupStatus(newest.members().entrySet().stream()
                .map(replicaId -> memberStatus(replicaId.getKey(), replicaId.getValue(), compared))
                .toList());
    }

    /** If no known address answers, those of group.yaml are tried too. */
    private boolean isPollComplete(long probe, PollTimer timer) {
        List<Address> tried =
                routes().values().stream().map(Transport.Route::address).toList();
        return routes().keySet().stream().allMatch(replicaId -> hasAnswered(replicaId, probe))
                || (isSettled(probe)
                        && !timer.mayHaveCausedFailures()
                        && (!reports.isEmpty()
                                || tried.containsAll(config.addresses().values())));
    }

    /** Returns false after an interrupt, which stays set. */
    private boolean sleepOneStep() {
        try {
            Thread.sleep(POLL.toMillis());
            threads.network().awaitTasks();
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private MemberStatus memberStatus(int replicaId, Member holder, StatusComparison compared) {
        String address = Optional.ofNullable(routes().get(replicaId))
                .map(route -> route.address().toString())
                .orElse("");
        Optional<Connection> link = Optional.ofNullable(newestLinks.get(replicaId));
        Optional<LinkReport> report =
                Optional.ofNullable(compared.reports().get(replicaId)).filter(own -> link.isPresent());
        String silence = transport.problem(replicaId).isEmpty()
                ? "no answer within " + timeout.toMillis() + " ms"
                : transport.problem(replicaId);
        return new MemberStatus(
                replicaId,
                holder.key(),
                holder.party(),
                address,
                holder.votes(),
                holder.isStandby(),
                report.map(compared::health),
                report.map(own -> selfReport(own, link.orElseThrow())),
                report.isEmpty() ? silence : "");
    }

    private static SelfReport selfReport(LinkReport report, Connection link) {
        return new SelfReport(
                report.getSequence(),
                new Digest(report.getChainHead()),
                report.getLeader(),
                report.getLinkedPeers(),
                link.peerExpiry(),
                Optional.of(report.getHistory())
                        .filter(bytes -> !bytes.isEmpty())
                        .map(Digest::new),
                report.getForeignPeersList(),
                report.getDistrustedPeersList(),
                report.getUnreachablePeersList(),
                report.getDamagedFiles(),
                report.getHistoryMissingBatches(),
                report.getEnvelopes(),
                report.getServicesList().stream().map(LinkCodec::service).toList(),
                LinkCodec.storage(report),
                LinkCodec.roundTrips(report),
                Maps.transformValues(report.getThreadNanosMap(), Duration::ofNanos),
                new Split.Trace(LinkCodec.prefixes(report.getHeads()), LinkCodec.prefixes(report.getStates())),
                LinkCodec.catchUp(report),
                LinkCodec.breakers(report),
                LinkCodec.release(link));
    }

    /** Waits until the replicas have answered a new probe, or until the timeout. */
    private void awaitProbe() {
        long probe = probe();
        await(timeout, () -> {
            Configuration newest = configurations().newest();
            return isSettled(probe)
                    || newest.voters().stream()
                                    .filter(replicaId -> hasAnswered(replicaId, probe))
                                    .count()
                            >= newest.size().responsive();
        });
        await(GRACE, () -> isSettled(probe));
    }

    private long probe() {
        synchronized (lastProbe) {
            broadcast(FrameKind.PROBE, LinkCodec.encode(lastProbe.incrementAndGet()));
            return lastProbe.get();
        }
    }

    private boolean hasAnswered(int replicaId, long probe) {
        return reports.getOrDefault(replicaId, LinkReport.getDefaultInstance()).getNumber() >= probe;
    }

    /** Whether each replica has answered or is known to be out of reach. */
    private boolean isSettled(long probe) {
        return routes().keySet().stream()
                .allMatch(replicaId -> hasAnswered(replicaId, probe)
                        || !transport.problem(replicaId).isEmpty());
    }

    /** An interrupt ends the wait, and stays set. */
    private void await(Duration longest, BooleanSupplier condition) {
        long startNanos = System.nanoTime();
        synchronized (progress) {
            try {
                while (!condition.getAsBoolean() && System.nanoTime() - startNanos < longest.toNanos()) {
                    progress.wait(POLL.toMillis());
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** The report of a replaced key must not count for its successor. */
    private void route(ConfigurationChain chain) {
        synchronized (progress) {
            reports.keySet()
                    .removeIf(replicaId -> !chain.newest()
                            .key(replicaId)
                            .equals(configurations().newest().key(replicaId)));
            follow(chain, chain.newest().members(), transport);
        }
    }

    @Override
    void send(int replicaId, FrameKind kind, ByteString payload) {
        transport.connection(replicaId, lane).ifPresent(link -> link.send(kind, payload));
    }

    @Override
    public LinkHello.Builder hello(Optional<LinkHello> peers) {
        return LinkCodec.hello(configurations(), lane)
                .setSession(session)
                .setHistory(historyId.map(Digest::bytes).orElse(ByteString.EMPTY));
    }

    @Override
    public void learn(ByteString links) {
        ConfigurationChain longer = configurations().extendedBy(links, signatures());
        if (longer.newest().number() > configurations().newest().number()) {
            route(longer);
        }
    }

    @Override
    public void linked(int replicaId, Connection connection) {
        newestLinks.put(replicaId, connection);
        restore(replicaId);
        synchronized (lastProbe) {
            connection.send(FrameKind.PROBE, LinkCodec.encode(lastProbe.get()));
        }
    }

    @Override
    public void unlinked(int replicaId) {
        if (lane != Lane.MONITOR_LANE) { // An answer counts even if a pause of this process breaks the link later.
            reports.remove(replicaId);
        }
        client().ifPresent(open -> open.unlinked(replicaId));
    }

    @Override
    public boolean routesToLeader() {
        return true;
    }

    @Override
    public boolean isLinked(int replica) {
        return transport.connection(replica, lane).isPresent();
    }

    @Override
    public void fromReplica(int replicaId, FrameKind kind, ByteString payload) throws InvalidProtocolBufferException {
        switch (kind) {
            case CONFIGURATIONS -> learn(payload);
            case EVIDENCE -> judge(payload);

            case BACKUP -> {
                BackupResponse response = BoundedProtoParser.parse(BackupResponse.getDefaultInstance(), payload);
                Optional.ofNullable(backupCalls.get(replicaId))
                        .filter(call -> call.number == response.getNumber())
                        .ifPresent(call -> call.response.complete(response));
                Optional.ofNullable(attestations.get(new Question(replicaId, response.getNumber())))
                        .ifPresent(open -> open.complete(response.getSignature()));
            }
            case REPORT -> onReport(replicaId, LinkCodec.report(payload));
            default -> receive(replicaId, kind, payload);
        }
    }

    @Override
    public void afterFrames(Connection connection, Runnable task) {
        afterReplies(task);
    }

    @Override
    public ByteString heartbeat() {
        wasSuspended = isRefused(ClientConnections.SUSPENDED);
        searchIfLost(transport);
        return LinkCodec.encode(configurations().newest().number());
    }

    @Override
    public void detach(GroupClient closed) {
        close();
    }

    @Override
    public void close() {
        isClosed = true;
        transport.close();
        threads.release();
    }
}
