package org.kingcobra.court;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Optional;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.math.Cusum;
import org.kingcobra.bft.math.Rational;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.mac.EscrowId;

/**
 * A kind of misbehavior that your own service defines and reports to the {@link Court}.
 *
 * <p>A service reports an offender to the court with a single call from one of its handlers. It receives the result
 * through {@code service.on(Verdict.class, ...)}, and can check {@link Invocation#standing} to refuse suspended
 * clients. For a question that only arbiters can answer, use {@link Disputes}.
 *
 * <pre>{@code
 * static final Offense HOARDING = Offense.named("hoarding");
 * service.timer(Expired.class, (expired, call) -> HOARDING.observe(call, expired.client(), true));
 * }</pre>
 *
 * <p>If the group has no court, reporting an offense refuses the current command with
 * {@link CoreStatus#UNKNOWN_REQUEST}.
 *
 * @param test the statistical test that accumulates the observations about each client
 * @param suspension how long a client is suspended after a proof or an alarm; at most a year
 */
public record Offense(String name, Cusum test, Duration suspension) {
    /** The threshold of the default test: at most one false alarm in about a million observations. */
    static final int THRESHOLD_BITS = 20;

    /** The share of bad observations that the default test is tuned to find. */
    static final Rational CHEATING = Rational.of(1, 4);

    private static final Cusum DEFAULT_TEST = Cusum.of(Rational.of(1, 50), CHEATING, THRESHOLD_BITS);
    private static final Duration SUSPENSION_MAX = Duration.ofDays(366);

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if the name is blank, reserved or too long, or the suspension is not from a millisecond to
     *     a year
     */
    public Offense {
        CourtLimits.checkName("the name of an offense", name);
        checkArgument(
                !Verdict.isOfTrackRecord(name), "the court's track records use the name %s: choose another", name);
        checkArgument(
                suspension.toMillis() > 0 && suspension.compareTo(SUSPENSION_MAX) <= 0,
                "expected a suspension from a millisecond to a year, got %s",
                suspension);
    }

    /** An offense that an honest key seems to commit in at most 2 % of its observations. Six in a row suspend for 30 days. */
    public static Offense named(String name) {
        return new Offense(name, DEFAULT_TEST, CourtRules.SUSPENSION);
    }

    /**
     * The same offense with another test. Its p0 must bound the probability of a bad observation for an honest key,
     * given any history.
     */
    public Offense withTest(Cusum other) {
        return new Offense(name, other, suspension);
    }

    /** The same offense with another length of suspension, from a millisecond to a year. */
    public Offense withSuspension(Duration other) {
        return new Offense(name, test, other);
    }

    /** Adds one observation to the key's score. Report the good ones too, in the order in which they happened. */
    public void observe(Invocation call, ClientId key, boolean isBad) {
        call.call(new Observe(this, key, isBad));
    }

    /**
     * Convicts a key of something that the service has verified. The key is suspended, and its bond is forfeited.
     *
     * @param subject describes the act, in at most 512 characters. The same subject convicts a key once
     * @param evidence lets others check it
     */
    public void prove(Invocation call, ClientId key, String subject, ByteString evidence) {
        call.call(new Prove(this, key, subject, evidence, Optional.empty()));
    }

    /** As {@link #prove(Invocation, ClientId, String, ByteString)}, and up to half of the bond pays for a damage. */
    public void prove(Invocation call, ClientId key, String subject, ByteString evidence, Damage damage) {
        call.call(new Prove(this, key, subject, evidence, Optional.of(damage)));
    }

    /**
     * Opens a dispute as {@link Disputes#open} does, for a service that needs no handler for the verdict. The command's
     * client is the claimant. The verdict is no observation, and suspends nobody.
     *
     * @param question at most 512 characters. An arbiter upholds it if the key has committed the offense
     * @param evidence at most {@link CourtLimits#EVIDENCE_BYTES}
     * @return the number of the case and of its verdict
     */
    public long ask(Invocation call, ClientId key, String question, ByteString evidence) {
        return call.call(
                new Ask(name, key, question, evidence, Duration.ZERO, /* allowsSplit= */ false, About.NO_MONEY));
    }

    /** The loss that a proven offense has caused its victim, in the {@linkplain CourtRules#asset court's asset}. A victim that the group does not know gets nothing. */
    public record Damage(ClientId victim, long amount) {
        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException if the amount is negative
         */
        public Damage {
            checkArgument(amount >= 0, "expected a damage of at least 0, got %s", amount);
        }
    }

    record Observe(Offense offense, ClientId key, boolean isBad) implements Command<Done> {}

    record Prove(Offense offense, ClientId key, String subject, ByteString evidence, Optional<Damage> damage)
            implements Command<Done> {
        Prove {
            CourtLimits.checkText("a subject", subject);
        }
    }

    record Ask(
            String offense,
            ClientId accused,
            String question,
            ByteString evidence,
            Duration responseTime,
            boolean allowsSplit,
            About about)
            implements Command<Long> {}

    /** The escrow, or else the number of the payment, that a service's dispute is about. */
    record About(Optional<EscrowId> escrow, Optional<Long> payment) {
        static final About NO_MONEY = new About(Optional.empty(), Optional.empty());
    }
}
