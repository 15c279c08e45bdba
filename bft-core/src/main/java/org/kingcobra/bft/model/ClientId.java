package org.kingcobra.bft.model;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.util.ByteStrings;

/**
 * The Ed25519 public key of a signer, such as a client, a sensor or a replica. Ids are ordered by their unsigned bytes.
 */
@API(status = API.Status.STABLE)
public record ClientId(ByteString key) implements Comparable<ClientId> {
    /** The length of a key. */
    public static final int BYTES = 32;

    private static final ByteString KEYLESS_ENDING = ByteString.copyFrom(new byte[BYTES / 2]);

    /** The id under which a command runs once a group's authority has approved it. It is a hash, so nobody can sign for it. */
    public static final ClientId AUTHORITY = new ClientId(
            Digest.of(ByteString.copyFromUtf8("kingcobra authority")).bytes());

    /**
     * Checks the length only.
     *
     * @throws IllegalArgumentException unless the key has {@link #BYTES} bytes
     */
    public ClientId {
        checkArgument(key.size() == BYTES, "expected a public key of %s bytes, got %s", BYTES, key.size());
    }

    /** All 64 hexadecimal digits, as files and the command line show a key. */
    public String toHex() {
        return ByteStrings.hex(key);
    }

    /** The first eight hexadecimal digits, for messages and logs. */
    public String abbreviated() {
        return ByteStrings.hex(key.substring(0, 4));
    }

    @Override
    public int compareTo(ClientId other) {
        return ByteStrings.compare(key, other.key);
    }

    /**
     * Written by hand, because all generated {@code equals} methods share one call site that the compiler cannot
     * inline.
     */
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

    /** An id for which nobody can sign, such as that of an account. It is the first half of the digest, followed by zeros. */
    public static ClientId keyless(Digest name) {
        return new ClientId(name.bytes().substring(0, BYTES / 2).concat(KEYLESS_ENDING));
    }

    /** Whether this is {@link #AUTHORITY} or a {@link #keyless} id. No party can claim such an id. */
    public boolean isKeyless() {
        return key.endsWith(KEYLESS_ENDING) || equals(AUTHORITY);
    }
}
