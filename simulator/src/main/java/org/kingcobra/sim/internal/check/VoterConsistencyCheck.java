package org.kingcobra.sim.internal.check;

import static org.kingcobra.bft.model.Invariants.check;
import static org.kingcobra.sim.check.InvariantId.VOTERS_ARE_CONSISTENT;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.byzantine.Votes;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.SimEvent.Judged;
import org.kingcobra.sim.internal.event.SimEvent.Sent;
import org.kingcobra.sim.internal.event.Violations;
import org.kingcobra.sim.internal.kernel.SimMessage;

/**
 * Checks {@code voters-are-consistent}: all voters decide two things alike, however far they have executed
 * (docs/internals/protocol.md, sections 2 and 6). A batch has one verdict at a sequence, and a membership that was
 * ordered at s decides from s+W on. An error here seldom does harm in the same run, so the rule itself is checked.
 */
final class VoterConsistencyCheck implements Check {
    private static final Set<SignedKind> ABOUT_A_SEQUENCE =
            EnumSet.of(SignedKind.PROPOSE, SignedKind.WRITE, SignedKind.ACCEPT);

    private record Question(long sequence, Digest batch) {}

    private final RunContext context;
    private final Violations findings;
    private final Map<Question, Judged> verdicts = new HashMap<>(); // never iterated
    /** The first sequence of each membership. */
    private final TreeMap<Long, Long> begins = new TreeMap<>(Map.of(0L, 1L));

    VoterConsistencyCheck(RunContext context, Violations findings) {
        this.context = context;
        this.findings = findings;
    }

    @Override
    public void on(SimEvent event) {
        switch (event) {
            case Judged judged -> onJudged(judged);
            case Executed executed -> onExecuted(executed);
            case Sent(long atMicros, int from, var _, SimMessage.Ordering(var message)) ->
                onSent(atMicros, from, message);
            default -> {}
        }
    }

    private void onJudged(Judged event) {
        Judged first = verdicts.putIfAbsent(new Question(event.sequence(), event.batch()), event);
        if (first != null && first.verdict() != event.verdict()) {
            findings.add(
                    VOTERS_ARE_CONSISTENT,
                    event,
                    "replica " + event.replicaId() + " takes a batch for " + event.verdict() + ", and replica "
                            + first.replicaId() + " for " + first.verdict());
        }
    }

    /** The first replica that executes the change is the first that can know of it. */
    private void onExecuted(Executed event) {
        long newest =
                Membership.countOf(event.executor().state().newestMembership().id());
        if (newest == begins.lastKey() + 1) {
            begins.put(newest, event.sequence() + context.settings().window());
        }
    }

    private void onSent(long atMicros, int replicaId, Message message) {
        Votes.in(message)
                .filter(vote -> vote.replica() == replicaId && ABOUT_A_SEQUENCE.contains(vote.kind()))
                .ifPresent(vote -> check(atMicros, vote));
    }

    private void check(long atMicros, Vote vote) {
        if (context.isHonest(vote.replica()) && !context.voters(vote.slot()).contains(vote.replica())) {
            add(atMicros, vote.replica(), vote.slot().sequence(), "it votes in a configuration where it is no voter");
        }
        long membership = Membership.countOf(vote.slot().membership());
        long sequence = vote.slot().sequence();
        long first = begins.getOrDefault(membership, 0L);
        long end = begins.getOrDefault(membership + 1, Long.MAX_VALUE);
        if (context.isCorrect(vote.replica()) && (sequence < first || sequence >= end)) {
            add(
                    atMicros,
                    vote.replica(),
                    sequence,
                    "replica " + vote.replica() + " signs " + vote.kind() + " in membership " + membership
                            + ", which decides from " + first + (end == Long.MAX_VALUE ? "" : " to " + (end - 1)));
        }
    }

    private void add(long atMicros, int replicaId, long sequence, String what) {
        findings.add(new Violation(VOTERS_ARE_CONSISTENT, atMicros, replicaId, sequence, what));
    }
}
