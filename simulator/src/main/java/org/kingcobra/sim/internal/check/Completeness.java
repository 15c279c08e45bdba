package org.kingcobra.sim.internal.check;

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
import org.kingcobra.sim.check.Check;
import org.kingcobra.sim.check.SimEvent;
import org.kingcobra.sim.check.SimEvent.CheckpointStable;
import org.kingcobra.sim.check.SimEvent.Crashed;
import org.kingcobra.sim.check.SimEvent.Executed;
import org.kingcobra.sim.check.SimEvent.ReceivedFromFaulty;
import org.kingcobra.sim.check.SimEvent.Reported;
import org.kingcobra.sim.check.SimEvent.Restored;
import org.kingcobra.sim.check.SimEvent.RunEnded;
import org.kingcobra.sim.check.SimEvent.Started;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.check.Violations;
import org.kingcobra.sim.internal.kernel.SimMessage;

/**
 * I11: a replica that signs two WRITEs, ACCEPTs or PROPOSEs of one slot, or a PROPOSE of an envelope that nobody signed, is reported by each
 * replica that has heard it while it took part in the slot's regency and could still use it. What is about sequences that the
 * replica has executed, or cannot look at yet, may be forgotten: it harms nobody. A report of an earlier proof against the same
 * replica is enough, as nobody is reported twice. Who crashes may forget all it has heard, and begins anew.
 */
final class Completeness implements Check {
    /** What is found may wait for the disk before it is told. */
    static final long TOLD_WITHIN_MICROS = 100_000;

    private record Heard(int from, SignedKind kind, Slot slot) {}

    /** What one run of a replica has heard and told. */
    private static final class Ears {
        private final Map<Heard, List<Vote>> heard = new HashMap<>(); // never iterated
        private final TreeMap<Integer, Violation> owed = new TreeMap<>();
        private final TreeSet<Integer> reported = new TreeSet<>();
        private long executed;
        private long stable;

        /** What the same replica has said of the same before, to be added to. */
        List<Vote> earlier(Vote vote) {
            return heard.computeIfAbsent(
                    new Heard(vote.replica(), vote.kind(), vote.slot()), any -> new ArrayList<>(1));
        }
    }

    private final RunContext facts;
    private final Violations findings;
    private final List<Ears> seats;

    Completeness(RunContext facts, Violations findings) {
        this.facts = facts;
        this.findings = findings;
        this.seats = Stream.generate(Ears::new).limit(facts.replicas()).collect(Collectors.toList());
    }

    private Ears ears(int replicaId) {
        return seats.get(replicaId);
    }

    @Override
public void on(SimEvent event) {
if (event instanceof Started started) {
onStarted(started);
} else if (event instanceof Crashed crashed) {
        seats.set(crashed.replicaId(), new Ears());
    } else if (event instanceof Executed executed) {
        ears(executed.replicaId()).executed = executed.sequence();
    } else if (event instanceof Restored restored) {
        ears(restored.replicaId()).executed = restored.sequence();
    } else if (event instanceof CheckpointStable stable) {
        ears(stable.replicaId()).stable = stable.sequence();
    } else if (event instanceof ReceivedFromFaulty received && received.message() instanceof SimMessage.Ordering ordering) {
onReceivedFromFaulty(received.atMicros(), received.replicaId(), ordering.message());
} else if (event instanceof Reported reported) {
        ears(reported.replicaId()).reported.add(reported.evidence().accused());
    } else if (event instanceof RunEnded ended) {
onRunEnded(ended);
}
}

private void onStarted(Started event) {
        Ears ears = new Ears();
        ears.stable =
                event.incarnation().stable().map(checkpoint -> checkpoint.sequence()).orElse(0L);
        ears.executed = ears.stable;
        seats.set(event.replicaId(), ears);
    }

    

    

    

    

    private void onReceivedFromFaulty(long atMicros, int replicaId, Message message) {
        if (message instanceof Message.VoteMessage cast) {
            heard(atMicros, replicaId, cast.vote());
        } else if (message instanceof Message.Propose propose && isLeaders(propose)) {
            proposed(atMicros, replicaId, propose.vote(), propose.batch());
        } else if (message instanceof Message.ProposeDigests propose && isUsable(replicaId, propose)) {
            proposed(atMicros, replicaId, propose.vote(), Batch.EMPTY);
        }
    }

