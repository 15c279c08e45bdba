package org.kingcobra.arbiter;

import static org.kingcobra.bft.model.Invariants.check;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.arbiter.ArbiterContext.Turn;
import org.kingcobra.arbiter.Remembered.Span;
import org.kingcobra.arbiter.tally.Outcome;
import org.kingcobra.arbiter.wire.JudgedMessage;
import org.kingcobra.bft.EvidenceClass;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.Leases;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.bft.state.ReplicatedCell;
import org.kingcobra.bft.state.ReplicatedMap;
import org.kingcobra.bft.state.StateSpace;

/** The cases: open ones by number, charge and deadline; verdicts, the newest of them; and which charges were judged. */
final class Docket {
    /** Open cases of testimony, which anybody can give: they take no room from statistics. */
    static final int TESTIMONY_MAX = 512;
    /** Open cases of statistics; most of them gather evidence, or wait until the arbiters have time. */
    static final int STATISTICS_MAX = 1_024;
    /** So many of one patron, such as the owner of channels. */
    static final int STATISTICS_PER_PATRON = 512;
    /** Cases of statistics that are before arbiters at a time. */
    static final int STATISTICS_IN_SESSION_MAX = 256;
    /** Verdicts that can be read; older ones are in the ordered log. */
    static final int VERDICTS_MAX = 512;
    /** Charges that are remembered, so that nobody is judged twice of one. */
    private static final Span JUDGED = new Span(16_384, Long.MAX_VALUE);

    private final ReplicatedCell<Long> lastNumber;
    private final ReplicatedCell<Long> notHeard;
    private final ReplicatedCell<Long> statisticsInSession;
    private final ReplicatedMap<CaseId, OpenCase> open;
    private final ReplicatedMap<Digest, CaseId> openByCharge;
    private final ReplicatedMap<Due, CaseId> due;
    /** Who complains of whom in how many open cases. */
    private final ReplicatedMap<Quarrel, Long> quarrels;

    private final Leases<CaseId> placesOfTestimony;
    private final Leases<CaseId> placesOfStatistics;
    private final ReplicatedMap<CaseId, Verdict> verdicts;
    private final Remembered<Digest, Judged> judged;

    Docket(StateSpace state, ArbiterRules rules) {
        lastNumber = state.cell("last-case", Codec.LONG, 0L);
        notHeard = state.cell("not-heard", Codec.LONG, 0L);
        statisticsInSession = state.cell("statistics-in-session", Codec.LONG, 0L);
        open = state.map("open-cases", CASE_ID, ArbiterCodecs.OPEN_CASE);
        openByCharge = state.map("open-by-charge", DIGEST, CASE_ID);
        due = state.map("due", Due.CODEC, CASE_ID);
        quarrels = state.map("quarrels", Quarrel.CODEC, Codec.LONG);
        placesOfTestimony = places(state, "testimony", TESTIMONY_MAX, rules.openComplaintsMax());
        placesOfStatistics = places(state, "statistics", STATISTICS_MAX, STATISTICS_PER_PATRON);
        verdicts = state.map("verdicts", CASE_ID, ArbiterCodecs.VERDICT);
        judged = new Remembered<>(state, "judged", DIGEST, Judged.CODEC, JUDGED);
    }

    /** A case has an end of its own: it neither lapses nor yields to somebody who has no more at stake. */
    private static Leases<CaseId> places(StateSpace state, String name, int most, int mostOfOne) {
        return new Leases<>(
                state, "places-of-" + name, CASE_ID, new Leases.Terms(most, mostOfOne, Long.MAX_VALUE, Long.MAX_VALUE));
    }

    /** The places for open cases of a class; proof is judged at once and needs none. */
    Leases<CaseId> places(EvidenceClass evidenceClass) {
        return evidenceClass == EvidenceClass.STATISTICAL ? placesOfStatistics : placesOfTestimony;
    }

    /** Counts an accusation by a service for which there was no room. */
    void countNotHeard() {
        notHeard.set(Math.addExact(notHeard.get(), 1));
    }

    long notHeard() {
        return notHeard.get();
    }

    boolean hasTimeForStatistics() {
        return statisticsInSession.get() < STATISTICS_IN_SESSION_MAX;
    }

