package org.kingcobra.http.internal;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;

/** The gateway's own events, in a form that keeps each EventSource library at its position (HTML Standard, 9.2). */
final class ServerSentEvents {
    private static final Pattern PATH = Pattern.compile("/[^/]+/events(/[^/]+)?");
    private static final Pattern ID = Pattern.compile("[0-9a-z-]{1,64}");

    private ServerSentEvents() {}

    static boolean isStream(HttpMethod method, String path) {
        return method.equals(HttpMethod.GET) && PATH.matcher(path).matches();
    }

    /** Some libraries ignore an id without data. The event's name keeps it from {@code onmessage}. */
    static String position(String id) {
        return "event: position\nid: " + id + "\ndata: {}\n\n";
    }

    static String problem(String json) {
        return "event: problem\ndata: " + json + "\n\n";
    }

    /**
     * The response for the reader of a stream. An EventSource never reconnects after a status other than 200. So a reader that
     * resumes gets a passing failure as an event, with its own id, in a stream that ends at once.
     */
    static FullHttpResponse forReader(HttpRequest request, FullHttpResponse failure) {
        if (!failure.status().equals(HttpResponseStatus.SERVICE_UNAVAILABLE)
                && !failure.status().equals(HttpResponseStatus.GATEWAY_TIMEOUT)) {
            return failure;
        }
        List<String> after = new QueryStringDecoder(request.uri()).parameters().getOrDefault(HttpApi.AFTER, List.of());
        String id = request.headers().get(HttpApi.LAST_EVENT_ID, Iterables.getFirst(after, ""));
        if (!ID.matcher(id).matches()) {
            return failure;
        }
        String text = "id: " + id + "\n" + problem(failure.content().toString(StandardCharsets.UTF_8));
        failure.release();
        return HttpApi.response(HttpResponseStatus.OK, HttpApi.EVENT_STREAM, ByteString.copyFromUtf8(text));
    }
}
