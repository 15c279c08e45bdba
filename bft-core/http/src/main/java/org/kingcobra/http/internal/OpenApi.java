package org.kingcobra.http.internal;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.kingcobra.bft.schema.ApiSchema.DataType;
import org.kingcobra.bft.schema.ApiSchema.Entry;
import org.kingcobra.bft.schema.ApiSchema.Form;
import org.kingcobra.bft.schema.ApiSchema.Kind;
import org.kingcobra.bft.schema.ApiSchema.Label;
import org.kingcobra.bft.schema.ApiSchema.Member;

/** Describes the gateway's paths in OpenAPI 3.1. The schemas are those of {@link JsonEncoder} and {@link JsonDecoder}. */
final class OpenApi {
    private static final String PROBLEM = "Problem";
    private static final String FAILED = "The request was refused, or has failed.";
    private static final ImmutableMap<String, Object> TEXT = ImmutableMap.of("type", "string");

    private final HttpRoutes routes;
    private final Map<Integer, String> names = new TreeMap<>();
    private final Map<String, Object> schemas = new TreeMap<>();

    private OpenApi(HttpRoutes routes) {
        this.routes = routes;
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
                                        RetainedEventStream.OLDEST,
                                        TEXT)));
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
        Map<String, Object> responses = streamResponses(ImmutableMap.of(
                "anyOf", events.stream().map(event -> schema(event.type())).toList()));
        responses.put("default", problem(FAILED));
        return ImmutableMap.of(
                "operationId",
                operationId(path),
                "tags",
                List.of(events.get(0).service()),
                "description",
                "Several types of events in one order. The service must retain its events.",
                "parameters",
                parameters,
                "responses",
                responses);
    }

    private static List<Object> streamParameters() {
        Map<String, Object> position = ImmutableMap.of(
                "type",
                "string",
                "description",
                "The id after which the stream begins, or '" + RetainedEventStream.OLDEST + "'.");
        return List.of(
                parameter(HttpApi.SUBJECT, "query", false, TEXT),
                parameter(HttpApi.AFTER, "query", false, position),
                parameter(HttpApi.LAST_EVENT_ID, "header", false, position));
    }

    private static Map<String, Object> streamResponses(Object data) {
        return new TreeMap<>(ImmutableMap.of(
                "200", body("The data of each event.", HttpApi.EVENT_STREAM, data),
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
            responses.putAll(streamResponses(schema(entry.type())));
        } else {
            responses.put(
                    "200",
                    body("The answer.", HttpApi.JSON, schema(entry.answer().orElseThrow())));
            if (routes.takesGet(entry)) {
                DataType type = routes.schema().type(entry.type());
                operation.put(
                        "parameters",
                        type.members().stream()
                                .map(field ->
                                        parameter(field.name(), "query", isRequired(type, field), schema(field.type())))
                                .toList());
            } else {
                operation.put(
                        "requestBody",
                        ImmutableMap.of("required", true, "content", content(HttpApi.JSON, schema(entry.type()))));
            }
        }
        if (entry.kind() == Kind.COMMAND) {
            operation.put("parameters", List.of(parameter(HttpApi.IDEMPOTENCY_KEY, "header", false, TEXT)));
            responses.put(
                    "204",
                    ImmutableMap.of(
                            "description",
                            "The command took effect, but its answer is lost. An Idempotency-Key prevents that."));
        }
        operation.put("responses", responses);
        return operation;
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

    private static Map<String, Object> typed(String type, String format) {
        return ImmutableMap.of("type", type, "format", format);
    }

    private Map<String, Object> schema(int index) {
        DataType type = routes.schema().type(index);
        return switch (type.form()) {
            case RECORD, GENERATED, UNION, ENUM -> reference(component(index, type));
            case BOX -> schema(type.members().get(0));
            case BOOL -> ImmutableMap.of("type", "boolean");
            case BYTE, SHORT, INT32, SINT32, SFIXED32 -> typed("integer", "int32");
            case INT64, SINT64, SFIXED64, UINT32, FIXED32 -> typed("integer", "int64");
            case UINT64, FIXED64, BIG_INTEGER -> ImmutableMap.of("type", "integer");
            case FLOAT -> typed("number", "float");
            case DOUBLE -> typed("number", "double");
            case BIG_DECIMAL -> ImmutableMap.of("type", "number");
            case STRING, CHARACTER -> TEXT;
            case BYTES, DIGEST -> ImmutableMap.of("type", "string", "contentEncoding", "base16");
            case CLIENT_ID ->
                ImmutableMap.of(
                        "type", "string", "description", "A key of 64 hexadecimal digits, or its name in group.yaml.");
            case UUID -> typed("string", "uuid");
            case LOCAL_DATE -> typed("string", "date");
            case INSTANT -> typed("string", "date-time");
            case DURATION -> typed("string", "duration");
        };
    }

    private Map<String, Object> schema(Member field) {
        Map<String, Object> value = schema(field.type());
        return switch (field.label()) {
            case ONE -> value;
            case OPTIONAL -> ImmutableMap.of("anyOf", List.of(value, ImmutableMap.of("type", "null")));
            case LIST, UNPACKED_LIST -> ImmutableMap.of("type", "array", "items", value);
        };
    }

    /** A type gets its name before its members do, so it may contain itself. Another type of that name gets a number. */
    private String component(int index, DataType type) {
        if (!names.containsKey(index)) {
            String plain = type.name().replaceAll("[^A-Za-z0-9]", "");
            String name = plain;
            for (int number = 2; schemas.putIfAbsent(name, TEXT) != null; number++) {
                name = plain + number;
            }
            names.put(index, name);
            schemas.put(name, definition(type));
        }
        return requireNonNull(names.get(index));
    }

    private Map<String, Object> definition(DataType type) {
        if (type.form() == Form.ENUM) {
            return ImmutableMap.of("type", "string", "enum", Lists.transform(type.members(), Member::name));
        } else if (type.form() == Form.UNION) {
            return ImmutableMap.of(
                    "oneOf",
                    type.members().stream()
                            .map(each ->
                                    object(ImmutableMap.of(each.name(), schema(each.type())), List.of(each.name())))
                            .toList());
        }
        Map<String, Object> properties = new LinkedHashMap<>();
        type.members().forEach(field -> properties.put(field.name(), schema(field)));
        return object(
                properties,
                type.members().stream()
                        .filter(field -> isRequired(type, field))
                        .map(Member::name)
                        .toList());
    }

    private static Map<String, Object> object(Map<String, Object> properties, List<String> required) {
        return ImmutableMap.of("type", "object", "properties", properties, "required", required);
    }

    private static boolean isRequired(DataType type, Member field) {
        return type.form() == Form.RECORD && field.label() == Label.ONE && field.since() == 1;
    }
}
