package org.kingcobra.cli.equilibrium;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.ExitCode;

class MarketTableTest {
    @TempDir
    private Path folder;

    // Both buy tea, at 3 / 2. Ann would prefer figs below 4 times that price.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'money':[1,2],'supply':[2,0],'utilities_buyer_by_good':[[0.5,2],[1,0]]}",
                "buyer,budget,tea,figs/ann,1,0.5,2/bob,2,1,/supply,,2,0",
                "buyer,good,utility,budget,supply/ann,tea,0.5,1,2/ann,figs,2,1,0/bob,tea,1,2,2"
            })
    void everyLayoutOfAMarketWithASoldOutGoodHasTheSamePrices(String lines) throws IOException {
        CommandRun run = solve(lines);
        assertEquals(ExitCode.OK, run.status(), run.err());
        assertTrue(run.out().contains("\"prices\":[\"3/2\",\"6/1\"]"), run.out());
        boolean isTable = !lines.startsWith("{");
        assertEquals(isTable, run.err().startsWith("kingcobra: read as: buyers in "), run.err());
        assertEquals(
                isTable, run.out().contains("\"good_names\":[\"tea\",\"figs\"],\"buyer_names\":[\"ann\",\"bob\"]"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "buyer,cash,tea/ann,1,2|--budget-column",
                "person,budget,tea/ann,1,2|--buyer-column",
                "buyer,budget,tea/ann,1,2/Total,1,2|--where",
                "buyer,budget,tea/ann,1,2/ann,1,3|one row for the buyer",
                "{x},buyer,budget,tea/1,ann,1,2/1,Ann,1,3|--similar-ids",
                "buyer,budget,tea/ann,,2|expected a number such as 1234.5 in column 2",
                "buyer,budget,tea/ann,$1,2/bob,€1,2|expected a number",
                ",buyer,budget,tea/0,ann,1,2|no name of its own",
                "buyer,good,utility,budget,stock/ann,tea,1,1,2|the layout is unknown",
                "buyer,good,utility,budget/ann,tea,1,1/ann,figs,1,2|one budget for each buyer"
            })
    void aDoubtfulTableIsRefused(String lines, String message) throws IOException {
        CommandRun run = solve(lines);
        assertTrue(
                run.status() == ExitCode.USAGE
                        && run.out().isEmpty()
                        && run.err().contains(message),
                run::toString);
    }

    private CommandRun solve(String lines) throws IOException {
        Path file = Files.writeString(
                folder.resolve(lines.startsWith("{'") ? "market.json" : "market"),
                lines.replace('/', '\n').replace('\'', '"'));
        return CommandRun.of("analyse", "equilibrium", "--input", file.toString(), "--exact", "--json");
    }
}
