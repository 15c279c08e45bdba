package org.kingcobra.http.internal;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.internal.schema.TextType;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.ApiSchema.DataType;
import org.kingcobra.bft.schema.ApiSchema.Entry;
import org.kingcobra.bft.schema.ApiSchema.Form;
import org.kingcobra.bft.schema.ApiSchema.Kind;
import org.kingcobra.bft.schema.ApiSchema.Label;
import org.kingcobra.bft.schema.ApiSchema.Member;

/** Describes the gateway's paths in OpenAPI 3.1. The schemas are those of {@link JsonEncoder} and {@link JsonDecoder}. */
public final class OpenApi {
    private static final String PROBLEM = "Problem";
    private static final String FAILED = "The request was refused, or has failed.";
    private static final ImmutableMap<String, Object> TEXT = ImmutableMap.of("type", "string");

    private static final String WHOLE = "^-?[0-9]+$";
    private static final ImmutableMap<String, Object> INT64 =
            ImmutableMap.of("type", "string", "format", "int64", "pattern", WHOLE);
    private static final ImmutableMap<String, Object> EXACT_INTEGER =
            ImmutableMap.of("type", "string", "pattern", WHOLE);
    private static final ImmutableMap<String, Object> EXACT_DECIMAL =
            ImmutableMap.of("type", "string", "pattern", "^-?[0-9]+(\\.[0-9]+)?([eE][-+]?[0-9]+)?$");
    private static final ImmutableMap<String, Object> NOT_FINITE =
            ImmutableMap.of("type", "string", "pattern", "^(NaN|-?Infinity)$");

    /** The format {@code duration} has no fractions and no signs, but has months and years. */
    private static final ImmutableMap<String, Object> DURATION = ImmutableMap.of(
            "type",
            "string",
            "description",
            "A duration of ISO 8601 without months and years, such as PT1M30S. A request may also have 90s or 1.5m.",
            "pattern",
            "^(-?P([0-9]+W|(-?[0-9]+D)?(T(-?[0-9]+H)?(-?[0-9]+M)?(-?[0-9]+(\\.[0-9]{1,9})?S)?)?)"
                    + "|-?[0-9]+(\\.[0-9]{1,9})?(ms|s|m|h|d))$");

    /** The data that a stream has beside the service's events and a problem, by the names of their components. */
    private static final ImmutableMap<String, Object> GATEWAY_EVENTS = ImmutableMap.of(
            "GatewayPosition", gatewayEvent("The event 'position'. Only its id counts."),
            "GatewayUndecoded",
                    gatewayEvent("The bytes of an event whose version the gateway could not learn.", "undecoded"));

    private final HttpRoutes routes;

    /** The types that occur in a request's body. Only their exact numbers have two forms. */
    private final Set<Integer> requested = new TreeSet<>();

    /** The types that occur in a command. A caller must send their later fields too, unless those are omittable. */
    private final Set<Integer> commanded = new TreeSet<>();

    /** The first service that uses each type. */
    private final Map<Integer, String> services = new TreeMap<>();

    /** The names that the types would like, beside the gateway's own. */
    private final Multiset<String> plainNames =
            TreeMultiset.create(List.of(PROBLEM, "Int64", "ExactInteger", "ExactDecimal", "FloatingPoint"));

    private final Map<Integer, String> names = new TreeMap<>();
    private final Map<String, Object> schemas = new TreeMap<>();

    private OpenApi(HttpRoutes routes) {
        this.routes = routes;
        routes.byPath().values().stream()
                .filter(entry -> !routes.takesGet(entry))
                .forEach(entry -> addMessages(entry.type(), requested));
        routes.byPath().values().stream()
                .filter(entry -> entry.kind() == ApiSchema.Kind.COMMAND)
                .forEach(entry -> addMessages(entry.type(), commanded));
        plainNames.addAll(GATEWAY_EVENTS.keySet());
        for (Entry entry : routes.byPath().values()) {
            addUsed(entry.type(), entry.service());
            entry.answer().ifPresent(answer -> addUsed(answer, entry.service()));
        }
    }

    private void addUsed(int index, String service) {
        DataType type = routes.schema().type(index);
        if (services.putIfAbsent(index, service) == null) {
            if (EnumSet.of(Form.RECORD, Form.GENERATED, Form.UNION, Form.ENUM).contains(type.form())) {
                plainNames.add(plainName(type));
            }
            type.members().forEach(member -> addUsed(member.type(), service));
        }
    }

    private static String plainName(DataType type) {
        return type.name().replaceAll("[^A-Za-z0-9]", "");
    }

