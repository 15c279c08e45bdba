package org.kingcobra.sim.internal.check;

import static org.kingcobra.sim.check.InvariantId.NO_NEEDLESS_LEADER_CHANGE;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.order.Validation.Verdict;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.SimEvent.Judged;
import org.kingcobra.sim.internal.event.SimEvent.LinkClosed;
import org.kingcobra.sim.internal.event.SimEvent.RequestArrived;
import org.kingcobra.sim.internal.event.SimEvent.Restored;
import org.kingcobra.sim.internal.event.SimEvent.Sent;
import org.kingcobra.sim.internal.event.SimEvent.Started;
import org.kingcobra.sim.internal.event.Violations;
import org.kingcobra.sim.internal.kernel.SimMessage;

/**
 * Checks {@code no-needless-leader-change}: a correct leader is replaced only when it was late
 * (docs/internals/protocol.md, section 8). A replica that sends SUSPECT of its own accord has waited a leader timeout
 * by its own clock. It has waited for a received envelope, a sequence on which it voted, the end of a membership, or
 * the start of the regency. It acts of its own accord unless f+1 others, or the leader, have asked before.
 *
 * <p>A closed link or a PING is a reason too. So are a term that has ended, and a regency that is carried into a new
 * membership. So is the turn of a far leader. A STOP of its own accord needs the suspicions of a quorum.
 */
final class LeaderTimeoutCheck implements Check {
    /** The things that one replica waits for, each with its start by the replica's clock. */
    private static final class Waiting {
        private final Map<ByteString, Long> envelopes = new LinkedHashMap<>();
        private final TreeMap<Long, Long> voted = new TreeMap<>();
        private final Set<Integer> unlinked = new TreeSet<>();
        private long pingedAt = Long.MIN_VALUE / 2;
        private long executed;
        private long runSince;

        /** The regency of its latest vote, as slot 0. */
        private @Nullable Slot votedIn;

        /** The latest membership in which this run has suspected a leader. A restarted leader carries another regency. */
        private long suspectedIn;

        private long changeSince = Long.MAX_VALUE;
        private long startSince = Long.MAX_VALUE;
        /** The last time at which the replica had waited for a whole timeout. */
        private long lateAt = Long.MIN_VALUE / 2;
    }

    private final RunContext context;
    private final Violations findings;
    private final List<Waiting> replicas;

    /** The sequences after which a membership's end or a configuration's first checkpoint is awaited. */
    private final Set<Long> filling = new TreeSet<>();
    /** The highest regency that each replica has asked for. */
    private final Map<Integer, Slot> asked = new HashMap<>(); // Its order does not matter.

    /** The regency after the highest one that each replica has suspected. */
    private final Map<Integer, Slot> suspected = new TreeMap<>();

    /** Every replica's clock when an honest one first asked for a regency. The term cannot have begun earlier. */
    private final Map<Slot, long[]> firstAskedMicros = new HashMap<>(); // never iterated

    LeaderTimeoutCheck(RunContext context, Violations findings) {
        this.context = context;
        this.findings = findings;
        this.replicas = Stream.generate(Waiting::new).limit(context.replicas()).collect(Collectors.toList());
    }

    private long now(int replicaId) {
        return context.view().clockMicros(replicaId);
    }

    /** Whether the wait counts as a timeout. A quarter is allowed for the disk, which delays each vote's message. */
    private boolean isLong(int replicaId, long since) {
        return since != Long.MAX_VALUE
                && now(replicaId) - since >= context.settings().leaderTimeoutMicros() * 3 / 4;
    }

    @Override
    public void on(SimEvent event) {
        switch (event) {
            case RequestArrived arrived -> onRequestArrived(arrived);
            // A replica votes for a valid batch at once, although the vote reaches its disk later.
            case Judged judged
            when judged.verdict() == Verdict.VALID ->
                replicas.get(judged.replicaId()).voted.putIfAbsent(judged.sequence(), now(judged.replicaId()));
            case Started started -> onStarted(started);
            case Executed executed -> onExecuted(executed);
            case Restored restored -> onRestored(restored);
            case Sent(long atMicros, int from, var _, SimMessage.Ordering(var message)) ->
                onSent(atMicros, from, message);
            case LinkClosed(var _, int replicaId, int peer) ->
                replicas.get(replicaId).unlinked.add(peer);
            default -> {}
        }
    }

    private void onRequestArrived(RequestArrived event) {
        int replicaId = event.replicaId();
        ByteString envelope = event.envelope();
        if (!replicas.get(replicaId).envelopes.containsKey(envelope)
                && !context.view().isSpent(replicaId, envelope)) {
            replicas.get(replicaId).envelopes.putIfAbsent(envelope, now(replicaId));
        }
    }

