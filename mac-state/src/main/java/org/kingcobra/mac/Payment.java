package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Utf8;
import java.time.Instant;
import java.util.Optional;
import org.apiguardian.api.API;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.model.ClientId;

/**
 * Money that went from one key to another, as the statements of both show it.
 *
 * @param number ascends from 1, and is not used again after a recovery
 * @param time the agreed time
 * @param from the mint, for new coins
 * @param reference the words of the payer or of its service, which nobody has checked; "" if there are none. It is absent for a reader
 *     that is neither payer nor payee
 * @param firstHop the hop of its first coin. The hops of the others follow it
 * @param coins how many coins moved
 * @param minted whether the coins are new. They then do not leave the balance of {@code from}
 */
@API(status = API.Status.STABLE)
public record Payment(
        long number,
        Instant time,
        ClientId from,
        ClientId to,
        long amount,
        Optional<String> reference,
        long firstHop,
        int coins,
        boolean minted) {
    /** The longest reference, in UTF-8. */
    public static final int REFERENCE_BYTES_MAX = 140;

    static void checkReference(String reference) {
        checkArgument(
                Utf8.encodedLength(reference) <= REFERENCE_BYTES_MAX
                        && reference.chars().noneMatch(Character::isISOControl),
                "expected a reference of at most %s bytes, without control characters",
                REFERENCE_BYTES_MAX);
    }

    Payment shownTo(Requester reader) {
        return reader.client().equals(from) || reader.client().equals(to)
                ? this
                : new Payment(number, time, from, to, amount, Optional.empty(), firstHop, coins, minted);
    }
}
