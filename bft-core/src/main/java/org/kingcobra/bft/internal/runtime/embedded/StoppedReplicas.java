package org.kingcobra.bft.internal.runtime.embedded;

import com.google.common.util.concurrent.MoreExecutors;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.kingcobra.bft.GroupStoppedException;
import org.kingcobra.bft.ReplicaGroup.ReplicaStop;
import org.kingcobra.bft.internal.runtime.ClientWorkers;
import org.kingcobra.bft.membership.Configuration;

/** The stopped replicas of a group with their reasons, and the listeners for stops. */
final class StoppedReplicas {
    private final Supplier<Configuration> newest;
    private final Executor threads;
    private final List<ReplicaStop> stops = new ArrayList<>();
    private final List<Consumer<ReplicaStop>> listeners = new ArrayList<>();

    /**
     * @param threads the executor that calls the listeners
     */
    StoppedReplicas(Supplier<Configuration> newest, Executor threads) {
        this.newest = newest;
        this.threads = threads;
    }

    synchronized void listen(Consumer<ReplicaStop> listener) {
        Executor inOrder = MoreExecutors.newSequentialExecutor(threads);
        Consumer<ReplicaStop> call = stop -> inOrder.execute(() -> ClientWorkers.guarded(() -> listener.accept(stop)));
        stops.forEach(call);
        listeners.add(call);
    }

    /** Records a stop, and returns true if it is new. */
    synchronized boolean add(int replica, String reason) {
        if (stops.stream().anyMatch(known -> known.replica() == replica)) {
            return false;
        }
        ReplicaStop stop =
                new ReplicaStop(replica, reason, stoppedVoters() + (newest.get().votes(replica) ? 1 : 0) > tolerated());
        stops.add(stop);
        listeners.forEach(listener -> listener.accept(stop));
        return true;
    }

    /** A replica runs again. */
    synchronized void remove(int replica) {
        stops.removeIf(stop -> stop.replica() == replica);
    }

    synchronized boolean isGroupStopped() {
        return stoppedVoters() > tolerated();
    }

    private int tolerated() {
        return newest.get().size().f();
    }

    private long stoppedVoters() {
        return stops.stream().filter(stop -> newest.get().votes(stop.replica())).count();
    }

    synchronized GroupStoppedException reason() {
        int replicas = newest.get().size().n();
        String each = stops.stream()
                .map(stop -> "replica " + stop.replica() + ": " + stop.reason())
                .collect(Collectors.joining("; "));
        return new GroupStoppedException(
                "the group has stopped permanently: " + (replicas - stoppedVoters()) + " of its " + replicas
                        + " replicas run, and it needs " + (replicas - tolerated()) + " (" + each + ")");
    }
}
