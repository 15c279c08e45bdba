package org.kingcobra.market;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apiguardian.api.API;

/**
 * A unique message id, which consists of the sending node, the time at which that node started, and a counter.
 *
 * <p>Unlike a plain timestamp, this combination never repeats. The three parts exactly fill the 122 free bits of a
 * UUID. Ids are ordered by start time, then by counter, then by node.
 *
 * @param node the number of the sending node
 * @param bootEpochMillis when the node booted, in milliseconds since 1970; unique among the node's boots
 * @param counter from 1
 */
@API(status = API.Status.STABLE)
public record MessageId(int node, long bootEpochMillis, long counter) implements Comparable<MessageId> {
    /** The latest start time, which fills 48 bits. */
    public static final long BOOT_EPOCH_MILLIS_MAX = (1L << 48) - 1;
    /** The highest counter, which fills 42 bits. */
    public static final long COUNTER_MAX = (1L << 42) - 1;

    private static final Pattern TEXT = Pattern.compile("([0-9a-f]{8})-([0-9a-f]{12})-([0-9a-f]{11})");
    private static final long VERSION_7 = 7L << 12;
    private static final long VARIANT_RFC_9562 = 2L << 62;
    /** The UUID has 12 of the counter's 42 bits before its variant, and 30 after it. */
    private static final int LOW_COUNTER_BITS = 30;

    private static final long LOW_COUNTER_MASK = (1L << LOW_COUNTER_BITS) - 1;

    /**
     * Checks the values.
     *
     * @param node any number that identifies the sender
     * @param bootEpochMillis when the node booted, in milliseconds since 1970
     * @param counter from 1
     * @throws IllegalArgumentException unless the boot epoch fits into 48 bits, and the counter is from 1 to 2^42 - 1
     */
    public MessageId {
        checkArgument(
                bootEpochMillis >= 0 && bootEpochMillis <= BOOT_EPOCH_MILLIS_MAX,
                "expected a boot epoch of 48 bits, got %s",
                bootEpochMillis);
        checkArgument(counter >= 1 && counter <= COUNTER_MAX, "expected a counter of 1 to 2^42-1, got %s", counter);
    }

    /** The id that the market gives to an order without one. No client can use its boot epoch, which lies far in the future. */
    static MessageId assigned(long number) {
        return new MessageId((int) (number / COUNTER_MAX), BOOT_EPOCH_MILLIS_MAX, 1 + number % COUNTER_MAX);
    }

    boolean isAssigned() {
        return bootEpochMillis == BOOT_EPOCH_MILLIS_MAX;
    }

    /**
     * Parses the form of {@link #toString()}, or returns empty for any other text.
     *
     * @param text three hexadecimal numbers, separated by hyphens
     * @return the id, if the text is one
     */
    public static Optional<MessageId> parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        long counter = Long.parseLong(parts.group(3), 16);
        if (counter < 1 || counter > COUNTER_MAX) {
            return Optional.empty();
        }
        return Optional.of(new MessageId(
                Integer.parseUnsignedInt(parts.group(1), 16), Long.parseLong(parts.group(2), 16), counter));
    }

    /**
     * The same id in the shape of a UUID version 7 (RFC 9562, 5.7); distinct ids give distinct UUIDs in the same order.
     *
     * @return the UUID
     */
    public UUID toUuid() {
        long high = (bootEpochMillis << 16) | VERSION_7 | (counter >>> LOW_COUNTER_BITS);
        long low = VARIANT_RFC_9562 | ((counter & LOW_COUNTER_MASK) << Integer.SIZE) | Integer.toUnsignedLong(node);
        return new UUID(high, low);
    }

    /**
     * The id whose {@link #toUuid()} this is, if there is one.
     *
     * @param uuid any UUID
     * @return the id, or empty for a UUID of another shape
     */
    public static Optional<MessageId> fromUuid(UUID uuid) {
        long high = uuid.getMostSignificantBits();
        long low = uuid.getLeastSignificantBits();
        long counter = ((high & 0xfff) << LOW_COUNTER_BITS) | ((low >>> Integer.SIZE) & LOW_COUNTER_MASK);
        if (uuid.version() != 7 || uuid.variant() != 2 || counter < 1) {
            return Optional.empty();
        }
        return Optional.of(new MessageId((int) low, high >>> 16, counter));
    }

    @Override
    public int compareTo(MessageId other) {
        int byBoot = Long.compare(bootEpochMillis, other.bootEpochMillis);
        int byCounter = byBoot != 0 ? byBoot : Long.compare(counter, other.counter);
        return byCounter != 0 ? byCounter : Integer.compareUnsigned(node, other.node);
    }

    @Override
    public String toString() {
        // Each order has this text in its escrow, and String.format is slow.
        HexFormat hex = HexFormat.of();
        return hex.toHexDigits(node) + "-" + hex.toHexDigits(bootEpochMillis, 12) + "-" + hex.toHexDigits(counter, 11);
    }
}
