package org.kingcobra.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.testing.PublishedRelease;

/** Release 1 gave places to members, offers, suggestions and resting orders, and had no index of offers. */
class SellersOfReleaseOneIT {
    @Test
    void itsEntriesGoOnWorkingAndTheirPlacesLimitNobody(@TempDir Path folder) throws IOException {
        List<Object> program = ReleaseJvm.program(EmbeddedSellers.class);
        try (ReleaseJvm first = ReleaseJvm.of(PublishedRelease.all().get(0))) {
            assertEquals("price 10", first.succeed(program, folder, "open").strip());
        }

        try (ReleaseJvm current = ReleaseJvm.ofThisBuild()) {
            assertEquals(
                    List.of("price 10", "passed on at 100", "then 11", "newcomer 5 among 42", "suggestions 17", "bids 119"),
                    current.succeed(program, folder, "continue").lines().toList());
        }
    }
}
