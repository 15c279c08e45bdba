package org.kingcobra.bft.internal.runtime.embedded;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.GroupClosedException;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.ReplicaGroup.ReplicaStatus;
import org.kingcobra.bft.ReplicaGroup.ReplicaStop;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.runtime.ClientRuntime;
import org.kingcobra.bft.internal.runtime.ClientWorkers;
import org.kingcobra.bft.internal.runtime.GroupClient;
import org.kingcobra.bft.internal.runtime.HeapShares;
import org.kingcobra.bft.internal.runtime.HeapShares.MemoryBudget;
import org.kingcobra.bft.internal.runtime.ReplicaClocks;
import org.kingcobra.bft.internal.runtime.ReplicaHandle;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.status.ServiceStatus;

/**
 * The part of a group in one JVM that does not depend on its engine: the clients, their subscriptions, the replicas' clocks, and the
 * reports of stops. {@link EmbeddedGroup} adds the library's own replicas.
 *
 * @param <R> the engine's type of replica
 */
public abstract class LocalGroup<R extends ReplicaHandle> extends ClientRuntime implements ReplicaGroup {
    private final Genesis genesis;
    private final Supplier<ConfigurationChain> configurations;
    private final List<R> replicas;
    private final ClientOptions clientOptions;
    private final MemoryBudget budget;
    private final AtomicBoolean isReporting = new AtomicBoolean();
    private final ReplicaClocks clocks;
    private final StoppedReplicas stops;
    private final Object settingLock = new Object();
    private final AtomicLong instancesOpened = new AtomicLong();

    /** The open clients. The map is also the lock for attaching clients, starting replicas and closing the group. */
    private final Map<ClientInstance, GroupClient> clients = new ConcurrentHashMap<>();

    /** The keys of {@link #clients}, which guards them. */
    private final Multiset<ClientId> instances = HashMultiset.create();

    private final Map<ClientId, Long> nextNumbers = new ConcurrentHashMap<>();

    /** The first operation number of a key that this process has not seen. */
    private final long firstNumber;

    private final Map<EventSink, String> subscriptions = new ConcurrentHashMap<>();
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean closed;

    /** @param replicas by replica id. They run already, and the subclass may replace or add some later */
    protected LocalGroup(
            Genesis genesis, Supplier<ConfigurationChain> configurations, List<R> replicas, GroupOptions options) {
        super(
                new ClientWorkers(),
                HeapShares.ofThisMachine(replicas.size()),
                Math.min(Limits.ENVELOPE_BYTES_MAX, options.settings().envelopeBytesMax()));
        this.genesis = genesis;
        this.configurations = configurations;
        this.replicas = replicas;
        this.clientOptions = options.client();
        this.budget = new MemoryBudget(heap.operations());
        this.stops = new StoppedReplicas(() -> configurations.get().newest(), workers.listeners());
        this.firstNumber = Limits.operationAfterRestart(executed(replicas));
        this.clocks = new ReplicaClocks(replicas, options);
    }

    /** Stops the engine's threads for one replica abruptly. */
    protected abstract void crashEngine(int replica);

    /** Runs at a clean stop, when the application's clients are closed and the replicas still order. */
    protected void beforeClose() {}

    /** Stops the engine cleanly, and returns when none of its threads, ports and timers is left. */
    protected abstract void closeEngine();

    /** Gives each replica its own client, and starts the clocks. A subclass calls this once, after its construction. */
    protected final void open() {
        replicas.forEach(
                replica -> replica.attach(attachReplica(replica.replies().identity())));
        replicas.forEach(this::watch);
        clocks.runOn(workers);
    }

    /** Connects a replica that joins later to the clients and subscriptions. It is called within {@link #launch}. */
    protected final void connect(R newcomer) {
        newcomer.attach(attachReplica(newcomer.replies().identity()));
        clients.forEach(newcomer.replies()::attach);
        subscriptions.forEach((sink, topic) -> newcomer.replies().subscribe(topic, sink));
        watch(newcomer);
    }

