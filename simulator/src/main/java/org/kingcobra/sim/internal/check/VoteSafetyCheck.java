package org.kingcobra.sim.internal.check;

import static org.kingcobra.sim.check.InvariantId.VOTES_ARE_KEPT;

import com.google.common.collect.Sets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Incarnation;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.byzantine.Votes;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.ReplicaState;
import org.kingcobra.sim.internal.event.SimEvent.RunEnded;
import org.kingcobra.sim.internal.event.SimEvent.Sent;
import org.kingcobra.sim.internal.event.SimEvent.Started;
import org.kingcobra.sim.internal.event.Violations;
import org.kingcobra.sim.internal.kernel.ReplicaSet;
import org.kingcobra.sim.internal.kernel.SimMessage;

/**
 * Checks {@code votes-are-kept}: an honest replica never signs a vote that contradicts an earlier one, in any run of
 * its incarnation. The argument for safety (docs/internals/protocol.md, section 11) rests on this alone. A violation
 * is found when it happens, even if it does no harm in the run.
 */
final class VoteSafetyCheck implements Check {
    /** A replica signs each of these once for a slot. The contents of a STOPDATA or a checkpoint may change. */
    private static final Set<SignedKind> BINDING = Sets.immutableEnumSet(
            SignedKind.PROPOSE, SignedKind.WRITE, SignedKind.ACCEPT, SignedKind.STOP, SignedKind.SYNC);

    private record Ballot(int replicaId, SignedKind kind, Slot slot) {}

    /** @param run how often the replica had started */
    private record FirstVote(Digest value, Digest incarnation, long run) {}

    private record Term(int replicaId, long membership) {}

    private record SignedCheckpoint(long sequence, Digest incarnation) {
        SignedCheckpoint orLater(SignedCheckpoint other) {
            return other.sequence >= sequence ? other : this;
        }
    }

    private record Asked(long regency, long run) {
        Asked orHigher(Asked other) {
            return other.regency >= regency ? other : this;
        }
    }

    private final RunContext context;
    private final Violations findings;
    private final Map<Ballot, FirstVote> ballots = new LinkedHashMap<>();
    /** Votes that a replica found on its disk unsynced, and may lose again. They are older than its later votes. */
    private final Map<Ballot, Digest> found = new HashMap<>();

    /** The incarnation of each replica. The first incarnation has no entry. */
    private final Map<Integer, Digest> incarnations = new HashMap<>();
    /** How often each replica has started. */
    private final Map<Integer, Long> runs = new HashMap<>();

    private final Set<Certificate> shown = Sets.newIdentityHashSet(); // never iterated
    private final VoteCounts counts = new VoteCounts();
    /** The highest regency that was asked for. */
    private final Map<Term, Asked> stops = new HashMap<>();
    /** The last checkpoint that each replica has signed. */
    private final Map<Integer, SignedCheckpoint> checkpoints = new HashMap<>(); // never iterated
    /** The highest regency that an earlier run has led. */
    private final Map<Term, Long> led = new HashMap<>();

    VoteSafetyCheck(RunContext context, Violations findings) {
        this.context = context;
        this.findings = findings;
    }

    @Override
    public void on(SimEvent event) {
        switch (event) {
            case Sent(long atMicros, int from, var _, SimMessage.Ordering(var message)) ->
                onSent(atMicros, from, message);
            case Started started -> onStarted(started);
            case RunEnded ended -> onRunEnded(ended);
            default -> {}
        }
    }

    private void onSent(long atMicros, int replicaId, Message message) {
        if (message instanceof Message.Checkpoint checkpoint
                && checkpoint.vote().replica() == replicaId) {
            long sequence = checkpoint.vote().slot().sequence();
            checkpoints.merge(
                    replicaId, new SignedCheckpoint(sequence, incarnation(replicaId)), SignedCheckpoint::orLater);
        }
        if (message instanceof Message.Decided decided
                && context.settings().shortcuts().trustsLinks()) {
            shows(atMicros, replicaId, decided.certificate());
        }
        Votes.in(message)
                .filter(vote -> vote.replica() == replicaId && BINDING.contains(vote.kind()))
                .ifPresent(vote -> signed(atMicros, vote));
    }

