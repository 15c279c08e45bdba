package org.kingcobra.bft.internal.runtime;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.engine.DecidedBatch;
import org.kingcobra.bft.internal.engine.OrderingEngine.OrderedReplica;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.Envelope;
import org.kingcobra.bft.internal.execution.EnvelopeCheck;
import org.kingcobra.bft.internal.execution.Execution;
import org.kingcobra.bft.internal.execution.ExecutionLimits;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;

/** A replica for which an {@link org.kingcobra.bft.internal.engine.OrderingEngine} orders: its host and the envelopes that it has verified. */
final class ReplicaRuntime extends ReplicaShell implements OrderedReplica {
    private static final Duration VERIFIED_KEPT = Duration.ofSeconds(30);

    private final EnvelopeCheck check;
    private final BatchExecutor host;

    /** Envelopes between their check and their order, so that each is checked once. */
    private final Cache<Digest, Envelope> verified;

    private final ServiceThread services;
    private volatile List<ByteString> unfinished = List.of();

    ReplicaRuntime(Self member, List<Mount> mounts, Links links) {
        super(member, links);
        Genesis genesis = member.genesis();
        this.services = new ServiceThread(replicaId);
        this.check = new EnvelopeCheck(genesis.groupId(), Ed25519.fastest());
        int n = genesis.size().n();
        long heapBytes = Runtime.getRuntime().maxMemory() / n; // one process holds them all
        this.host = new BatchExecutor(
                genesis, this::checkOrdered, mounts, ExecutionLimits.SEQUENTIAL.withinHeap(heapBytes));
        this.verified = CacheBuilder.newBuilder()
                .maximumWeight(HeapShares.ofThisMachine(n).verified())
                .weigher((Digest digest, Envelope envelope) -> envelope.memoryBytes())
                .concurrencyLevel(1) // each level would have a limit of its own
                .expireAfterWrite(VERIFIED_KEPT) // one that came in while it was executed
                .build();
    }

    @Override
    public boolean admits(byte[] envelope) {
        return isValid(UnsafeByteOperations.unsafeWrap(envelope));
    }

    /** A check is a pure function of the bytes, so remembering its answer changes nothing but the cost. */
    private boolean isValid(ByteString bytes) {
        Digest digest = Digest.of(bytes);
        if (verified.getIfPresent(digest) != null) {
            return true;
        }
        Optional<Envelope> valid = check.check(bytes).toOptional();
        valid.ifPresent(envelope -> verified.put(digest, envelope));
        return valid.isPresent();
    }

    /** Once it is ordered, it need not be remembered. */
    private Decoded<Envelope> checkOrdered(ByteString bytes) {
        Envelope known = verified.asMap().remove(Digest.of(bytes));
        return known == null ? check.check(bytes) : Decoded.valid(known);
    }

    @Override
    public void deliver(DecidedBatch batch) {
        if (!isRunning()) {
            return;
        }
        Optional<Execution> execution = services.call(batch, () -> execute(batch));
        unfinished = execution.map(done -> unfinished(batch, done)).orElse(List.of());
        execution.ifPresent(done -> executed(batch, done));
    }

    private static List<ByteString> unfinished(DecidedBatch batch, Execution execution) {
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

    private Execution execute(DecidedBatch batch) {
        synchronized (host) {
            return host.apply(batch);
        }
    }

    @Override
    public void halted(String reason) {
        halt(reason);
    }

    @Override
    <R> R look(Function<BatchExecutor, R> view) {
        synchronized (host) {
            return view.apply(host);
        }
    }

    @Override
    void end() {
        services.close();
    }
}
