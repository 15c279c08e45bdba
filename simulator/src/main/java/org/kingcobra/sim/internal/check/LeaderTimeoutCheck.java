package org.kingcobra.sim.internal.check;

import com.google.common.collect.SetMultimap;
import com.google.common.collect.TreeMultimap;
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
import org.kingcobra.bft.internal.execution.Memberships.MembershipChange;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Roster;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.order.Validation.Verdict;
import org.kingcobra.sim.check.Check;
import org.kingcobra.sim.check.SimEvent;
import org.kingcobra.sim.check.SimEvent.Executed;
import org.kingcobra.sim.check.SimEvent.Judged;
import org.kingcobra.sim.check.SimEvent.LinkClosed;
import org.kingcobra.sim.check.SimEvent.RequestArrived;
import org.kingcobra.sim.check.SimEvent.Restored;
import org.kingcobra.sim.check.SimEvent.Sent;
import org.kingcobra.sim.check.SimEvent.Started;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.check.Violations;
import org.kingcobra.sim.internal.kernel.SimMessage;

/**
 * I19: a correct leader is left only when it was late (docs/PROTOCOL.md, section 8). A replica that sends SUSPECT of its own
 * accord has waited a leader timeout, by its own clock, for one of these: an envelope that came to it, a sequence on which it voted, a
 * membership that is to end, or the start of the regency. It asks of its own accord unless f+1 others, or the leader, have asked before.
 *
 * <p>A closed link or a PING is a reason too. So are a term that has ended, and a regency that is carried into a new
 * membership. A STOP of its own accord needs the suspicions of a quorum.
 */
final class LeaderTimeoutCheck implements Check {
    /** What one replica waits for, and since when by its own clock. */
    private static final class Waiting {
        private final Map<ByteString, Long> envelopes = new LinkedHashMap<>();
        private final TreeMap<Long, Long> voted = new TreeMap<>();
        private final Set<Integer> unlinked = new TreeSet<>();
        private long pingedAt = Long.MIN_VALUE / 2;
        private long executed;
        private long runSince;

        /** The latest membership in which this run has suspected a leader. A restarted leader carries another regency. */
        private long suspectedIn;

        private long changeSince = Long.MAX_VALUE;
        private long startSince = Long.MAX_VALUE;
        /** When it last had waited for long. */
        private long lateAt = Long.MIN_VALUE / 2;
    }

    private final RunContext facts;
    private final Violations findings;
    private final List<Waiting> seats;

    /** By membership, the seats that have no holder or lose it. Nobody waits for such a leader. */
    private final SetMultimap<Long, Integer> vacant = TreeMultimap.create();

    /** The sequences after which a membership's end or a configuration's first checkpoint is awaited. */
    private final Set<Long> filling = new TreeSet<>();
    /** The highest regency that each replica has asked for. */
    private final Map<Integer, Slot> asked = new HashMap<>(); // its order is of no account

    /** The regency after the highest one that each replica has suspected. */
    private final Map<Integer, Slot> suspected = new TreeMap<>();

    /** Every replica's clock when an honest one first asked for a regency. The term cannot have begun earlier. */
    private final Map<Slot, long[]> firstAskedMicros = new HashMap<>(); // never iterated

    LeaderTimeoutCheck(RunContext facts, Violations findings) {
        this.facts = facts;
        this.findings = findings;
        this.seats = Stream.generate(Waiting::new).limit(facts.replicas()).collect(Collectors.toList());
    }

    private long now(int replicaId) {
        return facts.seats().clockMicros(replicaId);
    }

    /** A quarter of the timeout is for the disk, which is between a vote and its message. */
    private boolean isLong(int replicaId, long since) {
        return since != Long.MAX_VALUE
                && now(replicaId) - since >= facts.settings().leaderTimeoutMicros() * 3 / 4;
    }

    @Override
public void on(SimEvent event) {
if (event instanceof RequestArrived arrived) {
onRequestArrived(arrived);
} else if (event instanceof Judged judged) {
onJudged(judged);
} else if (event instanceof Started started) {
onStarted(started);
} else if (event instanceof Executed executed) {
onExecuted(executed);
} else if (event instanceof Restored restored) {
onRestored(restored);
} else if (event instanceof Sent sent && sent.message() instanceof SimMessage.Ordering ordering) {
onSent(sent.atMicros(), sent.from(), ordering.message());
} else if (event instanceof LinkClosed closed) {
        seats.get(closed.replicaId()).unlinked.add(closed.peer());
    }
}

private void onRequestArrived(RequestArrived event) {
int replicaId = event.replicaId();
ByteString envelope = event.envelope();
        if (!seats.get(replicaId).envelopes.containsKey(envelope)
                && !facts.seats().isSpent(replicaId, envelope)) {
            seats.get(replicaId).envelopes.putIfAbsent(envelope, now(replicaId));
        }
    }

