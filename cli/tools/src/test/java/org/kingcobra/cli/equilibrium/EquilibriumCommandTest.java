package org.kingcobra.cli.equilibrium;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.table.SourceFile;
import org.kingcobra.mac.economy.price.FisherMarket;
import org.kingcobra.mac.economy.price.FisherMarket.Equilibrium;
import org.kingcobra.mac.economy.price.PriceAdjustment;
import org.kingcobra.mac.economy.price.PriceSeries;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

class EquilibriumCommandTest {
    private static final Path LOGGED = Path.of("../../../shared/data/equilibrium.json");

    /** Every number of a document, by its JSON pointer. */
    private static Map<String, Double> numbers(String text) throws IOException {
        Map<String, Double> numbers = new TreeMap<>();
        try (JsonParser json = new JsonFactory().createParser(ObjectReadContext.empty(), text)) {
            while (json.nextToken() != null) {
                if (json.currentToken().isNumeric()) {
                    numbers.put(json.streamReadContext().pathAsPointer().toString(), json.getDoubleValue());
                }
            }
        }
        return numbers;
    }

    private static ToDoubleFunction<String> at(Map<String, Double> numbers, int market) {
        return path -> requireNonNull(numbers.get("/cases/" + market + "/" + path), path);
    }

    private static Map<String, Double> logged() throws IOException {
        assumeTrue(Files.exists(LOGGED), "the logged markets are absent: " + LOGGED);
        return numbers(Files.readString(LOGGED));
    }

    private static FisherMarket loggedMarket(int number) throws UsageException {
        try (SourceFile file = SourceFile.open(LOGGED)) {
            return MarketFile.read(file, field -> {}).get(number).market();
        }
    }

    private static CommandRun run(Path folder, String json) throws IOException {
        Path file = Files.writeString(folder.resolve("market.json"), json.replace('\'', '"'));
        return CommandRun.of("analyse", "equilibrium", "--input", file.toString(), "--exact", "--json");
    }