    /** Whether it is about the regency that the replica is in: votes before and after that it may forget. */
    private boolean isOfItsRegency(int replicaId, Vote vote) {
        return facts.seats().regency(replicaId).equals(Optional.of(vote.slot().at(0)));
    }

    private void heard(long atMicros, int replicaId, Vote vote) {
        Ears ears = ears(replicaId);
        long sequence = vote.slot().sequence();
        boolean isVote = vote.kind() == SignedKind.WRITE || vote.kind() == SignedKind.ACCEPT;
        boolean isKept = sequence > ears.stable
                && sequence
                        <= Math.max(ears.stable + facts.openMin(), facts.seats().logEnd(replicaId));
        if (!isVote || !isKept || !isOfItsRegency(replicaId, vote)) {
            return;
        }
        boolean isInWindow = sequence > ears.executed
                && sequence <= ears.executed + facts.settings().window();
        List<Vote> earlier = ears.earlier(vote);
        if (isInWindow && isContradicted(earlier, vote)) {
            owes(atMicros, replicaId, vote, "heard two votes of replica " + vote.replica() + " for one " + vote.kind());
        }
        if (earlier.isEmpty()) {
            earlier.add(vote);
        }
    }

    private boolean isContradicted(List<Vote> earlier, Vote vote) {
        for (Vote other : earlier) {
            if (!other.digest().equals(vote.digest()) && facts.proves().test(new Evidence.Equivocation(other, vote))) {
                return true;
            }
        }
        return false;
    }

    /** Within the window, and certain to fit into a batch. The batch itself may never arrive. */
    private boolean isUsable(int replicaId, Message.ProposeDigests message) {
        return isLeaders(message.vote(), Batch.digestOf(message.envelopes()))
                && message.envelopes().size() == 1
                && message.vote().slot().sequence()
                        <= ears(replicaId).executed + facts.settings().window();
    }

    private boolean isLeaders(Vote vote, Digest batch) {
        int leader = facts.leader(vote.slot());
        return vote.kind() == SignedKind.PROPOSE
                && vote.replica() == leader
                && vote.digest().equals(batch);
    }

    /** By the leader of the regency, and for the batch that comes with it. */
    private boolean isLeaders(Message.Propose message) {
        Batch batch = message.batch();
        int envelopes = batch.envelopes().size();
        return isLeaders(message.vote(), batch.digest())
                && envelopes <= facts.settings().batchEnvelopesMax()
                && (envelopes <= 1 || batch.bytes() <= facts.settings().batchBytesMax());
    }

    /** The first of a slot binds its leader, if the replica can use it; those whose signature is wrong bind nobody. */
    private void proposed(long atMicros, int replicaId, Vote vote, Batch batch) {
        Ears ears = ears(replicaId);
        long sequence = vote.slot().sequence();
        if (sequence <= ears.executed || !isOfItsRegency(replicaId, vote)) {
            return;
        }
        List<Vote> earlier = ears.earlier(vote);
        if (isContradicted(earlier, vote)) {
            owes(atMicros, replicaId, vote, "heard two proposals of replica " + vote.replica() + " for one slot");
        } else if (facts.seats().keepsProposal(replicaId, sequence)) {
            earlier.add(vote);
            if (facts.seats().judgesProposal(replicaId, sequence) && isProvedForged(new Message.Propose(vote, batch))) {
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
                .anyMatch(facts.proves());
    }

    private void owes(long atMicros, int replicaId, Vote vote, String why) {
        ears(replicaId)
                .owed
                .computeIfAbsent(
                        vote.replica(),
                        any -> new Violation(
                                "I11",
                                atMicros,
                                replicaId,
                                vote.slot().sequence(),
                                "replica " + replicaId + " " + why + " and has not reported it"));
    }

    

    private void onRunEnded(RunEnded event) {
        seats.forEach(ears -> ears.owed.forEach((accused, violation) -> {
            if (!ears.reported.contains(accused) && violation.atMicros() <= event.atMicros() - TOLD_WITHIN_MICROS) {
                findings.add(violation);
            }
        }));
    }
}