    /** A replica that skips signature checks must still be able to prove each decision. */
    private void shows(long atMicros, int replicaId, Certificate decision) {
        Membership signers = context.first().get().numbered(decision.slot().membership());
        if (shown.add(decision) && !decision.isValid(signers, SignedKind.ACCEPT)) {
            violate(atMicros, replicaId, "it has decided " + decision.slot() + " without Q valid signatures");
        }
    }

    private void signed(long atMicros, Vote vote) {
        Optional<FirstVote> earlier = put(vote);
        if (earlier.isEmpty()) {
            remember(vote);
            if (!vote.digest().equals(found.get(ballot(vote)))) {
                judge(atMicros, vote);
            }
        } else if (!earlier.get().value().equals(vote.digest())) {
            breaks(atMicros, vote, earlier.get().run(), "has said something else there before");
        }
    }

    /** Records the vote, unless there is an earlier one for its ballot. Returns that earlier one. */
    private Optional<FirstVote> put(Vote vote) {
        Digest incarnation = incarnation(vote.replica());
        return Optional.ofNullable(
                ballots.putIfAbsent(ballot(vote), new FirstVote(vote.digest(), incarnation, run(vote))));
    }

    private Digest incarnation(int replicaId) {
        return incarnations.getOrDefault(replicaId, Digest.ZERO);
    }

    private long run(Vote vote) {
        return runs.getOrDefault(vote.replica(), 0L);
    }

    private static Ballot ballot(Vote vote) {
        return new Ballot(vote.replica(), vote.kind(), vote.slot());
    }

    private void remember(Vote vote) {
        if (isCounted(vote.kind())) {
            counts.add(vote);
        } else if (vote.kind() == SignedKind.STOP) {
            stops.merge(term(vote), new Asked(vote.slot().regency(), run(vote)), Asked::orHigher);
        }
    }

    private static Term term(Vote vote) {
        return new Term(vote.replica(), vote.slot().membership());
    }

    private void judge(long atMicros, Vote vote) {
        long regency = vote.slot().regency();
        Asked asked = stops.get(term(vote));
        if (asked != null && regency < asked.regency()) {
            breaks(atMicros, vote, asked.run(), "has asked for a later regency before");
        }
        boolean isLeaders = vote.kind() == SignedKind.PROPOSE || vote.kind() == SignedKind.SYNC;
        if (isLeaders && regency <= led.getOrDefault(term(vote), -1L)) {
            breaks(atMicros, vote, "has led that regency before it restarted");
        }
        if (isCounted(vote.kind())) {
            judge(atMicros, vote, byzantine(vote.slot()));
        }
    }

    private void judge(long atMicros, Vote vote, ReplicaSet byzantine) {
        int quorum = context.quorum(vote.slot());
        if (vote.kind() == SignedKind.ACCEPT && supporters(vote, byzantine) < quorum) {
            breaks(atMicros, vote, run(vote), "knows of no quorum of WRITEs for that value");
        }
        counts.overruled(vote.slot(), byzantine, quorum)
                .ifPresent(
                        decided -> breaks(atMicros, vote, "another value may have been decided in regency " + decided));
    }

    private static boolean isCounted(SignedKind kind) {
        return kind == SignedKind.WRITE || kind == SignedKind.ACCEPT;
    }

    /** The WRITEs that the replica may know of. They include its own and those of faulty replicas. */
    private int supporters(Vote accept, ReplicaSet byzantine) {
        return counts.writers(accept).with(accept.replica()).or(byzantine).size();
    }

    private ReplicaSet byzantine(Slot slot) {
        ReplicaSet byzantine = ReplicaSet.NONE;
        for (int replicaId : context.voters(slot)) {
            byzantine = context.isCorrect(replicaId) ? byzantine : byzantine.with(replicaId);
        }
        return byzantine;
    }

