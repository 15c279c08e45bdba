package org.kingcobra.docs;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The pages describe the product and not its history, and everything that the repository refers to exists. */
class PagesTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Path DOCS = ROOT.resolve("docs");
    private static final Path INTERNALS = DOCS.resolve("internals");
    private static final Set<String> SKIPPED_FOLDERS = Set.of(".git", ".gradle", "target", "node_modules");
    private static final Pattern TEXT_FILE = Pattern.compile(
            ".*\\.(md|java|xml|proto|sh|awk|mjs|tla|ya?ml|service|gradle|kts)|kingcobra|run|.*Containerfile");

    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```|(?<=\n\n)(?: {4}[^\n]*\n)+");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");
    private static final String LINK = "(?:\\]\\(|<img src=\")(?![a-z]+:)([^)\"\\s]+)";
    private static final String MONTH =
            "(?:January|February|March|April|May|June|July|August|September|October|November|December)";

    private static final Map<Path, String> FILES = new TreeMap<>();

    private final Map<Path, Set<String>> anchors = new HashMap<>();

    @BeforeAll
    static void readTheRepository() throws IOException {
        Files.walkFileTree(ROOT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
                boolean isSkipped = !folder.equals(ROOT) && SKIPPED_FOLDERS.contains(name(folder));
                return isSkipped ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                if (TEXT_FILE.matcher(name(file)).matches() && !name(file).equals("PagesTest.java")) {
                    FILES.put(file, Files.readString(file));
                }
                return FileVisitResult.CONTINUE;
            }
        });
        assertTrue(FILES.containsKey(DOCS.resolve("README.md")), "expected the index among the files of " + ROOT);
    }

    @Test
    void noPageHasACommitHash() {
        String hash = "(?<![\\w.-])((?=\\d*[a-f])(?=[a-f]*\\d)[0-9a-f]{7,40})\\b";
        assertEquals("", find(PagesTest::isPage, PagesTest::withoutCodeBlocks, hash, (file, found) -> true));
    }

    @Test
    void noPageHasTheDateOfARun() {
        String date = "\\b(" + MONTH + "(?: \\d+,)? 20\\d\\d|20\\d\\d-\\d\\d-\\d\\d)";
        assertEquals("", find(PagesTest::isPage, PagesTest::withoutCode, date, (file, found) -> true));
    }

    /** A published source is cited by its authors. A paper that is cited by its file name must be in the repository. */
    @Test
    void nothingCitesAPaperThatTheRepositoryLacks() {
        Set<String> names = FILES.keySet().stream().map(PagesTest::name).collect(toSet());
        Predicate<Path> mayCite =
                file -> mentions(file, ".md") || mentions(file, "MISSION") || mentions(file, "shared/");
        String paper = "\\b([A-Z][A-Z_-]+\\.md|MISSION|shared/(?:design|papers))\\b";
        assertEquals("", find(mayCite, text -> text, paper, (file, found) -> !names.contains(found)));
    }

    @Test
    void everyRelativeLinkAndAnchorResolves() {
        assertEquals(
                "", find(PagesTest::isMarkdown, PagesTest::withoutCode, LINK, (file, link) -> !resolves(file, link)));
    }

    @Test
    void everyPathIntoTheDocsExists() {
        String path = "(?<![\\w-])(?<!\\w/)(docs/[\\w@./#-]*\\w)";
        assertEquals("", find(file -> mentions(file, "docs/"), text -> text, path, (file, found) -> !exists(found)));
    }

    @Test
    void theIndexListsEveryPage() {
        assertEquals("", unlisted(DOCS, page -> !page.startsWith(INTERNALS)), "Add these pages to docs/README.md.");
        assertEquals(
                "",
                unlisted(INTERNALS, page -> page.startsWith(INTERNALS)),
                "Add these pages to docs/internals/README.md.");
    }

    /** One line for each of these pages that the folder's index lacks. */
    private static String unlisted(Path folder, Predicate<Path> pages) {
        String index = FILES.getOrDefault(folder.resolve("README.md"), "");
        return FILES.keySet().stream()
                .filter(PagesTest::isPage)
                .filter(pages)
                .map(page -> folder.relativize(page).toString().replace('\\', '/'))
                .filter(page -> !page.endsWith("README.md") && !index.contains("(" + page + ")"))
                .collect(joining("\n"));
    }

    /** One line for each match of the pattern's first group that is wrong. */
    private static String find(
            Predicate<Path> files, UnaryOperator<String> part, String regex, BiPredicate<Path, String> isWrong) {
        Pattern pattern = Pattern.compile(regex);
        return FILES.entrySet().stream()
                .filter(file -> files.test(file.getKey()))
                .flatMap(file -> pattern.matcher(part.apply(file.getValue()))
                        .results()
                        .map(match -> match.group(1))
                        .filter(found -> isWrong.test(file.getKey(), found))
                        .map(found -> "\n" + ROOT.relativize(file.getKey()) + ": " + found))
                .collect(joining());
    }

    /** Comments cite a decision by its number alone. */
    private boolean exists(String path) {
        return resolves(ROOT.resolve("README.md"), path)
                || (path.matches("docs/internals/decisions/\\d{4}")
                        && FILES.keySet().stream()
                                .anyMatch(file -> file.toString().startsWith(ROOT.resolve(path) + "-")));
    }

    private boolean resolves(Path from, String link) {
        int hash = link.indexOf('#');
        String path = hash < 0 ? link : link.substring(0, hash);
        Path target = path.isEmpty() ? from : from.resolveSibling(path).normalize();
        return Files.exists(target)
                && (hash < 0
                        || anchors.computeIfAbsent(target, PagesTest::anchorsOf).contains(link.substring(hash + 1)));
    }

    /** The anchors that GitHub gives to the headings. */
    private static Set<String> anchorsOf(Path page) {
        return HEADING.matcher(withoutCodeBlocks(FILES.getOrDefault(page, "")))
                .results()
                .map(heading -> heading.group(1)
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\p{L}\\d _-]", "")
                        .replace(' ', '-'))
                .collect(toSet());
    }

    private static String withoutCodeBlocks(String markdown) {
        return CODE_BLOCK.matcher(markdown).replaceAll("");
    }

    private static String withoutCode(String markdown) {
        return withoutCodeBlocks(markdown).replaceAll("`[^`\n]*`", "");
    }

    private static boolean mentions(Path file, String text) {
        return FILES.getOrDefault(file, "").contains(text);
    }

    private static boolean isPage(Path file) {
        return file.startsWith(DOCS) && isMarkdown(file);
    }

    private static boolean isMarkdown(Path file) {
        return name(file).endsWith(".md");
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }
}
