package org.kingcobra.sim.internal.check;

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
import org.kingcobra.sim.check.Check;
import org.kingcobra.sim.check.SimEvent;
import org.kingcobra.sim.check.SimEvent.ReplicaState;
import org.kingcobra.sim.check.SimEvent.RunEnded;
import org.kingcobra.sim.check.SimEvent.Sent;
import org.kingcobra.sim.check.SimEvent.Started;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.check.Violations;
import org.kingcobra.sim.internal.byzantine.Votes;
import org.kingcobra.sim.internal.kernel.ReplicaSet;
import org.kingcobra.sim.internal.kernel.SimMessage;

/**
 * I15: what an honest replica signs keeps what it has promised before, in whatever run of its incarnation; the argument for safety
 * (docs/PROTOCOL.md, 11) rests on nothing else. A breach is found when it happens, whether or not the run goes wrong over it.
 */
final class VoteSafetyCheck implements Check {
    /** Said once of a slot; what a STOPDATA or a checkpoint says may change. */
    private static final Set<SignedKind> BINDING = Sets.immutableEnumSet(
            SignedKind.PROPOSE, SignedKind.WRITE, SignedKind.ACCEPT, SignedKind.STOP, SignedKind.SYNC);

    private record Ballot(int replicaId, SignedKind kind, Slot slot) {}

    /** @param run how often the replica had started */
    private record Cast(Digest value, Digest incarnation, long run) {}

    private record Term(int replicaId, long membership) {}

    private record Vouched(long sequence, Digest incarnation) {
        Vouched orLater(Vouched other) {
            return other.sequence >= sequence ? other : this;
        }
    }

    private record Asked(long regency, long run) {
        Asked orHigher(Asked other) {
            return other.regency >= regency ? other : this;
        }
    }

    private final RunContext facts;
    private final Violations findings;
    private final Map<Ballot, Cast> ballots = new LinkedHashMap<>();
    /** Votes that a replica found on its disk, and may lose again: they are older than what it has said since. */
    private final Map<Ballot, Digest> found = new HashMap<>();

    /** Which incarnation each seat has; none is told of for the first. */
    private final Map<Integer, Digest> incarnations = new HashMap<>();
    /** How often each seat has started. */
    private final Map<Integer, Long> runs = new HashMap<>();

    private final Set<Certificate> shown = Sets.newIdentityHashSet(); // never iterated
    private final VoteCounts counts = new VoteCounts();
    /** The highest regency that was asked for. */
    private final Map<Term, Asked> stops = new HashMap<>();
    /** The last checkpoint that each seat has signed. */
    private final Map<Integer, Vouched> vouched = new HashMap<>(); // never iterated
    /** The highest regency that an earlier run has led. */
    private final Map<Term, Long> led = new HashMap<>();

    VoteSafetyCheck(RunContext facts, Violations findings) {
        this.facts = facts;
        this.findings = findings;
    }

    @Override
public void on(SimEvent event) {
if (event instanceof Sent sent && sent.message() instanceof SimMessage.Ordering ordering) {
onSent(sent.atMicros(), sent.from(), ordering.message());
} else if (event instanceof Started started) {
onStarted(started);
} else if (event instanceof RunEnded ended) {
onRunEnded(ended);
}
}

private void onSent(long atMicros, int replicaId, Message message) {
        if (message instanceof Message.Checkpoint checkpoint
                && checkpoint.vote().replica() == replicaId) {
            long sequence = checkpoint.vote().slot().sequence();
            vouched.merge(replicaId, new Vouched(sequence, incarnation(replicaId)), Vouched::orLater);
        }
        if (message instanceof Message.Decided decided
                && facts.settings().shortcuts().trustsLinks()) {
            shows(atMicros, replicaId, decided.certificate());
        }
        Votes.in(message)
                .filter(vote -> vote.replica() == replicaId && BINDING.contains(vote.kind()))
                .ifPresent(vote -> signed(atMicros, vote));
    }

    /** A replica that skips signature checks must still be able to prove each decision. */
    private void shows(long atMicros, int replicaId, Certificate decision) {
        Membership signers = facts.first().get().numbered(decision.slot().membership());
        if (shown.add(decision) && !decision.isValid(signers, SignedKind.ACCEPT)) {
            violate(atMicros, replicaId, "it has decided " + decision.slot() + " without Q valid signatures");
        }
    }

