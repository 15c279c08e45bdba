package org.kingcobra.http.internal;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ImmutableMap;
import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.ClientNotPermittedException;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Governance.MoreApprovalsNeededException;
import org.kingcobra.bft.NoReceiptException;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.ResultForgottenException;
import org.kingcobra.bft.idempotency.IdempotencyStatus;

/** An HTTP request that ends without an answer of its service. It is sent as the problem details of RFC 9457. */
public final class HttpProblem extends Exception {
    static final String MEDIA_TYPE = "application/problem+json";

    /** The field that says whether the group has recorded a refusal under the request's id. */
    static final String FINAL = "isFinal";

    /** The field with the number of the proposal, if a command waits for more approvals. */
    static final String PROPOSAL = "proposal";

    private final int status;
    private final String reason;
    private final ImmutableMap<String, ?> extensions;

    /**
     * @param reason a constant for programs: a service's refusal, a status of the group, or one of the gateway
     * @param detail a sentence for people
     */
    HttpProblem(HttpResponseStatus status, String reason, String detail) {
        this(status, reason, detail, ImmutableMap.of());
    }

    /** A problem whose detail is the message of a failure. */
    private HttpProblem(HttpResponseStatus status, String reason, Throwable failure) {
        this(status, reason, String.valueOf(failure.getMessage()));
    }

    /** @param extensions further fields of the problem */
    HttpProblem(HttpResponseStatus status, String reason, String detail, ImmutableMap<String, ?> extensions) {
        super(detail, null, false, false);
        this.status = status.code();
        this.reason = reason;
        this.extensions = extensions;
    }

    /** The problem of a reply that is not done. */
    public static HttpProblem of(Reply reply) {
        return of(reply, ImmutableMap.of());
    }

    static HttpProblem of(Reply reply, ImmutableMap<String, ?> extensions) {
        String detail = reply.is(IdempotencyStatus.ID_USED_FOR_ANOTHER_REQUEST)
                ? "this Idempotency-Key was used for another request, so nothing was done: send a new key"
                : reply.toString();
        ImmutableMap.Builder<String, Object> fields =
                ImmutableMap.<String, Object>builder().putAll(extensions);
        reply.proposal().ifPresent(number -> fields.put(PROPOSAL, Long.toString(number)));
        return new HttpProblem(statusOf(reply), reply.statusName(), detail, fields.buildOrThrow());
    }

    /** The problem of a governed command that waits for further approvals. */
    public static HttpProblem pending(MoreApprovalsNeededException pending) {
        return new HttpProblem(
                HttpResponseStatus.ACCEPTED,
                CoreStatus.APPROVAL_RECORDED.name(),
                String.valueOf(pending.getMessage()),
                ImmutableMap.of(PROPOSAL, Long.toString(pending.proposal())));
    }

    /** The problem of a request that does not fit its type. */
    public static HttpProblem invalid(String detail) {
        return new HttpProblem(HttpResponseStatus.BAD_REQUEST, "INVALID_REQUEST", detail);
    }

    /** The response to a call that has thrown in a controller of an application. */
    public static FullHttpResponse responseTo(ClientException failure) {
        if (failure instanceof NoReceiptException answered) {
            return answered.reply().isDone()
                    ? new HttpProblem(HttpResponseStatus.BAD_GATEWAY, "NO_RECEIPT", failure).response()
                    : of(answered.reply()).response();
        }
        if (!(failure instanceof ResultForgottenException forgotten)) {
            return unanswered(failure).response();
        }
        return forgotten.effective()
                ? new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.NO_CONTENT)
                : new HttpProblem(HttpResponseStatus.CONFLICT, CoreStatus.RESULT_FORGOTTEN.name(), failure).response();
    }

    static HttpProblem unanswered(Throwable cause) {
        if (cause instanceof ClientNotPermittedException) {
            return new HttpProblem(HttpResponseStatus.FORBIDDEN, CoreStatus.CLIENT_NOT_PERMITTED.name(), cause);
        }
        return cause instanceof NotSentException
                ? new HttpProblem(HttpResponseStatus.SERVICE_UNAVAILABLE, "NOT_SENT", cause)
                : new HttpProblem(
                        HttpResponseStatus.GATEWAY_TIMEOUT,
                        "OUTCOME_UNKNOWN",
                        "The group did not answer in time, and a command may still take effect. Repeat it with the same "
                                + HttpApi.IDEMPOTENCY_KEY + ".");
    }

    static HttpResponseStatus statusOf(Reply reply) {
        if (reply.isDone()) {
            return HttpResponseStatus.OK;
        } else if (reply.is(IdempotencyStatus.ID_USED_FOR_ANOTHER_REQUEST)) {
            return HttpResponseStatus.UNPROCESSABLE_ENTITY;
        } else if (reply.is(IdempotencyStatus.NO_ROOM_FOR_IDS)
                || reply.is(CoreStatus.INDEX_NOT_READY)
                || reply.is(CoreStatus.TIME_NOT_REACHED)) {
            return HttpResponseStatus.SERVICE_UNAVAILABLE;
        } else if (reply.proposal().isPresent()) {
            return HttpResponseStatus.ACCEPTED;
        } else if (reply.is(CoreStatus.CLIENT_NOT_PERMITTED)
                || reply.is(CoreStatus.NOT_A_READER)
                || reply.is(CoreStatus.NOT_THE_AUTHORITY)) {
            return HttpResponseStatus.FORBIDDEN;
        } else if (reply.is(CoreStatus.MALFORMED_COMMAND)) {
            return HttpResponseStatus.BAD_REQUEST;
        } else if (reply.is(CoreStatus.UNKNOWN_REQUEST)) {
            return HttpResponseStatus.NOT_IMPLEMENTED;
        }
        return reply.effective() || reply.is(CoreStatus.SERVICE_FAILED) || reply.is(CoreStatus.CIRCUIT_BREAKER_OPEN)
                ? HttpResponseStatus.INTERNAL_SERVER_ERROR
                : HttpResponseStatus.CONFLICT;
    }

    public ByteString json() {
        return JsonText.of(ImmutableMap.<String, Object>builder()
                .put("type", "about:blank")
                .put("title", HttpResponseStatus.valueOf(status).reasonPhrase())
                .put("status", status)
                .put("detail", requireNonNull(getMessage()))
                .put("reason", reason)
                .putAll(extensions)
                .buildOrThrow());
    }

    public FullHttpResponse response() {
        HttpResponseStatus code = HttpResponseStatus.valueOf(status);
        FullHttpResponse response = HttpApi.response(code, MEDIA_TYPE, json());
        if (code.equals(HttpResponseStatus.UNAUTHORIZED)) {
            response.headers().set(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer");
        } else if (code.equals(HttpResponseStatus.SERVICE_UNAVAILABLE)) {
            response.headers().setInt(HttpHeaderNames.RETRY_AFTER, 1);
        }
        return response;
    }
}
