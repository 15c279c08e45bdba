package org.kingcobra.court;

import com.google.common.collect.Comparators;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apiguardian.api.API;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/**
 * The arbiters who were selected to decide a case, and their votes so far.
 *
 * @param rollSize the number of arbiters who were eligible for selection, or the number of seats if that is larger
 * @param corruptMax how many of them the error assumes to be corrupt. It is the assumed share of the whole roll,
 *     because the arbiters who could not sit may all be honest. It is at most {@code rollSize}
 * @param seats the size of the panel. A seat without a ballot is vacant, and counts against a majority
 * @param errorMillionths the probability of a wrong majority under the court's {@link PanelAssumptions}, in millionths,
 *     rounded up
 * @param ballots the arbiters' ballots, in the order of their selection
 */
@API(status = API.Status.STABLE)
public record Panel(int rollSize, int corruptMax, int seats, int errorMillionths, List<Ballot> ballots) {
    private static final ByteString SEAL_DOMAIN = ByteString.copyFromUtf8("kingcobra sealed vote 1");
    private static final ByteString LOT_DOMAIN = ByteString.copyFromUtf8("kingcobra panel lot 1");

    /** An arbiter's answer to a claim. */
    public enum Vote {
        /** The claim is true. */
        UPHOLD,
        /** The claim is false, or is not proven. */
        REJECT,
        /** The arbiter cannot judge this matter. The seat still counts against a majority. */
        ABSTAIN
    }

    /**
     * One seat. A vote is first sealed, and is revealed only when most seats have sealed theirs.
     *
     * @param arbiter the arbiter's key
     * @param seal the commitment to the vote; empty until the arbiter has sent it
     * @param vote empty until the arbiter has revealed it
     */
    public record Ballot(ClientId arbiter, Optional<Digest> seal, Optional<Vote> vote) {}

    /**
     * Draws the arbiters whose hashes with the seed are lowest (rendezvous hashing). Anybody can repeat the draw. An
     * arbiter who leaves the roll changes no other arbiter's hash, so leaving cannot steer the lot.
     *
     * @param roll the eligible arbiters
     * @param seats the most arbiters to select
     * @param seed see {@link CourtCase#seed}
     * @param round 0 for the first panel, 1 for the appeal
     * @return the selected arbiters, in the order of their hashes
     */
    public static List<ClientId> draw(List<ClientId> roll, int seats, Digest seed, int round) {
        return roll.stream()
                .map(key -> Map.entry(
                        Digest.hasher()
                                .addSized(LOT_DOMAIN)
                                .add(seed)
                                .add(round)
                                .add(key.key())
                                .digest(),
                        key))
                .collect(Comparators.least(seats, Map.Entry.comparingByKey()))
                .stream()
                .map(Map.Entry::getValue)
                .toList();
    }

    /**
     * The commitment to a vote. It binds the arbiter, so a copied seal cannot be opened. The salt must be secret and fresh.
     *
     * @param arbiter the key that votes
     * @param vote its vote
     * @param salt hides the vote until the arbiter reveals both
     * @return the seal, which depends on the arguments alone
     */
    public static Digest seal(ClientId arbiter, Vote vote, Digest salt) {
        return Digest.hasher()
                .addSized(SEAL_DOMAIN)
                .add(arbiter.key())
                .addSized(ByteString.copyFromUtf8(vote.name()))
                .add(salt)
                .digest();
    }

    /**
     * The ballot of an arbiter, or empty if it has no seat on this panel.
     *
     * @param arbiter any key
     * @return its seal and vote so far
     */
    public Optional<Ballot> ballot(ClientId arbiter) {
        return ballots.stream().filter(ballot -> ballot.arbiter.equals(arbiter)).findFirst();
    }

    /**
     * How many revealed votes are this one.
     *
     * @param vote the vote to count
     * @return from 0 to the number of seats
     */
    public int count(Vote vote) {
        return (int) ballots.stream()
                .filter(ballot -> ballot.vote.equals(Optional.of(vote)))
                .count();
    }

    /**
     * The result of the revealed votes. Either side needs a majority of the seats.
     *
     * @return upheld or rejected; empty without a majority
     */
    public Optional<Verdict.Outcome> outcome() {
        if (2 * count(Vote.UPHOLD) > seats()) {
            return Optional.of(Verdict.Outcome.UPHELD);
        }
        return 2 * count(Vote.REJECT) > seats() ? Optional.of(Verdict.Outcome.REJECTED) : Optional.empty();
    }

    /** Until this holds, a revealed vote could decide nothing, and could only be copied. */
    boolean hasSealedMajority() {
        return 2 * ballots.stream().filter(ballot -> ballot.seal.isPresent()).count() > seats();
    }

    Panel with(Ballot changed) {
        return new Panel(
                rollSize,
                corruptMax,
                seats,
                errorMillionths,
                ballots.stream()
                        .map(ballot -> ballot.arbiter.equals(changed.arbiter) ? changed : ballot)
                        .toList());
    }
}
