package org.kingcobra.bft;

import com.google.protobuf.ByteString;
import org.apiguardian.api.API;

/**
 * An answer together with a file that proves it to strangers. The file holds the request, the reply, the group's
 * configurations, and the COSE receipts (RFC 9942) of a quorum. See docs/how-to/verify-a-receipt.md.
 *
 * @param answer the typed form of the reply. A refusal has a receipt too
 * @param sequence the batch that executed the request
 * @param file the content of the file, for {@code kingcobra verify} or {@code ProofFile.decode}
 */
@API(status = API.Status.STABLE)
public record Receipt<R>(Answer<R> answer, Reply reply, long sequence, ByteString file) {
    /** The receipt of an untyped call, whose answer is the bytes of the result. */
    @API(status = API.Status.INTERNAL)
    public static Receipt<ByteString> of(Reply reply, long sequence, ByteString file) {
        Answer<ByteString> answer = reply.isDone() ? Answer.done(reply.result()) : Answer.notDone(reply);
        return new Receipt<>(answer, reply, sequence, file);
    }
}
