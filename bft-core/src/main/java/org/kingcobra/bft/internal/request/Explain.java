package org.kingcobra.bft.internal.request;

import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.protobuf.ByteString;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.schema.Namespace;

/**
 * The query for the reason why a request does not decode, such as the message of its constructor's exception.
 *
 * <p>Two releases or two versions of Java may word that message differently, so it is no part of the signed refusal. Replicas
 * answer this query only as an unordered read, and refuse an ordered one as {@link CoreStatus#UNKNOWN_REQUEST}.
 *
 * @param payload an encoded {@link NamedRequest}
 */
@Namespace("kingcobra")
public record Explain(ByteString payload) {
    /** A read that the replicas do not answer alike and in time is ordered, and so refused. */
    private static final int TRIES = 3;

    private static final int TIMEOUT_SECONDS = 5;

    /** A larger body may not fit into an unordered read, beside its name and the hashes of its types. */
    public static final int BODY_BYTES_MAX = Limits.UNORDERED_QUERY_BYTES_MAX / 2;

    /** No encoding begins with this byte, because no field has the number 0. */
    private static final ByteString DIGEST_MARK = ByteString.copyFrom(new byte[1]);

    /** The short request that stands for a large one. A replica that has just refused that one remembers why. */
    public static NamedRequest shortened(NamedRequest request) {
        return new NamedRequest(
                request.name(), DIGEST_MARK.concat(Digest.of(request.body()).bytes()));
    }

    public static boolean isShortened(NamedRequest request) {
        return request.body().startsWith(DIGEST_MARK)
                && request.body().size() == 1 + Digest.ZERO.bytes().size();
    }

    /** A replica's answer: one printable line of bounded length. */
    public static Reply answer(Throwable failure) {
        return Reply.done(SafeText.line(Objects.requireNonNullElse(
                failure.getMessage(), failure.getClass().getName())));
    }

    /**
     * Adds the reason to the refusal of a malformed request, for a caller that lacks the service's classes. The result is for
     * people. It is the reply itself for any other status, or if the
     * replicas do not give one reason in time.
     */
    public static Reply withReason(Client client, int tag, ByteString payload, Reply reply) {
        if (tag != NamedRequest.TAG || !reply.is(CoreStatus.MALFORMED_COMMAND)) {
            return reply;
        }
        ByteString asked = NamedRequest.decode(payload)
                .filter(request -> request.body().size() > BODY_BYTES_MAX)
                .map(request -> shortened(request).encode())
                .orElse(payload);
        ByteString query = NamedRequest.payloadOf(new Explain(asked));
        try {
            for (int i = 0; i < TRIES && query.size() <= Limits.UNORDERED_QUERY_BYTES_MAX; i++) {
                Reply reason = untyped(client).submitRead(tag, query).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
                if (reason.isDone()) {
                    return reason.result().isEmpty() ? reply : Reply.malformed(reply.text() + ": " + reason.text());
                }
            }
            return reply;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return reply;
        } catch (ClientException | ExecutionException | TimeoutException e) {
            return reply; // The refusal is certain, so a failure of this read must not replace it.
        }
    }
}
