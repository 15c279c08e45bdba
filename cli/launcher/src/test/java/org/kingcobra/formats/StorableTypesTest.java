package org.kingcobra.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.Sets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.kingcobra.testing.PublishedRelease;

/**
 * A user's service may store a public record, such as a payment. Any change to that record would change the service's own
 * schema, and even {@code @Since} would count in the service's versions. So these hashes have no switch that renews them.
 */
class StorableTypesTest {
    static final Path RECORDED = Path.of("src/test/resources/formats/storable-types.txt");
    static final String PUBLIC_TYPES = "docs/reference/public-types.txt";

    @Test
    void everyTypeThatUsersCanStoreHasItsRecordedHash() throws IOException, ClassNotFoundException {
        Set<String> recorded = new TreeSet<>(Files.readAllLines(RECORDED));
        Set<String> present = StorableTypes.hashes(PublishedRelease.ROOT.resolve(PUBLIC_TYPES));

        assertEquals(
                "",
                String.join("\n", Sets.difference(recorded, present)),
                "These types have changed, which breaks the services that store them. Undo that, and add a new record.");
        assertEquals(
                "",
                String.join("\n", Sets.difference(present, recorded)),
                "These types are new. Add their lines to " + RECORDED + ".");
    }
}
