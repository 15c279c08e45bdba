package org.kingcobra.bft.internal.node.replica;

import java.util.Set;
import java.util.TreeSet;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.order.OrderingReplica;
import org.kingcobra.bft.model.ClientId;

/**
 * Reports to the group which services and versions this replica can run. During a rolling upgrade, the group uses these
 * announcements to decide when to activate a new version. The replica resubmits its announcement until the replicated
 * state contains it. See rule 19 in {@code docs/internals/protocol.md}.
 */
final class VersionAnnouncer {
    private static final int WARNINGS_MAX = 32;

    private final ReplicaIo io;
    private final ReplicaListener listener;
    private final OrderingReplica order;
    private final ClientId key;
    private final long periodMicros;
    private final Set<String> warned = new TreeSet<>();
    private long comparedSequence;
    private boolean isRecorded;
    private long againMicros = Long.MAX_VALUE;

    VersionAnnouncer(ReplicaConfig config, ReplicaIo io, ReplicaListener listener, OrderingReplica order) {
        this.io = io;
        this.listener = listener;
        this.order = order;
        this.key = config.replica().identity().id();
        this.periodMicros = config.order().statusMicros();
    }

    /** The state has changed. */
    void read(BatchExecutor executor) {
        isRecorded = !executor.lacksAnnouncement(key);
    }

    /** Whether its state holds the announcement of its present mounts. */
    boolean isRecorded() {
        return isRecorded;
    }

    /** If this replica votes and its state holds another announcement, or none: submit one in each status period.
     * While the founders disagree, it reports each difference once. */
    void announce(BatchExecutor executor, long nowMicros) {
        if (isRecorded && !executor.state().hasServices() && executor.state().sequence() != comparedSequence) {
            comparedSequence = executor.state().sequence();
            executor.state().differencesFromFounders().stream()
                    .limit(WARNINGS_MAX - warned.size())
                    .filter(warned::add)
                    .forEach(difference -> listener.warn(
                            "is waiting for a quorum of replicas with identical services: " + difference));
        }
        if (isRecorded || !order.takesPart() || order.isDiverged()) {
            againMicros = Long.MAX_VALUE;
        } else if (againMicros == Long.MAX_VALUE || nowMicros >= againMicros) {
            againMicros = nowMicros + periodMicros;
            io.rejoin(executor.announcement(), executor.state().firstFreeOperation(key));
        }
    }

    long nextWakeMicros() {
        return againMicros;
    }
}
