package org.kingcobra.bft.internal.request;

import com.google.protobuf.ByteString;

/**
 * One entry of a batch's Merkle tree. It names its group and batch, because other COSE tools compare entries only.
 *
 * @param request the SHA-256 of the envelope that this batch executed. It is empty for an event, and for an answer with a
 *     remembered result: replicas recognize a repeated operation by a weak hash, which its client could make collide
 * @param agreedTimeMicros the agreed time at which it did, in microseconds since the epoch; 0 without a request
 * @param leaf an encoded {@code Leaf}
 */
public record BatchEntry(ByteString group, long sequence, ByteString request, long agreedTimeMicros, ByteString leaf) {
    private static final int FIELDS = 5;

    /** The CBOR array {@code [group, sequence, request, time, leaf]}. A large leaf is not copied. */
    public ByteString encode() {
        return new Cbor.Writer()
                .array(FIELDS)
                .bytes(group)
                .unsigned(sequence)
                .bytes(request)
                .unsigned(agreedTimeMicros)
                .bytesHead(leaf.size())
                .finish()
                .concat(leaf);
    }

    /** Throws {@link IllegalArgumentException} if the bytes are not the encoding of an entry. */
    public static BatchEntry decode(ByteString bytes) {
        Cbor.Reader reader = new Cbor.Reader(bytes).array(FIELDS);
        BatchEntry entry = new BatchEntry(
                reader.bytes(),
                reader.unsigned(Long.MAX_VALUE),
                reader.bytes(),
                reader.unsigned(Long.MAX_VALUE),
                reader.bytes());
        reader.end();
        return entry;
    }
}