    private void addMessages(int index, Set<Integer> found) {
        DataType type = routes.schema().type(index);
        if (type.form().isMessage() && found.add(index)) {
            type.members().forEach(member -> addMessages(member.type(), found));
        }
    }

    /** The description of all services, for a caller whose gateway only relays. */
    public static String of(ApiSchema schema) {
        return of(
                        new HttpRoutes(schema, entry -> !entry.service().equals(IdempotencyService.NAME)),
                        /* needsToken= */ false)
                .toStringUtf8();
    }

    /** The description as JSON. */
    static ByteString of(HttpRoutes routes, boolean needsToken) {
        return JsonText.of(new OpenApi(routes).document(needsToken));
    }

    private Map<String, Object> document(boolean needsToken) {
        schemas.put(
                PROBLEM,
                ImmutableMap.of(
                        "type", "object",
                        "required", List.of("status", "detail", "reason"),
                        "properties",
                                ImmutableMap.of(
                                        "type",
                                        TEXT,
                                        "title",
                                        TEXT,
                                        "status",
                                        typed("integer", "int32"),
                                        "detail",
                                        TEXT,
                                        "reason",
                                        TEXT,
                                        HttpProblem.PROPOSAL,
                                        TEXT,
                                        HttpProblem.FINAL,
                                        ImmutableMap.of("type", "boolean"),
                                        RetainedEventStream.OLDEST,
                                        TEXT)));
        schemas.putAll(GATEWAY_EVENTS);
        Map<String, Object> paths = new TreeMap<>();
        routes.byPath()
                .forEach((path, entry) -> paths.put(
                        path, ImmutableMap.of(routes.takesGet(entry) ? "get" : "post", operation(path, entry))));
        routes.streams().forEach((path, types) -> paths.put(path, ImmutableMap.of("get", stream(path, types))));
        return ImmutableMap.of(
                "openapi",
                "3.1.0",
                "info",
                ImmutableMap.of(
                        "title", "KingCobra gateway",
                        "version", "1",
                        "description", "A caller trusts this gateway, unless it verifies the receipt of an answer."),
                "security",
                needsToken ? List.of(ImmutableMap.of("token", List.of())) : List.of(),
                "paths",
                paths,
                "components",
                ImmutableMap.of(
                        "schemas",
                        schemas,
                        "securitySchemes",
                        ImmutableMap.of("token", ImmutableMap.of("type", "http", "scheme", "bearer"))));
    }

    private static Map<String, Object> gatewayEvent(String description, String... fields) {
        return ImmutableMap.<String, Object>builder()
                .put("description", description)
                .putAll(object(Maps.toMap(List.of(fields), field -> TEXT), List.of(fields)))
                .put("additionalProperties", false)
                .buildOrThrow();
    }

    /** The stream of several types of one service. */
    private Map<String, Object> stream(String path, Map<String, String> pathsByType) {
        List<Entry> events = pathsByType.values().stream().map(routes::at).toList();
        Map<String, Object> types = ImmutableMap.of(
                "type",
                "array",
                "minItems",
                1,
                "items",
                ImmutableMap.of("type", "string", "enum", List.copyOf(pathsByType.keySet())));
        List<Object> parameters = new ArrayList<>(streamParameters());
        parameters.add(
                0,
                ImmutableMap.of(
                        "name", HttpApi.TYPES, "in", "query", "required", true, "explode", false, "schema", types));
        Map<String, Object> responses = streamResponses(events);
        responses.put("default", problem(FAILED));
        return ImmutableMap.of(
                "operationId",
                operationId(path),
                "tags",
                List.of(events.getFirst().service()),
                "description",
                "Several types of events in one order.",
                "parameters",
                parameters,
                "responses",
                responses);
    }

    private static List<Object> streamParameters() {
        Map<String, Object> position =
                describedText("The id after which the stream begins, or '" + RetainedEventStream.OLDEST + "'.");
        return List.of(
                parameter(HttpApi.SUBJECT, "query", false, TEXT),
                parameter(HttpApi.SUBJECTS, "query", false, TEXT),
                parameter(
                        HttpApi.KEY,
                        "query",
                        false,
                        describedText("In place of a subject that begins with a key: its name, as in bob or bob:EUR.")),
                parameter(HttpApi.AFTER, "query", false, position),
                parameter(HttpApi.LAST_EVENT_ID, "header", false, position));
    }

