package org.kingcobra.cli.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.cookie.CookieHeaderNames;
import io.netty.handler.codec.http.cookie.DefaultCookie;
import io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import io.netty.handler.codec.http.cookie.ServerCookieEncoder;
import java.net.URLEncoder;
import java.util.Map;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.http.internal.AccessToken;

/** A browser brings the token in its first address, and afterwards in a cookie. A script may send it as a bearer token. */
final class ConsoleLogin {
    static final String PARAMETER = "token";

    private final AccessToken token;

    /** The token, in characters that an address and a cookie allow. */
    private final AccessToken escaped;

    /** All ports of a host share their cookies, so each token has a cookie of its own. */
    private final String cookieName;

    ConsoleLogin(AccessToken token) {
        this.token = token;
        escaped = new AccessToken(URLEncoder.encode(token.secret(), UTF_8));
        cookieName = "kingcobra-console-"
                + Digest.of(ByteString.copyFromUtf8(token.secret())).toString().substring(0, 8);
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
                        .anyMatch(cookie -> cookie.name().equals(cookieName) && escaped.matches(cookie.value()));
    }

    /** Lets the browser stay logged in until it is closed. */
    void setCookie(HttpHeaders response) {
        DefaultCookie cookie = new DefaultCookie(cookieName, escaped.secret());
        cookie.setPath("/");
        cookie.setHttpOnly(true);
        cookie.setSameSite(CookieHeaderNames.SameSite.Lax);
        response.set(HttpHeaderNames.SET_COOKIE, ServerCookieEncoder.STRICT.encode(cookie));
    }
}