    private void onStarted(Started event) {
        int replicaId = event.replicaId();
        Waiting waiting = new Waiting();
        long now = now(replicaId);
        waiting.startSince = now;
        waiting.runSince = now;
        for (LogRecord entry : event.incarnation().records()) {
            switch (entry) {
                case LogRecord.Wrote wrote ->
                    waiting.voted.put(wrote.write().slot().sequence(), now);
                case LogRecord.Accepted accepted ->
                    waiting.voted.put(accepted.accept().slot().sequence(), now);
                case LogRecord.Stopped(var stop) -> {
                    asked.merge(replicaId, stop.slot(), LeaderTimeoutCheck::later); // It may not have been sent yet.
                }
                default -> {}
            }
        }
        replicas.set(replicaId, waiting);
    }

    private void onExecuted(Executed event) {
        settle(event.replicaId(), event.sequence());
        long now = now(event.replicaId());
        boolean isToChange = event.executor().state().newestMembership().firstSequence() > event.sequence() + 1;
        Waiting waiting = replicas.get(event.replicaId());
        waiting.changeSince = isToChange ? Math.min(waiting.changeSince, now) : Long.MAX_VALUE;
        long interval = context.settings().checkpointInterval();
        if (event.sequence() / interval * interval
                < event.executor().state().membership().configuredAt()) {
            waiting.changeSince = Math.min(waiting.changeSince, now);
        }
        if (waiting.changeSince != Long.MAX_VALUE) {
            filling.add(event.sequence());
        }
    }

    private void onRestored(Restored event) {
        settle(event.replicaId(), event.sequence());
        if (filling.contains(event.sequence())) {
            replicas.get(event.replicaId()).changeSince = now(event.replicaId());
        }
    }

    /** Forgets the waits that have ended. A suspicion may still follow one that ended late. */
    private void settle(int replicaId, long executed) {
        Waiting waiting = replicas.get(replicaId);
        if (hasWaitedLong(replicaId)) {
            waiting.lateAt = now(replicaId);
        }
        waiting.executed = executed;
        waiting.voted.headMap(executed, true).clear();
        waiting.envelopes.keySet().removeIf(envelope -> context.view().isSpent(replicaId, envelope));
    }

    private boolean hasWaitedLong(int replicaId) {
        Waiting waiting = replicas.get(replicaId);
        long oldest = Math.min(waiting.changeSince, waiting.startSince);
        for (long since : waiting.voted.values()) {
            oldest = Math.min(oldest, since);
        }
        for (long since : waiting.envelopes.values()) {
            oldest = Math.min(oldest, since);
        }
        return isLong(replicaId, oldest);
    }

    private void onSent(long atMicros, int replicaId, Message message) {
        switch (message) {
            case Message.Propose propose -> votes(replicaId, propose.vote());
            case Message.ProposeDigests propose -> votes(replicaId, propose.vote());
            case Message.VoteMessage(var vote) -> votes(replicaId, vote);
            case Message.Stop(var vote) when vote.replica() == replicaId -> stops(atMicros, replicaId, vote.slot());
            case Message.Ping _ -> replicas.get(replicaId).pingedAt = now(replicaId);
            case Message.Suspect(long membership, long regency) ->
                suspects(atMicros, replicaId, new Slot(membership, regency + 1, 0));
            default -> {}
        }
    }

    private void suspects(long atMicros, int replicaId, Slot wanted) {
        boolean isRepeated = isAtLeast(suspected.get(replicaId), wanted);
        Waiting waiting = replicas.get(replicaId);
        boolean mayBeCarried = wanted.membership() > waiting.suspectedIn;
        waiting.suspectedIn = Math.max(waiting.suspectedIn, wanted.membership());
        suspected.merge(replicaId, wanted, LeaderTimeoutCheck::later);
        if (isRepeated || mayBeCarried || !context.isCorrect(replicaId) || mayTermBeOver(replicaId, wanted)) {
            return;
        }
        boolean hasHint = waiting.unlinked.contains(leaderBefore(wanted))
                || mayPassOver(replicaId, wanted)
                || now(replicaId) - waiting.pingedAt < context.settings().leaderTimeoutMicros();
        if (!hasHint && !wasLate(replicaId) && otherSuspicions(replicaId, wanted) <= context.faultyMax(wanted)) {
            findings.add(new Violation(
                    NO_NEEDLESS_LEADER_CHANGE,
                    atMicros,
                    replicaId,
                    0,
                    "replica " + replicaId + " suspects the leader before " + wanted + " without a reason"));
        }
    }

