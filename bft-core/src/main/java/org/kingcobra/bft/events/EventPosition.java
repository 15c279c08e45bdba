package org.kingcobra.bft.events;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apiguardian.api.API;

/**
 * An immutable offset in a service's event stream, directly after an event. To resume after a restart, store
 * {@link #toString()}, and later pass the result of {@link #parse} to {@link EventFollower#seek}.
 *
 * @param number the event's sequence number, counted from 1 across all event types and subjects of the service
 * @param hash a hash of the stream up to that event. A group that is restored from an older backup reuses event
 *     numbers, and the hash detects this
 */
@API(status = API.Status.STABLE)
public record EventPosition(long number, long hash) {
    /** The position before the first event that a service has ever retained. */
    public static final EventPosition START = new EventPosition(0, 0);

    private static final Pattern TEXT = Pattern.compile("(\\d{1,18})-([0-9a-f]{16})");

    /**
     * Creates a position from its components.
     *
     * @param number the event's sequence number, or 0 for the start of the stream
     * @param hash the hash of the stream up to that event
     * @throws IllegalArgumentException if {@code number} is negative
     */
    public EventPosition {
        checkArgument(number >= 0, "expected the number of an event from 0, got %s", number);
    }

    /**
     * Parses a stored position.
     *
     * @param text a result of {@link #toString()}, such as {@code 17-5f0c2a9e41d7b386}
     * @return the position that the text represents
     * @throws IllegalArgumentException if the text has a different format
     */
    public static EventPosition parse(String text) {
        Matcher parts = TEXT.matcher(text);
        checkArgument(parts.matches(), "expected the position of an event, such as 17-5f0c2a9e41d7b386");
        return new EventPosition(Long.parseLong(parts.group(1)), HexFormat.fromHexDigitsToLong(parts.group(2)));
    }

    /** Returns the form that {@link #parse} accepts: the number, a hyphen, and the hash as 16 hexadecimal digits. */
    @Override
    public String toString() {
        return number + "-" + HexFormat.of().toHexDigits(hash);
    }
}
