package org.kingcobra.cli.equilibrium;

import static com.google.common.base.Preconditions.checkArgument;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.table.SourceFile;
import org.kingcobra.mac.economy.price.FisherMarket;

/** Reads markets from JSON in the format of docs/how-to/analyze-payments.md#market-equilibrium. Decimals are read exactly. */
final class MarketFile {
    static final int GOODS_MAX = 1_000_000;
    private static final String DENSE = "utilities_buyer_by_good";
    private static final String SPARSE = "utilities_sparse";

    /** A market with the names of its buyers and goods. The lists are empty where they are only numbered. */
    record NamedMarket(String name, FisherMarket market, List<String> buyers, List<String> goods) {
        NamedMarket(String name, FisherMarket market) {
            this(name, market, List.of(), List.of());
        }

        String buyer(int index) {
            return buyers.isEmpty() ? Integer.toString(index) : SafeText.line(buyers.get(index));
        }

        String good(int index) {
            return goods.isEmpty() ? Integer.toString(index) : SafeText.line(goods.get(index));
        }
    }

    private interface Element<T> {
        T read() throws IOException;
    }

    /** The fields of one market, in any order. */
    private static final class Fields {
        String name = "market";
        int goods = -1;

        @Nullable
        List<BigDecimal> money;

        @Nullable
        List<BigDecimal> supply;

        @Nullable
        List<List<BigDecimal>> dense;

        @Nullable
        List<List<BigDecimal>> sparse;
    }

    private final JsonParser json;
    private final Consumer<String> ignored;

    private MarketFile(JsonParser json, Consumer<String> ignored) {
        this.json = json;
        this.ignored = ignored;
    }

    /** Reads every market of a file, and passes the names of unknown fields to {@code ignored}. */
    static List<NamedMarket> read(SourceFile file, Consumer<String> ignored) throws UsageException {
        try (JsonParser json = new JsonFactory()
                .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
                .disable(JsonParser.Feature.AUTO_CLOSE_SOURCE)
                .createParser(file.text())) {
            try {
                json.nextToken();
                List<NamedMarket> markets = new MarketFile(json, ignored).markets();
                checkArgument(json.nextToken() == null, "expected the end of the file after one object");
                return markets;
            } catch (IllegalArgumentException | JsonProcessingException e) {
                String reason =
                        e instanceof JsonProcessingException syntax ? syntax.getOriginalMessage() : e.getMessage();
                throw new UsageException(SafeText.line(
                        file.name() + ", line " + json.currentLocation().getLineNr() + ": " + reason));
            }
        } catch (IOException e) {
            throw SourceFile.unreadable(file.name(), e);
        }
    }

    private List<NamedMarket> markets() throws IOException {
        expect(json.hasToken(JsonToken.START_OBJECT), "an object");
        Fields fields = new Fields();
        List<NamedMarket> cases = new ArrayList<>();
        for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
            json.nextToken();
            switch (field) {
                case "cases" -> array(this::markets).forEach(cases::addAll);
                case "name" -> {
                    expect(json.hasToken(JsonToken.VALUE_STRING), "a string");
                    fields.name = json.getText();
                }
                case "goods" -> fields.goods = index(number());
                case "money" -> fields.money = array(this::number);
                case "supply" -> fields.supply = array(this::number);
                case DENSE -> fields.dense = array(() -> array(this::number));
                case SPARSE -> fields.sparse = array(this::triple);
                default -> {
                    ignored.accept(field);
                    json.skipChildren();
                }
            }
        }
        if (cases.isEmpty()) {
            return List.of(new NamedMarket(fields.name, market(fields)));
        }
        checkArgument(
                fields.goods < 0
                        && Stream.of(fields.money, fields.supply, fields.dense, fields.sparse)
                                .allMatch(Objects::isNull),
                "expected either cases or the fields of one market, got both");
        return List.copyOf(cases);
    }

    private static FisherMarket market(Fields fields) {
        List<BigDecimal> money = fields.money;
        if (money == null || (fields.dense == null) == (fields.sparse == null)) {
            throw new IllegalArgumentException("expected money, and either " + DENSE + " or " + SPARSE);
        }
        List<List<BigDecimal>> rows = fields.dense == null ? List.of() : fields.dense;
        List<List<BigDecimal>> triples = fields.sparse == null ? List.of() : fields.sparse;
        List<BigDecimal> supply = fields.supply == null ? List.of() : fields.supply;
        int mentioned = rows.isEmpty()
                ? triples.stream().mapToInt(triple -> index(triple.get(1)) + 1).reduce(supply.size(), Math::max)
                : rows.get(0).size();
        int goods = fields.goods < 0 ? mentioned : fields.goods;
        checkArgument(
                fields.supply == null || supply.size() == goods, "expected %s supplies, got %s", goods, supply.size());
        checkArgument(
                fields.dense == null || rows.size() == money.size(),
                "expected %s rows of utilities, got %s",
                money.size(),
                rows.size());
        FisherMarket.Builder market = FisherMarket.builder(money.size(), goods);
        IntStream.range(0, money.size()).forEach(buyer -> market.budget(buyer, money.get(buyer)));
        IntStream.range(0, supply.size()).forEach(good -> market.supply(good, supply.get(good)));
        triples.forEach(triple -> market.utility(index(triple.get(0)), index(triple.get(1)), triple.get(2)));
        for (int buyer = 0; buyer < rows.size(); buyer++) {
            List<BigDecimal> row = rows.get(buyer);
            checkArgument(row.size() == goods, "expected %s utilities for buyer %s, got %s", goods, buyer, row.size());
            for (int good = 0; good < goods; good++) {
                if (row.get(good).signum() != 0) {
                    market.utility(buyer, good, row.get(good));
                }
            }
        }
        return market.build();
    }

    private <T> List<T> array(Element<T> element) throws IOException {
        expect(json.hasToken(JsonToken.START_ARRAY), "an array");
        List<T> elements = new ArrayList<>();
        while (json.nextToken() != JsonToken.END_ARRAY) {
            elements.add(element.read());
        }
        return elements;
    }

    private List<BigDecimal> triple() throws IOException {
        List<BigDecimal> triple = array(this::number);
        checkArgument(triple.size() == 3, "expected [buyer, good, utility], got %s numbers", triple.size());
        return triple;
    }

    private BigDecimal number() throws IOException {
        expect(json.currentToken().isNumeric(), "a number");
        BigDecimal number = json.getDecimalValue();
        return number.signum() == 0 ? BigDecimal.ZERO : number;
    }

    private static int index(BigDecimal number) {
        checkArgument(
                number.signum() >= 0
                        && number.doubleValue() <= GOODS_MAX
                        && number.stripTrailingZeros().scale() <= 0,
                "expected a whole number from 0 to %s, got %s",
                GOODS_MAX,
                number);
        return number.intValue();
    }

    private void expect(boolean found, String what) throws IOException {
        if (!found) {
            throw new IllegalArgumentException(
                    "expected " + what + ", got " + (json.hasCurrentToken() ? SafeText.of(json.getText()) : "nothing"));
        }
    }
}