    private Map<String, Object> streamResponses(List<Entry> events) {
        List<Object> data = new ArrayList<>();
        events.forEach(event -> data.add(schema(event.type())));
        GATEWAY_EVENTS.keySet().forEach(name -> data.add(reference(name)));
        data.add(reference(PROBLEM));
        return new TreeMap<>(ImmutableMap.of(
                "200",
                        body(
                                "The data of an event of the service, or of the gateway's own: position or problem.",
                                HttpApi.EVENT_STREAM,
                                ImmutableMap.of("anyOf", data)),
                "410", problem("The id is beyond the service's retention, or belongs to another history.")));
    }

    private static Map<String, Object> problem(String description) {
        return body(description, HttpProblem.MEDIA_TYPE, reference(PROBLEM));
    }

    private static String operationId(String path) {
        return path.substring(1).replaceAll("\\W", "_");
    }

    private Map<String, Object> operation(String path, Entry entry) {
        Map<String, Object> operation = new LinkedHashMap<>();
        operation.put("operationId", operationId(path));
        operation.put("tags", List.of(entry.service()));
        Map<String, Object> responses = new TreeMap<>();
        responses.put("default", problem(FAILED));
        if (entry.kind() == Kind.EVENT) {
            operation.put("parameters", streamParameters());
            responses.putAll(streamResponses(List.of(entry)));
        } else {
            responses.put(
                    "200",
                    body("The answer.", HttpApi.JSON, schema(entry.answer().orElseThrow())));
            if (routes.takesGet(entry)) {
                DataType type = routes.schema().type(entry.type());
                operation.put(
                        "parameters",
                        type.members().stream()
                                .map(field -> parameter(
                                        field.name(), "query", isRequired(type, field), parameterSchema(field)))
                                .toList());
            } else {
                operation.put(
                        "requestBody",
                        ImmutableMap.of("required", true, "content", content(HttpApi.JSON, schema(entry.type()))));
            }
        }
        if (entry.kind() == Kind.COMMAND) {
            Map<String, Object> id = describedText("A unique id of the command. A retry sends the same one.");
            operation.put("parameters", List.of(parameter(HttpApi.IDEMPOTENCY_KEY, "header", true, id)));
        }
        operation.put("responses", responses);
        return operation;
    }

    /** A generated client cannot write an {@code anyOf} into a URL. */
    private Map<String, Object> parameterSchema(Member field) {
        Form form = routes.schema().type(field.type()).form();
        return form == Form.FLOAT || form == Form.DOUBLE ? typed("number", "double") : schema(field.type());
    }

    private static Map<String, Object> parameter(String name, String place, boolean isRequired, Object schema) {
        return ImmutableMap.of("name", name, "in", place, "required", isRequired, "schema", schema);
    }

    private static Map<String, Object> body(String description, String mediaType, Object schema) {
        return ImmutableMap.of("description", description, "content", content(mediaType, schema));
    }

    private static Map<String, Object> content(String mediaType, Object schema) {
        return ImmutableMap.of(mediaType, ImmutableMap.of("schema", schema));
    }

    private static Map<String, Object> reference(String name) {
        return ImmutableMap.of("$ref", "#/components/schemas/" + name);
    }

    private static Map<String, Object> describedText(String description) {
        return ImmutableMap.of("type", "string", "description", description);
    }

    private static Map<String, Object> typed(String type, String format) {
        return ImmutableMap.of("type", type, "format", format);
    }

    private Map<String, Object> schema(int index) {
        return schema(index, /* takesNumbers= */ false);
    }

    /** @param takesNumbers whether an exact number may be a JSON number too, as in a request */
    private Map<String, Object> schema(int index, boolean takesNumbers) {
        DataType type = routes.schema().type(index);
        return switch (type.form()) {
            case RECORD, GENERATED, UNION, ENUM -> reference(component(index, type));
            case BOX -> schema(type.members().getFirst(), takesNumbers);
            case BOOL -> ImmutableMap.of("type", "boolean");
            case BYTE, SHORT, INT32, SINT32, SFIXED32 -> typed("integer", "int32");
            case UINT32, FIXED32 -> typed("integer", "int64");
            case INT64, SINT64, SFIXED64 -> takesNumbers ? either("Int64", INT64, typed("integer", "int64")) : INT64;
            case UINT64, FIXED64, BIG_INTEGER ->
                takesNumbers
                        ? either("ExactInteger", EXACT_INTEGER, ImmutableMap.of("type", "integer"))
                        : EXACT_INTEGER;
            case BIG_DECIMAL ->
                takesNumbers ? either("ExactDecimal", EXACT_DECIMAL, ImmutableMap.of("type", "number")) : EXACT_DECIMAL;
            case FLOAT, DOUBLE -> either("FloatingPoint", typed("number", "double"), NOT_FINITE);
            case STRING, CHARACTER -> TEXT;
            case BYTES, DIGEST -> ImmutableMap.of("type", "string", "contentEncoding", "base16");
            case CLIENT_ID, CLIENT_KEY ->
                describedText("A key of 64 hexadecimal digits, or its name in the gateway's folder.");
            case UUID -> typed("string", "uuid");
            case LOCAL_DATE -> typed("string", "date");
            case INSTANT, OFFSET_DATE_TIME -> typed("string", "date-time");
            case LOCAL_TIME, LOCAL_DATE_TIME, OFFSET_TIME, YEAR, YEAR_MONTH, MONTH_DAY, ZONE_OFFSET, PERIOD, CURRENCY ->
                describedText(TextType.valueOf(type.form().name()).description());
            case DURATION -> DURATION;
        };
    }

