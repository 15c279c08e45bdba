package org.kingcobra.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.testing.PublishedRelease;

/** The parts of a database machine that a published release has stored. */
class DatabasesOfEarlierReleasesIT {
    @ParameterizedTest
    @MethodSource("org.kingcobra.testing.PublishedRelease#built")
    @Tag("scaled")
    void allPartsOpen(PublishedRelease release, @TempDir Path folder) throws IOException {
        assumeTrue(release.number() >= 2, "release 1 has no database machines");
        try (ReleaseJvm old = ReleaseJvm.of(release)) {
            var _ = old.succeed(ReleaseJvm.program(EmbeddedShelf.class), folder, "tea", "milk");
        }
        try (ReplicaGroup group = EmbeddedShelf.start(folder)) {
            Client client = group.client(Identities.generate());

            assertEquals("tea", client.execute("jam").text());
            assertEquals("milk", client.execute("rice").text());
        }
    }
}
