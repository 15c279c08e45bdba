package org.kingcobra.bft.model;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.bytes.ByteStrings;

/**
 * Identifies a client, sensor or replica by its Ed25519 public key. Services use it for access control, and can store
 * it as the owner of data: a client keeps the id of its first key when that key is replaced.
 * If a request names a client by a later key, its handler gets the client's id instead. A field that means one
 * particular key is a {@link ClientKey}.
 * Ids are immutable and thread-safe, and sort by their unsigned bytes.
 *
 * @param key the raw public key, of {@link #BYTES} bytes
 */
@API(status = API.Status.STABLE)
public record ClientId(ByteString key) implements Comparable<ClientId> {
    /** The length of a public key, in bytes. */
    public static final int BYTES = 32;

    private static final ByteString KEYLESS_ENDING = ByteString.copyFrom(new byte[BYTES / 2]);

    /**
     * The client on whose behalf a command runs after the group's authority (its administrators) has approved it. This
     * id is a hash without a known private key, so nobody can sign for it.
     */
    public static final ClientId AUTHORITY = new ClientId(
            Digest.of(ByteString.copyFromUtf8("kingcobra authority")).bytes());

    /**
     * Creates an id, without checking that the bytes are a valid curve point.
     *
     * @param key the raw public key, of {@link #BYTES} bytes
     * @throws IllegalArgumentException if the key has the wrong length
     */
    public ClientId {
        checkArgument(key.size() == BYTES, "expected a public key of %s bytes, got %s", BYTES, key.size());
    }

    /**
     * Returns the complete key as it appears in configuration files and on the command line.
     *
     * @return 64 hexadecimal digits
     */
    public String toHex() {
        return ByteStrings.hex(key);
    }

    /**
     * Returns a short form for messages and logs, which is not necessarily unique.
     *
     * @return the first eight hexadecimal digits
     */
    public String abbreviated() {
        return ByteStrings.hex(key.substring(0, 4));
    }

    @Override
    public int compareTo(ClientId other) {
        return ByteStrings.compare(key, other.key);
    }

    // Written by hand, because all generated equals methods share one call site that the compiler cannot inline.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ClientId that && key.equals(that.key);
    }

    @Override
    public int hashCode() {
        return key.hashCode();
    }

    @Override
    public String toString() {
        return "client " + abbreviated();
    }

    /**
     * Derives an id for which nobody can sign, for example for an account that a service owns.
     *
     * @param name a hash that identifies the account or other entity
     * @return an id that consists of the first half of the digest, followed by zeros
     */
    public static ClientId keyless(Digest name) {
        return new ClientId(name.bytes().substring(0, BYTES / 2).concat(KEYLESS_ENDING));
    }

    /**
     * Tests whether this is a synthetic id without a private key. No organization (party) can register such an id as
     * its client.
     *
     * @return {@code true} for {@link #AUTHORITY} and for the results of {@link #keyless}
     */
    public boolean isKeyless() {
        return key.endsWith(KEYLESS_ENDING) || equals(AUTHORITY);
    }
}
