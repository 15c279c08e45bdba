package org.kingcobra.sim.internal.check;

import static org.kingcobra.sim.check.InvariantId.FAIR_SHARES;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.node.client.EnvelopeAnswer;
import org.kingcobra.bft.internal.pool.RequestPool;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.SimEvent.Signed;
import org.kingcobra.sim.internal.event.Violations;

/**
 * Checks {@code fair-shares}: with timely links and no faulty replica, each correct client gets its share, whatever the
 * others send. While it has an envelope pending, one of its operations is executed in each round. A round is one batch
 * for each key and for each replica, the W batches that are under way, and a quarter of the leader timeout for a change
 * of the leader.
 */
public final class FairSharesCheck implements Check {
    /** One correct client. */
    private static final class Waiting {
        private final int node;
        private final List<Envelope> pending = new ArrayList<>();

        /** How many operations of each unfinished envelope were executed, by instance and first number. Never iterated. */
        private final Map<List<Long>, Integer> executed = new HashMap<>();

        private long sinceMicros;

        /** It has asked for more than its part of the pool, so it may have been answered BUSY. */
        private boolean isExcused;

        Waiting(int node) {
            this.node = node;
        }
    }

    private final RunContext context;
    private final FaultFreePeriod calm;
    private final Violations findings;
    private final Set<ClientId> keys = new HashSet<>(); // never iterated
    private final Map<ClientId, Waiting> clients = new TreeMap<>();
    private long sequence;
    private long batchStepsMax;

    public FairSharesCheck(RunContext context, FaultFreePeriod calm, Violations findings) {
        this.context = context;
        this.calm = calm;
        this.findings = findings;
    }

    @Override
    public void on(SimEvent event) {
        if (event instanceof Signed signed) {
            onSigned(signed);
        } else if (event instanceof Executed executed) {
            onExecuted(executed);
        }
    }

    private void onSigned(Signed event) {
        if (event.atMicros() >= calm.untilMicros()) {
            return;
        }
        keys.add(event.envelope().client());
        if (event.honest()) {
            Waiting client = clients.computeIfAbsent(event.envelope().client(), _ -> new Waiting(event.node()));
            if (client.pending.isEmpty()) {
                client.sinceMicros = event.atMicros();
                client.isExcused = false;
            }
            client.pending.add(event.envelope());
        }
    }

    /** The first replica that executes a batch speaks for the group. */
    private void onExecuted(Executed event) {
        if (event.atMicros() >= calm.untilMicros() || event.sequence() <= sequence) {
            return;
        }
        sequence = event.sequence();
        batchStepsMax = Math.max(batchStepsMax, FaultFreePeriod.steps(event.execution()));
        clients.values().forEach(client -> judge(event.atMicros(), client));
        for (BatchOutcome.Answer leaf : event.execution().leaves()) {
            leaf.client()
                    .map(sender -> clients.get(sender.client()))
                    .filter(client -> hasProgressed(client, leaf))
                    .ifPresent(client -> client.sinceMicros = event.atMicros());
        }
        clients.values()
                .forEach(client -> client.pending.removeIf(event.executor().state()::isSpent));
    }

    private static boolean hasProgressed(Waiting client, BatchOutcome.Answer leaf) {
        EnvelopeAnswer answer = EnvelopeAnswer.parse(leaf.leaf()).orElseThrow();
        List<Long> envelope = List.of(answer.instance(), answer.firstOperation());
        int before = client.executed.getOrDefault(envelope, 0);
        client.executed.put(envelope, Math.max(before, answer.replies().size()));
        return answer.replies().size() > before;
    }

    private void judge(long atMicros, Waiting client) {
        int turns = keys.size() + context.replicas();
        long poolEntries = client.pending.stream()
                .mapToLong(envelope -> 1 + (envelope.bytes().size() - 1) / RequestPool.ENVELOPE_BYTES)
                .sum();
        client.isExcused |= poolEntries * turns > context.settings().pendingEnvelopesMax();
        long roundMicros = (turns + context.settings().window()) * calm.batchMicros(batchStepsMax)
                + context.settings().leaderTimeoutMicros() / 4;
        long waitedMicros = atMicros - client.sinceMicros;
        if (!client.pending.isEmpty()
                && !client.isExcused
                && waitedMicros > roundMicros
                && calm.hasTimeFor(batchStepsMax, context.settings(), context.replicas())) {
            client.isExcused = true; // One wait is reported once.
            findings.add(new Violation(
                    FAIR_SHARES,
                    atMicros,
                    client.node,
                    sequence,
                    "client " + client.node + " was not served for " + waitedMicros + " us, and a round among "
                            + keys.size() + " keys takes at most " + roundMicros + " us"));
        }
    }
}
