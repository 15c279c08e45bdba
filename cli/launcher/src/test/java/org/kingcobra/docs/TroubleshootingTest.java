package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Readers search the troubleshooting page for the text of a message, so its block quotes must match the sources. */
class TroubleshootingTest {
    private static final Path ROOT = Path.of("../..");
    private static final List<String> MODULES = List.of(
            "bft-core/protocol",
            "bft-core/codec",
            "bft-core/storage",
            "bft-core/determinism",
            "bft-core",
            "bft-core/http",
            "bft-core/spring-boot",
            "simulator",
            "cli/server");
    private static final Pattern LITERAL_CONCATENATION = Pattern.compile("\"\\s*\\+\\s*\"");

    @Test
    void eachQuotedMessageExistsInTheMainSources() throws IOException {
        List<List<String>> missing = new ArrayList<>();
        for (String line : Files.readAllLines(ROOT.resolve("docs/how-to/troubleshooting.md"))) {
            if (line.startsWith("> ")) {
                missing.add(Splitter.on("...").trimResults().splitToList(line.substring(2)));
            }
        }
        assertFalse(missing.isEmpty(), "the page quotes no message");
        for (String module : MODULES) {
            for (Path file : mainSources(module)) {
                String source =
                        LITERAL_CONCATENATION.matcher(Files.readString(file)).replaceAll("");
                missing.removeIf(fragments -> fragments.stream().allMatch(source::contains));
            }
        }
        assertEquals(List.of(), missing, "troubleshooting.md quotes messages that no longer exist: update the page");
    }

    private static List<Path> mainSources(String module) throws IOException {
        try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src/main/java"))) {
            return files.filter(Files::isRegularFile).toList();
        }
    }
}
