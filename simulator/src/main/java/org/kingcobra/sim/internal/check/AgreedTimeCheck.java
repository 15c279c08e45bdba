package org.kingcobra.sim.internal.check;

import static org.kingcobra.sim.check.InvariantId.AGREED_TIME;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.ClockSent;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.Violations;

/**
 * Checks {@code agreed-time}: agreed time is the (f+1)-th largest of the replicas' latest ordered readings, unless it
 * was already later. This class implements the rule a second time. Agreed time is therefore equal everywhere, never
 * goes back, and is never ahead of all correct clocks.
 */
final class AgreedTimeCheck implements Check {

    private record Shown(int replicaId, long agreedMicros) {}

    private final Configuration genesis;

    /** The configurations, by the first sequence that each decides. */
    private final TreeMap<Long, Configuration> configurations = new TreeMap<>();

    private Configuration current;
    private final Violations findings;
    private final TreeMap<Long, Shown> shown = new TreeMap<>();
    private final Map<ClientId, Long> latest = new HashMap<>(); // Its order does not matter.
    private final TreeSet<ClientId> readThisBatch = new TreeSet<>();
    private long highestHonestMicros;
    private long nowMicros;

    AgreedTimeCheck(Configuration genesis, Violations findings) {
        this.genesis = genesis;
        this.current = genesis;
        this.findings = findings;
    }

    @Override
    public void on(SimEvent event) {
        if (event instanceof ClockSent sent) {
            highestHonestMicros = Math.max(highestHonestMicros, sent.readingMicros());
        } else if (event instanceof Executed executed) {
            onExecuted(executed);
        }
    }

    private void onExecuted(Executed event) {
        configurations.putIfAbsent(
                event.executor().state().membership().configuredAt(),
                event.executor().state().configuration());
        long agreed = event.executor().state().agreedTimeMicros();
        Shown first = shown.computeIfAbsent(event.sequence(), _ -> new Shown(event.replicaId(), agreed));
        if (first.agreedMicros() != agreed) {
            findings.add(
                    AGREED_TIME,
                    event,
                    "replica " + event.replicaId() + " has the agreed time " + agreed + ", replica " + first.replicaId()
                            + " has " + first.agreedMicros());
        }
    }

    /** Whether the key votes in the genesis. */
    boolean isFounder(ClientId key) {
        return genesis.votes(genesis.replicaIdOf(key));
    }

    /** Whether the key is a member in the batch that is being re-executed. */
    boolean isMember(ClientId key) {
        return current.replicaIdOf(key) >= 0;
    }

    void beginBatch(long sequence) {
        current = configurations.getOrDefault(sequence, current);
        latest.keySet().removeIf(key -> !isMember(key));
        readThisBatch.clear();
    }

    /**
     * Takes a replica's ordered reading, and returns whether time has advanced. Only the replica's first reading in a
     * batch counts, and only if none of its operations with a higher number was executed before.
     */
    boolean take(ClientId replica, boolean isLatest, long readingMicros) {
        if (!isLatest || !current.votes(current.replicaIdOf(replica)) || !readThisBatch.add(replica)) {
            return false;
        }
        latest.put(replica, readingMicros);
        long reached = latest.values().stream()
                .sorted(Comparator.reverseOrder())
                .skip(RunContext.faultyMax(current.voters()))
                .findFirst()
                .orElse(Long.MIN_VALUE);
        boolean advances = reached > nowMicros;
        nowMicros = Math.max(nowMicros, reached);
        return advances;
    }

    /** The agreed time at which the next command is executed. */
    long nowMicros() {
        return nowMicros;
    }

    /** Compares the time after a re-executed batch with that of the replicas. */
    void endBatch(Executed event) {
        Shown first = shown.getOrDefault(event.sequence(), new Shown(event.replicaId(), nowMicros));
        if (first.agreedMicros() != nowMicros) {
            findings.add(
                    AGREED_TIME,
                    event,
                    "replica " + first.replicaId() + " has the agreed time " + first.agreedMicros() + ", not "
                            + nowMicros);
        }
        if (nowMicros > highestHonestMicros) {
            findings.add(
                    AGREED_TIME,
                    event,
                    "agreed time is " + nowMicros + ", and no correct clock has shown more than "
                            + highestHonestMicros);
        }
    }
}