    /** Generators make a class for each {@code anyOf}, so all fields share one component. */
    private Map<String, Object> either(String name, Object normal, Object other) {
        schemas.put(name, ImmutableMap.of("anyOf", List.of(normal, other)));
        return reference(name);
    }

    /**
     * All types of one name are qualified with their services, so a new service never takes over the name of another's type.
     * Within one service, they get a number too.
     */
    private String reserve(int index, DataType type) {
        String wanted = plainNames.count(plainName(type)) == 1
                ? plainName(type)
                : requireNonNull(services.get(index)).replaceAll("[^\\w.-]", "_") + "." + plainName(type);
        String name = wanted;
        for (int number = 2; schemas.putIfAbsent(name, TEXT) != null; number++) {
            name = wanted + number;
        }
        return name;
    }

    private Map<String, Object> schema(Member field, boolean takesNumbers) {
        int values = field.label() == Label.MAP
                ? routes.schema().type(field.type()).members().get(1).type()
                : field.type();
        Map<String, Object> value = schema(values, takesNumbers);
        return switch (field.label()) {
            case ONE -> value;
            case OPTIONAL -> ImmutableMap.of("anyOf", List.of(value, ImmutableMap.of("type", "null")));
            case MAP -> ImmutableMap.of("type", "object", "additionalProperties", value);
            // For uniqueItems, generators declare a JavaScript Set, which they fail to convert where it is nested.
            case LIST, UNPACKED_LIST, SET, PAIRS -> ImmutableMap.of("type", "array", "items", value);
        };
    }

    /** A type gets its name before its members do, so it may contain itself. */
    private String component(int index, DataType type) {
        if (!names.containsKey(index)) {
            String name = reserve(index, type);
            names.put(index, name);
            schemas.put(name, definition(type, requested.contains(index), commanded.contains(index)));
        }
        return requireNonNull(names.get(index));
    }

    private Map<String, Object> definition(DataType type, boolean isRequested, boolean isCommanded) {
        if (type.form() == Form.ENUM) {
            return ImmutableMap.of("type", "string", "enum", Lists.transform(type.members(), Member::name));
        }
        Map<String, Object> properties = new LinkedHashMap<>();
        if (type.form() == Form.UNION) {
            // A oneOf says the same, but the Java client of openapi-generator ignores the required case, and so matches
            // all.
            type.members().forEach(each -> properties.put(each.name(), schema(each.type())));
            return ImmutableMap.of(
                    "type",
                    "object",
                    "properties",
                    properties,
                    "additionalProperties",
                    false,
                    "minProperties",
                    1,
                    "maxProperties",
                    1);
        }
        type.members().forEach(field -> properties.put(field.name(), schema(field, isRequested)));
        moneyFields(MoneyFields.of(type)).forEach(properties::putIfAbsent);
        // A request may leave out a list, and a query also a later field. An answer always has them.
        return object(
                properties,
                type.members().stream()
                        .filter(field -> isRequested
                                ? isRequired(type, field) || (isCommanded && field.since() > 1 && !field.isOmittable())
                                : field.label() != Label.OPTIONAL)
                        .map(Member::name)
                        .toList());
    }

    private static Map<String, Object> moneyFields(List<String> names) {
        return Maps.toMap(
                names, _ -> describedText("The answer to a command names the money that it moves, as in 9.50 EUR."));
    }

    private static Map<String, Object> object(Map<String, Object> properties, List<String> required) {
        return ImmutableMap.of("type", "object", "properties", properties, "required", required);
    }

    private static boolean isRequired(DataType type, Member field) {
        return type.form() == Form.RECORD && field.label() == Label.ONE && field.since() == 1;
    }
}
