package org.kingcobra.bft.internal.pool;

import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/**
 * The cost of executing one envelope (a signed client request) in one batch, as input for fair scheduling. Work is
 * counted in <i>steps</i>, each of which stands for about 20 ns of computation.
 *
 * @param account the account in whose turn it is served
 * @param client the key that has signed it
 * @param bytes the size of the envelope
 * @param steps the metered steps, including those of an operation that was rolled back
 * @param hasProgressed whether one of its operations was executed for the first time
 * @param isFinished false if the batch had no capacity for some operations, so that the envelope stays pending
 */
public record EnvelopeWork(
        Digest envelope,
        ClientId account,
        ClientId client,
        int bytes,
        long steps,
        boolean hasProgressed,
        boolean isFinished) {
    /** The share of one account in a batch, and so the limit of one command: about 40 ms. */
    public static final long CLIENT_STEPS_MAX = 1 << 21;

    /** The limit for all accounts together. An eighth of a share is left after the most expensive envelope. */
    public static final long BATCH_STEPS_MAX = CLIENT_STEPS_MAX + CLIENT_STEPS_MAX / 8;

    /**
     * The further cost of a command or a nested call that is refused or fails. It may have made several exceptions with
     * their stack traces, which no meter sees.
     */
    public static final long REFUSAL_STEPS = 1 << 10;

    /** The signed explanation of work that exceeds {@link #CLIENT_STEPS_MAX} by itself. */
    public static final String LIMIT_EXCEEDED = CoreReason.WORK_LIMIT.with(CLIENT_STEPS_MAX);

    /** The work of a client that is its own account. */
    public EnvelopeWork(
            Digest envelope, ClientId client, int bytes, long steps, boolean hasProgressed, boolean isFinished) {
        this(envelope, client, client, bytes, steps, hasProgressed, isFinished);
    }
}
