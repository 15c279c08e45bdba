package org.kingcobra.bft.internal.bftsmart;

import static java.util.Objects.requireNonNull;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.execution.ExecutorOptions;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.node.replica.ClockSchedule.StateTime;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.runtime.FailureLog;
import org.kingcobra.bft.internal.runtime.GroupClient;
import org.kingcobra.bft.internal.runtime.HandlerWatchdog;
import org.kingcobra.bft.internal.runtime.HeapShares;
import org.kingcobra.bft.internal.runtime.Links;
import org.kingcobra.bft.internal.runtime.ReplicaHandle;
import org.kingcobra.bft.internal.runtime.ReplySender;
import org.kingcobra.bft.internal.runtime.ServiceThread;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A replica above the {@link BftSmartEngine}. It verifies envelopes, executes the decided batches, and answers the clients. */
final class BftSmartReplica implements ReplicaHandle, OrderedReplica {
    private static final Logger LOG = LoggerFactory.getLogger(BftSmartReplica.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration VERIFIED_KEPT = Duration.ofSeconds(30);

    private final int replicaId;
    private final List<ClientId> replicaKeys;
    private final ReplySender replies;
    private final FailureLog failures;
    private final EnvelopeCheck check;
    private final BatchExecutor executor;

    /** Envelopes between their check and their order, so that each is checked once. */
    private final Cache<Digest, Envelope> verified;

    private final ServiceThread services;
    private final HandlerWatchdog watchdog;
    private volatile List<ByteString> unfinished = List.of();
    private final AtomicReference<String> stopReason = new AtomicReference<>("");
    private final AtomicBoolean hasServedClient = new AtomicBoolean();
    private volatile Runnable stopListener = () -> {};
    private volatile @Nullable GroupClient client;
    private volatile long executedSequence;
    private volatile StateTime time = StateTime.NONE;

    BftSmartReplica(Self self, List<Mount> mounts, Links links) {
        Genesis genesis = self.genesis();
        this.replicaId = self.replicaId();
        this.replicaKeys = genesis.replicas();
        this.replies = new ReplySender(self, links);
        this.failures = new FailureLog(genesis.groupId(), replicaId, FailureLog.LOG);
        this.services = new ServiceThread(replicaId);
        this.check = new EnvelopeCheck(genesis.groupId(), Ed25519.fastest());
        int n = genesis.size().n();
        long heapBytes = Runtime.getRuntime().maxMemory() / n; // All replicas share the heap.
        this.watchdog = new HandlerWatchdog(
                "replica " + replicaId, HandlerWatchdog.Limit.configured(1), HandlerWatchdog.Owner.PATIENT);
        ExecutionLimits rules = ExecutionLimits.SEQUENTIAL.withinHeap(heapBytes, /* isOnDisk= */ false);
        ExecutorOptions options =
                ExecutorOptions.preset(rules).withoutBreakers().build();
        this.executor = new BatchExecutor(genesis, this::checkOrdered, mounts, options).observedBy(watchdog);
        executor.openMachines();
        watchdog.start(() -> {});
        this.verified = CacheBuilder.newBuilder()
                .maximumWeight(HeapShares.ofThisMachine(n).verified())
                .weigher((Digest digest, Envelope envelope) -> envelope.memoryBytes())
                .concurrencyLevel(1) // Each level would have a limit of its own.
                .expireAfterWrite(VERIFIED_KEPT) // This removes a copy that arrived during its execution.
                .build();
    }

    /** A check is a pure function of the bytes, so remembering its answer changes nothing but the cost. */
    @Override
    public boolean admits(byte[] envelope) {
        ByteString bytes = UnsafeByteOperations.unsafeWrap(envelope);
        Digest digest = Digest.of(bytes);
        if (verified.getIfPresent(digest) != null) {
            return true;
        }
        Optional<Envelope> valid = check.check(bytes).toOptional();
        valid.ifPresent(checked -> verified.put(digest, checked));
        return valid.isPresent();
    }

    /** Whether a replica has signed the envelope. */
    boolean isOfReplica(ByteString envelope) {
        return check.check(envelope)
                .toOptional()
                .filter(valid -> replicaKeys.contains(valid.client()))
                .isPresent();
    }

    /** An ordered envelope leaves the cache. */
    private Decoded<Envelope> checkOrdered(ByteString bytes, Digest digest) {
        Envelope known = verified.asMap().remove(digest);
        return known == null ? check.check(bytes, digest) : Decoded.valid(known);
    }

    @Override
    public void deliver(DecidedBatch batch) {
        if (!isRunning()) {
            return;
        }
        Optional<BatchOutcome> execution = services.call(batch, () -> execute(batch));
        unfinished = execution.map(done -> unfinished(batch, done)).orElse(List.of());
        execution.ifPresent(done -> answer(batch, done));
    }

    private static List<ByteString> unfinished(DecidedBatch batch, BatchOutcome execution) {
        return execution.waitingOn().isEmpty()
                ? List.of()
                : batch.envelopes().stream()
                        .filter(envelope -> execution.waitingOn().contains(Digest.of(envelope)))
                        .toList();
    }

    @Override
    public List<ByteString> unfinished() {
        return unfinished;
    }

    private BatchOutcome execute(DecidedBatch batch) {
        synchronized (executor) {
            BatchOutcome execution = executor.apply(batch);
            failures.warn(executor.takeRefusals(), System.nanoTime());
            time = StateTime.of(executor.state());
            return execution;
        }
    }

    private void answer(DecidedBatch batch, BatchOutcome execution) {
        var _ = failures.write(execution.failures(), System.nanoTime());
        if (replies.answersClient(execution)) {
            hasServedClient.set(true);
        }
        executedSequence = execution.sequence();
        if (isRunning()) {
            synchronized (executor) {
                replies.send(batch, execution, executor.state());
            }
        }
    }

    @Override
    public void halted(String reason) {
        stop(reason);
        LOG.error("replica {} stopped: {}", replicaId, reason);
    }

    @Override
    public void stop(String reason) {
        stopReason.updateAndGet(first -> first.isEmpty() ? reason : first);
        stopListener.run();
        services.close();
        // A handler that hangs keeps the lock, and must not keep the group from closing.
        Uninterruptibles.joinUninterruptibly(Thread.ofPlatform().daemon().start(this::closeMachines), CLOSE_TIMEOUT);
        watchdog.stop();
    }

    private void closeMachines() {
        synchronized (executor) {
            executor.closeMachines();
        }
    }

    @Override
    public void onStop(Runnable listener) {
        stopListener = listener;
    }

    @Override
    public String stopReason() {
        return requireNonNull(stopReason.get());
    }

    @Override
    public <R> R inspect(Function<BatchExecutor, R> view) {
        synchronized (executor) {
            return view.apply(executor);
        }
    }

    @Override
    public void attach(GroupClient ownClient) {
        client = ownClient;
    }

    @Override
    public CompletableFuture<Reply> submitAsReplica(ByteString coreCommand) {
        return requireNonNull(client).submit(CoreRequests.TAG, coreCommand);
    }

    @Override
    public int replicaId() {
        return replicaId;
    }

    @Override
    public ReplySender replies() {
        return replies;
    }

    @Override
    public StateTime stateTime() {
        return time;
    }

    @Override
    public long executed() {
        return executedSequence;
    }

    @Override
    public boolean pollClientActivity() {
        return hasServedClient.getAndSet(false);
    }
}
