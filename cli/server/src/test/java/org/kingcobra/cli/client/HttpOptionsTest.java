package org.kingcobra.cli.client;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class HttpOptionsTest {
    @Test
    void anAddressBeyondLoopbackNeedsTlsAndAToken() {
        HttpOptions options = CommandLine.populateCommand(new HttpOptions(), "--http", "0.0.0.0:7680");
        for (Map<String, String> environment :
                List.of(Map.<String, String>of(), Map.of("KINGCOBRA_HTTP_TOKEN", "sixteen-or-more-characters"))) {
            IllegalArgumentException refusal =
                    assertThrows(IllegalArgumentException.class, () -> options.check(environment));
            assertTrue(String.valueOf(refusal.getMessage()).contains("--tls-cert"), refusal::getMessage);
        }
    }
}
