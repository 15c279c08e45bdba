package org.kingcobra.structure;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.junit.jupiter.api.Test;

/** A user who follows the starting pages, and calls only stable members, never depends on a type that may change. */
class StableApiTest {
    private static final Path DOCS = Path.of("../../docs");

    /** In the pages, these are a record of the inventory example and an annotation of Bean Validation. */
    private static final String NAMESAKES = "new Stock\\(|Stock\\(free=|Command<Stock>|@Size\\b";

    /** Applications also start from these pages, although the index does not list them under "Embed". */
    private static final List<String> FURTHER_PAGES = List.of(
            "../README.md",
            "reference/supported-types.md",
            "tutorial/test-with-faults.md",
            "how-to/test-a-service.md",
            "how-to/use-events.md",
            "how-to/use-the-ledger.md",
            "how-to/serve-end-users.md",
            "how-to/call-from-typescript.md",
            "how-to/call-over-http.md",
            "tutorial/four-parties.md",
            "how-to/deploy.md",
            "how-to/deploy-on-kubernetes.md");

    @Test
    void theStartingPagesUseOnlyStableTypes() throws IOException {
        List<String> unstable = types("may-change").stream()
                .map(name -> name.substring(name.lastIndexOf('.') + 1))
                .toList();
        List<String> pages = new ArrayList<>(FURTHER_PAGES);
        String index = Files.readString(DOCS.resolve("README.md"));
        matches("(?m)^\\d+\\. .*?\\]\\((.*?\\.md)", index.substring(0, index.indexOf("\n## Test\n")))
                .forEach(link -> pages.add(link.group(1)));
        assertEquals(9, pages.size() - FURTHER_PAGES.size(), "expected the nine pages on embedding");
        Set<String> used = new TreeSet<>();
        for (String page : pages) {
            matches("(?s)```.*?```|`[^`\n]+`", Files.readString(DOCS.resolve(page)))
                    .map(MatchResult::group)
                    .filter(code -> code.matches("(?s)(```java|```kotlin|`[^`]).*"))
                    .flatMap(code -> matches("\\w+", code.replaceAll("\".*?\"|//.*|" + NAMESAKES, " ")))
                    .map(MatchResult::group)
                    .filter(unstable::contains)
                    .forEach(type -> used.add(page + ": " + type));
        }
        assertEquals(
                Set.of("how-to/run-an-embedded-group.md: Backups"), // That page says that the type may change.
                used,
                "Make these types stable, or move their use to another page.");
    }

    @Test
    void stableSignaturesUseOnlyStableTypes() throws IOException, ClassNotFoundException {
        Set<String> stable = new TreeSet<>();
        List<String> signatures = new ArrayList<>();
        for (String name : types("stable")) {
            collect(Class.forName(name, false, getClass().getClassLoader()), stable, signatures);
        }
        signatures.removeIf(signature -> matches("org\\.kingcobra[.a-z]+[A-Z][\\w$]*", signature)
                .allMatch(type -> stable.contains(type.group())));
        assertEquals("", String.join("\n", signatures), "Mark these members as INTERNAL or EXPERIMENTAL with @API.");
    }

    private static void collect(Class<?> type, Set<String> stable, List<String> signatures) {
        if (!isStable(type, type.getModifiers())) {
            return;
        }
        stable.add(type.getName());
        signatures.add(type.toGenericString() + " extends " + type.getGenericSuperclass()
                + Arrays.toString(type.getGenericInterfaces()));
        stableAmong(type.getDeclaredConstructors())
                .map(Executable::toGenericString)
                .forEach(signatures::add);
        stableAmong(type.getDeclaredMethods()).map(Executable::toGenericString).forEach(signatures::add);
        stableAmong(type.getDeclaredFields()).forEach(field -> signatures.add(field.toGenericString()));
        for (Class<?> nested : type.getDeclaredClasses()) {
            collect(nested, stable, signatures);
        }
    }

    private static <M extends Member & AnnotatedElement> Stream<M> stableAmong(M[] members) {
        return Arrays.stream(members).filter(member -> isStable(member, member.getModifiers()));
    }

    private static boolean isStable(AnnotatedElement element, int modifiers) {
        API api = element.getAnnotation(API.class);
        return (Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers))
                && (api == null || api.status() == API.Status.STABLE);
    }

    private static List<String> types(String stability) throws IOException {
        return Files.readAllLines(DOCS.resolve("reference/public-types.txt")).stream()
                .filter(line -> line.endsWith(" " + stability))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .toList();
    }

    private static Stream<MatchResult> matches(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results();
    }
}
