package org.kingcobra.cli.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.TestedCommands;

class BenchCommandTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... arguments) {
        return TestedCommands.ALL.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments);
    }

    @Test
    void theFusionPartPrintsItsTargetsAndTheBaseline() {
        assertEquals(ExitCode.OK, run("bench", "--quick", "--only", "fuse", "--window-millis", "5"), err::toString);
        for (String row : new String[] {"  fuse-10 ", "  fuse-100 ", "  fuse-1000 ", "  floor "}) {
            assertTrue(out.toString().contains(row), out::toString);
        }
        assertTrue(out.toString().contains(" gate ["), out::toString);
    }

    @Test
    void jsonIsOneObjectOnOneLine() {
        assertEquals(
                ExitCode.OK,
                run("bench", "--quick", "--only", "fuse", "--window-millis", "5", "--json"),
                err::toString);
        assertEquals(1, out.toString().lines().count());
        assertTrue(out.toString().startsWith("{\"schema\":\"kingcobra.bench\",\"version\":1,"), out::toString);
    }

    @Test
    void oneRowRunsAlone() {
        assertEquals(ExitCode.OK, run("bench", "--only", "fuse-100", "--window-millis", "1"), err::toString);
        assertEquals(
                1,
                out.toString()
                        .lines()
                        .filter(line -> line.startsWith("  fuse-"))
                        .count());
    }

    @Test
    void anotherBuildThatIsNotBuiltIsReportedBeforeAnythingRuns(@TempDir Path empty) {
        assertEquals(ExitCode.USAGE, run("bench", "--against", empty.toString()));
        assertTrue(err.toString().contains("./kingcobra version"), err::toString);
    }

    public static final class OfStrings implements Consumer<String> {
        @Override
        public void accept(String text) {}
    }

    @ParameterizedTest
    @CsvSource({
        "--service org.kingcobra.shop.Inventory, implements Consumer<Client>",
        "--service org.kingcobra.shop.Inventory --operation java.lang.String, implements Consumer<Client>",
        "--service org.kingcobra.shop.Inventory --operation Missing, --class-path",
        "--operation org.kingcobra.shop.Restocking, either --rate N or --sweep",
        "--operation shop.Restocking --rate 5 --sweep, either --rate N or --sweep",
        "--operation shop.Restocking --rate NaN, a --rate above 0",
        "--operation shop.Restocking --rate 5 --duration soon, such as 500ms",
        "--operation shop.Restocking --rate 5 --hdr-log ., which is a folder",
        "--operation shop.Restocking --rate 5 --config absent.yaml, absent.yaml",
        "--operation org.kingcobra.cli.bench.BenchCommandTest$OfStrings --rate 5, implements Consumer<Client>",
        "--operation shop.Restocking --consortium java.lang.String, exactly one public static field",
        "--operation shop.Restocking --consortium Missing, --class-path",
        "--operation shop.Restocking --consortium X --service shop.Inventory, 'either --service, or a --consortium'",
        "--operation shop.Restocking --consortium X --config group.yaml, either --consortium for a temporary group",
        "--operation shop.Restocking --consortium org.kingcobra.cli.bench.LoadRunIT$Kiosks --as bob, some of [alice",
        "--operation shop.Shopping --rate 5 --as buyer=, NAME or ROLE=NAME",
        "--operation shop.Shopping --rate 5 --as buyer=a --as buyer=b, one key for each role",
        "--operation shop.Shopping --rate 5 --metrics localhost:7500, --metrics with a URL",
        "--operation shop.Shopping --service shop.Inventory --metrics http://127.0.0.1/, --metrics only with --config",
        "--service shop.Inventory --config group.yaml, either --service for a temporary group",
        "--service org.kingcobra.shop.Inventory --only peers, --only for the built-in workloads"
    })
    void aServiceThatCannotBeMeasuredIsExplained(String options, String advice) {
        assertEquals(ExitCode.USAGE, run(("bench " + options).split(" ", -1)));
        assertTrue(err.toString().contains(advice), err::toString);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--only nothing",
                "--window-millis 0",
                "--windows 0",
                "--only other-single",
                "--only mqtt-pay",
                "--only kingcobra-tls-16",
                "--only fuse --against .",
                "--only peers --engine bftsmart",
                "--only fuse --html .",
                "--payload -1",
                "--payload 1024 --only peers",
                "--payload 0 --service org.kingcobra.shop.Inventory"
            })
    void wrongUsageIsExplainedAndPrintsNothingElse(String options) {
        assertEquals(ExitCode.USAGE, run(("bench " + options).split(" ", -1)));
        assertEquals("", out.toString());
        assertTrue(err.toString().startsWith("kingcobra: "), err::toString);
    }
}
