package org.kingcobra.cli.client;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.http.internal.AccessToken;
import picocli.CommandLine;

class HttpOptionsTest {
    @Test
    void anAddressBeyondLoopbackNeedsTlsAndAToken() {
        HttpOptions options = CommandLine.populateCommand(new HttpOptions(), "--http", "0.0.0.0:7680");
        for (Optional<AccessToken> token :
                List.of(Optional.<AccessToken>empty(), Optional.of(new AccessToken("sixteen-or-more-characters")))) {
            IllegalArgumentException refusal = assertThrows(IllegalArgumentException.class, () -> options.check(token));
            assertTrue(String.valueOf(refusal.getMessage()).contains("--tls-cert"), refusal::getMessage);
        }
    }
}
