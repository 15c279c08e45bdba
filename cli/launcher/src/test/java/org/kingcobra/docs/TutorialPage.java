package org.kingcobra.docs;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Follows a page of Markdown as a reader does. The word after a fence says what its block is:
 *
 * <ul>
 *   <li>{@code java} and {@code bash}: a whole file. The last line that ends in a path in backticks and a colon names it.
 *   <li>{@code diff}: a change to the file that is named in the same way. An omitted replay string is copied from the output.
 *   <li>{@code sh}: commands that must all succeed. With {@code sh fails}, one of them must fail.
 *   <li>{@code text}: the whole output of the last commands. A line {@code ...} stands for any lines, and {@code ...}
 *       within a line for any part of it. Keys, times, batch numbers, the leader and the width of columns may differ.
 * </ul>
 */
final class TutorialPage {
    private static final Pattern FILE_OR_BLOCK =
            Pattern.compile("`([\\w/.-]+)`:$|^```([\\w ]*)\n(.*?)^```$", Pattern.MULTILINE | Pattern.DOTALL);
    private static final Pattern VARYING =
            Pattern.compile("\\b\\p{XDigit}{8,}\\b|\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z|(?<=batch )\\d+");
    private static final Pattern REPLAY = Pattern.compile("replay = \"[^\"]+\"");
    private static final String OMISSION = "...";

    private TutorialPage() {}

    /** The part of a page from one second-level heading to the next. */
    static String section(Path page, String heading) throws IOException {
        return Splitter.on("\n## ")
                .splitToStream(Files.readString(page))
                .filter(section -> section.startsWith(heading + "\n"))
                .findFirst()
                .orElseThrow(() -> new AssertionError(page + " lacks the section " + heading));
    }

    static void follow(String markdown, Terminal terminal) throws IOException {
        follow(markdown, terminal, () -> {});
    }

    static void follow(String markdown, Terminal terminal, Runnable afterCommands) throws IOException {
        String file = "";
        String output = "";
        String replay = "";
        Matcher next = FILE_OR_BLOCK.matcher(markdown);
        while (next.find()) {
            if (next.group(1) != null) {
                file = next.group(1);
                continue;
            }
            String block = next.group(3);
            switch (next.group(2)) {
                case "java", "bash" -> Files.writeString(terminal.folder().resolve(file), block);
                case "diff" -> {
                    if (replay.isEmpty()) {
                        replay = REPLAY.matcher(output)
                                .results()
                                .map(MatchResult::group)
                                .findFirst()
                                .orElse("");
                    }
                    change(terminal.folder().resolve(file), block.replace("replay = \"...\"", replay));
                }
                case "sh" -> output = run(terminal, block, false);
                case "sh fails" -> output = run(terminal, block, true);
                case "text" -> assertTrue(shows(block, output), "the page shows\n" + block + "but got\n" + output);
                default -> fail("a block is of the unknown kind '" + next.group(2) + "':\n" + block);
            }
            if (next.group(2).startsWith("sh")) {
                afterCommands.run();
            }
        }
    }

    private static String run(Terminal terminal, String commands, boolean mustFail) throws IOException {
        Terminal.Result result = terminal.type(commands);
        assertEquals(mustFail, result.failed(), () -> "whether a command fails in\n" + commands + result.output());
        return result.output();
    }

    private static void change(Path file, String diff) throws IOException {
        String text = Files.readString(file);
        String before = without('+', diff);
        int start = text.indexOf(before);
        assertTrue(start >= 0 && start == text.lastIndexOf(before), () -> file + " must hold once:\n" + before);
        Files.writeString(file, text.replace(before, without('-', diff)));
    }

    private static String without(char sign, String diff) {
        return diff.lines()
                .filter(line -> line.charAt(0) != sign)
                .map(line -> line.substring(1) + "\n")
                .collect(joining());
    }

    /** Whether the shown text stands for this output. */
    static boolean shows(String shown, String output) {
        return matches(normalLines(shown), normalLines(output));
    }

    private static List<String> normalLines(String text) {
        return text.lines()
                .map(line -> VARYING.matcher(line.strip()).replaceAll("#"))
                .map(line -> line.replace("ready, leader", "ready").replaceAll(" +", " "))
                .toList();
    }

    private static boolean matches(List<String> shown, List<String> output) {
        if (shown.isEmpty()) {
            return output.isEmpty();
        }
        List<String> rest = shown.subList(1, shown.size());
        if (shown.get(0).equals(OMISSION)) {
            return matches(rest, output) || (!output.isEmpty() && matches(shown, output.subList(1, output.size())));
        }
        String line = Splitter.on(OMISSION)
                .splitToStream(shown.get(0))
                .map(Pattern::quote)
                .collect(joining(".*"));
        return !output.isEmpty() && output.get(0).matches(line) && matches(rest, output.subList(1, output.size()));
    }
}
