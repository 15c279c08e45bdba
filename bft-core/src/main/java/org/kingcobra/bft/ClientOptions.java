package org.kingcobra.bft;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableMap;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.function.Consumer;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.admin.Describe;
import org.kingcobra.bft.internal.util.CopyOnWrite;
import org.kingcobra.bft.model.Limits;

/**
 * The timeouts and batching settings of a {@link Client}.
 *
 * <p>A client packs its operations into <i>envelopes</i>, which are messages with one signature each. Larger envelopes
 * spread the cost of that signature over more operations. Most applications only need to set the timeout:
 *
 * <pre>{@code
 * ClientOptions options = ClientOptions.DEFAULT.withTimeout(Duration.ofSeconds(30));
 * try (Client client = Clients.connect(config, identity, options)) {
 *     client.call(new Buy("Hamlet", 2));
 * }
 * }</pre>
 *
 * <p>Instances are immutable and thread-safe. Start from {@link #DEFAULT}; each {@code with} method returns a modified
 * copy.
 */
@API(status = API.Status.STABLE)
public final class ClientOptions {
    /** The default options. Each {@code with} method documents its default value. */
    public static final ClientOptions DEFAULT = new ClientOptions(new Values());

    /** Never changed after construction, so this final field publishes it safely. */
    private final Values values;

    private ClientOptions(Values values) {
        this.values = values;
    }

    /**
     * Returns the maximum time that a call may take.
     *
     * @return the value set by {@link #withTimeout}, or its default
     */
    public Duration timeout() {
        return values.timeout;
    }

    /**
     * Returns how long the client waits before it first resends an unanswered envelope.
     *
     * @return the value set by {@link #withRetryInterval}, or its default
     */
    public Duration retryInterval() {
        return values.retryInterval;
    }

    /**
     * Returns how long the first operation of an envelope waits for more operations to join it.
     *
     * @return the value set by {@link #withLinger}, or its default
     */
    public Duration linger() {
        return values.linger;
    }

    /**
     * Returns the maximum number of envelopes that may be unanswered at the same time.
     *
     * @return the value set by {@link #withEnvelopesInFlight}, or its default
     */
    public int envelopesInFlight() {
        return values.envelopesInFlight;
    }

    /**
     * Returns the maximum number of operations in one envelope.
     *
     * @return the value set by {@link #withEnvelopeOperations}, or its default
     */
    public int envelopeOperations() {
        return values.envelopeOperations;
    }

    /**
     * Returns the payload size, in bytes, at which an envelope counts as full.
     *
     * @return the value set by {@link #withEnvelopeBytes}, or its default
     */
    public int envelopeBytes() {
        return values.envelopeBytes;
    }

    /**
     * Returns whether the client verifies the signature of every answer.
     *
     * @return the value set by {@link #withEveryAnswerVerified}, or its default
     */
    public boolean verifiesEveryAnswer() {
        return values.verifiesEveryAnswer;
    }

    /**
     * Sets the maximum time that a call may take. The default is 15 seconds.
     *
     * <p>The timeout starts when the call is made. It covers all waiting: for a connection, for memory, in the client's
     * queue, for the answer and for a receipt. The client checks for expired calls every 50 ms.
     *
     * @param duration the timeout, from 1 ms to 24 days; rounded down to milliseconds
     * @return a copy with the new value
     * @throws IllegalArgumentException if the value is out of range
     */
    public ClientOptions withTimeout(Duration duration) {
        return changed(draft -> draft.timeout = OptionTimes.wholeMillis(duration, 1, "a timeout"));
    }

    /**
     * Sets how long the client waits before it first resends an unanswered envelope (a signed message of operations).
     * The default is 1 second. The interval doubles with each retry (exponential backoff), up to eight times this
     * value. The first wait can be longer while much data is in flight. Resending never executes a command twice.
     *
     * @param interval the initial interval, from 1 ms to 24 days; rounded down to milliseconds
     * @return a copy with the new value
     * @throws IllegalArgumentException if the value is out of range
     */
    public ClientOptions withRetryInterval(Duration interval) {
        return changed(draft -> draft.retryInterval = OptionTimes.wholeMillis(interval, 1, "a retry interval"));
    }