    private void signed(long atMicros, Vote vote) {
        Optional<Cast> earlier = put(vote);
        if (earlier.isEmpty()) {
            remember(vote);
            if (!vote.digest().equals(found.get(ballot(vote)))) {
                judge(atMicros, vote);
            }
        } else if (!earlier.get().value().equals(vote.digest())) {
            breaks(atMicros, vote, earlier.get().run(), "has said something else there before");
        }
    }

    /** What was cast there before, which stays. */
    private Optional<Cast> put(Vote vote) {
        Digest incarnation = incarnation(vote.replica());
        return Optional.ofNullable(ballots.putIfAbsent(ballot(vote), new Cast(vote.digest(), incarnation, run(vote))));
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
        int quorum = facts.quorum(vote.slot());
        if (vote.kind() == SignedKind.ACCEPT && supporters(vote, byzantine) < quorum) {
            breaks(atMicros, vote, run(vote), "knows of fewer than a quorum who wrote that");
        }
        counts.overruled(vote.slot(), byzantine, quorum)
                .ifPresent(
                        decided -> breaks(atMicros, vote, "another value may have been decided in regency " + decided));
    }

    private static boolean isCounted(SignedKind kind) {
        return kind == SignedKind.WRITE || kind == SignedKind.ACCEPT;
    }

    /** It may know of its own WRITE and of those of faulty replicas when nobody else does. */
    private int supporters(Vote accept, ReplicaSet byzantine) {
        return counts.writers(accept).with(accept.replica()).or(byzantine).size();
    }

    private ReplicaSet byzantine(Slot slot) {
        ReplicaSet byzantine = ReplicaSet.NONE;
        for (int replicaId : facts.voters(slot)) {
            byzantine = facts.isCorrect(replicaId) ? byzantine : byzantine.with(replicaId);
        }
        return byzantine;
    }

    /** What it has said is among what it finds; what it finds it may have signed without having said so. */
    private void onStarted(Started event) {
long atMicros = event.atMicros();
int replicaId = event.replicaId();
Incarnation incarnation = event.incarnation();
        Recalled recalled = new Recalled(replicaId);
        incarnation.records().forEach(entry -> entry.match(recalled));
        long stable =
                incarnation.stable().map(checkpoint -> checkpoint.sequence()).orElse(0L);
        long membership = incarnation.roster().membership();
        if (facts.isCorrect(replicaId) && !incarnation(replicaId).equals(incarnation.nonce())) {
            violate(atMicros, replicaId, "it takes itself for amnesiac, and its disk has kept everything");
        }
        incarnations.put(replicaId, incarnation.nonce());
        runs.merge(replicaId, 1L, Long::sum);
        expectLogged(atMicros, recalled, membership, stable);
        long known = recalled.decidedSince(stable);
        Optional.ofNullable(vouched.get(replicaId))
                .filter(made -> made.incarnation().equals(incarnation.nonce()) && made.sequence() > known)
                .ifPresent(made -> violate(
                        atMicros,
                        replicaId,
                        "it has signed the checkpoint at " + made.sequence() + " and knows what was decided up to "
                                + known + " alone"));
        found.keySet().removeIf(ballot -> ballot.replicaId() == replicaId);
        if (!facts.seats().disk(replicaId).hasFoundAllSynced()) {
            recalled.votes.forEach((ballot, vote) -> found.put(ballot, vote.digest()));
        } else {
            recalled.votes.values().stream().filter(vote -> put(vote).isEmpty()).forEach(this::remember);
            recalled.led.forEach((term, regency) -> led.merge(term, regency, Math::max));
        }
    }

    /** A replica may have to start from the checkpoint for which its log was cut, so the log must hold all votes after that. */
    private void onRunEnded(RunEnded event) {
        for (ReplicaState standing : event.replicas()) {
            standing.host()
                    .ifPresent(host -> facts.seats().log(standing.replicaId()).ifPresent(log -> {
                        Recalled recalled = new Recalled(standing.replicaId());
                        log.records().forEach(entry -> entry.match(recalled));
                        expectLogged(
                                event.atMicros(),
                                recalled,
                                host.membership().id(),
                                log.cut().sequence());
                    }));
        }
    }

