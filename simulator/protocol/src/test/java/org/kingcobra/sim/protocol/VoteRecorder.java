package org.kingcobra.sim.protocol;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.sim.internal.event.Observer;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Sent;
import org.kingcobra.sim.internal.kernel.SimMessage;

/** Records each replica's votes for each slot, over all crashes and incarnations. */
final class VoteRecorder implements Observer {
    private record Said(int replicaId, String contradiction) {}

    private record Ballot(int replicaId, SignedKind kind, Slot slot) {}

    private final Map<Ballot, Vote> first = new HashMap<>(); // never iterated
    private final List<Said> contradictions = new ArrayList<>();
    private final TreeMap<Integer, Long> memberships = new TreeMap<>();
    private final TreeSet<Integer> stopped = new TreeSet<>();
    private final TreeSet<Integer> givenBatches = new TreeSet<>();

    @Override
    public void on(SimEvent event) {
        if (event instanceof Sent sent && sent.message() instanceof SimMessage.Ordering ordering) {
            said(sent.from(), ordering.message());
            if (ordering.message() instanceof Message.FoundBatch) {
                givenBatches.add(sent.to());
            }
        }
    }

    private void said(int from, Message message) {
        switch (message) {
            case Message.Propose propose -> said(from, propose.vote());
            case Message.VoteMessage(var vote) -> said(from, vote);
            case Message.Stop _ -> stopped.add(from);
            default -> {}
        }
    }

    boolean hasStopped(int replicaId) {
        return stopped.contains(replicaId);
    }

    /** Whether others have sent it a batch that it had asked for. */
    boolean wasGivenABatch(int replicaId) {
        return givenBatches.contains(replicaId);
    }

    private void said(int from, Vote vote) {
        if (vote.replica() == from) {
            memberships.put(from, vote.slot().membership());
            Vote earlier = first.merge(new Ballot(from, vote.kind(), vote.slot()), vote, (old, added) -> old);
            if (!earlier.digest().equals(vote.digest())) {
                contradictions.add(new Said(from, earlier + " and " + vote));
            }
        }
    }

    /** Votes for different values in one slot. */
    List<String> contradictions(IntPredicate isHonest) {
        return contradictions.stream()
                .filter(said -> isHonest.test(said.replicaId))
                .map(Said::contradiction)
                .toList();
    }

    /** The membership of the replica's newest vote. */
    long membership(int replicaId) {
        return memberships.getOrDefault(replicaId, -1L);
    }
}
