package org.kingcobra.cli.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.parquet.conf.PlainParquetConfiguration;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.example.data.simple.NanoTime;
import org.apache.parquet.example.data.simple.SimpleGroup;
import org.apache.parquet.hadoop.ParquetWriter;
import org.apache.parquet.hadoop.example.ExampleParquetWriter;
import org.apache.parquet.io.LocalOutputFile;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.MessageTypeParser;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.UsageException;

/** DuckDB writes each table as Parquet and as CSV. Both must read alike. */
@SuppressWarnings("NullAway.Init") // JUnit opens the connection first
class ParquetTwinsIT {
    private static final String PAYMENTS =
            "select 'p' || i % 7 as payer, 'p' || i % 5 as payee, (i + 1) * 0.25 as amount,"
                    + " timestamp '2026-01-01' + to_hours(i) as time from range(5000) t(i)";

    private static Connection duckDb;

    @TempDir
    private Path folder;

    @BeforeAll
    static void connect() throws SQLException {
        duckDb = DriverManager.getConnection("jdbc:duckdb:");
        execute("set TimeZone = 'UTC'");
    }

    @AfterAll
    static void disconnect() throws SQLException {
        duckDb.close();
    }

    private static void execute(String sql) throws SQLException {
        try (Statement statement = duckDb.createStatement()) {
            statement.execute(sql);
        }
    }

    private Path write(String query, String name, String options) throws SQLException {
        Path file = folder.resolve(name);
        execute("copy (" + query + ") to '" + file + "' (" + options + ")");
        return file;
    }

    private static List<List<String>> rows(Path file) throws UsageException {
        List<List<String>> rows = new ArrayList<>();
        try (Table table = Table.open(file, new TableOptions())) {
            table.forEach(IntStream.range(0, table.header().size()).boxed().toList(), row -> rows.add(row.cells()));
        }
        return rows;
    }

