package org.kingcobra.bench.load;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.kingcobra.bench.load.internal.ExecutionTotals;
import org.kingcobra.bft.status.ReplicaMetrics;
import org.kingcobra.bft.status.ReplicaMetrics.MetricsListener;
import org.kingcobra.bft.status.ReplicaMetrics.RequestKind;
import org.kingcobra.bft.status.ReplicaMetrics.RequestRecorder;
import org.kingcobra.bft.status.RequestOutcome;

/** The cost of each type of request at replicas in this JVM. They measure steps and bytes only during a step. It is thread-safe. */
public final class ReplicaCosts implements ExecutionTotals.Source {
    /** A replica cannot drop a listener, so all generators share one. */
    private static final LoadingCache<ReplicaMetrics, Listener> LISTENERS = CacheBuilder.newBuilder()
            .weakKeys()
            .build(CacheLoader.from(replica -> {
                Listener listener = new Listener();
                replica.listen(listener);
                return listener;
            }));

    private final Map<String, Listener> byReplica = new TreeMap<>();

    public ReplicaCosts(List<ReplicaMetrics> replicas) {
        replicas.forEach(replica -> byReplica.put("replica " + replica.replica(), LISTENERS.getUnchecked(replica)));
    }

    @Override
    public Map<String, Map<String, ExecutionTotals>> read() {
        Map<String, Map<String, ExecutionTotals>> all = new TreeMap<>();
        byReplica.forEach((replica, listener) -> all.put(replica, Map.copyOf(listener.totals)));
        return all;
    }

    @Override
    public void beginStep() {
        byReplica.values().forEach(listener -> listener.openSteps.incrementAndGet());
    }

    @Override
    public void endStep() {
        byReplica.values().forEach(listener -> listener.openSteps.decrementAndGet());
    }

    private static final class Listener implements MetricsListener {
        private final Map<String, ExecutionTotals> totals = new ConcurrentHashMap<>();
        private final AtomicInteger openSteps = new AtomicInteger();

        @Override
        public boolean wantsCosts() {
            return openSteps.get() > 0;
        }

        @Override
        public RequestRecorder requestKnown(RequestKind kind, String service, String request) {
            String name = ExecutionTotals.rowName(kind == RequestKind.BACKGROUND, service, request);
            return new RequestRecorder() {
                @Override
                public void record(RequestOutcome outcome, long nanos) {
                    if (wantsCosts()) {
                        totals.merge(name, new ExecutionTotals(1, nanos, 0, 0, 0), ExecutionTotals::plus);
                    }
                }

                @Override
                public void recordCost(long steps, long storedBytes) {
                    totals.merge(name, new ExecutionTotals(0, 0, 1, steps, storedBytes), ExecutionTotals::plus);
                }
            };
        }

        @Override
        public void phaseEnded(ReplicaMetrics.Phase phase, long micros) {}

        @Override
        public void peerKnown(int peer) {}
    }
}
