package org.kingcobra.bft;

import static com.google.common.base.Preconditions.checkArgument;

import java.time.Duration;
import org.apiguardian.api.API;
import org.kingcobra.bft.model.Limits;

/**
 * The settings for batching a client's operations into signed envelopes, and its timeouts.
 *
 * @param envelopesInFlight further operations wait and are batched while this many envelopes are unanswered. While a
 *     client sends full envelopes, they also wait after one partial envelope
 * @param envelopeOperations an envelope with this many operations is full
 * @param envelopeBytes an envelope with this many bytes of payload is full
 * @param lingerMicros the time that a first operation waits for others before its envelope is sent; 0 sends at once
 * @param retryMillis the time until an unanswered envelope is resent; it doubles with each retry
 * @param timeoutMillis the longest time from a call to its outcome: see {@link #withTimeout}
 * @param verifiesEveryAnswer whether the client checks the signature of each answer, asks every replica, and orders
 *     its reads. Then even f+1 faulty replicas must sign a false answer, and the client then has them
 *     convicted. Otherwise the client accepts f+1 equal answers on authenticated links, and checks a random share. Both
 *     are safe with f faulty replicas. The option costs n answers and up to f+1 signature checks an envelope. Only
 *     {@link Describe} stays an unordered, unsigned read
 */
@API(status = API.Status.STABLE)
public record ClientOptions(
        int envelopesInFlight,
        int envelopeOperations,
        int envelopeBytes,
        int lingerMicros,
        int retryMillis,
        int timeoutMillis,
        boolean verifiesEveryAnswer) {
    public static final ClientOptions DEFAULT = new ClientOptions(8, 1_024, 256 << 10, 0, 1_000, 15_000);

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if the linger is negative, another number is below 1, or an envelope would have
     *     more than 8,192 operations or 2 MiB
     */
    public ClientOptions {
        checkArgument(envelopesInFlight >= 1, "expected at least 1 envelope in flight, got %s", envelopesInFlight);
        checkArgument(
                envelopeOperations >= 1 && envelopeOperations <= Limits.ENVELOPE_OPERATIONS_MAX,
                "expected 1 to %s operations an envelope, got %s",
                Limits.ENVELOPE_OPERATIONS_MAX,
                envelopeOperations);
        checkArgument(
                envelopeBytes >= 1 && envelopeBytes <= Limits.ENVELOPE_BYTES_MAX / 2,
                "expected 1 to %s bytes an envelope, got %s",
                Limits.ENVELOPE_BYTES_MAX / 2,
                envelopeBytes);
        checkArgument(lingerMicros >= 0, "expected a linger of at least 0 us, got %s", lingerMicros);
        checkArgument(retryMillis >= 1, "expected a retry after at least 1 ms, got %s", retryMillis);
        checkArgument(timeoutMillis >= 1, "expected a timeout of at least 1 ms, got %s", timeoutMillis);
    }

    /** Options of a client that accepts f+1 equal answers on authenticated links. */
    public ClientOptions(
            int envelopesInFlight,
            int envelopeOperations,
            int envelopeBytes,
            int lingerMicros,
            int retryMillis,
            int timeoutMillis) {
        this(envelopesInFlight, envelopeOperations, envelopeBytes, lingerMicros, retryMillis, timeoutMillis, false);
    }

    /** A copy that checks the signature of every answer: see {@link #verifiesEveryAnswer}. */
    public ClientOptions withEveryAnswerVerified() {
        return new ClientOptions(
                envelopesInFlight, envelopeOperations, envelopeBytes, lingerMicros, retryMillis, timeoutMillis, true);
    }

    /**
     * A copy with these values of {@link #envelopesInFlight} and {@link #envelopeOperations}.
     *
     * @throws IllegalArgumentException if one is below 1, or there are more than 8,192 operations
     */
    public ClientOptions withEnvelopes(int inFlight, int operations) {
        return new ClientOptions(
                inFlight, operations, envelopeBytes, lingerMicros, retryMillis, timeoutMillis, verifiesEveryAnswer);
    }

    /**
     * A copy in which a first operation waits this long for others; 0 sends it at once.
     *
     * @throws IllegalArgumentException if the time is negative
     */
    public ClientOptions withLingerMicros(int micros) {
        return new ClientOptions(
                envelopesInFlight,
                envelopeOperations,
                envelopeBytes,
                micros,
                retryMillis,
                timeoutMillis,
                verifiesEveryAnswer);
    }

    /**
     * A copy with another timeout; the default is 15 seconds. It counts from the call, and includes the waits for a connection, for
     * memory, in the client's queue, for the answer and for a receipt. The client checks it every 50 ms.
     *
     * @param timeout it is rounded down to milliseconds
     * @throws IllegalArgumentException unless it is between 1 ms and 24 days
     */
    public ClientOptions withTimeout(Duration timeout) {
        checkArgument(
                timeout.compareTo(Duration.ofMillis(1)) >= 0 && timeout.compareTo(Duration.ofDays(24)) <= 0,
                "expected a timeout of 1 ms to 24 days, got %s",
                timeout);
        return withTimeouts(retryMillis, (int) timeout.toMillis());
    }

    /**
     * A copy with these values of {@link #retryMillis} and {@link #timeoutMillis}.
     *
     * @throws IllegalArgumentException if one is below 1 ms
     */
    public ClientOptions withTimeouts(int newRetryMillis, int newTimeoutMillis) {
        return new ClientOptions(
                envelopesInFlight,
                envelopeOperations,
                envelopeBytes,
                lingerMicros,
                newRetryMillis,
                newTimeoutMillis,
                verifiesEveryAnswer);
    }

    /**
     * A copy with another {@link #envelopeBytes}.
     *
     * @throws IllegalArgumentException if the size is out of range
     */
    public ClientOptions withEnvelopeBytes(int bytes) {
        return new ClientOptions(
                envelopesInFlight,
                envelopeOperations,
                bytes,
                lingerMicros,
                retryMillis,
                timeoutMillis,
                verifiesEveryAnswer);
    }
}
