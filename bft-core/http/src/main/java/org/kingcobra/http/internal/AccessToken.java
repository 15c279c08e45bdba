package org.kingcobra.http.internal;

import static com.google.common.base.Preconditions.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.security.MessageDigest;

/** The secret that a server requires of its callers. Comparisons take constant time. */
public final class AccessToken {
    private static final int CHARACTERS_MIN = 16;

    private final String secret;

    /** Throws {@link IllegalArgumentException} unless the secret is long enough, and fits into a header. */
    public AccessToken(String secret) {
        checkArgument(
                secret.matches("[!-~]{" + CHARACTERS_MIN + ",}"),
                "the token is too weak or has spaces: choose at least %s printable ASCII characters",
                CHARACTERS_MIN);
        this.secret = secret;
    }

    public String secret() {
        return secret;
    }

    public boolean matches(String presented) {
        return MessageDigest.isEqual(presented.getBytes(UTF_8), secret.getBytes(UTF_8));
    }

    /** Whether a request has the header {@code Authorization: Bearer} with this token. */
    public boolean isBearerOf(HttpHeaders headers) {
        String[] login = headers.get(HttpHeaderNames.AUTHORIZATION, "").split(" +", 2);
        return login.length == 2 && Ascii.equalsIgnoreCase(login[0], "Bearer") && matches(login[1]);
    }
}
