package org.kingcobra.bft.internal.runtime;

import static com.google.common.base.Preconditions.checkState;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaFault;
import org.kingcobra.bft.ReplicaMetrics.Count;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.crypto.SignatureCheck;
import org.kingcobra.bft.internal.backup.GroupRecord;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.ExecutionLimits;
import org.kingcobra.bft.internal.message.Admission;
import org.kingcobra.bft.internal.net.NetworkDriver;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.replica.ReplicaNode;
import org.kingcobra.bft.internal.runtime.Inbox.Input;
import org.kingcobra.bft.internal.runtime.ReplicaShell.Self;
import org.kingcobra.bft.internal.wire.BackupRequest;
import org.kingcobra.bft.internal.wire.BackupResponse;
import org.kingcobra.bft.internal.wire.HeadProto;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Genesis;

/**
 * What production adds to the pure {@link ReplicaNode}, which the simulator runs as well: one thread, an inbox, a clock, and links that
 * carry bytes.
 */
final class SmartReplica extends ReplicaShell {
    /** What each start of the replica needs. */
    record Setup(
            GroupRecord group,
            List<Mount> mounts,
            ExecutionLimits rules,
            OrderSettings settings,
            long inboxBytes,
            ReplicaDisk disk,
            SignatureCheck signatures) {
        Setup with(List<Mount> other) {
            return new Setup(group, other, rules, settings, inboxBytes, disk, signatures);
        }

        /** A batch is as large as the largest envelope: see {@link SmartEngine#settings}. */
        int envelopeBytesMax() {
            return settings.batchBytesMax();
        }

        static Setup embedded(Self member, List<Mount> mounts, GroupOptions options, SignatureCheck signatures) {
            int n = member.genesis().size().n();
            ExecutionLimits rules = SmartEngine.rules(options, n);
            Optional<GroupOptions.Folder> own = options.folder()
                    .map(group -> new GroupOptions.Folder(
                            GroupFolder.replica(group.path(), member.replicaId()), group.durability()));
            return new Setup(
                    new GroupRecord(
                            member.genesis(),
                            SmartEngine.groupRules(
                                    rules,
                                    options.settings().batchEnvelopesMax(),
                                    options.settings().envelopeBytesMax())),
                    mounts,
                    rules,
                    SmartEngine.settings(options.settings(), rules),
                    HeapShares.ofThisMachine(n).verified(),
                    new ReplicaDisk(own, options.settings().formatVersion()),
                    signatures);
        }

        static Setup networked(
                GroupConfig config, int replicaId, ReplicaOptions options, Path data, List<Mount> mounts) {
            GroupConfig.Rules fixed = config.rules();
            ExecutionLimits rules = GroupRecord.hostRules(fixed);
            EngineSettings settings = new EngineSettings(
                            options.settings().leaderTimeoutMillis(),
                            fixed.batchEnvelopesMax(),
                            fixed.envelopeBytesMax())
                    .withLeaderTermMillis(options.settings().leaderTermMillis());
            Optional<GroupOptions.Folder> own = Optional.of(new GroupOptions.Folder(data, options.durability()));
            return new Setup(
                    GroupRecord.of(config),
                    mounts,
                    rules,
                    SmartEngine.settings(settings, rules),
                    HeapShares.ofThisMachine(1).verified(),
                    new ReplicaDisk(own, options.settings().formatVersion()),
                    Ed25519.fastest());
        }
    }

    /** Stands for the authority where a replica id is expected. */
    static final int AUTHORITY = -1;

    final Links links;
    final NetworkDriver network;
    final ReplicaMonitor monitor = new ReplicaMonitor(replicaId, ReplicaLoop::nowMicros);
    final PeerLog peers = new PeerLog(monitor);
    private final Genesis genesis;
    private volatile Setup setup;
    private volatile @Nullable ReplicaLoop run;

    /** An operation number that its own key has not used, as far as its state knows. */
    volatile long ownOperation = 1;

    SmartReplica(Self member, Setup setup, Links links) {
        this(member, setup, links, NetworkDriver.NONE);
    }

    /** @param network the event loop that its thread runs between two turns */
    SmartReplica(Self member, Setup setup, Links links, NetworkDriver network) {
        super(member, links);
        this.network = network;
        this.genesis = member.genesis();
        this.setup = setup;
        this.links = links;
    }

    /** Starts its thread: for the first time, or again after it has stopped. */
    synchronized void start() {
        ReplicaLoop before = run;
        checkState(before == null || !before.isAlive(), "expected replica %s to have stopped", replicaId);
        end(); // its disk is free when its thread has ended
        monitor.starting();
        ReplicaLoop next = new ReplicaLoop(this, genesis, setup);
        run = next;
        resume();
        next.start();
    }

