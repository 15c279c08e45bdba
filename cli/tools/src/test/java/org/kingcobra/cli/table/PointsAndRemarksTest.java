package org.kingcobra.cli.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.ExitCode;

/** Numbers whose point may separate thousands, and columns of remarks, in each command that reads a table. */
class PointsAndRemarksTest {
    private static final String FUSE = "fuse --local --tau 0 --half-width 50 --input";
    private static final String MARKET = "equilibrium --input";

    @TempDir
    private Path folder;

    /** A slash ends a row. */
    private CommandRun run(String command, String rows) throws IOException {
        return run(command, Files.writeString(folder.resolve("table.csv"), rows.replace('/', '\n') + "\n"));
    }

    private static CommandRun run(String command, Path file) {
        return CommandRun.of(("analyse " + command + " " + file).split(" "));
    }

    private static void assertDoubted(CommandRun run) {
        assertEquals(new CommandRun(ExitCode.USAGE, "", run.err()), run);
        assertTrue(run.err().contains("may separate thousands"), run.err());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                FUSE + "|round;a;b/1;2.000;2.010",
                FUSE + "|round\ta\tb/1\t1.013\t1.014",
                FUSE + "|round\tsensor\tvalue/1\ta\t1.013/1\tb\t1.014",
                "fuse --separator : --local --tau 0 --half-width 50 --input|round:a:b/1:1.013:1.014",
                MARKET + "|buyer\tbudget\ttea/ann\t2.000\t1.000",
                FUSE + "|round,a,b/1,990,995/2,1.005,1.010",
                FUSE + "|round\ta\tb/1\t-2.000\t1.999,5",
                "fuse --local --tau 0 --input|round;sensor;lo;hi/1;a;1.990;2.000/1;b;1.995;2.010",
                MARKET + "|buyer,budget,tea/ann,2.000,1/bob,500,2",
                MARKET + "|buyer;good;utility;budget;supply/ann;tea;1;5;1.000",
                "flow --decimals 2 --input|payer,payee,amount/ann,bob,2.000"
            })
    void aDoubtfulPointIsRefusedUntilItIsConfirmed(String command, String rows) throws IOException {
        assertDoubted(run(command, rows));
        CommandRun confirmed = run(command.replace("--input", "--decimal-point --input"), rows);
        assertTrue(
                confirmed.status() <= ExitCode.FOUND_WRONG && !confirmed.out().isEmpty(), confirmed.err());
    }

    @Test
    void theFurtherTablesOfFlowAndTextInParquetFollowTheSameRule() throws IOException {
        String flow = "flow --input " + Files.writeString(folder.resolve("paid.csv"), "payer,payee,amount\na,b,1\n");
        assertDoubted(run(flow + " --prices", "good;period;price/tea;1;2.000"));
        assertDoubted(run(flow + " --exchanges", "from,to,given,received/a,b,2.000,3"));

        Path parquet = folder.resolve("readings.parquet");
        try (TableWriter table = TableWriter.create(
                parquet, "required int64 round; required binary a (STRING); required binary b (STRING);")) {
            table.write(List.of(1L, "1.004", "1.005"));
        }
        assertDoubted(run(FUSE, parquet));
    }

    @Test
    void threeDecimalsAreOrdinaryIfTheTableShowsWhatAPointMeans() throws IOException {
        CommandRun shown = run(FUSE, "round;a;b/1;21.375;21/2;21.5;21.125");
        assertEquals(ExitCode.OK, shown.status(), shown.err());

        CommandRun logged = run(FUSE, "round,a,b/1,21.375,21.250");
        assertEquals(ExitCode.OK, logged.status());
        assertEquals(logged, run(FUSE, "round\ta\tb/1\t21.375\t21.25"));

        CommandRun chosen =
                run("fuse --where round=1" + FUSE.substring(4), "round\ta\tb/1\t21.375\t21.250/2\t21.5\t21");
        assertEquals(logged, chosen);
    }

    @Test
    void aRefusedPointIsNamedWithItsLine() throws IOException {
        String err = run(FUSE, "round|a|b/1||/2|1.013|1.014").err();
        assertTrue(err.contains("1.013 in " + folder.resolve("table.csv") + ":3 may separate thousands"), err);
    }

    @Test
    void budgetsInDifferentCurrenciesAreNoRemarks() throws IOException {
        CommandRun run = run(MARKET, "buyer,budget,Devise,tea/ann,1,EUR,1/bob,2,CHF,3");
        assertEquals(new CommandRun(ExitCode.USAGE, "", run.err()), run);
        assertTrue(run.err().contains("--where Devise=VALUE"), run.err());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                FUSE + "|round,a,b/1,20,21/2,22,21",
                MARKET + "|buyer,budget,tea,rice/ann,1,1,2/bob,2,3,1",
                MARKET + "|buyer,good,utility,budget/ann,tea,1,5/bob,tea,2,5"
            })
    void aColumnOfRemarksIsNamedAndChangesNothing(String command, String rows) throws IOException {
        CommandRun clean = run(command, rows);
        CommandRun remarked =
                run(command, rows.replaceFirst("/", ",Remarks/").replaceFirst("(/.*)/", "$1,checked/") + ",");
        assertEquals(new CommandRun(ExitCode.OK, clean.out(), remarked.err()), remarked);
        assertTrue(remarked.err().contains("ignored: `Remarks`"), remarked.err());
    }

    @Test
    void aColumnWithADigitOrOnlyMissingValuesStaysASensor() throws IOException {
        assertEquals(ExitCode.FOUND_WRONG, run(FUSE, "round;a;b;c/1;20;21;20,5").status());
        String err = run("fuse --missing ERR" + FUSE.substring(4), "round,a,b,c/1,20,21,ERR")
                .err();
        assertTrue(err.contains("no readings of `c`"), err);
    }

    @Test
    void aSeedMayBeWrittenWithASeparateAccent() throws IOException {
        String rows = "rater,ratee,rating/Zoe\u0301,bob,8";
        CommandRun run = run("merit --seeds Zoe\u0301 --ratings", rows);
        assertEquals(run("merit --seeds Zo\u00e9 --ratings", rows), run);
        assertEquals(ExitCode.OK, run.status());
    }
}
