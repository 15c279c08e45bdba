package org.kingcobra.arbiter;

import static org.kingcobra.bft.model.Invariants.check;

import java.util.List;
import java.util.Set;
import org.kingcobra.arbiter.ArbiterContext.Turn;
import org.kingcobra.arbiter.Remembered.Span;
import org.kingcobra.arbiter.tally.TrackRecord;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.ReplicatedMap;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.bft.state.WorkMeter;

/** All that the arbiters' service remembers. */
final class ArbiterState {
    /** Arbiters on the roll. */
    static final int ROLL_MAX = 256;
    /** Complainants whose record is kept, for a year after their last complaint was judged. */
    private static final Span TRACK_RECORDS = new Span(16_384, 365 * 24 * 3_600_000_000L);
    /** What it costs to look at one arbiter of the roll. */
    private static final int ARBITER_STEPS = 16;

    private static final int FORGOTTEN_PER_CALL_MAX = 64;

    final WorkMeter work;
    final Docket docket;
    final Sentences sentences;
    final SealedRound contributions;
    final SealedRound ballots;
    private final ReplicatedMap<ClientId, Long> roll;
    private final Remembered<ClientId, TrackRecord> records;

    ArbiterState(StateSpace state, ArbiterRules rules, Neighbours neighbours) {
        work = state.work();
        docket = new Docket(state, rules);
        sentences = new Sentences(state, rules, neighbours);
        contributions = new SealedRound(state, "contributions");
        ballots = new SealedRound(state, "ballots");
        roll = state.map("roll", Codec.CLIENT, Codec.LONG);
        records = new Remembered<>(state, "track-records", Codec.CLIENT, ArbiterCodecs.TRACK_RECORD, TRACK_RECORDS);
    }

    boolean isEnrolled(ClientId arbiter) {
        return roll.contains(arbiter);
    }

    Set<ClientId> roll() {
        return roll.view().keySet();
    }

    void enrol(ClientId arbiter, long sequence) {
        check(roll.size() < ROLL_MAX, "the roll exceeds %s", ROLL_MAX);
        roll.put(arbiter, sequence);
    }

    void strikeOff(ClientId arbiter) {
        roll.remove(arbiter);
    }

    /** Whether an arbiter may not judge a case: as a party to it, or since they complain of the same person in another. */
    boolean isPartial(ClientId arbiter, CaseFile file) {
        return file.isParty(arbiter) || docket.quarrels(arbiter, file.charge().accused());
    }

    /** Who may judge a case. */
    List<ClientId> eligible(CaseFile file) {
        work.spend((long) ARBITER_STEPS * roll.size());
        return roll().stream().filter(arbiter -> !isPartial(arbiter, file)).toList();
    }

    TrackRecord record(ClientId complainant) {
        return records.getOrDefault(complainant, TrackRecord.NEWCOMER);
    }

    void remember(ClientId complainant, TrackRecord record, Turn turn) {
        records.put(complainant, record, complainant, turn, (unused, forgotten) -> {});
    }

    /** Ends sentences whose term is over, and forgets records that have not changed for long. */
    void onTime(Turn turn) {
        sentences.onTime(turn);
        records.forgetOld(turn, FORGOTTEN_PER_CALL_MAX, (unused, forgotten) -> {});
    }
}
