package org.kingcobra.bft.model;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import org.apiguardian.api.API;
import org.kingcobra.bft.internal.bytes.ByteStrings;

/**
 * One particular Ed25519 public key, such as the signer of a document. A client can have several keys over time, so use
 * a {@link ClientId} for an owner or a payee.
 *
 * <p>The group never changes a request that holds a {@code ClientKey}, because that key may have signed the rest.
 * If a {@code ClientId} in such a request is a later key of a client, the group refuses it as {@code MALFORMED_COMMAND}.
 * Keys are immutable and thread-safe, and sort by their unsigned bytes.
 *
 * @param bytes the raw public key, of {@link ClientId#BYTES} bytes
 */
@API(status = API.Status.STABLE)
public record ClientKey(ByteString bytes) implements Comparable<ClientKey> {
    /**
     * Creates a key, without checking that the bytes are a valid curve point.
     *
     * @param bytes the raw public key, of {@link ClientId#BYTES} bytes
     * @throws IllegalArgumentException if the key has the wrong length
     */
    public ClientKey {
        checkArgument(
                bytes.size() == ClientId.BYTES,
                "expected a public key of %s bytes, got %s",
                ClientId.BYTES,
                bytes.size());
    }

    /**
     * Takes the bytes of an id as a key, without asking the group.
     *
     * @param id such as {@link Identity#id}. A client's id gives its first key, which may have been replaced
     * @return the key with the same bytes
     */
    public static ClientKey of(ClientId id) {
        return new ClientKey(id.key());
    }

    /**
     * Returns this key in the form that a {@link SignatureCheck} takes, without asking the group.
     *
     * @return the id with the same bytes. It is the id of this key's client only if this is its first key
     */
    public ClientId asId() {
        return new ClientId(bytes);
    }

    /**
     * Returns the complete key as it appears in JSON and on the command line.
     *
     * @return 64 hexadecimal digits
     */
    public String toHex() {
        return ByteStrings.hex(bytes);
    }

    @Override
    public int compareTo(ClientKey other) {
        return ByteStrings.compare(bytes, other.bytes);
    }

    @Override
    public String toString() {
        return "key " + asId().abbreviated();
    }
}
