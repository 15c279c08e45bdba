package org.kingcobra.http.internal;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.ImmutableMap;
import com.google.protobuf.ByteString;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.ApiSchema.DataType;
import org.kingcobra.bft.schema.ApiSchema.Entry;
import org.kingcobra.bft.schema.ApiSchema.Kind;
import tools.jackson.core.JacksonException;
import tools.jackson.jr.ob.JSON;

/**
 * Adds the fields {@code asset} and {@code display} to the JSON answer of a command that moves money.
 *
 * <p>Users may have stored the records of these answers, so the records cannot get such fields.
 * A gateway has no class of a service, so this knows the standard services by the names in their schema.
 * It is safe to call from any thread.
 */
public final class MoneyFields {
    private static final JSON READER =
            JSON.builder(JsonFactories.builder().build()).build();
    private static final List<String> NAMES = List.of("asset", "display");

    private static final String PAYMENT = "mac.Payment";
    private static final String TRADE = "market.Trade";
    private static final String ORDER = "market.ServiceRequest";
    private static final String PLACEMENT = "exchange.Placement";
    private static final List<String> TYPES =
            List.of(PAYMENT, TRADE, ORDER, PLACEMENT, "mac.Minted", "mac.OpenedEscrow");
    private static final String FIRST_ASSET = "coin";
    private static final int ASSETS_MAX = 1_024;

    /** The page after the last key has no offer, and only names the market's asset. */
    private static final Map<String, ?> NO_OFFERS =
            Map.of("type", Map.of("number", 1), "afterProvider", "ff".repeat(32));

    private record Amount(String asset, BigDecimal units) {}

    private final Client client;

    /** An asset keeps its decimals for good. */
    private final Cache<String, Integer> decimals =
            CacheBuilder.newBuilder().maximumSize(ASSETS_MAX).build();

    public MoneyFields(Client client) {
        this.client = client;
    }

    /** The fields that a value of this type may have in an answer, beside its members. */
    static List<String> of(DataType type) {
        return type.name().equals(PAYMENT) ? List.of("display") : TYPES.contains(type.name()) ? NAMES : List.of();
    }

    /** The answer to a {@link NamedRequest} as JSON. It is empty if the bytes do not fit the schema. */
    public Optional<String> answer(ApiSchema schema, ByteString payload, ByteString result) {
        try {
            return NamedRequest.decode(payload)
                    .flatMap(request -> find(schema, request.name())
                            .map(entry -> new JsonDecoder(schema)
                                    .adding((type, json) -> fields(schema, entry, request.body(), type, json))
                                    .decode(entry.answer().orElseThrow(), result)));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** The command has taken effect, so a failed query costs only these fields. */
    private Map<String, String> fields(ApiSchema schema, Entry entry, ByteString body, DataType type, String json) {
        if (entry.kind() != Kind.COMMAND || of(type).isEmpty()) {
            return Map.of();
        }
        try {
            Optional<Amount> moved = switch (type.name()) {
                case PAYMENT -> Optional.of(amount(parse(json)));
                case TRADE -> price(schema, parse(json));
                case ORDER ->
                    price(schema, (Map<?, ?>) requireNonNull(parse(json).get("terms")));
                case PLACEMENT -> traded(schema, parse(json));
                default -> requested(schema, entry, body);
            };
            return moved.flatMap(amount -> display(schema, amount)
                            .map(text -> type.name().equals(PAYMENT)
                                    ? Map.of("display", text)
                                    : ImmutableMap.of("asset", amount.asset, "display", text)))
                    .orElse(Map.of());
        } catch (ClientException | CompletionException | IllegalArgumentException e) {
            return Map.of();
        }
    }

    /** The amount of a command whose answer does not repeat it. */
    private Optional<Amount> requested(ApiSchema schema, Entry entry, ByteString body) {
        Map<?, ?> request = parse(new JsonDecoder(schema).decode(entry.type(), body));
        return switch (entry.name()) {
            case "mac.MintAmount", "mac.OpenEscrow" -> Optional.of(amount(request));
            case "mac.Mint" ->
                Optional.of(new Amount(
                        asset(request), number(request, "denomination").multiply(number(request, "count"))));
            default -> Optional.empty();
        };
    }

    private Optional<Amount> price(ApiSchema schema, Map<?, ?> terms) {
        return ask(schema, "market.ListOffers", NO_OFFERS).map(page -> new Amount(asset(page), number(terms, "price")));
    }

    /** What an order has paid or earned at once, in the stock's currency. */
    private Optional<Amount> traded(ApiSchema schema, Map<?, ?> placement) {
        Map<?, ?> order = (Map<?, ?>) requireNonNull(placement.get("order"));
        BigDecimal ticks = ((List<?>) requireNonNull(placement.get("fills")))
                .stream()
                        .map(fill -> (Map<?, ?>) fill)
                        .map(fill -> number(fill, "price").multiply(number(fill, "quantity")))
                        .reduce(BigDecimal.ZERO, BigDecimal::add);
        return ask(schema, "exchange.StockOf", Map.of("symbol", String.valueOf(order.get("symbol"))))
                .map(stock -> new Amount(String.valueOf(stock.get("currency")), ticks.multiply(number(stock, "tick"))));
    }

    private Optional<String> display(ApiSchema schema, Amount amount) {
        Optional<Integer> places = amount.asset.equals(FIRST_ASSET)
                ? Optional.of(0)
                : Optional.ofNullable(decimals.getIfPresent(amount.asset))
                        .or(() -> ask(schema, "mac.LookUpAsset", Map.of("name", amount.asset))
                                .map(asset -> number(asset, "decimals").intValue()));
        places.ifPresent(known -> decimals.put(amount.asset, known));
        return places.map(known -> amount.units.movePointLeft(known).toPlainString() + " " + amount.asset);
    }

    private Optional<Map<?, ?>> ask(ApiSchema schema, String name, Map<String, ?> fields) {
        return find(schema, name).flatMap(query -> {
            ByteString body = new JsonEncoder(schema, Map.of())
                    .encode(query.type(), name, JsonText.of(fields).toStringUtf8());
            return Optional.of(untyped(client).read(NamedRequest.TAG, NamedRequest.payloadFor(query, body)))
                    .filter(Reply::isDone)
                    .map(reply ->
                            parse(new JsonDecoder(schema).decode(query.answer().orElseThrow(), reply.result())));
        });
    }

    private static Optional<Entry> find(ApiSchema schema, String name) {
        return schema.entries().stream()
                .filter(entry -> entry.kind() != Kind.EVENT && entry.name().equals(name))
                .findFirst();
    }

    private static Amount amount(Map<?, ?> object) {
        return new Amount(asset(object), number(object, "amount"));
    }

    private static String asset(Map<?, ?> object) {
        return object.get("asset") instanceof String name ? name : FIRST_ASSET;
    }

    private static BigDecimal number(Map<?, ?> object, String field) {
        return new BigDecimal(String.valueOf(object.get(field)));
    }

    private static Map<?, ?> parse(String object) {
        try {
            return READER.mapFrom(object);
        } catch (JacksonException e) {
            throw new IllegalArgumentException("expected a JSON object", e);
        }
    }
}
