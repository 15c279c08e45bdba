package org.kingcobra.sim.internal.check;

import static org.kingcobra.sim.check.InvariantId.BOUNDED_RESOURCES;

import java.util.TreeMap;
import org.kingcobra.bft.internal.node.replica.ResourceUsage;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.CheckpointStable;
import org.kingcobra.sim.internal.event.SimEvent.Started;
import org.kingcobra.sim.internal.event.SimEvent.UsageSampled;
import org.kingcobra.sim.internal.event.Violations;

/**
 * Checks {@code bounded-resources}: other nodes cannot make a correct replica keep more than the settings allow. A
 * replica that restarts from the older of its two snapshots also keeps its votes after the newer one, until it has
 * reached that one again.
 */
final class MemoryBounds implements Check {
    private final RunContext context;
    private final Violations findings;
    private final TreeMap<Integer, Long> stable = new TreeMap<>();
    /** The stable sequence before the last start, for each replica that has not reached it again. */
    private final TreeMap<Integer, Long> stableBefore = new TreeMap<>();

    MemoryBounds(RunContext context, Violations findings) {
        this.context = context;
        this.findings = findings;
    }

    @Override
    public void on(SimEvent event) {
        switch (event) {
            case Started started -> stableBefore.put(started.replicaId(), stable.getOrDefault(started.replicaId(), 0L));
            case CheckpointStable stable -> onCheckpointStable(stable);
            case UsageSampled sampled -> onUsageSampled(sampled);
            default -> {}
        }
    }

    private void onCheckpointStable(CheckpointStable event) {
        stable.merge(event.replicaId(), event.sequence(), Math::max);
        stableBefore.computeIfPresent(event.replicaId(), (any, before) -> event.sequence() < before ? before : null);
    }

    private void onUsageSampled(UsageSampled event) {
        ResourceUsage usage = event.usage();
        expect(
                event,
                "pending envelopes",
                usage.pendingEnvelopes(),
                context.settings().pendingEnvelopesMax());
        long snapshots = stableBefore.containsKey(event.replicaId()) ? 2 : 1;
        expect(event, "open sequences", usage.openSequences(), snapshots * context.openMax());
        expect(event, "states", usage.states(), context.statesMax());
    }

    private void expect(UsageSampled event, String what, long kept, long most) {
        if (context.isHonest(event.replicaId()) && kept > most) {
            findings.add(BOUNDED_RESOURCES, event, "it keeps " + kept + " " + what + " of " + most);
        }
    }
}
