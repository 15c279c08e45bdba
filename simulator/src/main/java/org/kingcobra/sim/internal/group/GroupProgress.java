package org.kingcobra.sim.internal.group;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.sim.internal.event.ExecutorOutput;
import org.kingcobra.sim.internal.event.Observer;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Executed;

/** How far the honest replicas of a group have come. Clients and operators act on this knowledge. */
public final class GroupProgress implements Observer {
    private final List<SimReplica> replicas;
    private final FaultBudget faulty;
    private final ListMultimap<String, ByteString> publishedEvents = ArrayListMultimap.create();
    private long highestExecuted;
    private long agreedMicros;

    /** @param replicas the group's own list, by id */
    GroupProgress(List<SimReplica> replicas, FaultBudget faulty) {
        this.replicas = replicas;
        this.faulty = faulty;
    }

    @Override
    public void on(SimEvent event) {
        if (event instanceof Executed executed && !faulty.isByzantine(executed.replicaId())) {
            if (executed.sequence() > highestExecuted) {
                executed.execution().leaves().forEach(this::keepIfEvent);
                highestExecuted = executed.sequence();
            }
            agreedMicros = Math.max(agreedMicros, executed.executor().state().agreedTimeMicros());
        }
    }

    private void keepIfEvent(BatchOutcome.Answer leaf) {
        leaf.topic()
                .ifPresent(topic -> publishedEvents.put(
                        topic, ExecutorOutput.leaf(leaf).getEvent().getPayload()));
    }

    /** The last sequence that any correct replica has ever executed. */
    public long highestExecuted() {
        return highestExecuted;
    }

    /** The latest agreed time that a correct replica has reached. */
    public long agreedTimeMicros() {
        return agreedMicros;
    }

    /** The events of a topic that honest replicas have published so far, oldest first. */
    List<ByteString> published(String topic) {
        return Collections.unmodifiableList(publishedEvents.get(topic));
    }

    /** The most advanced state among some replicas; empty if they are all down. */
    public Optional<BatchExecutor> newestState(IntPredicate isIncluded) {
        return IntStream.range(0, replicas.size())
                .filter(isIncluded)
                .mapToObj(replicaId -> replicas.get(replicaId).executor())
                .flatMap(Optional::stream)
                .max(Comparator.comparingLong(executor -> executor.state().sequence()));
    }

    /** The first operation number that all correct replicas accept from a client with nothing in flight. */
    public long freshOperation(ClientId client) {
        long fresh = 1;
        for (int replicaId = 0; replicaId < replicas.size(); replicaId++) {
            if (!faulty.isFaulty(replicaId)) {
                fresh = Math.max(
                        fresh,
                        replicas.get(replicaId)
                                .executor()
                                .map(executor -> executor.state().firstFreeOperation(client))
                                .orElse(1L));
            }
        }
        return fresh;
    }
}
