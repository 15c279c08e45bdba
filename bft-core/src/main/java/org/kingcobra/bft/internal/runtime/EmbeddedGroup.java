package org.kingcobra.bft.internal.runtime;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.EngineGuarantees;
import org.kingcobra.bft.GroupClosedException;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaFault;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.ReplicaGroup.ReplicaStatus;
import org.kingcobra.bft.ReplicaGroup.ReplicaStop;
import org.kingcobra.bft.ReplicaMetrics;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Service;
import org.kingcobra.bft.ServiceStatus;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.crypto.SignatureCheck;
import org.kingcobra.bft.internal.client.ClientEffect;
import org.kingcobra.bft.internal.client.Notice;
import org.kingcobra.bft.internal.engine.OrderingEngine;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.replica.PendingReads;
import org.kingcobra.bft.internal.runtime.Completions.Awaited;
import org.kingcobra.bft.internal.runtime.GroupAccess.ReplySink;
import org.kingcobra.bft.internal.runtime.HeapShares.PayloadLimit;
import org.kingcobra.bft.internal.runtime.HeapShares.Room;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.state.StateImage;

/** A whole group in one JVM: replicas on an engine, their clocks, and the clients' worker threads. */
final class EmbeddedGroup implements ReplicaGroup, GroupAccess {
    private static final long TIMER_MILLIS = 50;

    private final Genesis genesis;
    private final ConfigurationChain first;
    final List<? extends ReplicaShell> replicas;
    private final OrderingEngine engine;
    private final ClientOptions clientOptions;
    private final HeapShares heap;
    private final Room room;
    private final ReplicaClocks clocks;
    private final Workers workers = new Workers();
    private final AtomicLong instancesOpened = new AtomicLong();
    private final Stops stops;
    private final Map<ClientInstance, GroupClient> clients = new ConcurrentHashMap<>();
    /** The keys of {@link #clients}, which guards them. */
    private final Multiset<ClientId> instances = HashMultiset.create();

    private final Map<ClientId, Long> nextNumbers = new ConcurrentHashMap<>();
    /** Of clients that this process does not know. */
    private final long firstNumber;

    private final Map<ReplySink, String> subscriptions = new ConcurrentHashMap<>();
    private final PayloadLimit payloadLimit;
    private final CountDownLatch ended = new CountDownLatch(1);
    private final AtomicBoolean isTimerSet = new AtomicBoolean();
    private volatile boolean closed;

    EmbeddedGroup(Genesis genesis, List<? extends ReplicaShell> replicas, OrderingEngine engine, GroupOptions options) {
        this.genesis = genesis;
        this.first = ConfigurationChain.of(genesis);
        this.replicas = replicas;
        this.engine = engine;
        this.clientOptions = options.client();
        this.heap = HeapShares.ofThisMachine(replicas.size());
        this.room = new Room(heap.operations());
        this.stops = new Stops(
                () -> configurations().newest(), () -> engine.guarantees().crashes(), workers.listeners());
        this.payloadLimit = heap.payload(
                Math.min(Limits.ENVELOPE_BYTES_MAX, options.settings().envelopeBytesMax()));
        this.firstNumber = Limits.operationAfterRestart(executed());
        clocks = new ReplicaClocks(this, replicas, options);
        replicas.forEach(this::watch);
        clocks.runOn(workers);
    }

    private void watch(ReplicaShell replica) {
        replica.onStop(() -> {
            replicas.forEach(other -> other.unlinked(replica.replicaId));
            clients.values().forEach(client -> client.unlinked(replica.replicaId));
            setTimer();
        });
    }

    @Override
    public ConfigurationChain configurations() {
        return engine instanceof SmartEngine smart ? smart.configurations() : first;
    }

    /** The timer runs only while an envelope is in flight or a stop is unreported, so an idle group sleeps. */
    private void setTimer() {
        if (!isTimerSet.get() && !isTimerSet.getAndSet(true)) {
            workers.later(this::onTimer, TimeUnit.MILLISECONDS.toNanos(TIMER_MILLIS));
        }
    }

    private void onTimer() {
        isTimerSet.set(false);

        clients.values()
                .forEach(client -> Workers.guarded(() -> {
                    if (client.onTimer(System.nanoTime())) {
                        setTimer();
                    }
                }));
        noticeStops();
    }

    /** Tells who listens of replicas that run no more, and all clients when the group does not. */
    private void noticeStops() {
        for (int replica = 0; replica < replicas.size() && !closed; replica++) {
            if (!replicas.get(replica).isRunning() && isNewStop(replica) && stops.isGroupStopped()) {
                clients.values().forEach(client -> client.endSoon(stops::reason));
            }
        }
    }

