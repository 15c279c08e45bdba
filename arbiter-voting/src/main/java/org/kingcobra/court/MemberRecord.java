package org.kingcobra.court;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.kingcobra.advice.Qos;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.math.Cusum;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Standing;
import org.kingcobra.bft.service.EvidenceClass;
import org.kingcobra.market.TypeId;

/**
 * The court's record of one client. It is public, except for the victims that it names and the scores of a client that is no member.
 *
 * <p>The record separates <i>availability</i> (quality of service) from <i>integrity</i> (misbehavior scores and
 * sentences). A member that is slow or offline loses only availability.
 *
 * @param name chosen by the member, so it is untrusted and need not be unique; empty for a key that has not joined
 * @param staked the part of the bond that the warranties of unsettled sales have locked
 * @param leavesAt when the bond will be refunded, if the member has asked to leave
 * @param notes advice on its prices and declines, newest first. A note has no consequence
 */
public record MemberRecord(
        ClientId key,
        String name,
        Standing standing,
        long bond,
        long staked,
        Optional<Instant> leavesAt,
        Availability availability,
        Integrity integrity,
        TrackRecord track,
        List<Note> notes) {

    /** The record without the names of victims, and without the scores of a client that is no member. */
    MemberRecord redactedFor(Requester reader) {
        Optional<Sentence> sentence = integrity.sentence.map(full -> new Sentence(
                full.verdict,
                full.offense,
                full.evidenceClass,
                full.victim.filter(reader::mayView),
                full.until,
                full.forfeit,
                full.claimable));
        List<Score> scores = integrity.scores.stream()
                .filter(full -> !name.isEmpty())
                .map(full ->
                        new Score(full.offense, full.type, full.victim.filter(reader::mayView), full.test, full.points))
                .toList();
        List<Note> remarks = notes.stream()
                .map(full -> full.kind.equals(Note.DECLINES)
                        ? new Note(full.kind, full.type, full.at, CourtReason.DETAILS_WITHHELD.with())
                        : full)
                .toList();
        return new MemberRecord(
                key,
                name,
                standing,
                bond,
                staked,
                leavesAt,
                availability,
                new Integrity(sentence, scores),
                track,
                remarks);
    }
    /**
     * How well a member responds.
     *
     * @param qosMillionths see {@link Qos}
     * @param attendance present if the member is an arbiter
     */
    public record Availability(int qosMillionths, Optional<Attendance> attendance) {}

    /**
     * The recent activity of an arbiter.
     *
     * @param lastSeen when it last voted or sent {@link CourtCommands.Attend}; empty if it never has
     * @param missedPanels how many panels it has failed to vote on since then
     */
    public record Attendance(Optional<Instant> lastSeen, int missedPanels) {
        /** A running arbiter attends every hour. */
        private static final Duration SILENCE = Duration.ofHours(3);

        static final Attendance NEVER = new Attendance(Optional.empty(), 0);

        /** Whether the arbiter has missed a panel, or has not been seen for three hours of agreed time. */
        public boolean isSilent(Instant now) {
            return missedPanels > 0
                    || lastSeen.filter(seen -> seen.plus(SILENCE).isAfter(now)).isEmpty();
        }
    }

    /**
     * The findings against a key.
     *
     * @param scores its highest scores above 0
     */
    public record Integrity(Optional<Sentence> sentence, List<Score> scores) {}

    /**
     * A member's past as an arbiter and as a complainant. Free trades do not count, and equal orders count once for an arbiter.
     * An arbiter's record also skips cases within one account, and all but a few claims of each account a day.
     *
     * @param votesWith its votes that no majority of their panel opposed, and its repeated dissents from the same
     *     few arbiters
     * @param seatsIdle the cases in which it was absent, or abstained although a majority could judge
     * @param namedFor those of {@link Verdict#WRONG_VOTES}, {@link Verdict#IDLE_SEATS} and {@link Verdict#FALSE_CLAIMS} whose score has
     *     raised an alarm, and has not returned to 0. Also {@link Matter#POOR_GOODS} and {@link Matter#DENIAL}, for 30 days
     *     from an alarm
     */
    public record TrackRecord(
            long votesWith,
            long votesAgainst,
            long seatsIdle,
            long claimsWon,
            long claimsLost,
            List<String> namedFor) {}

    /**
     * A suspension.
     *
     * @param verdict the number of the verdict that it stands on
     * @param forfeit the remainder of a forfeited bond. It is burnt when the sentence ends
     * @param claimable the part of the forfeit that further victims can still get
     */
    public record Sentence(
            long verdict,
            String offense,
            EvidenceClass evidenceClass,
            Optional<ClientId> victim,
            Instant until,
            long forfeit,
            long claimable) {}

    /**
     * The state of one sequential test.
     *
     * @param type the request type, in the tests of a seller
     * @param victim the buyer, in the test for denial
     * @param points in sixteenths of a bit
     */
    public record Score(String offense, Optional<TypeId> type, Optional<ClientId> victim, Cusum test, int points) {}

    /**
     * A remark on a member's prices or declines.
     *
     * @param kind {@link #PRICE}, {@link #PARITY}, {@link #CYCLE} or {@link #DECLINES}
     */
    public record Note(String kind, TypeId type, Instant at, String observed) {
        /** The member keeps charging more than 1.25 times the median of its peers. */
        public static final String PRICE = "price";

        /** The member keeps charging more than 1.25 times the value that the type declares. */
        public static final String PARITY = "parity";

        /** The member keeps being on a cycle of members who each pay the next more than the value. */
        public static final String CYCLE = "cycle";

        /** The member keeps declining one buyer, and serves others. */
        public static final String DECLINES = "declines";
    }
}
