package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.UUID;
import org.apiguardian.api.API;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/**
 * Identifies a coin of one ledger by its serial number.
 *
 * @param serial from 1 to 2^62 - 1
 */
@API(status = API.Status.STABLE)
public record CoinId(long serial) implements Comparable<CoinId> {
    private static final long VERSION_8 = 0x8000L;
    private static final long RFC_VARIANT = 0x8000_0000_0000_0000L;
    private static final long SERIAL_MAX = (1L << 62) - 1;

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException unless the serial number is from 1 to 2^62 - 1
     */
    public CoinId {
        checkArgument(serial >= 1 && serial <= SERIAL_MAX, "expected a serial number from 1, got %s", serial);
    }

    /**
     * Returns an id that is unique across the keys of mints: a version 8 UUID (RFC 9562, 5.8). It holds 60 bits derived from the
     * mint's key and 62 bits of serial number, so {@link #of} can reverse it.
     */
    public UUID uuid(ClientId mint) {
        return new UUID(fingerprint(mint), RFC_VARIANT | serial);
    }

    /**
     * Returns the coin that a {@link #uuid} identifies.
     *
     * @throws IllegalArgumentException if the UUID belongs to another mint
     */
    public static CoinId of(UUID uuid, ClientId mint) {
        checkArgument(
                uuid.getMostSignificantBits() == fingerprint(mint) && uuid.variant() == 2,
                "expected a coin of the mint %s, got %s",
                mint.abbreviated(),
                uuid);
        return new CoinId(uuid.getLeastSignificantBits() & SERIAL_MAX);
    }

    private static long fingerprint(ClientId mint) {
        long hash = Digest.of(mint.key()).bytes().asReadOnlyByteBuffer().getLong();
        return (hash & ~0xF000L) | VERSION_8;
    }

    @Override
    public int compareTo(CoinId other) {
        return Long.compare(serial, other.serial);
    }

    @Override
    public String toString() {
        return "coin " + serial;
    }
}
