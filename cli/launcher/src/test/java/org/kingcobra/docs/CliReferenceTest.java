package org.kingcobra.docs;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.launcher.Launcher;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The reference of the command line is generated from the commands' own help. */
class CliReferenceTest {
    private static final Path PAGE = Path.of("../../docs/reference/cli.md");

    private static final String HEADER = """
            # Command line

            <!-- CliReferenceTest generates this page. Change the help of a command, and run .ci/renew. -->

            This page has the text of `kingcobra help COMMAND` for each command.
            [Statuses](statuses.md#exit-codes) has the exit statuses, and [command output](client-commands.md#command-output-and-json-fields) has the JSON fields.
            [Client commands](client-commands.md) lists the commands of `client` and `gateway`.
            """;

    /** An option that this many commands describe alike is described once. */
    private static final int SHARED_USES_MIN = 3;

    /** @param name an option's name, or empty for a parameter */
    private record Row(String name, String text) {}

    @Test
    void thePageEqualsTheHelpOfAllCommands() throws IOException {
        CommandLine root = Launcher.COMMANDS.parser();
        List<CommandSpec> commands = subcommands(root.getCommandSpec()).toList();
        Set<Row> shared = sharedOptions(commands);
        String page = HEADER
                + commands.stream().map(CliReferenceTest::link).collect(joining(",\n", "\nCommands:\n", ".\n"))
                + "\n## Shared options\n\nThese options mean the same for each command that lists them as shared.\n"
                + table(shared)
                + commands.stream()
                        .map(command -> section(command, "##", shared))
                        .collect(joining());
        if (Boolean.getBoolean("kingcobra.renew")) {
            Files.writeString(PAGE, page);
        }
        assertEquals(page, Files.readString(PAGE), PAGE + " is out of date. Run .ci/renew.");
    }

    private static Stream<CommandSpec> subcommands(CommandSpec parent) {
        return parent.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .filter(command ->
                        !command.helpCommand() && !command.usageMessage().hidden())
                .distinct();
    }

    private static Stream<CommandSpec> withSubcommands(CommandSpec command) {
        return Stream.concat(Stream.of(command), subcommands(command).flatMap(CliReferenceTest::withSubcommands));
    }

    /** Of the options with one name, only the most common description is shared. */
    private static Set<Row> sharedOptions(List<CommandSpec> commands) {
        Multiset<Row> uses = commands.stream()
                .flatMap(CliReferenceTest::withSubcommands)
                .flatMap(CliReferenceTest::rows)
                .collect(ImmutableMultiset.toImmutableMultiset());
        Set<Row> shared = new TreeSet<>(Comparator.comparing(Row::name));
        Multisets.copyHighestCountFirst(uses).elementSet().stream()
                .filter(row -> !row.name().isEmpty() && uses.count(row) >= SHARED_USES_MIN)
                .forEach(shared::add);
        return ImmutableSet.copyOf(shared);
    }

    private static String link(CommandSpec command) {
        return "[" + command.name() + "](#" + command.name() + ")";
    }

    private static String section(CommandSpec command, String level, Set<Row> shared) {
        command.usageMessage().abbreviateSynopsis(true).width(200);
        String synopsis = help(command).synopsis(0);
        return "\n" + level + " " + command.qualifiedName().replaceFirst("^kingcobra ", "") + "\n"
                + paragraph(command.usageMessage().description())
                + "\n```text\n" + synopsis.lines().map(String::stripTrailing).collect(joining("\n")) + "\n```\n"
                + table(rows(command).filter(row -> !shared.contains(row)).toList())
                + names(rows(command).filter(shared::contains).toList())
                + footer(command.usageMessage().footer())
                + subcommands(command)
                        .map(inner -> section(inner, level + "#", shared))
                        .collect(joining());
    }

    /** Markdown has one sentence a line. */
    private static String paragraph(String... lines) {
        String text = inOneLine(lines);
        return text.isEmpty() ? "" : "\n" + text.replaceAll("\\. (?=[A-Z-])", ".\n") + "\n";
    }

    /** A footer is laid out in columns. */
    private static String footer(String... lines) {
        String text = String.join("\n", lines).replace("%n", "\n").stripTrailing();
        return text.isEmpty() ? "" : "\n```text\n" + text.replaceFirst("^\n+", "") + "\n```\n";
    }

    private static Stream<Row> rows(CommandSpec command) {
        return Stream.<ArgSpec>concat(command.positionalParameters().stream(), command.options().stream())
                .filter(argument -> !argument.hidden() && !argument.inherited() && !isHelp(argument))
                .map(CliReferenceTest::row);
    }

    private static Row row(ArgSpec argument) {
        return new Row(
                argument instanceof OptionSpec option ? option.longestName() : "",
                "| `" + label(argument).replace("|", "\\|") + "` | "
                        + (argument.isOption() && argument.required() && argument.group() == null ? "required: " : "")
                        + inOneLine(argument.description()).replace("|", "\\|") + " |\n");
    }

    private static String table(Collection<Row> rows) {
        return rows.isEmpty()
                ? ""
                : rows.stream().map(Row::text).collect(joining("", "\n| argument | meaning |\n|---|---|\n", ""));
    }

    private static String names(List<Row> shared) {
        return shared.isEmpty()
                ? ""
                : shared.stream()
                        .map(row -> "`" + row.name() + "`")
                        .collect(joining(", ", "\n[Shared options](#shared-options): ", ".\n"));
    }

    private static boolean isHelp(ArgSpec argument) {
        return argument instanceof OptionSpec option && (option.usageHelp() || option.versionHelp());
    }

    private static String label(ArgSpec argument) {
        String values = help(argument.command())
                .parameterLabelRenderer()
                .renderParameterLabel(argument, Ansi.OFF, List.of())
                .toString();
        return argument instanceof OptionSpec option ? option.longestName() + values : values;
    }

    private static CommandLine.Help help(CommandSpec command) {
        return new CommandLine.Help(command, CommandLine.Help.defaultColorScheme(Ansi.OFF));
    }

    private static String inOneLine(String... lines) {
        return String.join(" ", lines)
                .replace("%n", " ")
                .replace("%%", "%")
                .replaceAll("[*<]", "\\\\$0")
                .replaceAll("\\s+", " ")
                .strip();
    }

    @Test
    void theHelpOfClientListsItsVerbs() {
        assertTrue(printed("client", "--help").contains("key NAME [PARTY]"));
    }

    @Test
    void anInnerCommandHasHelpAndSaysWhereAnOuterOptionBelongs() {
        assertTrue(
                printed("govern", "approve", "--help").startsWith("Usage: kingcobra govern approve [--id=ID] NUMBER"));
        assertTrue(printed("govern", "pending", "--timeout", "3").contains("put --timeout before 'pending'"));
    }

    @Test
    void aMisspelledCommandOrOptionGetsASuggestion() {
        assertTrue(printed("staus").contains("Did you mean: kingcobra status"));
        assertTrue(printed("govern", "aprove", "1").contains("Did you mean: govern approve"));
        assertTrue(printed("init", "--dir", "unused", "--replica", "4").contains("Possible solutions: --replicas"));
    }

    private static String printed(String... arguments) {
        StringWriter text = new StringWriter();
        Launcher.COMMANDS.run(new PrintWriter(text), new PrintWriter(text), arguments);
        return text.toString();
    }
}
