package org.kingcobra.cli.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.cli.UsageException;

class CsvTableTest {
    @TempDir
    private Path folder;

    /** Each row as its line and its cells. */
    private List<String> rows(String text, Charset charset) throws IOException, UsageException {
        List<String> rows = new ArrayList<>();
        try (Table table =
                Table.open(Files.writeString(folder.resolve("table.csv"), text, charset), new TableOptions())) {
            table.forEachOrRefuse(
                    List.of(table.column("--x-column", "x")),
                    row -> rows.add(row.line() + ":" + String.join("|", row.cells())));
        }
        return rows;
    }

    private void assertRefused(String text, Charset charset, String reason) {
        UsageException refusal = assertThrows(UsageException.class, () -> rows(text, charset));
        assertTrue(refusal.toString().contains(reason), refusal::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void aRowHasItsCellsAndItsFirstLine(String end) throws IOException, UsageException {
        String text = String.join(end, "\uFEFFX,y", "a, é", "", ",", "\"b", "c\",\"d\"\"\"", "#e,");
        assertEquals(List.of("2:a|é", "5:b" + end + "c|d\"", "7:#e|"), rows(text, UTF_8));
    }

    /** A row has an odd length, so some line end straddles the end of a buffer. The file exceeds the limit of a row. */
    @Test
    void noRowOfALargeCrlfFileIsLost() throws IOException, UsageException {
        String cell = "a".repeat(60);
        List<String> read = rows("x,y\r\n" + (cell + ",\r\n").repeat(20_000), UTF_8);
        assertEquals(20_000, read.size());
        assertEquals("20001:" + cell + "|", read.get(19_999));
    }

    @Test
    void anOpenQuoteRefusesTheFileBeforeItFillsTheMemory() {
        assertRefused("x,y\na,b\n\"c,d\ne,f\n", UTF_8, "a quoted cell in line 3");
        assertRefused("x,y\n\"" + "c,d\n".repeat(300_000), UTF_8, "the row in line 2 has more than");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "windows-1252"})
    void anotherEncodingIsRefused(String charset) {
        assertRefused("x,y\nKüche,1\n", Charset.forName(charset), "--encoding");
    }

    @Test
    void aSecondHeaderIsRefusedBecauseItsColumnsMayBeSwapped() {
        assertRefused("x,y\na,b\ny,x\nb,a\n", UTF_8, "line 3 repeats the header");
    }
}
