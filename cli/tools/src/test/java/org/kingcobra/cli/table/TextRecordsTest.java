package org.kingcobra.cli.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.cli.table.TextRecords.Fields;

class TextRecordsTest {
    /** Each record as its line and its cells. One that is no CSV has an exclamation mark. */
    private static List<String> records(TextRecords.Lines lines) throws IOException {
        TextRecords reader = new TextRecords(lines, ',');
        List<String> records = new ArrayList<>();
        for (Optional<Fields> next = reader.next(); next.isPresent(); next = reader.next()) {
            Fields fields = next.get();
            records.add(fields.line() + (fields.isCsv() ? ":" + String.join("|", fields.cells()) : "!"));
        }
        return records;
    }

    private static List<String> records(String text, int bytesPerRead) throws IOException {
        InputStream in = new ByteArrayInputStream(text.getBytes(UTF_8)) {
            @Override
            public synchronized int read(byte[] buffer, int offset, int length) {
                return super.read(buffer, offset, Math.min(length, bytesPerRead));
            }

            @Override
            public synchronized int available() {
                return 0;
            }
        };
        return records(new TableLines(in));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void theRecordsDoNotDependOnWhereAReadEnds(String end) throws IOException {
        String text = String.join(end, "a,é", "", "\"b", "c\",\"d\"\"\"", "# it's 5\" wide", "e,", "\"f\\\"\",g", "h");
        for (int bytes = 1; bytes <= text.length(); bytes++) {
            assertEquals(
                    List.of("1:a|é", "3:b\nc|d\"", "5:# it's 5\" wide", "6:e|", "7:f\"|g", "8:h"),
                    records(text, bytes));
        }
    }

    /** A row has an odd length, so some line end straddles the end of each buffer whose size is a power of two. */
    @Test
    void noRowOfALargeCrlfFileIsLost() throws IOException {
        List<String> rows =
                IntStream.range(100_000, 170_000).mapToObj(Integer::toString).toList();
        List<String> read = records(String.join(",\r\n", rows) + ",\r\n", Integer.MAX_VALUE);
        assertEquals(rows.size(), read.size());
        assertEquals("70000:169999|", read.get(rows.size() - 1));
    }

    @Test
    void aQuoteThatNeverEndsSpoilsOnlyItsOwnLine() throws IOException {
        assertEquals(List.of("1!", "2:b|c", "3:d|e", "4!"), records("\"a,1\nb,c\n\"d\",e\n\"f", 64));
        assertEquals(201, records("\"a\n" + "b,c\n".repeat(200), 64).size());
    }

    @Test
    void twoStrayQuotesDoNotJoinRows() throws IOException {
        assertEquals(List.of("1!", "2:b|6|rent", "3:c|7|27\""), records("a,5,\"Best of\nb,6,rent\nc,7,27\"", 64));
        assertEquals(List.of("1:a|5|Ann\nHigh Street, York"), records("a,5,\"Ann\nHigh Street, York\"", 64));
    }

    /** Its part that is kept would be a whole row, and has fewer characters than bytes. */
    @Test
    void aLineThatIsTooLongIsMalformedAndTheNextOneIsRead() throws IOException {
        assertEquals(List.of("1!", "2:b|c"), records("a," + "é".repeat(1 << 20) + "\r\nb,c", Integer.MAX_VALUE));
    }

    @Test
    void aFailureOfTheInputWithinAQuotedCellIsNoMalformedRow() {
        Iterator<String> lines = List.of("\"a").iterator();
        assertThrows(
                IOException.class,
                () -> new TextRecords(
                                () -> {
                                    if (!lines.hasNext()) {
                                        throw new IOException("the disk fails");
                                    }
                                    return Optional.of(lines.next());
                                },
                                ',')
                        .next());
    }
}
