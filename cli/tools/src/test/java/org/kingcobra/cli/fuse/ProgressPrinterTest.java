package org.kingcobra.cli.fuse;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.cli.ProgressPrinter;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.table.Table;
import org.kingcobra.cli.table.TableOptions;

class ProgressPrinterTest {
    private static final ReadingsFile.Wanted NOTHING_SPECIAL = new ReadingsFile.Wanted(
            new ReadingColumns.Names(Optional.empty(), Optional.empty(), Optional.empty(), List.of()),
            Optional.empty(),
            List.of());

    private final StringWriter err = new StringWriter();
    private final AtomicLong nanos = new AtomicLong();

    @TempDir
    private Path folder;

    @Test
    void aBarRedrawsItselfAndIsErasedAtTheEndButOnlyOnATerminal() {
        for (boolean isTerminal : new boolean[] {true, false}) {
            StringWriter screen = new StringWriter();
            AtomicLong clock = new AtomicLong();
            ProgressPrinter printer =
                    new ProgressPrinter(new PrintWriter(screen), isTerminal, () -> clock.getAndAdd(3_000_000_000L));
            printer.bar("round", 1, 4);
            printer.bar("round", 4, 4);
            String bar = "[" + "#".repeat(10) + "-".repeat(30) + "] round 1 of 4";
            assertEquals(isTerminal ? bar + "\r" + " ".repeat(bar.length()) + "\r" : "", screen.toString());
        }
    }

    @Test
    void shortWorkIsSilent() {
        ProgressPrinter progress = progress(true, 0);
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(2) - 1);
        progress.at("too early");
        assertEquals("", err.toString());
        nanos.incrementAndGet();
        progress.at("in time");
        progress.at("at once again");
        assertEquals("in time\n", err.toString());
    }

    @Test
    void readingALongFileReportsProgress() throws IOException, UsageException {
        List<String> said = readSlowly(true).lines().toList();
        assertEquals(9, said.size());
        assertEquals("read 27 % of readings.csv", said.get(0));
        assertEquals("read 100 % of readings.csv", said.get(8));
    }

    @Test
    void noProgressIsPrintedWithoutATerminal() throws IOException, UsageException {
        assertEquals("", readSlowly(false));
    }

    /** The clock advances by a second between two readings. */
    private String readSlowly(boolean watched) throws IOException, UsageException {
        Path file = Files.writeString(
                folder.resolve("readings.csv"),
                "round,sensor,lo,hi\n" + "1,a sensor with a name of fifty characters,0,1\n".repeat(10_000));
        try (Table table = Table.open(file, new TableOptions())) {
            table.reportTo(progress(watched, TimeUnit.SECONDS.toNanos(1)));
            new ReadingsFile(table, NOTHING_SPECIAL).forEach((round, sensor, ends) -> {});
        }
        return err.toString().replace(folder + "/", "");
    }

    private ProgressPrinter progress(boolean watched, long step) {
        return new ProgressPrinter(new PrintWriter(err, true), watched, () -> nanos.getAndAdd(step));
    }
}
