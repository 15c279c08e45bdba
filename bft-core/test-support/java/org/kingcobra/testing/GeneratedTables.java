package org.kingcobra.testing;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The tables that tests generate for a page in docs/reference. The page marks the place of each table:
 *
 * <pre>{@code
 * <!-- generated from CoreStatus: edit that source, and run .ci/renew -->
 * <!-- end -->
 * }</pre>
 */
public final class GeneratedTables {
    private static final String END = "<!-- end -->\n";
    private static final Pattern PATH_OF_A_PAGE = Pattern.compile("\\bdocs/([\\w/-]*?([\\w-]+)\\.md(?:#[\\w-]+)?)");

    private final Path page;

    /** The path is relative to the module that runs the test. */
    public GeneratedTables(String page) {
        this.page = Path.of(page);
    }

    /** Fails unless the page has this table for the source. With {@code -Dkingcobra.renew=true}, it writes the table first. */
    public void check(String source, List<String> header, Stream<List<String>> rows) throws IOException {
        String body = rows.map(GeneratedTables::line).collect(joining());
        assertFalse(body.isEmpty(), source + " has no rows");
        String table = "\n" + line(header) + "|---".repeat(header.size()) + "|\n" + body + "\n";

        String text = Files.readString(page);
        String marker = "<!-- generated from " + source + ": edit that source, and run .ci/renew -->\n";
        int start = text.indexOf(marker) + marker.length();
        int end = text.indexOf(END, start);
        assertTrue(text.contains(marker) && end >= 0, () -> page + " lacks these lines:\n" + marker + END);
        if (Boolean.getBoolean("kingcobra.renew")) {
            Files.writeString(page, text.substring(0, start) + table + text.substring(end));
        } else {
            assertEquals(table, text.substring(start, end), page + " is out of date. Run .ci/renew.");
        }
    }

    public static String code(Object text) {
        return "`" + text + "`";
    }

    private static String line(List<String> cells) {
        return cells.stream().map(GeneratedTables::cell).collect(joining("|", "|", "|\n"));
    }

    /** The path of a page becomes a link. */
    private static String cell(String text) {
        String linked = PATH_OF_A_PAGE
                .matcher(text)
                .replaceAll(path -> "[" + path.group(2).replace('-', ' ') + "](../$1)");
        return (" " + linked.replace("|", "\\|") + " ").replaceAll("\\s+", " ");
    }
}
