package org.kingcobra.sim.internal.check;

import static org.kingcobra.sim.check.InvariantId.FAULTS_ARE_REPORTED;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.CheckpointStable;
import org.kingcobra.sim.internal.event.SimEvent.Crashed;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.SimEvent.ReceivedFromFaulty;
import org.kingcobra.sim.internal.event.SimEvent.Reported;
import org.kingcobra.sim.internal.event.SimEvent.Restored;
import org.kingcobra.sim.internal.event.SimEvent.RunEnded;
import org.kingcobra.sim.internal.event.SimEvent.Started;
import org.kingcobra.sim.internal.event.Violations;
import org.kingcobra.sim.internal.kernel.SimMessage;

/**
 * Checks {@code faults-are-reported}: a replica signs two WRITEs, ACCEPTs or PROPOSEs for one slot, or proposes a
 * forged envelope. Each replica that received them in the slot's regency, and could still use them, must report it.
 *
 * <p>A replica may forget messages about sequences that it has executed or that lie beyond its window. It may forget
 * everything in a crash. It reports each replica only once, so an earlier report is enough.
 */
final class FaultReportingCheck implements Check {
    /** A report may wait this long for the disk. */
    static final long REPORTED_WITHIN_MICROS = 100_000;

    private record Heard(int from, SignedKind kind, Slot slot) {}

    /** The votes that one run of a replica has received, and the reports that it has made. */
    private static final class Received {
        private final Map<Heard, List<Vote>> heard = new HashMap<>(); // never iterated
        private final TreeMap<Integer, Violation> owed = new TreeMap<>();
        private final TreeSet<Integer> reported = new TreeSet<>();
        private long executed;
        private long stable;

        /** The mutable list of the sender's earlier votes of the same kind and slot. */
        List<Vote> earlier(Vote vote) {
            return heard.computeIfAbsent(
                    new Heard(vote.replica(), vote.kind(), vote.slot()), any -> new ArrayList<>(1));
        }
    }

    private final RunContext context;
    private final Violations findings;
    private final List<Received> replicas;

    FaultReportingCheck(RunContext context, Violations findings) {
        this.context = context;
        this.findings = findings;
        this.replicas = Stream.generate(Received::new).limit(context.replicas()).collect(Collectors.toList());
    }

    private Received received(int replicaId) {
        return replicas.get(replicaId);
    }

    @Override
    public void on(SimEvent event) {
        switch (event) {
            case Started started -> onStarted(started);
            case Crashed crashed -> replicas.set(crashed.replicaId(), new Received());
            case Executed executed -> received(executed.replicaId()).executed = executed.sequence();
            case Restored restored -> received(restored.replicaId()).executed = restored.sequence();
            case CheckpointStable(var _, int replicaId, long sequence) -> received(replicaId).stable = sequence;
            case ReceivedFromFaulty(long atMicros, int replicaId, var _, SimMessage.Ordering(var message)) ->
                onReceivedFromFaulty(atMicros, replicaId, message);
            case Reported(var _, int replicaId, var evidence) ->
                received(replicaId).reported.add(evidence.accused());
            case RunEnded ended -> onRunEnded(ended);
            default -> {}
        }
    }

    private void onStarted(Started event) {
        Received received = new Received();
        received.stable = event.incarnation()
                .stable()
                .map(checkpoint -> checkpoint.sequence())
                .orElse(0L);
        received.executed = received.stable;
        replicas.set(event.replicaId(), received);
    }

    private void onReceivedFromFaulty(long atMicros, int replicaId, Message message) {
        switch (message) {
            case Message.VoteMessage(var vote) -> heard(atMicros, replicaId, vote);
            case Message.Propose propose
            when isLeaders(propose) -> proposed(atMicros, replicaId, propose.vote(), propose.batch());
            case Message.ProposeDigests propose
            when isUsable(replicaId, propose) -> proposed(atMicros, replicaId, propose.vote(), Batch.EMPTY);
            default -> {}
        }
    }

    /** Whether the vote is for the replica's current regency. The replica may forget all others. */
    private boolean isOfItsRegency(int replicaId, Vote vote) {
        return context.view().regency(replicaId).equals(Optional.of(vote.slot().at(0)));
    }

