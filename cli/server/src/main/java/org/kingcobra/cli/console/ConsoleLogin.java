package org.kingcobra.cli.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import java.net.URLEncoder;
import java.util.Map;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.http.internal.AccessToken;

/** A browser brings the token in its first address, and afterwards in a cookie. A script may send it as a bearer token. */
final class ConsoleLogin {
    static final String PARAMETER = "token";
    private static final String COOKIE = "kingcobra-console";

    private final AccessToken token;

    /** The token, in characters that an address and a cookie allow. */
    private final AccessToken escaped;

    /** All ports of a host get its cookies. So the cookie and the pages have a path that others cannot guess. */
    private final String folder;

    ConsoleLogin(AccessToken token) {
        this.token = token;
        escaped = new AccessToken(URLEncoder.encode(token.secret(), UTF_8));
        folder = "/"
                + Digest.of(ByteString.copyFromUtf8(token.secret())).toString().substring(0, 32);
    }

    /** The folder if the address lies in it, or else nothing. */
    String folderOf(String address) {
        return address.startsWith(folder + "/") ? folder : "";
    }

    /** The end of an address that logs in. */
    String query() {
        return "?" + PARAMETER + "=" + escaped.secret();
    }

    boolean isIn(Map<String, String> parameters) {
        return token.matches(parameters.getOrDefault(PARAMETER, ""));
    }

    boolean isIn(HttpHeaders headers) {
        return token.isBearerOf(headers)
                || headers.getAll(HttpHeaderNames.COOKIE).stream()
                        .flatMap(header -> ServerCookieDecoder.LAX.decodeAll(header).stream())
                        .anyMatch(cookie -> cookie.name().equals(COOKIE) && escaped.matches(cookie.value()));
    }

    /** Sends a browser into the folder, where it stays logged in until it is closed. */
    void remember(HttpRequest request, HttpResponse response) {
        String cookie = COOKIE + "=" + escaped.secret() + "; Path=" + folder + "/; HttpOnly; SameSite=Lax";
        response.headers().set(HttpHeaderNames.SET_COOKIE, cookie);
        if (folderOf(request.uri()).isEmpty()
                && "document".equals(request.headers().get("Sec-Fetch-Dest"))) {
            response.setStatus(HttpResponseStatus.SEE_OTHER).headers().set("Location", folder + request.uri());
        }
    }
}
