package org.kingcobra.cli.legacy;

import com.google.common.base.Joiner;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.time.EventNetText.Lines;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.JsonObject;
import org.kingcobra.cli.JsonOutput;
import org.kingcobra.cli.OutputFile;
import org.kingcobra.cli.TextColumns;
import org.kingcobra.cli.UsageException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** One run of a command that reads old files: its inputs, its outputs, and one report that prints as text or as JSON. */
final class Conversion {
    private static final int FILE_BYTES_MAX = 64 << 20;
    private static final int SCHEMA_VERSION = 1;

    /** Cells are strings, numbers, booleans, or lists and maps of them. */
    record Table(List<String> columns, List<List<Object>> rows) {
        void add(Object... cells) {
            rows.add(List.of(cells));
        }
    }

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(names = "--json", description = "print one JSON object instead of text")
    private boolean json;

    private final List<Path> files = new ArrayList<>();
    private final Map<Path, ByteString> outputs = new LinkedHashMap<>();
    private final Map<String, Object> summary = new LinkedHashMap<>();
    private final Map<String, Table> tables = new LinkedHashMap<>();

    ByteString read(Path file) {
        files.add(file);
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
            if (bytes.length > FILE_BYTES_MAX) {
                throw unusable(file, "it exceeds " + FILE_BYTES_MAX + " bytes; split it");
            }
            return ByteString.copyFrom(bytes);
        } catch (IOException e) {
            throw unusable(file, e instanceof NoSuchFileException ? "it does not exist" : "expected a readable file");
        }
    }

    String readText(Path file) {
        ByteString bytes = read(file);
        if (!bytes.isValidUtf8()) {
            throw unusable(file, "expected text in UTF-8");
        }
        return bytes.toStringUtf8();
    }

    /** Plans an output, if the user asked for it. Nothing is written before all outputs are checked. */
    void write(Optional<Path> wanted, Supplier<ByteString> content) {
        if (wanted.isPresent()) {
            Path file = wanted.get();
            OutputFile.check(file);
            if (files.stream().anyMatch(other -> OutputFile.isSame(file, other))) {
                throw unusable(file, "this command already reads or writes it; choose another output");
            }
            files.add(file);
            outputs.put(file, content.get());
        }
    }

    void writeText(Optional<Path> wanted, Supplier<String> content) {
        write(wanted, () -> ByteString.copyFromUtf8(content.get()));
    }

    private static UsageException unusable(Path file, String reason) {
        return new UsageException("cannot use " + file + ": " + reason);
    }

    /** Names are in lower camel case, as JSON has them. */
    void summarize(String name, Object value) {
        summary.put(name, value);
    }

    Table table(String name, String... columns) {
        return tables.computeIfAbsent(name, _ -> new Table(List.of(columns), new ArrayList<>()));
    }

    /** Refused lines of text files. */
    Table refusals() {
        return table("refusals", "file", "line", "reason");
    }

    /** Reports the refused lines of a file and returns the others. */
    <T> List<T> accept(String file, Lines<T> lines) {
        lines.refused().forEach(refusal -> refusals().add(file, refusal.line(), refusal.reason()));
        return lines.accepted();
    }

    /** Writes the outputs and prints the report. Returns the exit status: 1 if one of the given tables has rows. */
    int finish(Table... faults) {
        for (Map.Entry<Path, ByteString> output : outputs.entrySet()) {
            OutputFile.write(output.getKey(), output.getValue().toByteArray());
        }
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            printJson(out);
        } else {
            summary.forEach((name, value) -> out.print(words(name) + ": " + text(value) + "\n"));
            tables.forEach((name, table) -> printTable(out, name, table));
        }
        out.flush();
        return Stream.of(faults).allMatch(table -> table.rows.isEmpty()) ? ExitCode.OK : ExitCode.FOUND_WRONG;
    }

    private static void printTable(PrintWriter out, String name, Table table) {
        if (table.rows.isEmpty()) {
            return;
        }
        List<List<String>> lines = new ArrayList<>();
        lines.add(table.columns.stream().map(Conversion::words).toList());
        table.rows.forEach(row -> lines.add(row.stream().map(Conversion::text).toList()));
        out.print("\n" + words(name) + "\n");
        TextColumns.align(lines, column -> false).forEach(line -> out.print("  " + line + "\n"));
    }

    private static String words(String name) {
        return name.replaceAll("(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
    }

    private static String text(Object value) {
        return SafeText.line(value instanceof List<?> list ? Joiner.on(", ").join(list) : value.toString());
    }

    private void printJson(PrintWriter out) {
        JsonObject report =
                JsonObject.document("kingcobra." + spec.name(), SCHEMA_VERSION).with("summary", summary);
        tables.forEach((name, table) -> report.withEach(name, table.rows, row -> JsonOutput.row(table.columns, row)));
        out.print(JsonOutput.of(report) + "\n");
    }
}