    private void heard(long atMicros, int replicaId, Vote vote) {
        Received received = received(replicaId);
        long sequence = vote.slot().sequence();
        boolean isVote = vote.kind() == SignedKind.WRITE || vote.kind() == SignedKind.ACCEPT;
        boolean isKept = sequence > received.stable
                && sequence
                        <= Math.max(
                                received.stable + context.openMin(),
                                context.view().logEnd(replicaId));
        if (!isVote || !isKept || !isOfItsRegency(replicaId, vote)) {
            return;
        }
        boolean isInWindow = sequence > received.executed
                && sequence <= received.executed + context.settings().window();
        List<Vote> earlier = received.earlier(vote);
        if (isInWindow && isContradicted(earlier, vote)) {
            owes(atMicros, replicaId, vote, "heard two votes of replica " + vote.replica() + " for one " + vote.kind());
        }
        if (earlier.isEmpty()) {
            earlier.add(vote);
        }
    }

    private boolean isContradicted(List<Vote> earlier, Vote vote) {
        for (Vote other : earlier) {
            if (!other.digest().equals(vote.digest())
                    && context.proves().test(new Evidence.Equivocation(other, vote))) {
                return true;
            }
        }
        return false;
    }

    /** Whether the proposal is within the window and certain to fit into a batch. Its batch may never arrive. */
    private boolean isUsable(int replicaId, Message.ProposeDigests message) {
        return isLeaders(message.vote(), Batch.digestOf(message.envelopes()))
                && message.envelopes().size() == 1
                && message.vote().slot().sequence()
                        <= received(replicaId).executed + context.settings().window();
    }

    private boolean isLeaders(Vote vote, Digest batch) {
        int leader = context.leader(vote.slot());
        return vote.kind() == SignedKind.PROPOSE
                && vote.replica() == leader
                && vote.digest().equals(batch);
    }

    /** Whether the regency's leader has signed the proposal, for the batch that comes with it. */
    private boolean isLeaders(Message.Propose message) {
        Batch batch = message.batch();
        int envelopes = batch.envelopes().size();
        return isLeaders(message.vote(), batch.digest())
                && envelopes <= context.settings().batchEnvelopesMax()
                && (envelopes <= 1 || batch.bytes() <= context.settings().batchBytesMax());
    }

    /** The first usable proposal of a slot binds its leader. A proposal with an invalid signature binds nobody. */
    private void proposed(long atMicros, int replicaId, Vote vote, Batch batch) {
        Received received = received(replicaId);
        long sequence = vote.slot().sequence();
        if (sequence <= received.executed || !isOfItsRegency(replicaId, vote)) {
            return;
        }
        List<Vote> earlier = received.earlier(vote);
        if (isContradicted(earlier, vote)) {
            owes(atMicros, replicaId, vote, "heard two proposals of replica " + vote.replica() + " for one slot");
        } else if (context.view().keepsProposal(replicaId, sequence)) {
            earlier.add(vote);
            if (context.view().judgesProposal(replicaId, sequence)
                    && isProvedForged(new Message.Propose(vote, batch))) {
                owes(
                        atMicros,
                        replicaId,
                        vote,
                        "judged a forged envelope that replica " + vote.replica() + " proposed");
            }
        }
    }

    private boolean isProvedForged(Message.Propose message) {
        return IntStream.range(0, message.batch().envelopes().size())
                .mapToObj(index -> new Evidence.ForgedEnvelope(message.vote(), message.batch(), index))
                .anyMatch(context.proves());
    }

    private void owes(long atMicros, int replicaId, Vote vote, String why) {
        received(replicaId)
                .owed
                .computeIfAbsent(
                        vote.replica(),
                        any -> new Violation(
                                FAULTS_ARE_REPORTED,
                                atMicros,
                                replicaId,
                                vote.slot().sequence(),
                                "replica " + replicaId + " " + why + " and has not reported it"));
    }

    private void onRunEnded(RunEnded event) {
        replicas.forEach(received -> received.owed.forEach((accused, violation) -> {
            if (!received.reported.contains(accused)
                    && violation.atMicros() <= event.atMicros() - REPORTED_WITHIN_MICROS) {
                findings.add(violation);
            }
        }));
    }
}
