package org.kingcobra.bft.internal.runtime;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.EngineGuarantees;
import org.kingcobra.bft.EngineGuarantees.Promise;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.internal.engine.OrderingEngine;
import org.kingcobra.bft.internal.execution.ExecutionLimits;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.pool.RequestPool;
import org.kingcobra.bft.membership.ConfigurationChain;

/** The ordering protocol of docs/PROTOCOL.md, with all replicas in this process. */
final class SmartEngine implements OrderingEngine {
    static final String NAME = "smart";

    /** A checkpoint digests every page that changed, which under random writes is the whole state. */
    private static final int CHECKPOINT_INTERVAL_MAX = 256;
    /** One part in so many of the heap is for batches that are kept for others, if all are as large as they may be. */
    private static final int KEPT_BATCHES_SHARE = 4;

    private final List<SmartReplica> replicas;
    private final DirectLinks direct;
    private final Function<ReplicaShell.Self, SmartReplica> factory;
    private final Links links;
    private final int envelopeBytesMax;
    private final Durability durability;

    SmartEngine(
            DirectLinks direct, Function<ReplicaShell.Self, SmartReplica> factory, Links links, GroupOptions options) {
        this.direct = direct;
        this.factory = factory;
        this.replicas = direct.replicas;
        this.links = links;
        this.envelopeBytesMax = options.settings().envelopeBytesMax();
        this.durability = options.folder().map(GroupOptions.Folder::durability).orElse(Durability.MEMORY);
        replicas.forEach(SmartReplica::start);
        replicas.forEach(SmartReplica::awaitReplay);
    }

    /** The protocol's settings for a group with these options. */
    static OrderSettings settings(EngineSettings settings, ExecutionLimits rules) {
        OrderSettings usual = OrderSettings.DEFAULT;
        return usual.withWindow(rules.window(), rules.checkpointInterval())
                .withDeferralBytesMax(Math.min(usual.deferralBytesMax(), rules.deferralBytesMax()))
                .withPendingEnvelopesMax((int)
                        Math.min(usual.pendingEnvelopesMax(), rules.pendingBytesMax() / RequestPool.ENVELOPE_BYTES))
                .withBatchesUpTo(settings.batchEnvelopesMax(), settings.envelopeBytesMax())
                .withTimersMicros(
                        TimeUnit.MILLISECONDS.toMicros(settings.leaderTimeoutMillis()),
                        usual.statusMicros(),
                        usual.idleStatusMicros())
                .withTermMicros(TimeUnit.MILLISECONDS.toMicros(settings.leaderTermMillis()));
    }

    /** The same rules as a {@code group.yaml} or a backup holds them. */
    static GroupConfig.Rules groupRules(ExecutionLimits host, int batchEnvelopesMax, int envelopeBytesMax) {
        return new GroupConfig.Rules(
                host.window(),
                host.checkpointInterval(),
                host.clientsMax(),
                Math.toIntExact(host.rememberedBytesMax()),
                host.pageBytes(),
                batchEnvelopesMax,
                envelopeBytesMax);
    }

    /** A group in a folder keeps the rules of its first start. */
    static ExecutionLimits rules(GroupOptions options, int replicas) {
        return options.folder()
                .map(folder -> GroupFolder.rules(folder.path(), options.settings()))
                .orElseGet(() -> rulesForThisHeap(options, replicas));
    }

    /**
     * Batches are kept until the second checkpoint after them, so a small heap takes checkpoints more often. Each replica
     * of a folder reads its own copy of them when it starts.
     */
    static ExecutionLimits rulesForThisHeap(GroupOptions options, int replicas) {
        long heapBytes = Runtime.getRuntime().maxMemory();
        int copies = options.folder().isPresent() ? replicas : 1;
        return rulesForBatches(heapBytes / copies, options.settings().envelopeBytesMax())
                .withinHeap(heapBytes / replicas);
    }

    /** The longest checkpoint interval whose batches fit into their share of this heap. */
    static ExecutionLimits rulesForBatches(long heapBytes, int envelopeBytesMax) {
        int window = OrderSettings.DEFAULT.window();
        long batches = heapBytes / KEPT_BATCHES_SHARE / envelopeBytesMax;
        return new ExecutionLimits(window, (int)
                Math.max(window, Math.min(CHECKPOINT_INTERVAL_MAX, (batches - window) / 2)));
    }

    ConfigurationChain configurations() {
        return direct.configurations();
    }

    /**
     * Starts a newcomer in place of the seat's last holder.
     *
     * @param connect attaches it to the clients before it runs
     */
    void start(ReplicaShell.Self member, Consumer<ReplicaShell> connect) {
        int replicaId = member.replicaId();
        checkArgument(
                replicaId <= replicas.size(),
                "expected seat %s to be started before seat %s",
                replicas.size(),
                replicaId);
        SmartReplica newcomer = factory.apply(member);
        connect.accept(newcomer);
        if (replicaId < replicas.size()) {
            ReplicaShell old = replicas.get(replicaId);
            old.stop("it was replaced");
            old.closeClient();
            replicas.set(replicaId, newcomer);
        } else {
            replicas.add(newcomer);
        }
        newcomer.start();
    }

    @Override
    public EngineGuarantees guarantees() {

        return new EngineGuarantees(NAME, configurations().newest().size().f(), List.of(Promise.values()), durability);
    }

    @Override
    public void submit(ByteString envelope) {
        for (int replica = 0; replica < replicas.size(); replica++) {
            submit(replica, envelope);
        }
    }

    @Override
    public void submit(int replica, ByteString envelope) {
        if (envelope.size() <= envelopeBytesMax) {
            links.request(replica, envelope);
        }
    }

    @Override
    public void crash(int replica) {
        replicas.get(replica).end();
    }

    @Override
    public void close() {
        replicas.forEach(SmartReplica::close);
    }
}