    /**
     * Sets how long the first operation of an envelope (one signed message) waits for more operations to join it.
     * Lingering adds latency, but saves signatures. The default is zero, which sends the operation immediately.
     *
     * @param duration the delay, from zero to 24 days; rounded down to microseconds
     * @return a copy with the new value
     * @throws IllegalArgumentException if the value is out of range
     */
    public ClientOptions withLinger(Duration duration) {
        return changed(draft ->
                draft.linger = OptionTimes.checked(duration, 0, "a linger").truncatedTo(ChronoUnit.MICROS));
    }

    /**
     * Sets the maximum number of envelopes (signed messages of operations) that may be unanswered at the same time. The
     * default is 8. At this limit, new operations wait in the client and are batched. A client that is sending full
     * envelopes also waits once one partly filled envelope is unanswered. Requests for a receipt cannot share an
     * envelope, so 16 of them count as one, unless they exceed 4 KiB.
     *
     * @param count the number of envelopes, at least 1
     * @return a copy with the new value
     * @throws IllegalArgumentException if the value is out of range
     */
    public ClientOptions withEnvelopesInFlight(int count) {
        checkArgument(count >= 1, "expected at least 1 envelope in flight, got %s", count);
        return changed(draft -> draft.envelopesInFlight = count);
    }

    /**
     * Sets the maximum number of operations in one signed message (envelope). The default is 1,024. With a value of 1,
     * the client signs each operation separately.
     *
     * @param count the number of operations, from 1 to 8,192
     * @return a copy with the new value
     * @throws IllegalArgumentException if the value is out of range
     */
    public ClientOptions withEnvelopeOperations(int count) {
        checkArgument(
                count >= 1 && count <= Limits.ENVELOPE_OPERATIONS_MAX,
                "expected 1 to %s operations per envelope, got %s",
                Limits.ENVELOPE_OPERATIONS_MAX,
                count);
        return changed(draft -> draft.envelopeOperations = count);
    }

    /**
     * Sets the payload size, in bytes, at which an envelope counts as full. The default is 256 KiB.
     *
     * @param bytes the size, from 1 byte to 2 MiB
     * @return a copy with the new value
     * @throws IllegalArgumentException if the value is out of range
     */
    public ClientOptions withEnvelopeBytes(int bytes) {
        checkArgument(
                bytes >= 1 && bytes <= Limits.ENVELOPE_BYTES_MAX / 2,
                "expected 1 to %s bytes per envelope, got %s",
                Limits.ENVELOPE_BYTES_MAX / 2,
                bytes);
        return changed(draft -> draft.envelopeBytes = bytes);
    }

    /**
     * Makes the client verify the signature of every answer. By default, a client accepts f+1 matching answers from
     * authenticated connections, and verifies only a random sample of signatures. Both modes are safe with up to f
     * faulty replicas.
     *
     * <p>This option adds accountability when more than f replicas are faulty. Even f+1 colluding replicas must then
     * sign a false answer, and the client can use their signatures to have them recorded as faulty (convicted). The
     * client asks every replica for its answer, and sends queries through consensus. Only the schema query
     * {@link Describe} remains unordered and unsigned. Each message of the client costs up to f+1 signature checks.
     *
     * @return a copy with the new value
     */
    public ClientOptions withEveryAnswerVerified() {
        return changed(draft -> draft.verifiesEveryAnswer = true);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ClientOptions that && byName().equals(that.byName());
    }

    @Override
    public int hashCode() {
        return byName().hashCode();
    }

    @Override
    public String toString() {
        return "ClientOptions" + byName();
    }

    private ImmutableMap<String, Object> byName() {
        return ImmutableMap.of(
                "timeout", values.timeout,
                "retryInterval", values.retryInterval,
                "linger", values.linger,
                "envelopesInFlight", values.envelopesInFlight,
                "envelopeOperations", values.envelopeOperations,
                "envelopeBytes", values.envelopeBytes,
                "verifiesEveryAnswer", values.verifiesEveryAnswer);
    }

    private ClientOptions changed(Consumer<Values> change) {
        return new ClientOptions(values.copyWith(change));
    }

    /** Initialized to the defaults. Only {@code changed} modifies them, in a copy that nobody else has seen. */
    private static final class Values extends CopyOnWrite<Values> {
        private Duration timeout = Duration.ofSeconds(15);
        private Duration retryInterval = Duration.ofSeconds(1);
        private Duration linger = Duration.ZERO;
        private int envelopesInFlight = 8;
        private int envelopeOperations = 1_024;
        private int envelopeBytes = 256 << 10;
        private boolean verifiesEveryAnswer;
    }
}
