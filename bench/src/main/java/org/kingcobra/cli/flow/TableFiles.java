package org.kingcobra.cli.flow;

import static com.google.common.base.Preconditions.checkArgument;

import blue.strategic.parquet.Hydrator;
import blue.strategic.parquet.ParquetReader;
import blue.strategic.parquet.ParquetWriter;
import com.google.common.base.CharMatcher;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import com.google.common.io.Closeables;
import com.google.common.primitives.Longs;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;
import org.apache.parquet.schema.LogicalTypeAnnotation.DecimalLogicalTypeAnnotation;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.Type;
import org.jspecify.annotations.Nullable;
import org.kingcobra.cli.SafeText;
import org.kingcobra.cli.UsageException;

/** Streams the rows of CSV and Parquet files. The file's name decides the format. */
final class TableFiles {
    private static final int HEADER_BYTES_MAX = 1 << 16;

    /** A row with its line or row number. Columns have lower-case names, and a missing value is empty. */
    record Row(long number, List<String> columns, List<String> cells) {
        String text(String column) {
            checkArgument(cells.size() == columns.size(), "expected %s cells, got %s", columns.size(), cells.size());
            checkArgument(has(column), "expected a value in the column %s", column);
            return cells.get(columns.indexOf(column));
        }

        boolean has(String column) {
            int index = columns.indexOf(column);
            return index >= 0 && index < cells.size() && !cells.get(index).isEmpty();
        }

        long whole(String column) {
            String text = text(column);
            return Optional.ofNullable(Longs.tryParse(text))
                    .orElseThrow(() -> new IllegalArgumentException(
                            "expected a whole number as " + column + ", got " + SafeText.of(text)));
        }
    }

    /** Takes rows in the order of a schema. Optional cells at the end may be left out. */
    record Output(RowWriter writer, Closeable file) implements Closeable {
        void write(List<?> row) {
            try {
                writer.write(row);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }

    interface RowWriter {
        void write(List<?> row) throws IOException;
    }

    private record Table(List<String> columns, Stream<Row> rows) {}

    private interface Step<T> {
        T run() throws IOException;
    }

    private TableFiles() {}

    static boolean isParquet(Path file) {
        return file.toString().endsWith(".parquet");
    }

    static Output create(Path file, MessageType schema) throws IOException {
        if (isParquet(file)) {
            ParquetWriter<List<?>> writer = ParquetWriter.writeFile(schema, file.toFile(), (row, values) -> {
                for (int i = 0; i < row.size(); i++) {
                    values.write(schema.getFieldName(i), row.get(i));
                }
            });
            return new Output(writer::write, writer);
        }
        CSVFormat format = CSVFormat.DEFAULT.builder().setRecordSeparator('\n').get();
        Writer text = Files.newBufferedWriter(file);
        format.printRecord(text, schema.getFields().stream().map(Type::getName).toArray());
        return new Output(row -> format.printRecord(text, Arrays.copyOf(row.toArray(), schema.getFieldCount())), text);
    }

    /** Reads all rows of a table that must have these columns. */
    static void read(Path file, List<String> required, Consumer<Row> consumer) throws UsageException {
        read(
                file,
                columns -> checkArgument(
                        columns.containsAll(required), "expected the columns %s, found %s", required, columns),
                consumer);
    }

    /** Reads the names of the columns, then all rows. An {@link IllegalArgumentException} of a consumer ends the reading. */
    static void read(Path file, Consumer<List<String>> header, Consumer<Row> consumer) throws UsageException {
        Table table = attempt(file, () -> isParquet(file) ? parquet(file) : csv(file));
        long number = 1;
        try (Stream<Row> rows = table.rows) {
            header.accept(table.columns);
            Iterator<Row> rest = rows.iterator();
            while (attempt(file, rest::hasNext)) {
                Row row = rest.next();
                number = row.number;
                consumer.accept(row);
            }
        } catch (IllegalArgumentException e) {
            throw new UsageException(SafeText.line(file + ":" + number + ": " + e.getMessage()));
        }
    }

    @SuppressWarnings(
            "IllegalCatch") // Parquet reports damage as any runtime exception, and a missing codec as a linkage error
    private static <T> T attempt(Path file, Step<T> step) throws UsageException {
        try {
            return step.run();
        } catch (IOException | RuntimeException | LinkageError e) {
            throw unreadable(file, e);
        }
    }

    static UsageException unreadable(Path file, Throwable failure) {
        Throwable cause = failure instanceof UncheckedIOException unchecked ? unchecked.getCause() : failure;
        String reason = cause instanceof CharacterCodingException
                ? "expected UTF-8 text"
                : isParquet(file)
                        ? "expected flat Parquet, plain or with Snappy: " + failure.getMessage()
                        : failure.getMessage();
        return new UsageException(
                SafeText.line("cannot read " + file + ": " + (Files.exists(file) ? reason : "it does not exist")));
    }

    /** The start of a text file, up to the end of its first line that is not blank. */
    static String firstLine(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new IOException("expected a regular file");
        }
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(HEADER_BYTES_MAX), StandardCharsets.UTF_8)
                    .strip()
                    .lines()
                    .findFirst()
                    .orElse("");
        }
    }

    private static Table csv(Path file) throws IOException {
        String header = firstLine(file);
        char delimiter = Collections.max(
                List.of(',', ';', '\t'),
                Comparator.comparingInt(mark -> CharMatcher.is(mark).countIn(header)));
        BufferedReader reader = Files.newBufferedReader(file);
        try {
            var unused = reader.skip(header.startsWith("\uFEFF") ? 1 : 0);
            CSVParser parser = CSVFormat.DEFAULT
                    .builder()
                    .setDelimiter(delimiter)
                    .setIgnoreSurroundingSpaces(true)
                    .get()
                    .parse(reader);
            Iterator<CSVRecord> records = parser.iterator();
            if (!records.hasNext()) {
                throw new IOException("expected a header line, found an empty file");
            }
            List<String> columns = lowerCase(records.next().toList());
            return new Table(
                    columns,
                    Streams.stream(records)
                            .map(found ->
                                    new Row(parser.getCurrentLineNumber(), columns, Arrays.asList(found.values())))
                            .onClose(() -> Closeables.closeQuietly(reader)));
        } catch (IOException | UncheckedIOException e) {
            reader.close();
            throw e;
        }
    }

    static List<String> lowerCase(List<String> names) {
        return names.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList();
    }

    private static Table parquet(Path file) throws IOException {
        MessageType schema =
                ParquetReader.readMetadata(file.toFile()).getFileMetaData().getSchema();
        for (Type field : schema.getFields()) {
            checkArgument(
                    !(field.getLogicalTypeAnnotation() instanceof DecimalLogicalTypeAnnotation),
                    "cast the decimal column %s to an integer or a string",
                    field.getName());
        }
        List<String> columns = lowerCase(Lists.transform(schema.getFields(), Type::getName));
        Hydrator<String[], Row, Integer> hydrator = new Hydrator<>() {
            private long number;

            @Override
            public String[] start() {
                return new String[columns.size()];
            }

            @Override
            public String[] add(String[] cells, Integer column, @Nullable Object value) {
                cells[column] = Objects.toString(value, "");
                return cells;
            }

            @Override
            public Row finish(String[] cells) {
                return new Row(++number, columns, Arrays.asList(cells));
            }
        };
        return new Table(
                columns, ParquetReader.streamContent(file.toFile(), hydrator, path -> schema.getFieldIndex(path[0])));
    }
}
