package org.kingcobra.bft.idempotency;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.regex.Pattern;
import org.kingcobra.bft.model.Digest;

/**
 * Identifies a request to {@link IdempotencyService}. The first outcome under an id stands.
 *
 * @param id 1 to 128 printable ASCII characters without spaces
 * @param fingerprint of the caller's request; the payloads of two attempts may differ
 * @param firstSentMicros no later than the agreed time of the first attempt, or 0 if unknown. With 0, an id that the
 *     group has forgotten counts as new
 */
public record IdempotencyKey(String id, Digest fingerprint, long firstSentMicros) {
    private static final Pattern ID = Pattern.compile("[!-~]{1,128}");

    /**
     * Checks the id.
     *
     * @throws IllegalArgumentException unless {@link #isId} accepts it
     */
    public IdempotencyKey {
        checkArgument(isId(id), "expected an id of 1 to 128 printable ASCII characters without spaces");
    }

    /** Whether the text has 1 to 128 printable ASCII characters without spaces. */
    public static boolean isId(String text) {
        return ID.matcher(text).matches();
    }
}