    /** Under the lock, because the seat may be getting another replica. */
    private boolean isNewStop(int replicaId) {
        synchronized (clients) {
            String reason = replicas.get(replicaId).stopReason();
            return !reason.isEmpty() && stops.add(replicaId, reason);
        }
    }

    @Override
    public void onStop(Consumer<ReplicaStop> listener) {
        stops.listen(listener);
    }

    @Override
    public Genesis genesis() {
        return genesis;
    }

    @Override
    public EngineGuarantees guarantees() {
        return engine.guarantees();
    }

    @Override
    public Client client(Identity identity) {
        checkArgument(
                configurations().lastWith(identity.id()).isEmpty(),
                "expected an identity that is no replica of the group");
        return attach(identity, nextInstance(), clientOptions, room);
    }

    /** The ids look random, but equal runs have equal ones. A restart has a higher first number. */
    private long nextInstance() {
        return Digest.hasher()
                .add(firstNumber)
                .add(instancesOpened.incrementAndGet())
                .digest()
                .bytes()
                .asReadOnlyByteBuffer()
                .getLong();
    }

    /** The client by which a replica sends its own commands. */
    GroupClient attachReplica(Identity identity) {
        return attach(identity, 0, ReplicaShell.OWN_CLIENT, new Room(Long.MAX_VALUE));
    }

    /** A client begins above the numbers of its key's closed clients, and so above the watermark that they leave. */
    private GroupClient attach(Identity identity, long instance, ClientOptions options, Room operationRoom) {
        synchronized (clients) {
            if (closed) {
                throw new GroupClosedException();
            }
            checkArgument(
                    instances.count(identity.id()) < Limits.CONNECTED_INSTANCES_MAX,
                    "expected at most %s open clients of %s: close one",
                    Limits.CONNECTED_INSTANCES_MAX,
                    identity.id());
            long next = nextNumbers.getOrDefault(identity.id(), firstNumber);
            GroupClient client =
                    new GroupClient(this, options, identity, operationRoom, new GroupClient.Numbering(instance, next));
            client.connected();
            clients.put(client.instance(), client);
            instances.add(identity.id());
            replicas.forEach(replica -> replica.replies.attach(client.instance(), client));
            if (stops.isGroupStopped()) {
                client.endSoon(stops::reason);
            }
            return client;
        }
    }

    @Override
    public void detach(GroupClient client) {
        synchronized (clients) {
            long fresh = freshOperation();
            nextNumbers.values().removeIf(number -> number <= fresh); // whoever comes back goes on from there
            nextNumbers.merge(client.id(), client.nextNumber(), Math::max);
            replicas.forEach(replica -> replica.replies.detach(client.instance()));
            clients.remove(client.instance());
            instances.remove(client.id());
        }
    }

    @Override
    public ReplicaStatus status(int replica) {
        return replicas.get(replica).status();
    }

    @Override
    public <S extends Service, R> R inspect(int replica, Class<S> type, Function<S, R> view) {
        return replicas.get(replica).look(host -> view.apply(host.service(type)));
    }

    @Override
    public List<ServiceStatus> services(int replica) {
        return replicas.get(replica).look(BatchExecutor::services);
    }

    @Override
    public StateImage snapshot(int replica) {
        return replicas.get(replica).look(host -> host.snapshot().copy());
    }

    @Override
    public void syncClocks() {
        if (stops.isGroupStopped()) {
            throw stops.reason();
        }
        try {
            for (CompletableFuture<Reply> told : clocks.tellNow()) {
                Awaited.await(told);
            }
            clocks.checkNotWithheld();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException("interrupted while the group was to agree on a time");
        }
    }

