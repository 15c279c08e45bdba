package org.kingcobra.bft.state;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.Optional;
import org.kingcobra.bft.model.ClientId;

/**
 * Measures what the command at hand costs a replica, and ends a command that costs more than its client may ask of one batch. A step is
 * about 20 ns of computing, or 50 ns where memory is cold. Steps are counted, never timed, so that every replica ends the same commands.
 * Changes of replicated collections are counted by themselves, as is what a command emits and publishes. A service counts what it does
 * beside them, such as a search or a proof, before it does it.
 */
public final class WorkMeter {
    private long stepsLeft = Long.MAX_VALUE;
    private boolean exhausted;
    private Optional<Payer> payer = Optional.empty();

    /**
     * The client that is charged for the lasting bytes of the command at hand.
     *
     * @param hasQuota false in a timer, which is never refused for its bytes
     */
    public record Payer(ClientId client, boolean hasQuota) {}

    /** Empty for work of the group itself. */
    public Optional<Payer> payer() {
        return payer;
    }

    /** For the host: names the payer until the next {@link #start}. */
    public void chargeTo(ClientId client, boolean hasQuota) {
        payer = Optional.of(new Payer(client, hasQuota));
    }

    /**
     * Counts work that is about to be done.
     *
     * @throws ExhaustedException if the command may not cost so much; the host takes back what it did. Not to be caught by services
     */
    public void spend(long steps) {
        checkArgument(steps >= 0, "expected at least 0 steps, got %s", steps);
        if (steps > stepsLeft) {
            exhausted = true;
            throw new ExhaustedException();
        }
        stepsLeft -= steps;
    }

    /** Counts work that was done; the next {@link #spend} finds out if it was too much. */
    public void count(long steps) {
        stepsLeft -= steps;
    }

    /** For the host: the next command may cost so much. */
    public void start(long steps) {
        stepsLeft = steps;
        exhausted = false;
        payer = Optional.empty();
    }

    /** Whether the command has asked for more than there was, even if the service caught the exception. */
    public boolean isExhausted() {
        return exhausted;
    }

    /** What the command may still cost; below 0 if it ended in changes that cost more. */
    public long stepsLeft() {
        return stepsLeft;
    }

    /** The command at hand costs more than its client may ask of this batch. */
    public static final class ExhaustedException extends RuntimeException {
        private ExhaustedException() {
            super("the command costs more work than its client may ask of one batch", null, false, false);
        }
    }
}
