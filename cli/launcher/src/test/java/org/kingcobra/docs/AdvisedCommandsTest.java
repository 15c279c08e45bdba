package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.launcher.Launcher;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Checks each command and option that a message or a page advises against the model of the command line. The values are
 * placeholders such as FILE, so their types are not checked.
 */
class AdvisedCommandsTest {
    private static final Path ROOT = Path.of("../..");
    private static final CommandSpec KINGCOBRA = Launcher.COMMANDS.parser().getCommandSpec();

    /** Comments and characters match too, so that their quotes begin no string. */
    private static final Pattern JAVA_TOKEN = Pattern.compile(
            "//[^\\n]*+|/\\*.*?\\*/|'(?:\\\\.|[^'\\\\])++'|(\"\"\".*?\"\"\"|\"(?:\\\\.|[^\"\\\\\\n])*+\")",
            Pattern.DOTALL);

    private static final Pattern QUOTED_COMMAND = Pattern.compile("(?:'|<code>)kingcobra ([^'<\\n]*+)(?=['<])");
    private static final Pattern COMMAND_IN_A_SENTENCE =
            Pattern.compile("[ '(]kingcobra ((?:(?!\\.[ \"])[^'\",;()<\\\\\\n])*+)");
    private static final Pattern COMMAND_ON_A_PAGE =
            Pattern.compile("(?m)(?:^ {4,}|^\\$ |^|`)(?:\\./)?kingcobra ([^`|#;&>\\n]*+)");
    private static final Pattern OPTION = Pattern.compile("(?<![\\w-])(--[a-z][a-z0-9-]*+)");
    private static final Pattern OPTION_ON_A_PAGE = Pattern.compile("`(--[a-z][a-z0-9-]*+)");
    private static final Pattern WORD = Pattern.compile("((?:\"[^\"]*+\"|'[^']*+'|\\S)++)");

    /** Those of Spring Boot, Spark, Helm and Java. */
    private static final Set<String> OPTIONS_OF_OTHER_PROGRAMS =
            Set.of("--kingcobra", "--conf", "--force", "--add-opens", "--sun-misc-unsafe-memory-access");

    private final List<String> faults = new ArrayList<>();

    @Test
    void theCheckFindsEachKindOfFault() {
        assertEquals(Optional.empty(), fault("govern --as acme suspend --lift PARTY", true));
        assertEquals(Optional.empty(), fault("govern suspend", true));
        assertEquals(Optional.of("no command suspnd"), fault("govern suspnd PARTY", false));
        assertEquals(Optional.of("no option --timeout-ms"), fault("console --timeout-ms 9", false));
        assertEquals(Optional.of("no value for --timeout"), fault("console --timeout", true));
        assertEquals(Optional.of("lacks PARTY"), fault("govern suspend --lift", true));
        assertEquals(Optional.of("lacks FILE"), fault("backup --from FOLDER", true));
    }

    @Test
    void eachCommandAndOptionInAMessageParses() throws IOException {
        Set<String> options = optionsOf(KINGCOBRA).collect(Collectors.toCollection(HashSet::new));
        Predicate<String> isOfTheConsole = option -> Stream.of("status", "console")
                .allMatch(name -> subcommand(KINGCOBRA, name).orElseThrow().findOption(option) != null);
        int quoted = 0;
        // The benchmarks start other programs, and the timeline's style sheet has variables.
        for (String file : files(".*/src/main/java/.*\\.java", "(bench|docs)/.*|.*/HtmlTimeline.java")) {
            String source = Files.readString(ROOT.resolve(file)).replaceAll("\"\\s*\\+\\s*\"", "");
            for (String text : find(JAVA_TOKEN, source)) {
                quoted += check(file, find(QUOTED_COMMAND, text), /* mustBeWhole= */ true);
                check(file, find(COMMAND_IN_A_SENTENCE, text), /* mustBeWhole= */ false);
                // Both status and the console show a finding, so a bare option must be one of both.
                checkOptions(
                        file,
                        find(OPTION, text.replaceAll("kingcobra [^'<]*+", "")),
                        file.contains("/kingcobra/console/") ? isOfTheConsole : options::contains);
            }
        }
        assertEquals(List.of(), faults);
        assertTrue(quoted > 50, "found only " + quoted + " quoted commands");
    }