    /** It votes for what is valid; that its disk takes it comes later. */
    private void onJudged(Judged event) {
        if (event.verdict() == Verdict.VALID) {
            seats.get(event.replicaId()).voted.putIfAbsent(event.sequence(), now(event.replicaId()));
        }
    }

    private void onStarted(Started event) {
int replicaId = event.replicaId();
        Waiting waiting = new Waiting();
        long now = now(replicaId);
        waiting.startSince = now;
        waiting.runSince = now;
        for (LogRecord entry : event.incarnation().records()) {
            if (entry instanceof LogRecord.Wrote wrote) {
                waiting.voted.put(wrote.write().slot().sequence(), now);
            } else if (entry instanceof LogRecord.Accepted accepted) {
                waiting.voted.put(accepted.accept().slot().sequence(), now);
            } else if (entry instanceof LogRecord.Stopped stopped) {
                asked.merge(replicaId, stopped.stop().slot(), LeaderTimeoutCheck::later); // which nobody may have heard yet
            }
        }
        seats.set(replicaId, waiting);
    }

    private void onExecuted(Executed event) {
        settle(event.replicaId(), event.sequence());
        long now = now(event.replicaId());
        boolean isToChange = event.host().newestMembership().firstSequence() > event.sequence() + 1;
        Waiting waiting = seats.get(event.replicaId());
        waiting.changeSince = isToChange ? Math.min(waiting.changeSince, now) : Long.MAX_VALUE;
        long interval = facts.settings().checkpointInterval();
        if (event.sequence() / interval * interval < event.host().membership().configuredAt()) {
            waiting.changeSince = Math.min(waiting.changeSince, now);
        }
        if (waiting.changeSince != Long.MAX_VALUE) {
            filling.add(event.sequence());
        }
        MembershipChange newest = event.host().newestMembership();
        for (int replicaId = 0; replicaId < newest.nonces().size(); replicaId++) {
            if (newest.nonces().get(replicaId).equals(Roster.VACANT.bytes())) {
                vacant.put(newest.id(), replicaId);
                vacant.put(event.host().membership().id(), replicaId);
            }
        }
    }

    private void onRestored(Restored event) {
        settle(event.replicaId(), event.sequence());
        if (filling.contains(event.sequence())) {
            seats.get(event.replicaId()).changeSince = now(event.replicaId());
        }
    }

    /** Forgets what is done. That it came late may be said after it came. */
    private void settle(int replicaId, long executed) {
        Waiting waiting = seats.get(replicaId);
        if (hasWaitedLong(replicaId)) {
            waiting.lateAt = now(replicaId);
        }
        waiting.executed = executed;
        waiting.voted.headMap(executed, true).clear();
        waiting.envelopes.keySet().removeIf(envelope -> facts.seats().isSpent(replicaId, envelope));
    }

    private boolean hasWaitedLong(int replicaId) {
        Waiting waiting = seats.get(replicaId);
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
        if (message instanceof Message.Propose propose) {
            votes(replicaId, propose.vote());
        } else if (message instanceof Message.ProposeDigests propose) {
            votes(replicaId, propose.vote());
        } else if (message instanceof Message.VoteMessage cast) {
            votes(replicaId, cast.vote());
        } else if (message instanceof Message.Stop stop && stop.vote().replica() == replicaId) {
            stops(atMicros, replicaId, stop.vote().slot());
        } else if (message instanceof Message.Ping) {
            seats.get(replicaId).pingedAt = now(replicaId);
        } else if (message instanceof Message.Suspect suspect) {
            suspects(atMicros, replicaId, new Slot(suspect.membership(), suspect.regency() + 1, 0));
        }
    }

    