    /** A far leader loses its turn, but not a term that has begun. */
    private boolean mayPassOver(int replicaId, Slot wanted) {
        Slot left = new Slot(wanted.membership(), wanted.regency() - 1, 0);
        return !left.equals(replicas.get(replicaId).votedIn)
                && context.view().maySeemFar(replicaId, leaderBefore(wanted));
    }

    /** The first term of a later membership may have begun in an earlier one. */
    private boolean mayTermBeOver(int replicaId, Slot wanted) {
        long[] askedMicros = firstAskedMicros.get(new Slot(wanted.membership(), wanted.regency() - 1, 0));
        boolean isFirstTerm = askedMicros == null
                || (wanted.membership() > 0
                        && !firstAskedMicros.containsKey(new Slot(wanted.membership(), wanted.regency() - 2, 0)));
        long beganMicros =
                askedMicros == null || isFirstTerm ? replicas.get(replicaId).runSince : askedMicros[replicaId];
        return now(replicaId) - beganMicros >= context.settings().termMicros();
    }

    private long otherSuspicions(int replicaId, Slot wanted) {
        return context.voters(wanted).stream()
                .filter(other -> other != replicaId)
                .filter(other ->
                        isAtLeast(suspected.get(other), wanted) || hasAsked(other, wanted) || !context.isCorrect(other))
                .count();
    }

    private int leaderBefore(Slot wanted) {
        return context.leader(new Slot(wanted.membership(), wanted.regency() - 1, 0));
    }

    private boolean wasLate(int replicaId) {
        return hasWaitedLong(replicaId)
                || now(replicaId) - replicas.get(replicaId).lateAt
                        < context.settings().leaderTimeoutMicros()
                || context.view().disk(replicaId).refusals() > 0 // The disk may have held the message back.
                || context.view().disk(replicaId).failures() > 0
                || context.view().disk(replicaId).stalls() > 0;
    }

    private void votes(int replicaId, Vote vote) {
        Waiting waiting = replicas.get(replicaId);
        long sequence = vote.slot().sequence();
        if (vote.replica() == replicaId) {
            waiting.votedIn = vote.slot().at(0);
        }
        if (vote.replica() != replicaId || sequence <= waiting.executed || waiting.voted.containsKey(sequence)) {
            return; // It may be a repetition.
        }
        waiting.voted.put(sequence, Math.min(waiting.startSince, now(replicaId)));
        Slot wanted = asked.get(replicaId);
        if (wanted == null || vote.slot().at(0).equals(wanted)) {
            waiting.startSince = Long.MAX_VALUE; // The regency has started.
        }
    }

    private void stops(long atMicros, int replicaId, Slot wanted) {
        if (context.isHonest(replicaId)) {
            firstAskedMicros.computeIfAbsent(
                    wanted,
                    _ -> IntStream.range(0, replicas.size())
                            .mapToLong(this::now)
                            .toArray());
        }
        Slot before = asked.get(replicaId);
        asked.merge(replicaId, wanted, LeaderTimeoutCheck::later);
        if ((before != null && later(before, wanted).equals(before)) || !context.isCorrect(replicaId)) {
            return; // It is a repetition.
        }
        int leader = leaderBefore(wanted);
        boolean isOwnAccord = leader != replicaId
                && !hasAsked(leader, wanted)
                && others(replicaId, wanted) <= context.faultyMax(wanted);
        boolean hasReason = otherSuspicions(replicaId, wanted) + 1 >= context.quorum(wanted);
        if (isOwnAccord && context.isCorrect(leader) && !hasReason) {
            findings.add(new Violation(
                    NO_NEEDLESS_LEADER_CHANGE,
                    atMicros,
                    replicaId,
                    0,
                    "replica " + replicaId + " leaves replica " + leader + " in " + wanted
                            + " without a quorum of suspicions"));
        }
        replicas.get(replicaId).startSince = now(replicaId);
    }

    private static Slot later(Slot first, Slot second) {
        boolean isFirst = first.membership() > second.membership()
                || (first.membership() == second.membership() && first.regency() >= second.regency());
        return isFirst ? first : second;
    }

    private boolean hasAsked(int replicaId, Slot wanted) {
        return isAtLeast(asked.get(replicaId), wanted);
    }

    private static boolean isAtLeast(@Nullable Slot highest, Slot wanted) {
        return highest != null && later(highest, wanted).equals(highest); // A later membership counts too.
    }

    /** The number of other voters that have asked for the regency. A faulty replica always counts. */
    private long others(int replicaId, Slot wanted) {
        return context.voters(wanted).stream()
                .filter(other -> other != replicaId && (hasAsked(other, wanted) || !context.isCorrect(other)))
                .count();
    }
}