    /** The log must hold each vote that the replica has sent. It may also hold signed votes that were never sent. */
    private void onStarted(Started event) {
        long atMicros = event.atMicros();
        int replicaId = event.replicaId();
        Incarnation incarnation = event.incarnation();
        LogContents contents = new LogContents(replicaId);
        incarnation.records().forEach(contents::add);
        long stable =
                incarnation.stable().map(checkpoint -> checkpoint.sequence()).orElse(0L);
        long membership = incarnation.roster().membership();
        if (context.isCorrect(replicaId) && !incarnation(replicaId).equals(incarnation.nonce())) {
            violate(atMicros, replicaId, "it takes itself for amnesiac, and its disk has kept everything");
        }
        incarnations.put(replicaId, incarnation.nonce());
        runs.merge(replicaId, 1L, Long::sum);
        expectLogged(atMicros, contents, membership, stable);
        long known = contents.decidedSince(stable);
        Optional.ofNullable(checkpoints.get(replicaId))
                .filter(made -> made.incarnation().equals(incarnation.nonce()) && made.sequence() > known)
                .ifPresent(made -> violate(
                        atMicros,
                        replicaId,
                        "it has signed the checkpoint at " + made.sequence() + " and has the decisions only up to "
                                + known));
        found.keySet().removeIf(ballot -> ballot.replicaId() == replicaId);
        if (!context.view().disk(replicaId).hasFoundAllSynced()) {
            contents.votes.forEach((ballot, vote) -> found.put(ballot, vote.digest()));
        } else {
            contents.votes.values().stream().filter(vote -> put(vote).isEmpty()).forEach(this::remember);
            contents.led.forEach((term, regency) -> led.merge(term, regency, Math::max));
        }
    }

    /** A replica may have to start from the checkpoint for which its log was cut, so the log must hold all votes after that. */
    private void onRunEnded(RunEnded event) {
        for (ReplicaState standing : event.replicas()) {
            standing.executor()
                    .ifPresent(executor -> context.view()
                            .log(standing.replicaId())
                            .ifPresent(log -> {
                                LogContents contents = new LogContents(standing.replicaId());
                                log.records().forEach(contents::add);
                                expectLogged(
                                        event.atMicros(),
                                        contents,
                                        executor.state().membership().id(),
                                        log.cut().sequence());
                            }));
        }
    }

    /** Demands this incarnation's WRITEs and ACCEPTs after a sequence, and its highest STOP, from a membership on. */
    private void expectLogged(long atMicros, LogContents contents, long membership, long afterSequence) {
        int replicaId = contents.replicaId;
        ballots.forEach((ballot, first) -> {
            boolean isOwn =
                    ballot.replicaId() == replicaId && first.incarnation().equals(incarnation(replicaId));
            if (isOwn && ballot.slot().membership() >= membership && contents.lacks(ballot, afterSequence)) {
                violate(atMicros, replicaId, "its " + ballot.kind() + " in " + ballot.slot() + " is not in its log");
            }
        });
    }

    /** The records that a replica finds in its log when it starts. */
    private static final class LogContents {
        private final int replicaId;
        private final Map<Ballot, Vote> votes = new LinkedHashMap<>();
        private final Map<Term, Long> led = new HashMap<>();
        private final Map<Long, Long> stopped = new HashMap<>(); // never iterated
        private final Set<Long> decided = new HashSet<>(); // never iterated

        LogContents(int replicaId) {
            this.replicaId = replicaId;
        }

        /** A STOP stands for all earlier ones of its membership. */
        boolean lacks(Ballot ballot, long afterSequence) {
            if (ballot.kind() == SignedKind.STOP) {
                return stopped.getOrDefault(ballot.slot().membership(), -1L)
                        < ballot.slot().regency();
            }
            return isCounted(ballot.kind()) && ballot.slot().sequence() > afterSequence && !votes.containsKey(ballot);
        }

        private void keep(Vote vote) {
            votes.put(ballot(vote), vote);
        }