    private void suspects(long atMicros, int replicaId, Slot wanted) {
        boolean isRepeated = isAtLeast(suspected.get(replicaId), wanted);
        Waiting waiting = seats.get(replicaId);
        boolean mayBeCarried = wanted.membership() > waiting.suspectedIn;
        waiting.suspectedIn = Math.max(waiting.suspectedIn, wanted.membership());
        suspected.merge(replicaId, wanted, LeaderTimeoutCheck::later);
        if (isRepeated || mayBeCarried || !facts.isCorrect(replicaId) || mayTermBeOver(replicaId, wanted)) {
            return;
        }
        boolean hasHint = waiting.unlinked.contains(leaderBefore(wanted))
                || now(replicaId) - waiting.pingedAt < facts.settings().leaderTimeoutMicros();
        if (!hasHint && !wasLate(replicaId) && otherSuspicions(replicaId, wanted) <= facts.faultyMax(wanted)) {
            findings.add(new Violation(
                    "I19",
                    atMicros,
                    replicaId,
                    0,
                    "replica " + replicaId + " suspects the leader before " + wanted + " without a reason"));
        }
    }

    /** The first term of a later membership may have begun in an earlier one. */
    private boolean mayTermBeOver(int replicaId, Slot wanted) {
        long[] askedMicros = firstAskedMicros.get(new Slot(wanted.membership(), wanted.regency() - 1, 0));
        boolean isFirstTerm = askedMicros == null
                || (wanted.membership() > 0
                        && !firstAskedMicros.containsKey(new Slot(wanted.membership(), wanted.regency() - 2, 0)));
        long beganMicros = askedMicros == null || isFirstTerm ? seats.get(replicaId).runSince : askedMicros[replicaId];
        return now(replicaId) - beganMicros >= facts.settings().termMicros();
    }

    private long otherSuspicions(int replicaId, Slot wanted) {
        return facts.voters(wanted).stream()
                .filter(other -> other != replicaId)
                .filter(other ->
                        isAtLeast(suspected.get(other), wanted) || hasAsked(other, wanted) || !facts.isCorrect(other))
                .count();
    }

    private int leaderBefore(Slot wanted) {
        return facts.leader(new Slot(wanted.membership(), wanted.regency() - 1, 0));
    }

    private boolean wasLate(int replicaId) {
        return hasWaitedLong(replicaId)
                || now(replicaId) - seats.get(replicaId).lateAt
                        < facts.settings().leaderTimeoutMicros()
                || facts.seats().disk(replicaId).refusals() > 0 // what it says now it may have decided long ago
                || facts.seats().disk(replicaId).failures() > 0;
    }

    private void votes(int replicaId, Vote vote) {
        Waiting waiting = seats.get(replicaId);
        long sequence = vote.slot().sequence();
        if (vote.replica() != replicaId || sequence <= waiting.executed || waiting.voted.containsKey(sequence)) {
            return; // said again, perhaps
        }
        waiting.voted.put(sequence, Math.min(waiting.startSince, now(replicaId)));
        Slot wanted = asked.get(replicaId);
        if (wanted == null || vote.slot().at(0).equals(wanted)) {
            waiting.startSince = Long.MAX_VALUE; // the regency has started
        }
    }

    private void stops(long atMicros, int replicaId, Slot wanted) {
        if (facts.isHonest(replicaId)) {
            firstAskedMicros.computeIfAbsent(
                    wanted,
                    unused -> IntStream.range(0, seats.size())
                            .mapToLong(this::now)
                            .toArray());
        }
        Slot before = asked.get(replicaId);
        asked.merge(replicaId, wanted, LeaderTimeoutCheck::later);
        if ((before != null && later(before, wanted).equals(before)) || !facts.isCorrect(replicaId)) {
            return; // said again
        }
        int leader = leaderBefore(wanted);
        boolean isOwnAccord = leader != replicaId
                && !hasAsked(leader, wanted)
                && others(replicaId, wanted) <= facts.faultyMax(wanted);
        boolean hasReason = otherSuspicions(replicaId, wanted) + 1 >= facts.quorum(wanted);
        if (isOwnAccord
                && facts.isCorrect(leader)
                && !vacant.containsEntry(wanted.membership(), leader)
                && !hasReason) {
            findings.add(new Violation(
                    "I19",
                    atMicros,
                    replicaId,
                    0,
                    "replica " + replicaId + " leaves replica " + leader + " in " + wanted
                            + " without a quorum of suspicions"));
        }
        seats.get(replicaId).startSince = now(replicaId);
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
        return highest != null && later(highest, wanted).equals(highest); // or it is in a later membership by now
    }

    /** Faulty replicas may have asked anybody for anything. */
    private long others(int replicaId, Slot wanted) {
        return facts.voters(wanted).stream()
                .filter(other -> other != replicaId && (hasAsked(other, wanted) || !facts.isCorrect(other)))
                .count();
    }
}
