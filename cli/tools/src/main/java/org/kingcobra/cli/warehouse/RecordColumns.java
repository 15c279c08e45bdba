package org.kingcobra.cli.warehouse;

import com.google.common.primitives.Ints;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.http.internal.JsonFactories;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.jr.ob.JSON;

/**
 * The Parquet columns of one type, which it fills from the JSON of {@code JsonDecoder}. A record gives a column for
 * each field, such as {@code value_id_number}. Lists, sets, maps, unions and records that contain themselves stay JSON.
 */
final class RecordColumns {
    static final String TEXT = "optional binary %s (STRING);";
    static final String TIME = "optional int64 %s (TIMESTAMP(MICROS,true));";
    static final String NUMBER = "optional int64 %s;";
    static final String TRUTH = "optional boolean %s;";
    private static final String OFFSET = ".offset_seconds";
    private static final JsonFactory JSON = JsonFactories.builder().build();

    private record Cell(int position, Function<String, Object> parser) {}

    private final ApiSchema schema;
    private final String root;
    private final Map<String, Cell> byPath = new HashMap<>();
    private final Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    private final StringBuilder columns = new StringBuilder();

    RecordColumns(ApiSchema schema, int type, String root) {
        this.schema = schema;
        this.root = root;
        addType(root, type, List.of());
    }

    static String column(String template, String name) {
        return template.replace("%s", name);
    }

    private void addType(String path, int index, List<Integer> enclosing) {
        ApiSchema.DataType type = schema.type(index);
        switch (enclosing.contains(index) ? ApiSchema.Form.UNION : type.form()) {
            case RECORD, GENERATED, BOX -> {
                for (ApiSchema.Member member : type.members()) {
                    String inner = type.form() == ApiSchema.Form.BOX ? path : path + "." + member.name();
                    if (member.label() == ApiSchema.Label.ONE || member.label() == ApiSchema.Label.OPTIONAL) {
                        addType(
                                inner,
                                member.type(),
                                Stream.concat(enclosing.stream(), Stream.of(index))
                                        .toList());
                    } else {
                        addColumn(inner, TEXT, text -> text);
                    }
                }
            }
            case BOOL -> addColumn(path, TRUTH, Boolean::valueOf);
            case BYTE, SHORT, INT32, INT64, UINT32, SINT32, SINT64, FIXED32, SFIXED32, SFIXED64 ->
                addColumn(path, NUMBER, Long::valueOf);
            case UINT64, FIXED64 -> addColumn(path, "optional int64 %s (INTEGER(64,false));", Long::parseUnsignedLong);
            case FLOAT -> addColumn(path, "optional float %s;", Float::valueOf);
            case DOUBLE -> addColumn(path, "optional double %s;", Double::valueOf);
            case INSTANT -> addColumn(path, TIME, text -> micros(Instant.parse(text)));
            case OFFSET_DATE_TIME -> {
                addColumn(path, TIME, text -> micros(OffsetDateTime.parse(text).toInstant()));
                addColumn(path + OFFSET, NUMBER, text ->
                        (long) OffsetDateTime.parse(text).getOffset().getTotalSeconds());
            }
            case LOCAL_DATE_TIME ->
                addColumn(
                        path,
                        "optional int64 %s (TIMESTAMP(MICROS,false));",
                        text -> micros(LocalDateTime.parse(text).toInstant(ZoneOffset.UTC)));
            case YEAR -> addColumn(path, NUMBER, Long::valueOf);
            case DURATION -> addColumn(path, NUMBER, text -> TimeUnit.MICROSECONDS.convert(Duration.parse(text)));
            case LOCAL_DATE ->
                addColumn(
                        path,
                        "optional int32 %s (DATE);",
                        text -> Math.max(
                                -Integer.MAX_VALUE,
                                Ints.saturatedCast(LocalDate.parse(text).toEpochDay())));
            default -> addColumn(path, TEXT, text -> text);
        }
    }

    private static long micros(Instant time) {
        return Math.max(-Long.MAX_VALUE, TimeUnit.MICROSECONDS.convert(Duration.between(Instant.EPOCH, time)));
    }

    private void addColumn(String path, String template, Function<String, Object> parser) {
        StringBuilder name = new StringBuilder(path.replace('.', '_'));
        while (!names.add(name.toString())) {
            name.append('_');
        }
        byPath.put(path, new Cell(byPath.size(), parser));
        columns.append(column(template, name.toString()));
    }

    /** In Parquet's schema language. */
    String columns() {
        return columns.toString();
    }

    /** Appends a cell for each column. An empty {@code Optional} leaves nulls. */
    void append(String json, List<@Nullable Object> row) {
        int first = row.size();
        byPath.forEach((path, cell) -> row.add(null));
        try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), json)) {
            parser.nextToken();
            read(root, parser, json, (position, value) -> row.set(first + position, value));
        }
    }

    private void read(String path, JsonParser parser, String json, BiConsumer<Integer, Object> row) {
        if (parser.currentToken() == JsonToken.VALUE_NULL) {
            return;
        }
        Cell cell = byPath.get(path);
        if (cell == null) {
            while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
                String inner = path + "." + parser.currentName();
                parser.nextToken();
                read(inner, parser, json, row);
            }
        } else if (parser.currentToken().isStructStart()) {
            int from = (int) parser.currentTokenLocation().getCharOffset();
            row.accept(cell.position(), json.substring(from, (int)
                    parser.skipChildren().currentLocation().getCharOffset()));
        } else {
            row.accept(cell.position(), cell.parser().apply(parser.getString()));
            Cell offset = byPath.get(path + OFFSET);
            if (offset != null) {
                row.accept(offset.position(), offset.parser().apply(parser.getString()));
            }
        }
    }
}
