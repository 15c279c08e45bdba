package org.kingcobra.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.testing.GeneratedTables.code;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.testing.GeneratedTables;
import org.springframework.boot.context.properties.bind.Binder;

class PropertyMetadataTest {
    @Test
    void thePageListsEachPropertyWithItsDescription() throws IOException {
        Path classes = Path.of(URI.create(KingCobraProperties.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toString()));
        JsonNode properties = new ObjectMapper()
                .readTree(classes.resolve("META-INF/spring-configuration-metadata.json")
                        .toFile())
                .get("properties");

        properties.forEach(property -> assertTrue(property.hasNonNull("description"), property::toString));
        new GeneratedTables("../../docs/reference/configuration.md")
                .check(
                        "KingCobraProperties",
                        List.of("property", "default", "meaning"),
                        StreamSupport.stream(properties.spliterator(), false)
                                .map(property -> List.of(
                                        code(property.get("name").asText()),
                                        property.path("defaultValue").isValueNode()
                                                ? code(property.get("defaultValue")
                                                        .asText())
                                                : "",
                                        property.get("description").asText()))
                                .sorted(Comparator.comparing(List::getFirst)));
    }

    @Test
    void theDefaultsAreThoseOfTheLibrary() {
        KingCobraProperties defaults = new Binder(List.of()).bindOrCreate("kingcobra", KingCobraProperties.class);

        assertEquals(EngineSettings.DEFAULT, ReplicaSettings.engine(defaults.engine()));
        assertEquals(ClientOptions.DEFAULT, new KingCobraAutoConfiguration().kingcobraClientOptions(defaults));
    }
}