    /** Each WRITE and ACCEPT of this incarnation after a sequence, and its highest STOP, from a membership on. */
    private void expectLogged(long atMicros, Recalled recalled, long membership, long afterSequence) {
        int replicaId = recalled.replicaId;
        ballots.forEach((ballot, cast) -> {
            boolean isOwn =
                    ballot.replicaId() == replicaId && cast.incarnation().equals(incarnation(replicaId));
            if (isOwn && ballot.slot().membership() >= membership && recalled.lacks(ballot, afterSequence)) {
                violate(atMicros, replicaId, "its " + ballot.kind() + " in " + ballot.slot() + " is not in its log");
            }
        });
    }

    /** A replica's records, as it starts. */
    private static final class Recalled implements LogRecord.Cases<Boolean> {
        private final int replicaId;
        private final Map<Ballot, Vote> votes = new LinkedHashMap<>();
        private final Map<Term, Long> led = new HashMap<>();
        private final Map<Long, Long> stopped = new HashMap<>(); // never iterated
        private final Set<Long> decided = new HashSet<>(); // never iterated

        Recalled(int replicaId) {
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

        private boolean keep(Vote vote) {
            votes.put(ballot(vote), vote);
            return true;
        }

        @Override
        public Boolean wrote(LogRecord.Wrote entry) {
            return keep(entry.write());
        }

        @Override
        public Boolean accepted(LogRecord.Accepted entry) {
            return keep(entry.accept());
        }

        @Override
        public Boolean stopped(LogRecord.Stopped entry) {
            stopped.merge(entry.stop().slot().membership(), entry.stop().slot().regency(), Math::max);
            return keep(entry.stop());
        }

        @Override
        public Boolean led(LogRecord.Led entry) {
            led.merge(
                    new Term(replicaId, entry.regency().membership()),
                    entry.regency().regency(),
                    Math::max);
            return true;
        }

        @Override
        public Boolean entered(LogRecord.Entered entry) {
            return true;
        }

        @Override
        public Boolean executed(LogRecord.Executed entry) {
            return true; // no promise
        }

        @Override
        public Boolean decided(LogRecord.Decided entry) {
            return decided.add(entry.decision().sequence());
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
        violate(atMicros, vote.replica(), breach(vote, why));
    }

    /** One whose disk has kept less than it says knows what it said in this run, and what it needs to know of others. */
    private void breaks(long atMicros, Vote vote, long sinceRun, String why) {
        int replicaId = vote.replica();
        if (facts.isAccountable(replicaId) || (facts.isHonest(replicaId) && sinceRun == run(vote))) {
            findings.add(new Violation("I15", atMicros, replicaId, 0, breach(vote, why)));
        }
    }

    private static String breach(Vote vote, String why) {
        return "it signs " + vote.kind() + " in " + vote.slot() + " and " + why;
    }

    private void violate(long atMicros, int replicaId, String what) {
        if (facts.isAccountable(replicaId)) {
            findings.add(new Violation("I15", atMicros, replicaId, 0, what));
        }
    }

    /** Who has signed WRITEs and ACCEPTs for what. */
    static final class VoteCounts {
        private record Place(long membership, long sequence) {
            static Place of(Slot slot) {
                return new Place(slot.membership(), slot.sequence());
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

        private final Map<Place, List<Count>> counts = new HashMap<>(); // never iterated

        void add(Vote vote) {
            Count count = count(vote);
            if (vote.kind() == SignedKind.WRITE) {
                count.writers = count.writers.with(vote.replica());
            } else {
                count.accepters = count.accepters.with(vote.replica());
            }
        }

        private Count count(Vote vote) {
            List<Count> here = counts.computeIfAbsent(Place.of(vote.slot()), any -> new ArrayList<>(2));
            for (Count count : here) {
                if (count.isOf(vote)) {
                    return count;
                }
            }
            here.add(new Count(vote.slot().regency(), vote.digest()));
            return here.get(here.size() - 1);
        }

        /** Who wrote what the vote is for, in its regency. */
        ReplicaSet writers(Vote vote) {
            return count(vote).writers;
        }

        /**
         * A regency in which a value may have been decided, with faulty replicas' ACCEPTs, although a correct replica has written another one
         * in a later regency.
         */
        Optional<Long> overruled(Slot slot, ReplicaSet byzantine, int quorum) {
            List<Count> here = counts.getOrDefault(Place.of(slot), List.of());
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