    /** The first announcements and readings; whether or not the thread is interrupted. */
    void agreeOnServicesAndTime() {
        if (engine instanceof SmartEngine) {
            replicas.stream()
                    .map(replica -> replica.submitAsReplica(replica.look(BatchExecutor::announcement)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        do {
            clocks.tellNow().forEach(CompletableFuture::join);
        } while (clocks.isReplaying());
    }

    @Override
    public ReplicaMetrics metrics(int replica) {
        if (replicas.get(replica) instanceof SmartReplica smart) {
            return smart.monitor;
        }
        throw new IllegalStateException("expected the engine smart: others have no metrics");
    }

    @Override
    public void crash(int replica) {
        replicas.get(replica).stop("the program has crashed it");
        engine.crash(replica);
        noticeStops();
    }

    @Override
    public void restart(int replica) {
        launch(replica, () -> replicas.get(replica).restart(Optional.empty()));
    }

    @Override
    public void restart(int replica, Mount... mounts) {
        launch(replica, () -> replicas.get(replica).restart(Optional.of(List.of(mounts))));
    }

    @Override
    public void start(int replicaId, Identity identity) {
        checkArgument(
                configurations().newest().key(replicaId).equals(Optional.of(identity.id()))
                        && !instances.contains(identity.id()),
                "expected a new key to which the authority has given seat %s",
                replicaId);
        launch(
                replicaId,
                () -> ((SmartEngine) engine).start(new ReplicaShell.Self(genesis, replicaId, identity), newcomer -> {
                    newcomer.attach(attachReplica(identity));
                    clients.forEach(newcomer.replies::attach);
                    subscriptions.forEach((sink, topic) -> newcomer.replies.subscribe(topic, sink));
                    watch(newcomer);
                }));
    }

    private void launch(int replica, Runnable start) {
        synchronized (clients) {
            if (closed) {
                throw new GroupClosedException();
            } else if (stops.isGroupStopped()) {
                throw stops.reason();
            }
            start.run();
            replicas.stream().filter(other -> other.replicaId != replica).forEach(other -> other.linked(replica));
            stops.remove(replica);
        }
    }

    @Override
    public void submitToAll(ByteString envelope) {
        setTimer();
        engine.submit(envelope);
    }

    @Override
    public PayloadLimit payloadLimit() {
        return payloadLimit;
    }

    @Override
    public long freshOperation() {
        return Limits.freshOperation(executed());
    }

    private long executed() {
        return replicas.stream().mapToLong(ReplicaShell::executed).max().orElse(0);
    }

    @Override
    public void submitTo(int replica, ByteString envelope) {
        setTimer();
        engine.submit(replica, envelope);
    }

    @Override
    public boolean routesToLeader() {
        return engine instanceof SmartEngine;
    }

    @Override
    public boolean isLinked(int replica) {
        return replica < replicas.size() && replicas.get(replica).isRunning();
    }

    @Override
    public boolean readsUnordered() {
        return engine instanceof SmartEngine;
    }

    @Override
    public void read(GroupClient client, ClientEffect.SendRead<?> read) {
        if (replicas.get(read.replica()) instanceof SmartReplica replica) {
            replica.receive(new Inbox.Input.Query(new PendingReads.ReadRequest(
                    client.id(),
                    read.minimum(),
                    read.query(),
                    answer -> replica.replies.notice(client, new Notice.ReadReply(read.number(), answer)))));
        }
    }

    @Override
    public SignatureCheck signatures() {
        return Ed25519.fastest();
    }

    @Override
    public Executor workers() {
        return workers;
    }

    @Override
    public Executor callbacks() {
        return workers.callbacks();
    }

    @Override
    public Executor listeners() {
        return workers.listeners();
    }

    @Override
    public long pastBytesMax() {
        return heap.past(clients.size());
    }

    @Override
    public long eventBytesMax() {
        return heap.events(subscriptions.size());
    }

    @Override
    public List<ReplicaFault> reported() {
        Map<String, ReplicaFault> first = new TreeMap<>(); // several replicas may have met the same
        for (ReplicaShell replica : replicas) {
            replica.reported()
                    .forEach(fault -> first.putIfAbsent(
                            fault.replica() + " " + fault.kind() + " " + PeerLog.accused(fault, configurations()),
                            fault));
        }
        return List.copyOf(first.values());
    }

    @Override
    public void later(Runnable task, long delayNanos) {
        workers.later(task, delayNanos);
    }

    @Override
    public void subscribe(String topic, ReplySink sink) {
        synchronized (clients) {
            subscriptions.put(sink, topic);
            replicas.forEach(replica -> replica.replies.subscribe(topic, sink));
        }
    }

    @Override
    public void unsubscribe(String topic, ReplySink sink) {
        subscriptions.remove(sink);
        replicas.forEach(replica -> replica.replies.unsubscribe(topic, sink));
    }

    @Override
    public void close() {
        boolean isSecond;
        synchronized (clients) {
            isSecond = closed;
            closed = true;
        }
        if (!isSecond) {
            List.copyOf(clients.values()).forEach(GroupClient::close);
            engine.close();
            replicas.forEach(replica -> replica.stop("the group was closed"));
            workers.close();
            ended.countDown();
        } else if (!workers.isCalling()) { // a callback would wait for its own end
            Uninterruptibles.awaitUninterruptibly(ended);
        }
    }
}