    /** Starts or restarts a replica, unless the group is closed or has stopped. */
    protected final void launch(int replica, Runnable start) {
        synchronized (clients) {
            if (closed) {
                throw new GroupClosedException();
            } else if (stops.isGroupStopped()) {
                throw stops.reason();
            }
            start.run();
            stops.remove(replica);
        }
    }

    private void watch(R replica) {
        replica.onStop(() -> {
            replicas.forEach(other -> other.unlinked(replica.replicaId()));
            clients.values().forEach(client -> client.unlinked(replica.replicaId()));
            setTimer();
        });
    }

    /** The replicas by id. A removed replica stays in the list, stopped. */
    public final List<R> replicas() {
        return replicas;
    }

    protected final boolean hasClient(ClientId key) {
        return instances.contains(key);
    }

    @Override
    protected final Collection<GroupClient> openClients() {
        return clients.values();
    }

    @Override
    protected final void onTimer() {
        super.onTimer();
        // The report waits while a replica starts. It must leave one timer thread for the clients' deadlines.
        if (isReporting.getAndSet(true)) {
            setTimer();
        } else {
            try {
                reportStops();
            } finally {
                isReporting.set(false);
            }
        }
    }

    /** Reports stopped replicas to the listeners, and fails all clients once the whole group has stopped. */
    private void reportStops() {
        for (int replica = 0; replica < replicas.size() && !closed; replica++) {
            if (!replicas.get(replica).isRunning() && isNewStop(replica) && stops.isGroupStopped()) {
                clients.values().forEach(client -> client.endSoon(stops::reason));
            }
        }
    }

    /** Takes the lock, because another replica may be starting under this id. */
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
    public ConfigurationChain configurations() {
        return configurations.get();
    }

    @Override
    public Client client(Identity identity) {
        checkArgument(
                configurations().lastWith(identity.id()).isEmpty(),
                "a client cannot use the key of a replica: generate a separate identity");
        return attach(identity, nextInstance(), clientOptions, budget);
    }

    /** The most advanced replica has executed each replacement that was answered. */
    @Override
    public ClientId clientOf(ClientId key) {
        return replicas.stream()
                .filter(replica -> replica.stateTime().hasReplacedKeys())
                .max(Comparator.comparing(ReplicaHandle::isRunning)
                        .thenComparingLong(replica -> replica.stateTime().sequence()))
                .map(replica -> replica.inspect(
                        executor -> executor.state().requester(key).client()))
                .orElse(key);
    }

    /** The ids look random, but equal runs have equal ones. A restart has a higher first number. */
    private long nextInstance() {
        return Digest.hasher()
                .add(firstNumber)
                .add(instancesOpened.incrementAndGet())
                .digest()
                .prefix();
    }

    /** The client through which a replica sends its own commands. */
    private GroupClient attachReplica(Identity identity) {
        return attach(identity, 0, ReplicaHandle.OWN_CLIENT, new MemoryBudget(Long.MAX_VALUE));
    }

    /** A client begins above the numbers of its key's closed clients, and so above the watermark that they leave. */
    private GroupClient attach(Identity identity, long instance, ClientOptions options, MemoryBudget operationBudget) {
        synchronized (clients) {
            if (closed) {
                throw new GroupClosedException();
            }
            checkArgument(
                    instances.count(identity.id()) < Limits.CONNECTED_INSTANCES_MAX,
                    "too many open clients: the limit is %s for %s. Close one",
                    Limits.CONNECTED_INSTANCES_MAX,
                    identity.id());
            long next = nextNumbers.getOrDefault(identity.id(), firstNumber);
            GroupClient client = new GroupClient(
                    this, options, identity, operationBudget, new GroupClient.Numbering(instance, next));
            client.connected();
            clients.put(client.instance(), client);
            instances.add(identity.id());
            replicas.forEach(replica -> replica.replies().attach(client.instance(), client));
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
            nextNumbers.values().removeIf(number -> number <= fresh); // A returning key continues from there.
            nextNumbers.merge(client.key(), client.nextNumber(), Math::max);
            replicas.forEach(replica -> replica.replies().detach(client.instance()));
            clients.remove(client.instance());
            instances.remove(client.key());
        }
    }

    @Override
    public ReplicaStatus status(int replica) {
        return replicas.get(replica).status();
    }