    /** Whether somebody complains of somebody else in an open case. */
    boolean quarrels(ClientId complainant, ClientId accused) {
        return quarrels.contains(new Quarrel(accused, complainant));
    }

    CaseId nextNumber() {
        lastNumber.set(Math.addExact(lastNumber.get(), 1));
        return new CaseId(lastNumber.get());
    }

    Optional<OpenCase> open(CaseId id) {
        return open.get(id);
    }

    Optional<OpenCase> open(Charge charge) {
        return openByCharge.get(charge.key()).flatMap(open::get);
    }

    NavigableMap<CaseId, OpenCase> openCases() {
        return open.view();
    }

    /** Adds a case, or replaces what is known of it. */
    void put(OpenCase value) {
        Charge charge = value.file().charge();
        openByCharge.get(charge.key()).ifPresent(known -> check(known.equals(value.id()), "%s is open", charge));
        Optional<OpenCase> old = open.get(value.id());
        old.ifPresent(known -> due.remove(Due.of(known)));
        List<ClientId> known =
                old.map(OpenCase::file).map(CaseFile::complainants).orElse(List.of());
        value.file().complainants().stream()
                .filter(somebody -> !known.contains(somebody))
                .forEach(newcomer -> count(new Quarrel(charge.accused(), newcomer), 1));
        countSession(old, Optional.of(value));
        open.put(value.id(), value);
        openByCharge.put(charge.key(), value.id());
        due.put(Due.of(value), value.id());
        check(due.size() == open.size(), "%s deadlines of %s cases", due.size(), open.size());
    }

    /** Takes an open case off the docket; its place is given back by the caller. */
    void close(CaseId id) {
        OpenCase known = open.get(id).orElseThrow();
        ClientId accused = known.file().charge().accused();
        known.file().complainants().forEach(somebody -> count(new Quarrel(accused, somebody), -1));
        countSession(Optional.of(known), Optional.empty());
        due.remove(Due.of(known));
        open.remove(id);
        openByCharge.remove(known.file().charge().key());
        check(openByCharge.size() == open.size(), "%s charges of %s cases", openByCharge.size(), open.size());
    }

    private void countSession(Optional<OpenCase> before, Optional<OpenCase> after) {
        long more = after.filter(OpenCase::isStatisticsInSession).stream().count()
                - before.filter(OpenCase::isStatisticsInSession).stream().count();
        if (more != 0) {
            statisticsInSession.set(statisticsInSession.get() + more);
        }
    }

    private void count(Quarrel quarrel, int more) {
        long cases = quarrels.getOrDefault(quarrel, 0L) + more;
        if (cases == 0) {
            quarrels.remove(quarrel);
        } else {
            quarrels.put(quarrel, cases);
        }
    }

    /** Cases whose stage has ended, earliest deadline first; those that await a first agreed time come before all. */
    List<OpenCase> due(long nowMicros, int casesMax) {
        List<OpenCase> result = new ArrayList<>();
        for (CaseId id : due.view().headMap(Due.firstAfter(nowMicros), false).values()) {
            if (result.size() == casesMax) {
                break;
            }
            result.add(open.get(id).orElseThrow());
        }
        return result;
    }

    Optional<Verdict> verdict(CaseId id) {
        return verdicts.get(id);
    }

    NavigableMap<CaseId, Verdict> verdicts() {
        return verdicts.view();
    }

    Optional<Judged> judged(Charge charge) {
        return judged.get(charge.key());
    }

    /** Keeps a verdict, and that its charge was judged. */
    void record(Verdict verdict, Turn turn) {
        check(!verdicts.contains(verdict.id()), "%s is decided twice", verdict.id());
        check(!open.contains(verdict.id()), "%s is open and decided", verdict.id());
        verdicts.put(verdict.id(), verdict);
        if (verdicts.size() > VERDICTS_MAX) {
            verdicts.remove(oldestOfTheMost());
        }
        Charge charge = verdict.file().charge();
        judged.put(
                charge.key(),
                new Judged(verdict.id(), verdict.outcome(), verdict.decidedMicros()),
                charge.accused(),
                turn,
                (unused, forgotten) -> {});
    }

