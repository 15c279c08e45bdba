package org.kingcobra.bft.internal.execution;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Digest;

/** Tells which envelope bytes are: {@link EnvelopeCheck}, or anything that gives the same answers, such as a memory of them. */
@FunctionalInterface
public interface EnvelopeReader {
    Decoded<Envelope> check(ByteString bytes);

    /** As {@link #check(ByteString)}, where the digest of the bytes is known. */
    default Decoded<Envelope> check(ByteString bytes, Digest digest) {
        return check(bytes);
    }
}