    @Test
    void eachCommandAndOptionOnAPageExists() throws IOException {
        Set<String> options = optionsOf(KINGCOBRA).collect(Collectors.toCollection(HashSet::new));
        options.addAll(OPTIONS_OF_OTHER_PROGRAMS);
        int commands = 0;
        for (String file : files("README.md|docs/.*\\.md", "docs/reference/cli.md")) {
            String page = Files.readString(ROOT.resolve(file)).replace("\\\n", " ");
            commands += check(file, find(COMMAND_ON_A_PAGE, page), /* mustBeWhole= */ false);
            checkOptions(file, find(OPTION_ON_A_PAGE, page), options::contains);
        }
        assertEquals(List.of(), faults);
        assertTrue(commands > 100, "found only " + commands + " commands");
    }

    private int check(String file, List<String> commands, boolean mustBeWhole) {
        commands.forEach(command ->
                fault(command, mustBeWhole).ifPresent(fault -> faults.add(file + ": " + command + ": " + fault)));
        return commands.size();
    }

    private void checkOptions(String file, List<String> options, Predicate<String> exists) {
        options.stream().filter(exists.negate()).forEach(option -> faults.add(file + ": no option " + option));
    }

    /** A command without any argument is only a name, and need not be whole. */
    private static Optional<String> fault(String line, boolean mustBeWhole) {
        Deque<String> words = new ArrayDeque<>(find(WORD, line));
        CommandSpec command = KINGCOBRA;
        List<ArgSpec> given = new ArrayList<>();
        int parameters = 0;
        while (!words.isEmpty()) {
            String word = words.remove();
            Optional<CommandSpec> next = subcommand(command, word);
            if (word.equals("help") || word.equals("--")) {
                return Optional.empty();
            } else if (next.isPresent()) {
                command = next.get();
                given.clear();
            } else if (word.startsWith("--")) {
                String name = word.replaceFirst("=.*", "");
                OptionSpec option = command.findOption(name);
                if (option == null) {
                    return Optional.of("no option " + name);
                } else if (option.arity().min() > 0 && word.equals(name) && words.poll() == null && mustBeWhole) {
                    return Optional.of("no value for " + name);
                }
                given.add(option);
            } else if (!command.subcommands().isEmpty()) {
                return Optional.of("no command " + word).filter(_ -> word.matches("[a-z-]+"));
            } else {
                parameters++;
            }
        }
        return mustBeWhole && given.size() + parameters > 0 ? missing(command, given, parameters) : Optional.empty();
    }

    /** As in picocli, an option that is marked as help waives all that is required. */
    private static Optional<String> missing(CommandSpec command, List<ArgSpec> given, int parameters) {
        if (given.stream().anyMatch(each -> each instanceof OptionSpec option && waivesTheOthers(option))) {
            return Optional.empty();
        }
        return Stream.<ArgSpec>concat(
                        command.options().stream().filter(option -> !given.contains(option)),
                        command.positionalParameters().stream().skip(parameters))
                .filter(each -> each.required() && each.group() == null)
                .findFirst()
                .map(each -> "lacks " + each.paramLabel());
    }

    @SuppressWarnings("deprecation") // 'recover --rehearse' is declared so.
    private static boolean waivesTheOthers(OptionSpec option) {
        return option.help() || option.usageHelp();
    }

    private static Optional<CommandSpec> subcommand(CommandSpec parent, String name) {
        return Optional.ofNullable(parent.subcommands().get(name)).map(CommandLine::getCommandSpec);
    }

    private static Stream<String> optionsOf(CommandSpec command) {
        return Stream.concat(
                command.optionsMap().keySet().stream(),
                command.subcommands().values().stream().flatMap(each -> optionsOf(each.getCommandSpec())));
    }

    private static List<String> find(Pattern pattern, String text) {
        return pattern.matcher(text)
                .results()
                .map(found -> found.group(1))
                .filter(Objects::nonNull)
                .toList();
    }

    private static List<String> files(String included, String excluded) throws IOException {
        List<String> found = new ArrayList<>();
        collect("", Pattern.compile(included).asMatchPredicate(), found);
        return found.stream().filter(file -> !file.matches(excluded)).sorted().toList();
    }

    /** It enters no build folder, because a parallel build changes those. */
    private static void collect(String folder, Predicate<String> isWanted, List<String> found) throws IOException {
        try (Stream<Path> entries = Files.list(ROOT.resolve(folder))) {
            for (Path entry : entries.toList()) {
                String name = String.valueOf(entry.getFileName());
                if (Files.isDirectory(entry) && !name.matches("target|node_modules|\\..*")) {
                    collect(folder + name + "/", isWanted, found);
                } else if (isWanted.test(folder + name)) {
                    found.add(folder + name);
                }
            }
        }
    }
}
