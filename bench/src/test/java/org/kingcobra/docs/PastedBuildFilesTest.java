package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The README's snippets for build files appear line by line in an example project that is built and run. */
class PastedBuildFilesTest {
    private static final Path ROOT =
            Path.of("").toAbsolutePath().resolveSibling(".").normalize();

    @ParameterizedTest
    @CsvSource({"```xml, pom.xml", "```groovy, build.gradle"})
    void theNewcomersProjectHoldsEveryBlock(String fence, String file) throws IOException {
        List<String> readme = stripped(ROOT.resolve("README.md"));
        List<String> tested =
                stripped(ROOT.resolve("bench/platforms/src/it/newcomer").resolve(file));
        for (int start = 0; start < readme.size(); start++) {
            if (readme.get(start).equals(fence)) {
                List<String> rest = readme.subList(start + 1, readme.size());
                List<String> block = rest.subList(0, rest.indexOf("```"));
                assertTrue(Collections.indexOfSubList(tested, block) >= 0, () -> file + " lacks " + block);
            }
        }
    }

    private static List<String> stripped(Path file) throws IOException {
        return Files.readAllLines(file).stream().map(String::strip).toList();
    }
}