    @Override
    public <S, V> V inspect(int replica, Class<S> type, Function<S, V> view) {
        return replicas.get(replica)
                .inspect(executor -> view.apply(executor.state().service(type)));
    }

    @Override
    public List<ServiceStatus> services(int replica) {
        return replicas.get(replica).inspect(executor -> executor.state().services());
    }

    /** Copies the state of one replica into the heap. Of data in separate files, the copy has only the Merkle roots. */
    public StateImage snapshot(int replica) {
        return replicas.get(replica).inspect(executor -> executor.snapshot().copy());
    }

    @Override
    public void syncClocks() {
        if (stops.isGroupStopped()) {
            throw stops.reason();
        }
        try {
            for (CompletableFuture<Reply> report : clocks.reportNow()) {
                GroupClient.await(report);
            }
            clocks.checkNotWithheld();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException("interrupted before the group agreed on a time");
        }
    }

    /** Whether agreed time is fresh enough for a client's command. It is for an engine whose replicas do not check that. */
    protected final boolean isTimeFresh() {
        return clocks.isTimeFresh();
    }

    /** Waits until the group has agreed on its first time. An interrupt does not end the wait. */
    protected void bootstrap() {
        do {
            clocks.reportNow().forEach(CompletableFuture::join);
        } while (clocks.isReplaying());
    }

    @Override
    public void changeSetting(String name, String value) {
        ByteString vote = CoreCommands.changeSetting(name, value);
        synchronized (settingLock) { // A voter's next vote replaces its last one.
            for (int voter : configurations().newest().voters()) {
                if (isLinked(voter) && !stops.isGroupStopped() && isDecidedBy(replicas.get(voter), vote)) {
                    return;
                }
            }
        }
        throw stops.isGroupStopped()
                ? stops.reason()
                : new IllegalStateException("too few replicas are running to change a setting: restart the others");
    }

    private static boolean isDecidedBy(ReplicaHandle voter, ByteString vote) {
        try {
            Reply reply = GroupClient.await(voter.submitAsReplica(vote));
            if (reply.is(CoreStatus.APPROVAL_RECORDED)) {
                return false;
            }
            reply.orThrow();
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException("interrupted before the group decided on the setting");
        }
    }

    @Override
    public void crash(int replica) {
        replicas.get(replica).stop("the application has called crash()");
        crashEngine(replica);
        reportStops();
    }

    @Override
    public long freshOperation() {
        return Limits.freshOperation(executed(replicas));
    }

    @Override
    public long agreedTimeMicros() {
        return replicas.stream()
                .mapToLong(replica -> replica.stateTime().agreedMicros())
                .max()
                .orElse(0);
    }

    private static long executed(List<? extends ReplicaHandle> replicas) {
        return replicas.stream().mapToLong(ReplicaHandle::executed).max().orElse(0);
    }

    @Override
    public boolean isLinked(int replica) {
        return replica < replicas.size() && replicas.get(replica).isRunning();
    }

    @Override
    public long pastBytesMax() {
        return heap.past(clients.size());
    }

    @Override
    public void subscribe(String topic, EventSink sink) {
        synchronized (clients) {
            subscriptions.put(sink, topic);
            replicas.forEach(replica -> replica.replies().subscribe(topic, sink));
        }
    }

    @Override
    public void unsubscribe(String topic, EventSink sink) {
        subscriptions.remove(sink);
        replicas.forEach(replica -> replica.replies().unsubscribe(topic, sink));
    }

    @Override
    public void close() {
        boolean wasClosed;
        synchronized (clients) {
            wasClosed = closed;
            closed = true;
        }
        if (!wasClosed) {
            clocks.stop();
            clients.values().stream()
                    .filter(client -> configurations().lastWith(client.key()).isEmpty())
                    .toList()
                    .forEach(GroupClient::close);
            beforeClose();
            List.copyOf(clients.values()).forEach(GroupClient::close);
            closeEngine();
            replicas.forEach(replica -> replica.stop("the group was closed"));
            workers.close();
            ended.countDown();
        } else if (!workers.isCalling()) { // A callback would wait for its own end.
            Uninterruptibles.awaitUninterruptibly(ended);
        }
    }
}
