package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.UUID;
import org.apiguardian.api.API;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/**
 * Identifies a coin within one ledger. Ids are immutable, and sort by serial number.
 *
 * @param serial the coin's serial number, from 1 to 2<sup>62</sup> - 1
 */
@API(status = API.Status.STABLE)
public record CoinId(long serial) implements Comparable<CoinId> {
    private static final long VERSION_8 = 0x8000L;
    private static final long RFC_VARIANT = 0x8000_0000_0000_0000L;
    private static final long SERIAL_MAX = (1L << 62) - 1;

    /**
     * Creates an id, without checking that the coin exists.
     *
     * @param serial the coin's serial number, from 1 to 2<sup>62</sup> - 1
     * @throws IllegalArgumentException if the serial number is out of range
     */
    public CoinId {
        checkArgument(serial >= 1 && serial <= SERIAL_MAX, "expected a serial number from 1, got %s", serial);
    }

    /**
     * Converts this id to a UUID, which also distinguishes the coins of different issuers. {@link #of} reverses the
     * conversion.
     *
     * @param mint the public key that issues the ledger's coins
     * @return a version 8 UUID (RFC 9562, section 5.8), with 60 bits derived from the mint's key and the 62-bit serial
     *     number
     */
    public UUID uuid(ClientId mint) {
        return new UUID(fingerprint(mint), RFC_VARIANT | serial);
    }

    /**
     * Converts a UUID back to a coin id.
     *
     * @param uuid a result of {@link #uuid}
     * @param mint the public key that issues the ledger's coins
     * @return the id with the serial number that the UUID contains
     * @throws IllegalArgumentException if the UUID does not identify a coin of this mint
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
