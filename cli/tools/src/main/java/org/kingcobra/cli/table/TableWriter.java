package org.kingcobra.cli.table;

import blue.strategic.parquet.ParquetWriter;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.csv.CSVFormat;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.MessageTypeParser;
import org.apache.parquet.schema.Type;
import org.jspecify.annotations.Nullable;

/** Writes a table as Parquet if the file's name ends in {@code .parquet}, and else as CSV. */
public final class TableWriter implements Closeable {

    /** A spreadsheet would run such text as a formula. An apostrophe is guarded too, so that a reader can undo the guard. */
    private static final Pattern FORMULA = Pattern.compile("\\s*[=+@'-]");

    private interface Rows {
        void write(List<?> row) throws IOException;
    }

    private final Rows rows;
    private final Closeable file;

    private TableWriter(Rows rows, Closeable file) {
        this.rows = rows;
        this.file = file;
    }

    /** Creates a table whose columns are given in Parquet's schema language, such as {@code required int64 amount;}. */
    public static TableWriter create(Path file, String columns) throws IOException {
        MessageType schema = MessageTypeParser.parseMessageType("message row { " + columns + " }");
        if (file.toString().endsWith(".parquet")) {
            ParquetWriter<List<?>> writer = ParquetWriter.writeFile(schema, file.toFile(), (row, values) -> {
                for (int i = 0; i < row.size(); i++) {
                    if (row.get(i) != null) {
                        values.write(schema.getFieldName(i), row.get(i));
                    }
                }
            });
            return new TableWriter(writer::write, writer);
        }
        Writer text = Files.newBufferedWriter(file);
        text.write(csvLine(schema.getFields().stream().map(Type::getName).toArray()));
        return new TableWriter(row -> text.write(csvLine(Arrays.copyOf(row.toArray(), schema.getFieldCount()))), text);
    }

    /** One row with its line feed. Only a {@code String} counts as text, so a negative number stays as it is. */
    public static String csvLine(@Nullable Object... cells) {
        return CSVFormat.DEFAULT.format(Stream.of(cells)
                        .map(cell -> cell instanceof String text
                                        && FORMULA.matcher(text).lookingAt()
                                ? "'" + text
                                : cell instanceof BigDecimal number ? number.toPlainString() : cell)
                        .toArray())
                + "\n";
    }

    static String unguarded(String cell) {
        return cell.startsWith("'") && FORMULA.matcher(cell.substring(1)).lookingAt() ? cell.substring(1) : cell;
    }

    /**
     * Writes cells in the order of the columns. Optional cells may be null, and at the end they may be left out.
     *
     * @throws UncheckedIOException if the file cannot be written
     */
    public void write(List<?> row) {
        try {
            rows.write(row);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
