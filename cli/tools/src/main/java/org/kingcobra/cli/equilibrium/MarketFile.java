package org.kingcobra.cli.equilibrium;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.table.SourceFile;
import org.kingcobra.http.internal.JsonFactories;
import org.kingcobra.mac.economy.price.FisherMarket;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.jr.ob.JSON;

/** Reads markets from JSON in the format of docs/how-to/analyze-payments.md#market-equilibrium. Decimals are read exactly. */
final class MarketFile {
    static final int GOODS_MAX = 1_000_000;
    private static final String DENSE = "utilities_buyer_by_good";
    private static final String SPARSE = "utilities_sparse";
    private static final Set<String> MARKET_FIELDS = Set.of("goods", "money", "supply", DENSE, SPARSE);
    private static final JsonFactory FACTORY = JsonFactories.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
            .build();
    private static final JSON READER = JSON.std.with(JSON.Feature.USE_BIG_DECIMAL_FOR_FLOATS);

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

    private MarketFile() {}

    /** Reads every market of a file, and passes the names of unknown fields to {@code ignored}. */
    static List<NamedMarket> read(SourceFile file, Consumer<String> ignored) {
        try (JsonParser json = FACTORY.createParser(ObjectReadContext.empty(), file.text())) {
            Object root = json.nextToken() == null ? null : READER.anyFrom(json);
            checkArgument(json.nextToken() == null, "expected the end of the file after one object");
            return markets(root, ignored);
        } catch (IllegalArgumentException e) {
            throw new UsageException(file.name() + ": " + e.getMessage());
        } catch (JacksonIOException e) {
            throw SourceFile.unreadable(file.name(), requireNonNull(e.getCause()));
        } catch (JacksonException e) {
            String line =
                    e.getLocation() == null ? "" : ", line " + e.getLocation().getLineNr();
            throw new UsageException(file.name() + line + ": " + e.getOriginalMessage());
        } catch (IOException e) {
            throw SourceFile.unreadable(file.name(), e);
        }
    }

    private static List<NamedMarket> markets(@Nullable Object value, Consumer<String> ignored) {
        Map<?, ?> fields = as(Map.class, value, "an object");
        fields.keySet().stream()
                .map(String::valueOf)
                .filter(name -> !name.matches("cases|name") && !MARKET_FIELDS.contains(name))
                .forEach(ignored);
        List<List<NamedMarket>> cases = array(fields, "cases", each -> markets(each, ignored));
        if (cases.isEmpty()) {
            String name = fields.containsKey("name") ? as(String.class, fields.get("name"), "a string") : "market";
            return List.of(new NamedMarket(name, market(fields)));
        }
        checkArgument(
                Collections.disjoint(fields.keySet(), MARKET_FIELDS),
                "expected either cases or the fields of one market, got both");
        return cases.stream().flatMap(List::stream).toList();
    }

    private static FisherMarket market(Map<?, ?> fields) {
        checkArgument(
                fields.containsKey("money") && fields.containsKey(DENSE) != fields.containsKey(SPARSE),
                "expected money, and either %s or %s",
                DENSE,
                SPARSE);
        List<BigDecimal> money = array(fields, "money", MarketFile::number);
        List<List<BigDecimal>> rows = array(fields, DENSE, MarketFile::numbers);
        List<List<BigDecimal>> triples = array(fields, SPARSE, MarketFile::triple);
        List<BigDecimal> supply = array(fields, "supply", MarketFile::number);
        int mentioned = rows.isEmpty()
                ? triples.stream().mapToInt(triple -> index(triple.get(1)) + 1).reduce(supply.size(), Math::max)
                : rows.get(0).size();
        int goods = fields.containsKey("goods") ? index(number(fields.get("goods"))) : mentioned;
        checkArgument(
                !fields.containsKey("supply") || supply.size() == goods,
                "expected %s supplies, got %s",
                goods,
                supply.size());
        checkArgument(
                !fields.containsKey(DENSE) || rows.size() == money.size(),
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

    /** The elements of a field, if it exists. An error says in which element it is. */
    private static <T> List<T> array(Map<?, ?> fields, String name, Function<@Nullable Object, T> element) {
        List<?> values = fields.containsKey(name) ? as(List.class, fields.get(name), "an array as " + name) : List.of();
        List<T> elements = new ArrayList<>();
        try {
            values.forEach(value -> elements.add(element.apply(value)));
            return elements;
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(name + "[" + elements.size() + "]: " + e.getMessage(), e);
        }
    }

    private static List<BigDecimal> triple(@Nullable Object value) {
        List<BigDecimal> triple = numbers(value);
        checkArgument(triple.size() == 3, "expected [buyer, good, utility], got %s numbers", triple.size());
        return triple;
    }

    private static List<BigDecimal> numbers(@Nullable Object value) {
        List<?> elements = as(List.class, value, "an array");
        return elements.stream().map(MarketFile::number).toList();
    }

    private static BigDecimal number(@Nullable Object value) {
        BigDecimal number = new BigDecimal(as(Number.class, value, "a number").toString());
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

    private static <T> T as(Class<T> type, @Nullable Object value, String what) {
        if (!type.isInstance(value)) {
            throw new IllegalArgumentException("expected " + what + ", got " + SafeText.of(String.valueOf(value)));
        }
        return type.cast(value);
    }
}