    /** The oldest verdict of the kind of which there are most: a flood of slander leaves the others where they are. */
    private CaseId oldestOfTheMost() {
        Map<String, Integer> counts = new TreeMap<>();
        verdicts.view().values().forEach(verdict -> counts.merge(kind(verdict), 1, Integer::sum));
        int most = counts.values().stream().mapToInt(Integer::intValue).max().orElseThrow();
        return verdicts.view().values().stream()
                .filter(verdict -> counts.getOrDefault(kind(verdict), 0) == most)
                .findFirst()
                .orElseThrow()
                .id();
    }

    private static String kind(Verdict verdict) {
        return verdict.file().charge().evidenceClass() + " "
                + verdict.file().charge().offence();
    }

    void replace(Verdict verdict) {
        check(verdicts.contains(verdict.id()), "%s is not decided", verdict.id());
        verdicts.put(verdict.id(), verdict);
    }

    private record Quarrel(ClientId accused, ClientId complainant) implements Comparable<Quarrel> {
        static final Codec<Quarrel> CODEC = new Codec<>() {
            @Override
            public ByteString encode(Quarrel value) {
                return value.accused.key().concat(value.complainant.key());
            }

            @Override
            public Quarrel decode(ByteString bytes) throws MalformedStateException {
                if (bytes.size() != 2 * ClientId.BYTES) {
                    throw new MalformedStateException("expected two public keys, got " + bytes.size() + " bytes");
                }
                return new Quarrel(
                        new ClientId(bytes.substring(0, ClientId.BYTES)),
                        new ClientId(bytes.substring(ClientId.BYTES)));
            }
        };

        @Override
        public int compareTo(Quarrel other) {
            int byAccused = accused.compareTo(other.accused);
            return byAccused != 0 ? byAccused : complainant.compareTo(other.complainant);
        }
    }

    private static final Codec<CaseId> CASE_ID = new Codec<>() {
        @Override
        public ByteString encode(CaseId value) {
            return LONG.encode(value.number());
        }

        @Override
        public CaseId decode(ByteString bytes) throws MalformedStateException {
            return positive(LONG.decode(bytes));
        }
    };

    private static final Codec<Digest> DIGEST = new Codec<>() {
        @Override
        public ByteString encode(Digest value) {
            return value.bytes();
        }

        @Override
        public Digest decode(ByteString bytes) throws MalformedStateException {
            if (bytes.size() != Digest.BYTES) {
                throw new MalformedStateException("expected a digest of 32 bytes, got " + bytes.size());
            }
            return new Digest(bytes);
        }
    };

    static CaseId positive(long number) throws MalformedStateException {
        if (number < 1) {
            throw new MalformedStateException("expected a case number of at least 1, got " + number);
        }
        return new CaseId(number);
    }

    /** What became of a charge, last. */
    record Judged(CaseId id, Outcome outcome, long decidedMicros) {
        static final Codec<Judged> CODEC = Codec.message(
                JudgedMessage.parser(),
                value -> JudgedMessage.newBuilder()
                        .setCaseId(value.id().number())
                        .setOutcome(value.outcome().name())
                        .setDecidedMicros(value.decidedMicros())
                        .build(),
                message -> new Judged(
                        new CaseId(message.getCaseId()),
                        Outcome.valueOf(message.getOutcome()),
                        message.getDecidedMicros()));
    }

    private record Due(long deadlineMicros, long caseNumber) implements Comparable<Due> {
        static final Codec<Due> CODEC = new Codec<>() {
            @Override
            public ByteString encode(Due value) {
                return LONG.encode(value.deadlineMicros()).concat(LONG.encode(value.caseNumber()));
            }

            @Override
            public Due decode(ByteString bytes) throws MalformedStateException {
                if (bytes.size() != 2 * Long.BYTES) {
                    throw new MalformedStateException("expected 16 bytes for a deadline, got " + bytes.size());
                }
                ByteBuffer buffer = bytes.asReadOnlyByteBuffer();
                return new Due(buffer.getLong(), buffer.getLong());
            }
        };

        static Due of(OpenCase value) {
            return new Due(value.deadlineMicros(), value.id().number());
        }

        static Due firstAfter(long micros) {
            return new Due(Math.addExact(micros, 1), 0);
        }

        @Override
        public int compareTo(Due other) {
            int byDeadline = Long.compare(deadlineMicros, other.deadlineMicros);
            return byDeadline != 0 ? byDeadline : Long.compare(caseNumber, other.caseNumber);
        }
    }
}
