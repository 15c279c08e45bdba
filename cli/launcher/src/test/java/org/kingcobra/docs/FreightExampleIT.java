package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The example of the guide "Hand out work from a service". */
class FreightExampleIT {
    private static final Path EXAMPLE = Path.of("../../docs/examples/freight");

    @Test
    void itsSimulationReachesEveryHandlerWithoutAGenerator(@TempDir Path classes)
            throws IOException, ClassNotFoundException {
        try (CompiledExample example = new CompiledExample(EXAMPLE, classes)) {
            example.assertPasses("FreightTest");
        }
    }

    @Test
    void theGuideQuotesAServiceThatStoresNoTimerIdAndConvertsNoBytes() throws IOException {
        String service = Files.readString(EXAMPLE.resolve("Freight.java"));
        assertFalse(service.contains("TimerId") || service.contains("ByteString"));
        String sources = (service + Files.readString(EXAMPLE.resolve("FreightTest.java"))).replaceAll("\\s", "");
        List<String> blocks = Pattern.compile("(?s)```java\n(.*?)```")
                .matcher(Files.readString(Path.of("../../docs/how-to/hand-out-work.md")))
                .results()
                .map(block -> block.group(1))
                .toList();
        assertFalse(blocks.isEmpty());
        blocks.forEach(block -> assertTrue(sources.contains(block.replaceAll("\\s", "")), block));
    }
}
