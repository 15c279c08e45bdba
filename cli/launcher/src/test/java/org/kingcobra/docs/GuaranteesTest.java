package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each promise on the page of guarantees has a test that {@code .ci/run} executes. */
class GuaranteesTest {
    private static final Path ROOT = Path.of("../..");
    private static final List<String> LATER_TIERS = List.of("Tag(\"nightly\")", "Tag(\"release\")");

    private final String page = read(ROOT.resolve("docs/reference/guarantees.md"));
    private final String rows = read(ROOT.resolve("docs/internals/tests-of-the-guarantees.md"));

    /** The list of promises in a section. */
    private static String promises(String text, String heading, String nextHeading) {
        return withoutLinks(text.substring(text.indexOf("- **", text.indexOf(heading)), text.indexOf(nextHeading)));
    }

    private static String withoutLinks(String text) {
        return text.replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1");
    }

    @Test
    void eachSentenceOfTheGuaranteesHasARowAndEachRowQuotesOne() {
        String promised = promises(page, "## The guarantees", "## How many replicas you need");
        List<String> quotes =
                find("(?m)^\\| \"(.*?)\" \\|", rows).map(row -> row.group(1)).toList();
        assertEquals(
                List.of(),
                quotes.stream().filter(quote -> !promised.contains(quote)).toList());

        String guarantees = promised.replaceAll("\\*\\*.*?\\*\\*", "");
        assertEquals(
                List.of(),
                find("[^.]+\\.", guarantees)
                        .map(MatchResult::group)
                        .filter(sentence -> quotes.stream().noneMatch(sentence::contains))
                        .toList());
    }

    @Test
    void eachNamedTestExistsAndIsNotNightly() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String module : List.of(
                "bft-core/protocol",
                "bft-core/codec",
                "bft-core/storage",
                "bft-core",
                "mac-state",
                "simulator",
                "simulator/protocol",
                "cli/server",
                "simulator/workloads",
                "bench",
                "cli/launcher")) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src/test/java"))) {
                files.forEach(sources::add);
            }
        }
        List<MatchResult> tests = find("`(\\w+)#(\\w+)`", rows).toList();
        assertFalse(tests.isEmpty());
        assertEquals(
                List.of(),
                tests.stream()
                        .filter(test -> sources.stream()
                                .filter(file -> file.endsWith(test.group(1) + ".java"))
                                .noneMatch(file -> runsInCi(read(file), test.group(2))))
                        .map(MatchResult::group)
                        .toList());
    }

    private static boolean runsInCi(String source, String method) {
        int at = source.indexOf("void " + method + "(");
        return at >= 0
                && LATER_TIERS.stream()
                        .noneMatch(tag -> source.contains("\n@" + tag)
                                || source.substring(source.lastIndexOf("\n\n", at), at)
                                        .contains(tag));
    }

    private static Stream<MatchResult> find(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results();
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
