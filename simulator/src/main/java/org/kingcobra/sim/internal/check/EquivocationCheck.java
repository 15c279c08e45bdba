package org.kingcobra.sim.internal.check;

import static org.kingcobra.sim.check.InvariantId.NO_FALSE_ACCUSATION;

import com.google.common.collect.Iterables;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.StopDataBody;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.byzantine.Votes;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Sent;
import org.kingcobra.sim.internal.kernel.SimMessage;

/**
 * Checks {@code no-false-accusation} of all that a replica signs: no two votes or STOPDATAs of an honest replica are
 * evidence, whether or not anybody holds both. It assumes nothing about the other replicas, so it also holds where more
 * than f are faulty.
 */
public final class EquivocationCheck implements Check {
    private record Voter(int replicaId, long membership) {}

    private record Ballot(SignedKind kind, Slot slot) {}

    /** The votes that one replica has signed in one membership, in all its runs and incarnations. */
    private static final class Signed {
        private final Map<Ballot, Digest> votes = new HashMap<>(); // never iterated
        private final TreeMap<Long, List<Slot>> acceptsBySequence = new TreeMap<>();
        private final TreeMap<Long, List<StopDataBody>> stopDataByRegency = new TreeMap<>();
    }

    private final IntPredicate isAccountable;
    private final Consumer<Violation> findings;
    private final Map<Voter, Signed> signed = new HashMap<>(); // never iterated

    /** @param isAccountable whether a replica is honest, and its disk has lost no votes unnoticed */
    public EquivocationCheck(IntPredicate isAccountable, Consumer<Violation> findings) {
        this.isAccountable = isAccountable;
        this.findings = findings;
    }

    @Override
    public void on(SimEvent event) {
        if (event instanceof Sent sent && sent.message() instanceof SimMessage.Ordering ordering) {
            onSent(sent.atMicros(), sent.from(), ordering.message());
        }
    }

    private void onSent(long atMicros, int replicaId, Message message) {
        if (!isAccountable.test(replicaId)) {
            return;
        }
        Consumer<String> convict = proof -> findings.accept(
                new Violation(NO_FALSE_ACCUSATION, atMicros, replicaId, 0, "it is honest, and has signed " + proof));
        switch (message) {
            case Message.StopData(var report) -> add(replicaId, report, convict);
            // A leader's own STOPDATA leaves only within its SYNC.
            case Message.Sync sync -> sync.proofs().forEach(data -> add(replicaId, data, convict));
            default ->
                Votes.in(message).filter(vote -> vote.replica() == replicaId).ifPresent(vote -> add(vote, convict));
        }
    }

    private Signed signedBy(Vote vote) {
        return signed.computeIfAbsent(new Voter(vote.replica(), vote.slot().membership()), any -> new Signed());
    }

    private void add(Vote vote, Consumer<String> convict) {
        if (vote.kind() == SignedKind.STOP || vote.kind() == SignedKind.CHECKPOINT) {
            return;
        }
        Signed before = signedBy(vote);
        Slot slot = vote.slot();
        Digest earlier = before.votes.putIfAbsent(new Ballot(vote.kind(), slot), vote.digest());
        if (earlier != null && !earlier.equals(vote.digest())) {
            convict.accept("two different " + vote.kind() + "s in " + slot);
        } else if (earlier == null && vote.kind() == SignedKind.ACCEPT) {
            before.acceptsBySequence
                    .computeIfAbsent(slot.sequence(), any -> new ArrayList<>(1))
                    .add(slot);
            before.stopDataByRegency
                    .tailMap(slot.regency(), false)
                    .forEach((regency, bodies) -> bodies.forEach(body -> compare(slot, regency, body, convict)));
        }
    }

    private void add(int replicaId, Message.SignedStopData data, Consumer<String> convict) {
        if (data.vote().replica() != replicaId) {
            return;
        }
        Signed before = signedBy(data.vote());
        long regency = data.vote().slot().regency();
        MessageCodec.decodeStopData(data.body()).ifPresent(body -> {
            before.stopDataByRegency
                    .computeIfAbsent(regency, any -> new ArrayList<>(1))
                    .add(body);
            Iterables.concat(before.acceptsBySequence
                            .tailMap(body.executedSequence(), false)
                            .values())
                    .forEach(accepted -> compare(accepted, regency, body, convict));
        });
    }

    private static void compare(Slot accepted, long regency, StopDataBody body, Consumer<String> convict) {
        if (accepted.regency() < regency && body.omitsLock(accepted)) {
            convict.accept(
                    "an ACCEPT in " + accepted + ", and a STOPDATA of regency " + regency + " that hides its lock");
        }
    }
}
