package org.kingcobra.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.Locale;
import java.util.TimeZone;
import org.junit.jupiter.api.Test;
import org.kingcobra.testing.ChildJvm;

class HostDefaultsIT {
    @Test
    void theServerIgnoresTheLocaleAndTimeZoneOfItsHost() throws IOException, InterruptedException {
        Process process = ChildJvm.quick("-Duser.language=tr", "-Duser.timezone=Asia/Tokyo")
                .command(PrintsDefaults.class, "replica", "--help")
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);

        assertEquals(0, process.waitFor(), output);
        assertTrue(output.contains("defaults: und UTC"), output);
    }

    static final class PrintsDefaults {
        private PrintsDefaults() {}

        public static void main(String[] arguments) {
            Runtime.getRuntime()
                    .addShutdownHook(new Thread(() -> System.out.println(
                            "defaults: " + Locale.getDefault().toLanguageTag() + " "
                                    + TimeZone.getDefault().toZoneId())));
            KingCobra.main(arguments);
        }
    }
}
