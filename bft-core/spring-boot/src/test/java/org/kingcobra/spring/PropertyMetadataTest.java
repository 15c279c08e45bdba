package org.kingcobra.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.springframework.boot.context.properties.bind.Binder;

class PropertyMetadataTest {
    @Test
    void eachPropertyHasADescriptionAndARowInTheDocs() throws IOException {
        String page = Files.readString(Path.of("../../docs/how-to/use-spring-boot.md"));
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
        assertEquals(
                properties.findValuesAsText("name").stream().sorted().toList(),
                Pattern.compile("(?m)^\\| `(kingcobra\\.[a-z.-]+)` \\|")
                        .matcher(page.substring(page.indexOf("## Application properties")))
                        .results()
                        .map(row -> row.group(1))
                        .sorted()
                        .toList());
    }

    @Test
    void theDefaultsAreThoseOfTheLibrary() {
        KingCobraProperties defaults = new Binder(List.of()).bindOrCreate("kingcobra", KingCobraProperties.class);

        assertEquals(EngineSettings.DEFAULT, ReplicaSettings.engine(defaults.engine()));
        assertEquals(ClientOptions.DEFAULT, new KingCobraAutoConfiguration().kingcobraClientOptions(defaults));
    }
}
