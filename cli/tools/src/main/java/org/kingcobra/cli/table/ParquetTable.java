package org.kingcobra.cli.table;

import com.google.common.base.Throwables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.parquet.ParquetReadOptions;
import org.apache.parquet.column.ColumnReader;
import org.apache.parquet.column.impl.ColumnReadStoreImpl;
import org.apache.parquet.column.page.PageReadStore;
import org.apache.parquet.conf.PlainParquetConfiguration;
import org.apache.parquet.example.data.simple.convert.GroupRecordConverter;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.apache.parquet.io.LocalInputFile;
import org.apache.parquet.schema.LogicalTypeAnnotation.EnumLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.StringLogicalTypeAnnotation;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.Type;
import org.kingcobra.cli.UsageException;

/** A table in one Parquet file, or in parts with one schema. It holds the needed columns of one row group in memory. */
final class ParquetTable implements TableFormat {
    private interface Step<T> {
        T run() throws IOException;
    }

    private final List<Path> parts;
    private final MessageType schema;
    private final List<Optional<Function<ColumnReader, String>>> decoders;
    private long rows;
    private long rowsRead;

    ParquetTable(List<Path> parts) throws IOException {
        this.parts = parts;
        try (ParquetFileReader first = open(parts.getFirst())) {
            schema = first.getFileMetaData().getSchema();
        }
        for (Path part : parts) {
            try (ParquetFileReader reader = open(part)) {
                if (!reader.getFileMetaData().getSchema().getFields().equals(schema.getFields())) {
                    throw new IOException(part.getFileName() + " has other columns than "
                            + parts.getFirst().getFileName() + "; specify one file");
                }
                rows += reader.getRecordCount();
            }
        }
        decoders = schema.getFields().stream().map(ParquetCells::decoder).toList();
    }

    /** The parts in a folder, as Spark and other engines write them. Names that begin with a point or _ are skipped. */
    static ParquetTable ofParts(Path folder) throws IOException {
        List<Path> parts;
        try (Stream<Path> files = Files.list(folder)) {
            parts = files.filter(file -> !file.getFileName().toString().matches("[._].*"))
                    .sorted()
                    .toList();
        }
        if (Files.exists(folder.resolve("_delta_log")) || Files.exists(folder.resolve("_temporary"))) {
            throw new IOException("its parts may be outdated or unfinished; export the table to a new folder");
        }
        if (parts.isEmpty()
                || !parts.stream()
                        .allMatch(part ->
                                Files.isRegularFile(part) && part.toString().endsWith(".parquet"))) {
            throw new IOException("it is a directory, and holds files other than the parts of one Parquet table");
        }
        return new ParquetTable(parts);
    }

    private static ParquetFileReader open(Path file) throws IOException {
        return attempt(() -> ParquetFileReader.open(
                new LocalInputFile(file),
                ParquetReadOptions.builder(new PlainParquetConfiguration())
                        .withCodecFactory(new ParquetCodecs())
                        .usePageChecksumVerification(true)
                        .build()));
    }

    @SuppressWarnings("IllegalCatch") // Parquet reports damage as any runtime exception
    private static <T> T attempt(Step<T> step) throws IOException {
        try {
            return step.run();
        } catch (IOException | RuntimeException e) {
            throw new IOException(
                    "the Parquet data cannot be decoded: "
                            + Throwables.getRootCause(e).getMessage(),
                    e);
        }
    }

    @Override
    public List<String> header() {
        return schema.getFields().stream().map(Type::getName).toList();
    }

    @Override
    public boolean isText(int column) {
        Type type = schema.getType(column);
        return !type.isRepetition(Type.Repetition.REPEATED)
                && (type.getLogicalTypeAnnotation() instanceof StringLogicalTypeAnnotation
                        || type.getLogicalTypeAnnotation() instanceof EnumLogicalTypeAnnotation);
    }

    @Override
    public void scan(Set<Integer> columns, Visitor visitor) throws IOException {
        List<Integer> chosen = columns.stream().sorted().toList();
        for (int column : chosen) {
            if (decoders.get(column).isEmpty()) {
                throw new UsageException(
                        "a column has an unsupported type: expected numbers, times or text in the column `"
                                + schema.getFieldName(column) + "`, got "
                                + schema.getType(column).toString().replaceAll("\\s+", " ")
                                + ": choose another column, or select its parts when you export");
            }
        }
        MessageType wanted = new MessageType(
                schema.getName(), chosen.stream().map(schema::getType).toList());
        rowsRead = 0;
        for (Path part : parts) {
            try (ParquetFileReader reader = open(part)) {
                reader.setRequestedSchema(wanted);
                if (!scanPart(reader, wanted, chosen, visitor)) {
                    return;
                }
            }
        }
    }

    private boolean scanPart(ParquetFileReader reader, MessageType wanted, List<Integer> chosen, Visitor visitor)
            throws IOException {
        for (int group = 0; group < reader.getRowGroups().size(); group++) {
            int index = group;
            if (reader.getRowGroups().get(index).getRowCount() == 0) {
                continue;
            }
            try (PageReadStore pages = attempt(() -> reader.readRowGroup(index))) {
                ColumnReadStoreImpl store = new ColumnReadStoreImpl(
                        pages,
                        new GroupRecordConverter(wanted).getRootConverter(),
                        wanted,
                        reader.getFileMetaData().getCreatedBy());
                List<ColumnReader> readers = attempt(() ->
                        wanted.getColumns().stream().map(store::getColumnReader).toList());
                for (long row = 0; row < pages.getRowCount(); row++) {
                    if (!visitor.row(attempt(() -> nextRow(readers, chosen)))) {
                        return false;
                    }
                }
            }
        }
        return true;
    }

    private TableRow nextRow(List<ColumnReader> readers, List<Integer> chosen) {
        String[] cells = new String[decoders.size()];
        Arrays.fill(cells, "");
        for (int i = 0; i < readers.size(); i++) {
            ColumnReader reader = readers.get(i);
            if (reader.getCurrentDefinitionLevel() == reader.getDescriptor().getMaxDefinitionLevel()) {
                cells[chosen.get(i)] = decoders.get(chosen.get(i)).orElseThrow().apply(reader);
            }
            reader.consume();
        }
        return new TableRow(++rowsRead, Arrays.asList(cells), Optional.empty());
    }

    @Override
    public int percentRead() {
        return rows == 0 ? 100 : (int) (100 * rowsRead / rows);
    }
}
