package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The longest tutorials. As a class of their own, they run beside those of {@link TutorialsIT}. */
class TutorialOfPartiesIT {
    @Test
    void partiesJoinRenewAndLeaveByCard(@TempDir Path home) throws IOException {
        try {
            TutorialsIT.follow(List.of("second-year"), home, ResidentJvm.script(home), () -> {});
        } finally {
            ResidentJvm.killAll(home);
        }
    }

    @Test
    @Tag("nightly") // It starts 65 JVMs, and runs every night.
    void fourPartiesRunAndRecoverAGroupWithoutSharingAKey(@TempDir Path home) throws IOException {
        KeyWatch keys = new KeyWatch(home.resolve("parties"));
        TutorialsIT.follow(List.of("four-parties"), home, Installation.script(), keys::check);

        assertEquals(
                4 + 3 + 4 + 1 + 4, keys.count(), "parties, clerks, first replicas, a replaced one and recovered ones");
        assertTrue(Files.readAllLines(home.resolve("parties/Invoices.java")).size() <= 120);
        Files.copy(home.resolve("parties/acme/safe/authority.p12"), home.resolve("parties/mail/attachment"));
        assertThrows(AssertionError.class, keys::check);
    }
}
