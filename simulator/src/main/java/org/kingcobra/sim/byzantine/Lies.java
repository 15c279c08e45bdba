package org.kingcobra.sim.byzantine;

import org.kingcobra.sim.fault.Behaviour;

/** The catalogue: for each named behaviour the lie that does it. */
final class Lies {
    private Lies() {}

    static Lie of(Behaviour behaviour, Seat seat) {
        return switch (behaviour) {
            case EQUIVOCATOR -> Substitution.equivocating(seat);
            case RECANTING -> new Recantation(seat);
            case HOARDER -> new Hoarding(seat);
            case FORGER -> Substitution.forging(seat);
            case SILENT -> new Silence();
            case SILENT_LEADER -> new SilentLeader();
            case SELECTIVE -> new Selection(seat);
            case SLOW_LEADER -> new SlowLeader(seat);
            case REPLAYER -> new Replay(seat);
            case GARBAGE -> new Garbage(seat);
            case FALSE_STATE -> seat.onceIn(2) ? new InventedState(seat) : new FalseState(seat);
            case FALSE_STOP_DATA -> new FalseStopData(seat);
            case FALSE_SYNC -> new FalseSync(seat);
            case DOUBLE_VOTER -> new DoubleVote(seat);
            case IMPERSONATOR -> new Impersonation(seat);
            case FALSE_TIME -> new FalseTime(seat);
            case STALE -> new Staleness(seat);
            case TWIN_PROPOSALS -> new TwinProposals(seat);
            case INVALID_SIGNATURES -> new OddSignatures(seat);
            case FALSE_REPLIES -> new FalseReplies(seat);
            case WITHHOLDING -> new Withholding(seat);
            case CENSOR -> Substitution.censoring(seat);
            case MUTATOR -> new Mutator(seat);
            case COLLUSION -> Collusion.joined(seat);
        };
    }
}