    /**
     * Waits until it has replayed its log.
     *
     * @throws GroupStartException if its services do not fit the log; it has stopped then
     */
    void awaitReplay() {
        run().awaitReplay().ifPresent(reason -> {
            throw new GroupStartException("replica " + replicaId + " does not start: " + reason);
        });
    }

    @Override
    synchronized void restart(Optional<List<Mount>> mounts) {
        checkState(!run().isAlive(), "expected replica %s to have stopped", replicaId);
        setup = mounts.map(setup::with).orElse(setup);
        start();
        awaitReplay();
    }

    /** The next start sets its files aside, for a reason that can follow "because". */
    void distrustFiles(String reason) {
        setup.disk().distrust(reason);
    }

    /** The description of the group in this replica's folder and in a backup. */
    GroupRecord record(ConfigurationChain chain) {
        return setup.group().with(chain, GroupRecord.ServiceRecord.of(setup.mounts()));
    }

    /**
     * Answers one request of a backup, on the replica's thread. The response is empty if that does not run.
     *
     * @param asker the id of the replica whose key asks, or {@link #AUTHORITY}
     */
    CompletableFuture<BackupResponse> answerBackup(int asker, BackupRequest request) {
        CompletableFuture<BackupResponse> answer = new CompletableFuture<>();
        boolean isAsked = afterInputs(node -> {
            BackupResponse.Builder response = node.answerBackup(asker, request, ReplicaLoop.nowMicros());
            if (request.hasConfiguration()) {
                GroupRecord.ServiceRecord.of(setup.mounts()).forEach(service -> response.addServices(service.encode()));
                ReplicaMonitor.ChainHead last = monitor.lastHead();
                response.setHead(HeadProto.newBuilder()
                        .setSequence(last.sequence())
                        .setChainHead(last.head().bytes()));
            }
            answer.complete(response.build());
        });
        return isAsked
                ? answer
                : CompletableFuture.completedFuture(BackupResponse.newBuilder()
                        .setNumber(request.getNumber())
                        .build());
    }

    @Override
    void linked(int peer) {
        receive(new Input.Link(peer));
    }

    @Override
    void unlinked(int peer) {
        receive(new Input.Unlink(peer));
    }

    /** Before a planned stop: if it leads, it steps down. Blocks until another replica leads, for a leader timeout at most. */
    void handOver() {
        Optional.ofNullable(run)
                .ifPresent(current -> current.handOver(setup.settings().leaderTimeoutMicros()));
    }

    private ReplicaLoop run() {
        ReplicaLoop current = run;
        checkState(current != null, "replica %s was not started", replicaId);
        return current;
    }

    boolean isStarted() {
        return run != null;
    }

    /** Runs an action on its thread, after the clients' inputs so far. Returns false if the thread does not run. */
    boolean afterInputs(Consumer<ReplicaNode> action) {
        return afterInputs(Inbox.CLIENTS, action);
    }

    /** As {@link #afterInputs(Consumer)}, for the queue of {@link Input#from()}. */
    boolean afterInputs(int from, Consumer<ReplicaNode> action) {
        ReplicaLoop current = run;
        return current != null
                && current.isAlive()
                && current.put(new Input.Task(
                        from,
                        () -> current.look(node -> {
                            action.accept(node);
                            return true;
                        })));
    }

    <R> R lookAtNode(Function<ReplicaNode, R> view) {
        return run().look(view);
    }

    void receive(Input input) {
        ReplicaLoop current = run;
        boolean isFull = current != null && current.isAlive() && !current.put(input);
        if (isFull && input instanceof Input.Request request) { // other lost inputs are repeated
            monitor.add(Count.BUSY_ANSWERS, 1);
            replies.admitted(request.bytes(), Admission.busy("its inbox is full"));
        }
    }

    @Override
    <R> R look(Function<BatchExecutor, R> view) {
        return run().look(node -> view.apply(node.host()));
    }

    /** It never waits for the replica's thread. */
    @Override
    StateTime stateTime() {
        return monitor.stateTime();
    }

    @Override
    void clockRead(long epochMicros, boolean isWithheld) {
        monitor.clockRead(epochMicros, isWithheld);
    }

    @Override
    List<ReplicaFault> reported() {
        return peers.proofs();
    }

    @Override
    boolean isReady() {
        return isRunning() && run().look(node -> node.isStandingBy() || (node.isDurableMember() && node.isAnnounced()));
    }

    /** Ends its thread in good order. */
    void close() {
        Optional.ofNullable(run).ifPresent(ReplicaLoop::close);
        end();
    }

    @Override
    void end() {
        Optional.ofNullable(run).ifPresent(ReplicaLoop::end);
        monitor.stopped();
        setup.disk().close(); // also where a start has failed
    }
}