    @Test
    void theLoggedMarketsHaveTheirExactPricesUtilitiesAndObjectives() throws IOException {
        Map<String, Double> expected = logged();
        Map<String, Double> actual =
                numbers(CommandRun.of("analyse", "equilibrium", "--input", LOGGED.toString(), "--json")
                        .out());
        expected.keySet().removeIf(path -> !path.matches("/cases/\\d/(objective|(prices|utilities)/\\d)"));
        assertEquals(35, expected.size());
        expected.forEach((path, value) -> assertEquals(value, actual.getOrDefault(path, 0.0), 1e-9 * value, path));
        IntStream.range(0, 3).forEach(market -> assertTrue(at(actual, market).applyAsDouble("residual") <= 1e-9));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void allocationsAndRoundsOfProportionalResponseAreTheKnownOnes(int number) throws IOException, UsageException {
        ToDoubleFunction<String> known = at(logged(), number);
        FisherMarket market = loggedMarket(number);
        Equilibrium<Double> truth = market.solve();
        truth.allocation()
                .forEach(one -> assertEquals(
                        known.applyAsDouble("allocation/" + one.buyer() + "/" + one.good()), one.quantity(), 1e-9));
        List<PriceSeries> series = PriceAdjustment.proportionalResponse(market, 1_700);
        for (String error : List.of("0.01", "0.001", "1e-06", "1e-09")) {
            double bound = Double.parseDouble(error) * Collections.max(truth.prices());
            int rounds = IntStream.range(0, 1_700)
                    .filter(round -> IntStream.range(0, market.goods())
                            .allMatch(good -> Math.abs(
                                            series.get(good).points().get(round).value()
                                                    - truth.prices().get(good))
                                    < bound))
                    .findFirst()
                    .orElseThrow();
            assertEquals(known.applyAsDouble("proportional_response_iterations/" + error), rounds, error);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 1329.71, 0.9697, 1.124", "2, 10558.62, 0.8901, 1.267"})
    void thePublishedRunsMissTheOptimum(int number, double gap, double efficiency, double impliedPrices)
            throws IOException, UsageException {
        ToDoubleFunction<String> known = at(logged(), number);
        FisherMarket market = loggedMarket(number);
        double missed = market.solve().objective() - known.applyAsDouble("published_run/objective");
        double money = known.applyAsDouble("sum_money");
        assertEquals(gap, missed, 0.005);
        assertEquals(efficiency, Math.exp(-missed / money), 0.00005);
        double implied = IntStream.range(0, market.goods())
                .mapToDouble(good -> IntStream.range(0, market.buyers())
                        .mapToDouble(buyer -> known.applyAsDouble("money/" + buyer)
                                * known.applyAsDouble("utilities_buyer_by_good/" + buyer + "/" + good)
                                / known.applyAsDouble("published_run/utilities/" + buyer))
                        .max()
                        .orElseThrow())
                .sum();
        assertEquals(impliedPrices, implied / money, 0.0005);
    }

    @Test
    void theObjectiveWeighsTheLogarithmOfEachUtilityByItsBudget(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("markets.json"), """
                {"cases": [{"money": [5], "utilities_buyer_by_good": [[2]]},
                           {"money": [1, 2], "utilities_buyer_by_good": [[1, 0], [3, 1]]}]}""");
        ToDoubleFunction<String> second = at(
                numbers(CommandRun.of("analyse", "equilibrium", "--json", "--input=" + file)
                        .out()),
                1);
        assertEquals(2.25, second.applyAsDouble("prices/0"), 1e-9);
        assertEquals(4.0 / 9, second.applyAsDouble("allocation_sparse/0/2"), 1e-9);
        assertEquals(8.0 / 3, second.applyAsDouble("utilities/1"), 1e-9);
        assertEquals(Math.log(4.0 / 9) + 2 * Math.log(8.0 / 3), second.applyAsDouble("objective"), 1e-9);
    }

    @Test
    void sparseAndDenseDecimalsGiveTheSameExactFractions(@TempDir Path folder) throws IOException {
        CommandRun sparse = run(
                folder, "{'money':[0.1,0.2],'supply':[1,2,1],'utilities_sparse':[[1,1,1],[0,0,1],[1,0,5]],'suply':1}");
        assertTrue(sparse.out().contains("\"prices\":[\"3/14\",\"3/70\",\"0/1\"]"), sparse.out());
        assertTrue(sparse.err().contains("ignored fields: suply"));
        assertEquals(
                sparse.out(),
                run(folder, "{'money':[0.1,0.2],'supply':[1,2,1],'utilities_buyer_by_good':[[1,0,0],[5,1,0]]}")
                        .out());
    }

    @Test
    void badInputIsExplained(@TempDir Path folder) throws IOException {
        Map<String, String> reasons = Map.of(
                "",
                "expected an object",
                "{'money':[1",
                "end-of-input",
                "{'money':[1]}",
                "either",
                "{'money':[-1],'utilities_sparse':[]}",
                "budget of buyer 0",
                "{'money':[1e-999],'utilities_sparse':[]}",
                "1e-40",
                "{'money':[1],'utilities_sparse':[[1,0,1]]}",
                "buyer from 0 to 0",
                "{'money':[1],'utilities_sparse':[[0,0.5,1]]}",
                "whole number",
                "{'money':[1],'utilities_sparse':[[0,0,1],[0,0,2]]}",
                "got two",
                "{'money':[1,1],'utilities_buyer_by_good':[[1],[1,2]]}",
                "1 utilities for buyer 1");
        for (Map.Entry<String, String> bad : reasons.entrySet()) {
            CommandRun run = run(folder, bad.getKey());
            assertEquals(new CommandRun(ExitCode.USAGE, "", run.err()), run);
            assertTrue(run.err().contains(bad.getValue()), run.err());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"uniform", "ties", "close", "scaled"})
    void randomSparseMarketsAreCertified(String numbers) {
        certifyRandomMarket(numbers, "60");
    }

    @ParameterizedTest
    @ValueSource(strings = {"uniform", "ties", "close", "scaled"})
    @Tag("nightly")
    @Tag("long")
    void largeSparseMarketsAreCertified(String numbers) {
        certifyRandomMarket(numbers, "1000");
    }

    private void certifyRandomMarket(String numbers, String size) {
        String summary = CommandRun.of("analyse", "equilibrium", "--random", size, "--numbers", numbers)
                .lines()
                .get(0);
        assertTrue(summary.contains(size + " buyers, " + size + " goods"), summary);
        assertTrue(Double.parseDouble(summary.substring(summary.lastIndexOf(' '))) <= 1e-9, summary);
    }
}
