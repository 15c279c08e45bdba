package org.kingcobra.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.Locale;
import java.util.TimeZone;
import org.junit.jupiter.api.Test;
import org.kingcobra.testing.ChildJvm;
import org.kingcobra.testing.Programs;

class HostDefaultsIT {
    @Test
    void theServerIgnoresTheLocaleAndTimeZoneOfItsHost() throws IOException {
        ProcessBuilder server = ChildJvm.quick("-Duser.language=tr", "-Duser.timezone=Asia/Tokyo")
                .command(PrintsDefaults.class, "replica", "--help");
        String output = Programs.run(0, server);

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
