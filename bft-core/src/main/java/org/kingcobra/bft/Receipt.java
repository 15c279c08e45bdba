package org.kingcobra.bft;

import com.google.protobuf.ByteString;
import org.apiguardian.api.API;

/**
 * An answer together with a proof that third parties can verify offline. Obtain one from
 * {@link Client#receipt(Request)}.
 *
 * <p>The proof file contains the request, the reply, the group's membership configurations, and COSE receipts (RFC
 * 9942) signed by a quorum of replicas. See docs/how-to/prove-and-audit.md. A receipt is immutable and thread-safe if
 * the answer's value is.
 *
 * @param <R> the type of the answer's value
 * @param answer the decoded answer, which may be a refusal
 * @param reply the answer in serialized form
 * @param sequence the sequence number of the batch that executed the request
 * @param file the content of the proof file, for {@code kingcobra verify} or {@code ProofFile.decode}
 */
@API(status = API.Status.STABLE)
public record Receipt<R>(Answer<R> answer, Reply reply, long sequence, ByteString file) {
    /**
     * Creates the receipt of an untyped call.
     *
     * @param reply the answer in serialized form
     * @param sequence the sequence number of the batch that executed the request
     * @param file the content of the proof file, for {@code kingcobra verify} or {@code ProofFile.decode}
     * @return a receipt whose value is the reply's result bytes
     */
    @API(status = API.Status.INTERNAL)
    public static Receipt<ByteString> of(Reply reply, long sequence, ByteString file) {
        Answer<ByteString> answer = reply.isDone() ? Answer.done(reply.result()) : Answer.notDone(reply);
        return new Receipt<>(answer, reply, sequence, file);
    }
}
