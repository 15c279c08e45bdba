package org.kingcobra.court;

import com.google.protobuf.ByteString;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;
import org.kingcobra.bft.Statuses;
import org.kingcobra.bft.math.Cusum;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.service.EvidenceClass;
import org.kingcobra.market.RequestId;

/**
 * The court's final decision about one client key, together with the evidence.
 *
 * <p>Each verdict is published as an event, and never changes. The verdict of a case is private, and has the subject
 * {@link CourtCommands#subject(Matter)}. A conviction is public without a subject, but lacks its victim and the contents of a proof.
 * Services receive those, and the clients concerned can look them up.
 * Some of its texts and bytes come
 * from untrusted clients, so escape them before you display them.
 *
 * @param number identifies the verdict, and its case if it had one
 * @param at the group's agreed time when the verdict was issued
 * @param accused the key against which the charge was brought
 * @param offense the name of the charge
 * @param victim the key that was wronged, or that brought the claim
 * @param ground exactly one kind of evidence
 */
@API(status = API.Status.STABLE)
public record Verdict(
        long number, Instant at, ClientId accused, String offense, Optional<ClientId> victim, Ground ground) {
    /** A payer has signed a slip for a coin, and has given the coin to somebody else. */
    public static final String DOUBLE_SPEND = "double spend";

    /** A sensor has signed two readings for one round. */
    public static final String SENSOR_EQUIVOCATION = "sensor equivocation";

    /** A sensor keeps missing the agreed region in a channel of the authority. */
    public static final String FALSE_READINGS = "false readings";

    /** An arbiter keeps voting against its panels, or agrees with them no more than a guess would. */
    public static final String WRONG_VOTES = "wrong votes";

    /** An arbiter keeps abstaining or being absent. */
    public static final String IDLE_SEATS = "idle seats";

    /** A member keeps losing its claims. */
    public static final String FALSE_CLAIMS = "false claims";

    /** The reason for a verdict. */
    public sealed interface Ground permits Proof, Alarm, Decision {}

    /**
     * Code has verified the offense. The accused is suspended, and loses the bond.
     *
     * @param subject the subject of the proof, such as a coin. One subject convicts once. {@link Statuses#render}
     *     turns the court's own subjects into sentences
     * @param evidence the verified bytes, or its SHA-256 if it exceeds {@link CourtLimits#EVIDENCE_BYTES}
     * @param forfeited the bond that this verdict takes
     * @param compensation the victim's share of that bond, or of one that was forfeited before. All victims together
     *     get at most half
     */
    public record Proof(String subject, ByteString evidence, long forfeited, long compensation) implements Ground {}

    /**
     * A sequential test has reached its threshold. If it {@linkplain Verdict#suspends suspends}, the bond stays locked.
     *
     * @param thresholdBits an honest key raises this alarm at most once in 2 to this power observations, on average
     * @param observed the observations, which {@link Statuses#render} turns into a sentence
     * @param premise the assumption without which the bound does not hold, in the same form
     */
    public record Alarm(int thresholdBits, String observed, String premise) implements Ground {
        /** Two to the power of a sixteenth: the factor of one point of a score. */
        private static final BigDecimal POINT = new BigDecimal("1.044273782427414");

        private static final int POINTS_MAX = 1_000;

        /** The premise names the highest probability p for which p 2^(up/16) + (1 - p) 2^(down/16) is at most 1. */
        static Alarm of(Cusum test, String observed, String honestFault) {
            BigDecimal up = POINT.pow(Math.min(test.up(), POINTS_MAX), MathContext.DECIMAL64);
            BigDecimal down = POINT.pow(Math.max(test.down(), -POINTS_MAX), MathContext.DECIMAL64);
            BigDecimal probability =
                    BigDecimal.ONE.subtract(down).divide(up.subtract(down), new MathContext(2, RoundingMode.DOWN));
            return new Alarm(
                    test.thresholdBits(),
                    observed,
                    honestFault + " "
                            + CourtReason.WITH_PROBABILITY.with(
                                    percentage(probability.movePointRight(6).longValue())));
        }
    }

    /**
     * A case has ended. It suspends nobody. On the market, it decides who gets the price, and may be one observation.
     *
     * @param matter the litigants, the question and the evidence
     * @param request the disputed request of the market; empty for another service's dispute
     * @param outcome how the case has ended
     * @param lot the seed of the draws, as in {@link CourtCase#lot}
     * @param panels with their votes so far; none if the case ended before a draw
     * @param assumptions the assumed shares of corrupt arbiters and of honest mistakes
     * @param claimantPercent the claimant's share: 100 if it has won, 0 if it has lost, and 1 to 99 for a split
     * @param reason the authority's explanation, if it has decided the case
     */
    public record Decision(
            Matter matter,
            Optional<RequestId> request,
            Outcome outcome,
            List<Digest> lot,
            List<Panel> panels,
            PanelAssumptions assumptions,
            int claimantPercent,
            Optional<String> reason)
            implements Ground {}

    /** How a case has ended. */
    public enum Outcome {
        /** The accused has conceded. */
        CONCEDED,
        /** Most seats have abstained from the goods. Their seller has offered a type that cannot be judged, and loses. Nothing is observed. */
        UNJUDGED,
        /** A majority of the seats has upheld the claim. */
        UPHELD,
        /** A majority of the seats has rejected the claim. */
        REJECTED,
        /** The claimant has withdrawn. */
        ABANDONED,
        /** The authority has decided for the claimant. */
        AWARDED,
        /** The authority has decided for the accused. */
        DISMISSED,
        /** The litigants or the authority have divided the disputed amount by {@link Decision#claimantPercent}. */
        SPLIT;

        /**
         * Whether the claimant has won.
         *
         * @return {@code true} if the claim is conceded, upheld or awarded, or stands unjudged
         */
        public boolean isForClaimant() {
            return this == CONCEDED || this == UNJUDGED || this == UPHELD || this == AWARDED;
        }

        /** The vote that has decided the case, if one has. */
        Optional<Panel.Vote> majority() {
            return switch (this) {
                case UPHELD -> Optional.of(Panel.Vote.UPHOLD);
                case REJECTED -> Optional.of(Panel.Vote.REJECT);
                case CONCEDED, UNJUDGED, ABANDONED, AWARDED, DISMISSED, SPLIT -> Optional.empty();
            };
        }
    }

    /** The same verdict of a case, with another view of its matter. */
    Verdict withMatter(Matter shown) {
        Decision stored = (Decision) ground;
        Decision decision = new Decision(
                shown,
                stored.request(),
                stored.outcome(),
                stored.lot(),
                stored.panels(),
                stored.assumptions(),
                stored.claimantPercent(),
                stored.reason());
        return new Verdict(number, at, accused, offense, victim, decision);
    }

    /**
     * The strength of the evidence, which follows from the {@link #ground}.
     *
     * @return proof, statistical evidence, or testimony for a case
     */
    public EvidenceClass evidenceClass() {
        return switch (ground) {
            case Proof _ -> EvidenceClass.PROOF;
            case Alarm _ -> EvidenceClass.STATISTICAL;
            case Decision _ -> EvidenceClass.TESTIMONY;
        };
    }

    /**
     * Whether the verdict suspends the accused by itself. A decision does not. An alarm on votes, seats, claims, poor goods or
     * denial only names a member, because others can bring it about.
     *
     * @return {@code true} for a proof, and for any other alarm
     */
    public boolean suspends() {
        return ground instanceof Proof
                || (ground instanceof Alarm
                        && !isOfTrackRecord(offense)
                        && !List.of(Matter.POOR_GOODS, Matter.DENIAL).contains(offense));
    }

    static boolean isOfTrackRecord(String offense) {
        return List.of(WRONG_VOTES, IDLE_SEATS, FALSE_CLAIMS).contains(offense);
    }

    /**
     * The outcome of a case; empty for a proof or an alarm.
     *
     * @return how the case has ended
     */
    public Optional<Outcome> outcome() {
        return ground instanceof Decision decision ? Optional.of(decision.outcome) : Optional.empty();
    }

    /**
     * Whether this verdict ends a case that the claimant has won. It is false for a proof, an alarm or a split.
     * A {@link Disputes.Handler} never receives any of those.
     *
     * @return {@code true} if the claim is conceded, upheld or awarded, or stands unjudged
     */
    public boolean isForClaimant() {
        return outcome().filter(Outcome::isForClaimant).isPresent();
    }

    /**
     * The evidence and its error, in plain sentences. A release may reword them, so a service must not store them.
     *
     * @return English text that may quote untrusted clients
     */
    public String explanation() {
        return switch (ground) {
            case Proof(var subject, var _, long forfeited, long compensation) ->
                "Proof of " + offense + ": " + Statuses.render(subject) + ". "
                        + (forfeited > 0 ? "The bond of " + forfeited + " is forfeited." : "There is no bond to take.")
                        + (compensation > 0 ? " The victim gets " + compensation + "." : "");
            case Alarm(int thresholdBits, var observed, var premise) ->
                "Statistical alarm for " + offense + ": " + Statuses.render(observed)
                        + ". An honest key raises such an alarm at most once in 2^" + thresholdBits
                        + " observations. The premise is that " + Statuses.render(premise) + ".";
            case Decision decision -> explanation(decision);
        };
    }

    private String explanation(Decision decision) {
        String claim = "The claim of " + offense + " (" + decision.matter.subject() + ") ";
        return claim
                + switch (decision.outcome) {
                    case CONCEDED -> "is conceded.";
                    case UNJUDGED -> "stands, because most arbiters cannot judge what the seller has offered.";
                    case ABANDONED -> "fails, because the claimant has withdrawn it.";
                    case UPHELD -> "is upheld" + votes(decision) + error(decision);
                    case REJECTED -> "is rejected" + votes(decision) + error(decision);
                    case AWARDED -> "is awarded" + decidedBy(decision);
                    case DISMISSED -> "is dismissed" + decidedBy(decision);
                    case SPLIT ->
                        "is split, with " + decision.claimantPercent + " % for the claimant," + decidedBy(decision);
                };
    }

    private static String decidedBy(Decision decision) {
        return decision.reason.map(reason -> " by the authority: " + reason).orElse(" by agreement.");
    }

    private static String votes(Decision decision) {
        Panel panel = decision.panels.getLast();
        return (decision.panels.size() > 1 ? " on appeal: " : ": ") + panel.count(Panel.Vote.UPHOLD) + " of "
                + panel.seats() + " arbiters uphold it, and " + panel.count(Panel.Vote.REJECT) + " reject it.";
    }

    private static String error(Decision decision) {
        Panel panel = decision.panels.getLast();
        return " Such a panel errs in at most " + percent(panel.errorMillionths()) + " of its cases, if "
                + decision.assumptions + ". That allows for " + count(panel.corruptMax(), "corrupt arbiter") + " among "
                + count(panel.rollSize(), "candidate") + ".";
    }

    private static String count(int number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    /** Formats a share as a percentage with three digits, rounded up. */
    static String percent(long millionths) {
        return percentage(millionths) + " %";
    }

    private static String percentage(long millionths) {
        return BigDecimal.valueOf(millionths, 4)
                .round(new MathContext(3, RoundingMode.UP))
                .stripTrailingZeros()
                .toPlainString();
    }
}
