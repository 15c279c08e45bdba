package org.kingcobra.bft.events;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apiguardian.api.API;

/**
 * A point in the event stream of one service, just after an event. Store {@link #toString()}, and resume with {@link #parse}.
 *
 * @param number of that event, counted from 1 over all types and subjects of the service
 * @param hash of the stream up to that event. A group that was recovered from an older backup uses numbers again, but with
 *     other hashes
 */
@API(status = API.Status.STABLE)
public record EventPosition(long number, long hash) {
    /** The position before the first event that a service has ever retained. */
    public static final EventPosition START = new EventPosition(0, 0);

    private static final Pattern TEXT = Pattern.compile("(\\d{1,18})-([0-9a-f]{16})");

    /**
     * Checks the number.
     *
     * @throws IllegalArgumentException if it is negative
     */
    public EventPosition {
        checkArgument(number >= 0, "expected the number of an event from 0, got %s", number);
    }

    /**
     * Reads the text of {@link #toString()}.
     *
     * @throws IllegalArgumentException for any other text
     */
    public static EventPosition parse(String text) {
        Matcher parts = TEXT.matcher(text);
        checkArgument(parts.matches(), "expected the position of an event, such as 17-5f0c2a9e41d7b386");
        return new EventPosition(Long.parseLong(parts.group(1)), HexFormat.fromHexDigitsToLong(parts.group(2)));
    }

    /** The number, a hyphen and 16 hexadecimal digits. */
    @Override
    public String toString() {
        return number + "-" + HexFormat.of().toHexDigits(hash);
    }
}
