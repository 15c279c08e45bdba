package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The build files of the example project, which the profile {@code platforms} builds with Maven and Gradle. */
class BuildFilesTest {
    private static final Path PAGE = Path.of("../../docs/how-to/set-up-a-project.md");
    private static final Path PROJECT = Path.of("../../docs/examples/project");

    @ParameterizedTest
    @CsvSource({"xml, pom.xml", "kotlin, build.gradle.kts"})
    void theExampleProjectHoldsEveryBlockOfThePage(String language, String file) throws IOException {
        List<String> built = stripped(Files.readString(PROJECT.resolve(file)));
        List<List<String>> blocks = Pattern.compile("(?s)```" + language + "\n(.*?)```")
                .matcher(Files.readString(PAGE))
                .results()
                .map(block -> stripped(block.group(1)))
                .toList();
        assertFalse(blocks.isEmpty());
        for (List<String> block : blocks) {
            assertTrue(Collections.indexOfSubList(built, block) >= 0, () -> file + " lacks " + block);
        }
    }

    private static List<String> stripped(String text) {
        return text.lines().map(String::strip).toList();
    }
}