        void add(LogRecord entry) {
            switch (entry) {
                case LogRecord.Wrote wrote -> keep(wrote.write());
                case LogRecord.Accepted accepted -> keep(accepted.accept());
                case LogRecord.Stopped(var stop) -> {
                    stopped.merge(stop.slot().membership(), stop.slot().regency(), Math::max);
                    keep(stop);
                }
                case LogRecord.Led(var regency) ->
                    led.merge(new Term(replicaId, regency.membership()), regency.regency(), Math::max);
                case LogRecord.Decided decision ->
                    decided.add(decision.decision().sequence());
                default -> {}
            }
        }

        /** The last of the decisions that follow on the checkpoint without a gap. */
        long decidedSince(long stable) {
            long last = stable;
            while (decided.contains(last + 1)) {
                last++;
            }
            return last;
        }
    }

    private void breaks(long atMicros, Vote vote, String why) {
        violate(atMicros, vote.replica(), violation(vote, why));
    }

    /** A replica whose disk has lost data unnoticed is still bound by the votes of its present run. */
    private void breaks(long atMicros, Vote vote, long sinceRun, String why) {
        int replicaId = vote.replica();
        if (context.isAccountable(replicaId) || (context.isHonest(replicaId) && sinceRun == run(vote))) {
            findings.add(new Violation(VOTES_ARE_KEPT, atMicros, replicaId, 0, violation(vote, why)));
        }
    }

    private static String violation(Vote vote, String why) {
        return "it signs " + vote.kind() + " in " + vote.slot() + " and " + why;
    }

    private void violate(long atMicros, int replicaId, String what) {
        if (context.isAccountable(replicaId)) {
            findings.add(new Violation(VOTES_ARE_KEPT, atMicros, replicaId, 0, what));
        }
    }

    /** The signers of WRITEs and ACCEPTs, by slot and value. */
    static final class VoteCounts {
        private record Position(long membership, long sequence) {
            static Position of(Slot slot) {
                return new Position(slot.membership(), slot.sequence());
            }
        }

        private static final class Count {
            private final long regency;
            private final Digest digest;
            private ReplicaSet writers = ReplicaSet.NONE;
            private ReplicaSet accepters = ReplicaSet.NONE;

            Count(long regency, Digest digest) {
                this.regency = regency;
                this.digest = digest;
            }

            boolean isOf(Vote vote) {
                return regency == vote.slot().regency() && digest.equals(vote.digest());
            }
        }

        private final Map<Position, List<Count>> counts = new HashMap<>(); // never iterated

        void add(Vote vote) {
            Count count = count(vote);
            if (vote.kind() == SignedKind.WRITE) {
                count.writers = count.writers.with(vote.replica());
            } else {
                count.accepters = count.accepters.with(vote.replica());
            }
        }

        private Count count(Vote vote) {
            List<Count> here = counts.computeIfAbsent(Position.of(vote.slot()), any -> new ArrayList<>(2));
            for (Count count : here) {
                if (count.isOf(vote)) {
                    return count;
                }
            }
            here.add(new Count(vote.slot().regency(), vote.digest()));
            return here.getLast();
        }

        /** The replicas that have written the vote's value in its regency. */
        ReplicaSet writers(Vote vote) {
            return count(vote).writers;
        }

        /**
         * A regency in which a value may have been decided, with faulty replicas' ACCEPTs, although a correct replica has written another one
         * in a later regency.
         */
        Optional<Long> overruled(Slot slot, ReplicaSet byzantine, int quorum) {
            List<Count> here = counts.getOrDefault(Position.of(slot), List.of());
            if (here.size() > 1) {
                for (Count decided : here) {
                    if (decided.accepters.or(byzantine).size() >= quorum && isOverruled(decided, here, byzantine)) {
                        return Optional.of(decided.regency);
                    }
                }
            }
            return Optional.empty();
        }

        private static boolean isOverruled(Count decided, List<Count> here, ReplicaSet byzantine) {
            return here.stream()
                    .anyMatch(other -> other.regency > decided.regency
                            && !other.digest.equals(decided.digest)
                            && !other.writers.isWithin(byzantine));
        }
    }
}
