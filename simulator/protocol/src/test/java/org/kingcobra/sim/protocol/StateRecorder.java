package org.kingcobra.sim.protocol;

import static java.util.Objects.requireNonNull;

import java.util.NavigableMap;
import java.util.TreeMap;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.internal.event.Observer;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.CheckpointStable;
import org.kingcobra.sim.internal.event.SimEvent.Restored;
import org.kingcobra.sim.internal.event.SimEvent.StateHashed;

/** Records each replica's state transfers, and its state at each checkpoint. */
public final class StateRecorder implements Observer {
    private final TreeMap<Integer, Long> restores = new TreeMap<>();
    private final TreeMap<Integer, TreeMap<Long, Digest>> states = new TreeMap<>();
    private final TreeMap<Integer, Long> stable = new TreeMap<>();

    @Override
    public void on(SimEvent event) {
        switch (event) {
            case Restored restored -> restores.merge(restored.replicaId(), 1L, Long::sum);
            case StateHashed(var _, int replicaId, long sequence, var state) ->
                states.computeIfAbsent(replicaId, _ -> new TreeMap<>()).put(sequence, state);
            case CheckpointStable(var _, int replicaId, long sequence) -> stable.put(replicaId, sequence);
            default -> {}
        }
    }

    long stable(int replicaId) {
        return stable.getOrDefault(replicaId, 0L);
    }

    long restores(int replicaId) {
        return restores.getOrDefault(replicaId, 0L);
    }

    /** Whether two replicas have the same last checkpoint, with the same state. */
    public boolean areEqual(int replicaId, int other) {
        return of(replicaId).lastEntry().equals(of(other).lastEntry());
    }

    /** At how many checkpoints the states of two replicas differed. */
    public long differences(int replicaId, int other) {
        return of(replicaId).entrySet().stream()
                .filter(state -> !state.getValue().equals(of(other).getOrDefault(state.getKey(), state.getValue())))
                .count();
    }

    /** Whether the certificate shows a real state under a wrong sequence. */
    public boolean isMisplaced(Certificate shown) {
        return states.values().stream()
                .flatMap(known -> known.entrySet().stream())
                .anyMatch(known -> known.getValue().equals(shown.digest())
                        && !known.getKey().equals(shown.sequence()));
    }

    private NavigableMap<Long, Digest> of(int replicaId) {
        return requireNonNull(states.get(replicaId), "expected a replica that was at a checkpoint");
    }
}
