package org.kingcobra.cli.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.common.collect.Lists;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.commons.csv.CSVFormat;
import org.apache.parquet.conf.PlainParquetConfiguration;
import org.apache.parquet.example.data.simple.SimpleGroup;
import org.apache.parquet.hadoop.example.ExampleParquetWriter;
import org.apache.parquet.io.LocalOutputFile;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.MessageTypeParser;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.cli.AwkwardText;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.UsageException;

class TableWriterTest {
    private static final MessageType BYTES = MessageTypeParser.parseMessageType("message row { required binary id; }");

    @TempDir
    private Path folder;

    private static List<String> firstColumn(Path file) throws UsageException {
        List<String> cells = new ArrayList<>();
        try (Table table = Table.open(file, new TableOptions(), "text")) {
            table.forEachOrRefuse(List.of(0), row -> cells.add(row.cell(0)));
        }
        return cells;
    }

    @Test
    void noTextBecomesAFormulaAndEachIsReadBackWithoutTheSpacesAroundIt() throws IOException, UsageException {
        List<String> texts = AwkwardText.texts(2, 500);
        Path file = folder.resolve("texts.csv");
        try (TableWriter table = TableWriter.create(file, "required binary text (STRING); required int64 number;")) {
            texts.forEach(text -> table.write(List.of(text, -1L)));
        }
        assertEquals(Lists.transform(texts, String::strip), firstColumn(file));
        try (Reader text = Files.newBufferedReader(file)) {
            CSVFormat.RFC4180.parse(text).stream().skip(1).forEach(row -> {
                assertFalse(row.get(0).matches("(?s)\\s*[-=+@].*"), row::toString);
                assertEquals("-1", row.get(1));
            });
        }
    }

    @Test
    void fuseGuardsNamesButNoNumbers() throws IOException {
        Path file = Files.writeString(
                folder.resolve("readings.csv"), "# logger 7\nround,=1+1,b,c,\n-1,99,-1,-1,\n@2,99,-1,-1,\n");
        assertEquals(
                "round,outcome,lo,hi,estimate,accused\n-1,FUSED,-1.500000,-0.500000,-1.000000,'=1+1\n'@2,FUSED,-1.500000,-0.500000,-1.000000,'=1+1\n",
                CommandRun.succeed("analyse", "fuse", "--local", "--tau=1", "--half-width=0.5", "--input=" + file));
    }

    @Test
    void parquetBytesWithoutATextTypeAreHexadecimalInEveryRow() throws IOException, UsageException {
        Path file = folder.resolve("ids.parquet");
        try (var writer = ExampleParquetWriter.builder(new LocalOutputFile(file))
                .withConf(new PlainParquetConfiguration())
                .withType(BYTES)
                .build()) {
            for (String id : List.of(" A", "A ", "\1")) {
                writer.write(new SimpleGroup(BYTES).append("id", id));
            }
        }
        assertEquals(List.of("0x2041", "0x4120", "0x01"), firstColumn(file));
    }
}