    private static CommandRun flow(Path file, String... options) {
        return CommandRun.of(Stream.concat(
                        Stream.of("analyse", "flow", "--json", "--decimals=2", "--input", file.toString()),
                        Stream.of(options))
                .toArray(String[]::new));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "date '2026-03-01'",
                "date '1969-07-20'",
                "timestamp '2026-03-01 12:30:45.123456'",
                "timestamp '1969-12-31 23:59:59.5'",
                "timestamp_s '2026-03-01 12:30:00'",
                "timestamp_ms '2026-03-01 12:30:45.123'",
                "timestamp_ns '2026-03-01 12:30:45.123456789'",
                "timestamptz '2026-03-01 12:30:45+02'",
                "time '12:30:45.25'",
                "200::utinyint",
                "-5::tinyint",
                "3000000000::uinteger",
                "18000000000000000000::ubigint",
                "-12.3::decimal(4, 2)",
                "1234567890.12::decimal(18, 2)",
                "-12345678901234567890.123456789012345678::decimal(38, 18)",
                "21.3::float",
                "0.1::double + 0.2::double",
                "true",
                "'Küche, links'",
                "'b'::enum('a', 'b')",
                "uuid 'f81d4fae-7dec-11d0-a765-00a0c91e6bf6'"
            })
    void aCellEqualsItsTwin(String value) throws SQLException, UsageException {
        String query = "select i, case when i <> 1 then " + value + " end as cell from range(3) t(i)";
        List<List<String>> expected = rows(write(query, "twin.csv", "header"));
        assertEquals(3, expected.size());
        assertEquals(expected, rows(write(query, "twin.parquet", "format parquet")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"uncompressed", "snappy", "gzip", "zstd", "lz4_raw", "zstd, parquet_version v2"})
    void everyCodecGivesTheReportOfItsTwin(String codec) throws SQLException {
        String[] february = {"--from", "2026-02-01", "--until", "2026-03-01"};
        CommandRun expected = flow(write(PAYMENTS, "twin.csv", "header"), february);
        // February has 672 hours
        assertTrue(expected.out().matches("(?s).*\"payments\":577,.*\"selfPayments\":95,.*"), expected::toString);
        CommandRun run = flow(
                write(PAYMENTS, "no-suffix", "format parquet, row_group_size 2048, compression " + codec), february);
        assertEquals(new CommandRun(ExitCode.OK, expected.out(), run.err()), run);
    }

    @Test
    void packedTextAndAFolderOfPartsGiveTheSameReport() throws SQLException, IOException {
        String expected = flow(write(PAYMENTS, "twin.csv", "header")).out();
        assertEquals(
                expected,
                flow(write(PAYMENTS, "twin.csv.zst", "header, compression zstd"))
                        .out());
        Path parts = Files.createDirectory(folder.resolve("parts"));
        Files.createFile(parts.resolve("_SUCCESS"));
        write(PAYMENTS + " where i < 100", "parts/part-0.parquet", "format parquet");
        write(PAYMENTS + " where false", "parts/part-1.parquet", "format parquet");
        write(PAYMENTS + " where i >= 100", "parts/part-2.parquet", "format parquet");
        assertEquals(expected, flow(parts).out());
        write("select 1 as other", "parts/part-3.parquet", "format parquet");
        assertEquals(ExitCode.USAGE, flow(parts).status());
    }

    @Test
    void theConversionInTheGuideTurnsAStatementIntoPayments() throws IOException, SQLException {
        String page = Files.readString(Path.of("../../docs/how-to/analyze-payments.md"));
        Files.writeString(folder.resolve("bank.csv"), page.replaceFirst("(?s).*```csv\n(.*?)```.*", "$1"));
        execute(page.replaceFirst("(?s).*```sql\n(.*?)```.*", "$1").replace("'bank.", "'" + folder + "/bank."));
        CommandRun run = flow(folder.resolve("bank.parquet"), "--from=2026-03-01", "--until=2026-04-01");
        assertTrue(run.out().contains("\"party\":\"me\",\"inflow\":210000,\"outflow\":4525,"), run::toString);
    }

    @Test
    void aNestedColumnIsRefusedOnlyIfItIsChosen() throws SQLException {
        String parties = "select 'a' as payer, 'b' as payee, ";
        Path unasked = write(
                parties + "10 as amount, map {'k': 1} as tags, [1, 2] as list, interval 1 day as term",
                "unasked.parquet",
                "format parquet");
        assertTrue(flow(unasked).out().contains("\"volume\":1000,"));
        for (String name : List.of("amount", "money")) {
            CommandRun run =
                    flow(write(parties + "{value: 10, fee: 1} as " + name, "struct.parquet", "format parquet"));
            assertTrue(run.status() == ExitCode.USAGE && run.err().contains("`" + name + "`"), run::toString);
        }
    }

    // DuckDB stores a HUGEINT as a double
    @Test
    void anIdThatLostDigitsAsADoubleIsNoParty() throws SQLException {
        String query = "select 1000000000000000001::hugeint + i as payer, 'b' as payee, 1 as amount from range(2) t(i)";
        CommandRun run = flow(write(query, "ids.parquet", "format parquet"));
        assertTrue(run.status() == ExitCode.USAGE && run.err().contains("floating-point"), run::toString);
    }

    @Test
    void fuseAndEquilibriumReadParquetToo() throws SQLException {
        String readings =
                "select timestamptz '2026-01-01 00:00:00+00' + to_minutes(i // 3) as time, 's' || i % 3 as sensor,"
                        + " (20.1 + i / 10)::float as value from range(9) t(i)";
        String market =
                "select 'b' || i as buyer, (i + 1.5)::decimal(9, 2) as budget, i as tea, 1 as figs from range(3) t(i)";
        for (List<String> command : List.of(
                List.of(readings, "analyse fuse --local --tau 1 --half-width 0.5 --input"),
                List.of(market, "analyse equilibrium --exact --input"))) {
            List<String> outputs = new ArrayList<>();
            for (String format : List.of("csv", "parquet")) {
                List<String> arguments = new ArrayList<>(List.of(command.get(1).split(" ", -1)));
                arguments.add(write(command.get(0), "twin." + format, "format " + format)
                        .toString());
                CommandRun run = CommandRun.of(arguments.toArray(String[]::new));
                assertEquals(ExitCode.OK, run.status(), run::toString);
                outputs.add(run.out());
            }
            assertEquals(outputs.get(0), outputs.get(1));
        }
    }

    // DuckDB reads the timestamps of Spark and Hive, but does not write them
    @Test
    void anInt96TimestampIsWhatDuckDbReads() throws IOException, SQLException, UsageException {
        MessageType schema =
                MessageTypeParser.parseMessageType("message row { required int32 i; required int96 time; }");
        Path file = folder.resolve("spark.parquet");
        try (ParquetWriter<Group> writer = ExampleParquetWriter.builder(new LocalOutputFile(file))
                .withConf(new PlainParquetConfiguration())
                .withType(schema)
                .build()) {
            writer.write(new SimpleGroup(schema)
                    .append("i", 1)
                    .append("time", new NanoTime(2_461_101, 45_296_500_000_000L)));
        }
        assertEquals(
                rows(write("select i, time::timestamptz as time from '" + file + "'", "twin.csv", "header")),
                rows(file));
    }

    @Test
    void anUnknownCodecAndACutFileAreRefused() throws SQLException, IOException {
        CommandRun brotli = flow(write(PAYMENTS, "brotli.parquet", "format parquet, compression brotli"));
        assertTrue(
                brotli.status() == ExitCode.USAGE && brotli.err().contains("compressed with BROTLI"), brotli::toString);
        for (String name : List.of("cut.parquet", "cut.csv.gz", "cut.csv.zst")) {
            Path file = write(PAYMENTS, name, name.endsWith("parquet") ? "format parquet" : "header");
            byte[] bytes = Files.readAllBytes(file);
            Files.write(file, Arrays.copyOf(bytes, bytes.length - 100));
            assertEquals(ExitCode.USAGE, flow(file).status(), name);
        }
    }
}
