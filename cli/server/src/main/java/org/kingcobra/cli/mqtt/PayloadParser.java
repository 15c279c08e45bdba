package org.kingcobra.cli.mqtt;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.CharMatcher;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.fusion.service.SensorValue;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;

/** Reads the values in a device's message: a plain number, a field of JSON, or a SenML pack in JSON (RFC 8428). */
record PayloadParser(String sensor, Route route, Instant arrival) {
    static final int BYTES_MAX = 16 << 10;

    private static final int LISTED_MAX = 20;
    private static final int POINTER_LENGTH_MAX = 256;

    /** Its bounds keep all arithmetic short. */
    private static final Pattern NUMBER =
            Pattern.compile("[+-]?(\\d{1,40}(\\.\\d{0,60})?|\\.\\d{1,60})([eE][+-]?0?\\d{1,2})?");

    /** A smaller SenML time is relative to now. */
    private static final BigDecimal ABSOLUTE_SECONDS_MIN = BigDecimal.valueOf(1L << 28);

    private static final Instant TIME_MAX = Instant.parse("9999-01-01T00:00:00Z");

    private static final CharMatcher SEPARATORS = CharMatcher.anyOf(":/.");

    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(16)
                    .maxNameLength(128)
                    .build())
            .build();

    /** The value of an OPC UA DataValue in JSON (OPC 10000-6, 5.4.2.18). Before version 1.05, it may lie in a Body. */
    private static final Pattern DATA_VALUE = Pattern.compile("(.*)/Value(/Body)?(/\\d+)*");

    /** Where the versions and encodings of a DataValue have its status. A bad status may also replace the value. */
    private static final ImmutableList<String> STATUS_FIELDS = ImmutableList.of(
            "/Status/Symbol",
            "/Status/Code",
            "/Status",
            "/StatusCode/Symbol",
            "/StatusCode/Code",
            "/StatusCode",
            "/Value/Code");

    /** The two highest of a status code's 32 bits are its severity, which is 0 for Good. */
    private static final int SEVERITY_SHIFT = 30;

    /** The device says that it has no usable value. */
    static final class BadStatusException extends IllegalArgumentException {

        BadStatusException(String status) {
            super("the device reports the OPC UA status " + SafeText.of(status) + ": check its sensor");
        }
    }

    /** The sensor has failed, the route is wrong, or the message is about something else. */
    static final class FieldMissingException extends IllegalArgumentException {

        FieldMissingException(String field, Set<String> found) {
            super("expected a number under " + field + ": check the device, or set the route's #FIELD to one of "
                    + listed(found) + ". If the topic has other messages too, end its --mqtt-hold with ,mixed");
        }
    }

    /** At least one value, each with a time. Throws an {@link IllegalArgumentException} with the reason otherwise. */
    List<SensorValue> read(ByteBuffer payload) {
        checkArgument(
                payload.remaining() <= BYTES_MAX, "expected at most %s bytes, got %s", BYTES_MAX, payload.remaining());
        String text =
                StandardCharsets.UTF_8.decode(payload).toString().trim(); // C programs often send their final NUL.
        if (!text.startsWith("{") && !text.startsWith("[")) {
            checkArgument(route.time().isEmpty(), "expected JSON with a time, got %s", SafeText.of(text));
            return List.of(SensorValue.of(sensor, number(CharMatcher.is('"').trimFrom(text)))
                    .at(arrival));
        }
        try {
            Map<String, String> scalars = scalars(text);
            String pointer = pointer(route.field().orElse("/value"));
            checkDataValue(pointer, scalars);
            String value = scalars.get(pointer);
            if (value != null) {
                return List.of(
                        route.field().isPresent() ? named(number(value), scalars) : ofOwnForm(number(value), scalars));
            }
            if (route.time().isEmpty()
                    && text.startsWith("[")
                    && scalars.keySet().stream().anyMatch(key -> key.endsWith("/v"))) {
                return senml(scalars);
            }
            throw new FieldMissingException(
                    pointer,
                    Maps.filterValues(scalars, each -> NUMBER.matcher(each).matches())
                            .keySet());
        } catch (JacksonException e) {
            throw new IllegalArgumentException("expected JSON: " + e.getOriginalMessage(), e);
        } catch (DateTimeException | ArithmeticException e) {
            throw new IllegalArgumentException(
                    "expected a time in seconds since 1970, or in ISO 8601 with an offset: end the route with #FIELD#TIME#ms"
                            + " for milliseconds, or with #FIELD for the time of arrival",
                    e);
        }
    }

    /** Refuses a DataValue whose status is not Good, or whose value is null. */
    private static void checkDataValue(String pointer, Map<String, String> scalars) {
        Matcher dataValue = DATA_VALUE.matcher(pointer);
        if (!dataValue.matches()) {
            return;
        }
        for (String field : STATUS_FIELDS) {
            String status = scalars.getOrDefault(dataValue.group(1) + field, "");
            Long code = Longs.tryParse(status);
            if (code == null
                    ? status.startsWith("Bad") || status.startsWith("Uncertain")
                    : code >> SEVERITY_SHIFT != 0) {
                throw new BadStatusException(status);
            }
        }
        checkArgument(
                scalars.containsKey(pointer) || !scalars.containsKey(dataValue.group(1) + "/UaType"),
                "expected a number under %s: if the device leaves out a value of 0, choose its verbose encoding",
                pointer);
    }

    /** The scalars of a document as text, by their JSON Pointers (RFC 6901), in their order. */
    private static Map<String, String> scalars(String text) {
        Map<String, String> scalars = new LinkedHashMap<>();
        try (JsonParser json = JSON.createParser(ObjectReadContext.empty(), text)) {
            do {
                if (json.nextToken().isScalarValue()) {
                    String pointer = json.streamReadContext().pathAsPointer().toString();
                    checkArgument(
                            pointer.length() <= POINTER_LENGTH_MAX,
                            "expected paths of at most %s characters",
                            POINTER_LENGTH_MAX);
                    scalars.put(pointer, json.getString());
                }
            } while (!json.streamReadContext().inRoot());
            checkArgument(json.nextToken() == null, "expected nothing after the JSON value");
        }
        return scalars;
    }

    /** A path with dots is short for a pointer. */
    private static String pointer(String path) {
        return path.startsWith("/")
                ? path
                : "/" + path.replace("~", "~0").replace("/", "~1").replace('.', '/');
    }

    private static Optional<String> optional(Map<String, String> scalars, String pointer) {
        return Optional.ofNullable(scalars.get(pointer)).filter(text -> !text.equals("null"));
    }

    /** A device's other fields can mean anything, so only those of the route are read. */
    private SensorValue named(BigDecimal value, Map<String, String> scalars) {
        Optional<String> time = route.time()
                .map(path -> optional(scalars, pointer(path))
                        .orElseThrow(() -> new IllegalArgumentException("expected a time under " + pointer(path)
                                + ": set the route's #TIME to one of " + listed(scalars.keySet()))));
        return SensorValue.of(sensor, value).at(time.map(this::time).orElse(arrival));
    }

    private SensorValue ofOwnForm(BigDecimal value, Map<String, String> scalars) {
        Optional<Instant> time = optional(scalars, "/time").map(this::time);
        Optional<ByteString> signature = optional(scalars, "/signature")
                .map(text -> ByteString.copyFrom(Base64.getDecoder().decode(text)));
        checkArgument(signature.isEmpty() || time.isPresent(), "expected the signed time beside the signature");
        return new SensorValue(sensor, value, Optional.of(time.orElse(arrival)), optional(scalars, "/unit"), signature);
    }

    private Instant time(String text) {
        Instant time = NUMBER.matcher(text).matches()
                ? after(Instant.EPOCH, number(text).movePointLeft(route.isInMillis() ? 3 : 0))
                : OffsetDateTime.parse(text.replace(' ', 'T')).toInstant();
        if (time.isAfter(TIME_MAX)) {
            throw new DateTimeException(text);
        }
        return time;
    }

    private static List<String> listed(Set<String> names) {
        return names.stream().limit(LISTED_MAX).map(SafeText::of).toList();
    }

    /** The fields of each element of an array, by their labels. */
    private static List<Map<String, String>> records(Map<String, String> scalars) {
        Map<String, Map<String, String>> records = new LinkedHashMap<>();
        scalars.forEach((pointer, text) -> {
            int end = pointer.indexOf('/', 1);
            checkArgument(end > 0, "expected a SenML record in the array");
            if (!text.equals("null")) {
                records.computeIfAbsent(pointer.substring(0, end), index -> new TreeMap<>())
                        .put(pointer.substring(end + 1), text);
            }
        });
        return List.copyOf(records.values());
    }

    /** A base field holds until a later record has it again. */
    private List<SensorValue> senml(Map<String, String> scalars) {
        Map<String, String> bases = new TreeMap<>();
        Set<String> found = new TreeSet<>();
        Set<String> names = new TreeSet<>();
        List<SensorValue> values = new ArrayList<>();
        for (Map<String, String> record : records(scalars)) {
            checkArgument(
                    record.keySet().stream().noneMatch(label -> label.endsWith("_")),
                    "a SenML field that must be understood is unknown");
            checkArgument(
                    number(record.getOrDefault("bver", "10")).compareTo(BigDecimal.TEN) <= 0,
                    "expected SenML up to version 10");
            bases.putAll(Maps.filterKeys(record, label -> label.startsWith("b")));
            String name = bases.getOrDefault("bn", "") + record.getOrDefault("n", "");
            if (!record.containsKey("v")) {
                continue;
            }
            found.add(name);
            if (isSelected(name, record.getOrDefault("n", ""))) {
                names.add(name);
                BigDecimal seconds = resolve("t", bases, record);
                Instant time = after(seconds.compareTo(ABSOLUTE_SECONDS_MIN) < 0 ? arrival : Instant.EPOCH, seconds);
                Optional<String> unit =
                        Optional.ofNullable(record.get("u")).or(() -> Optional.ofNullable(bases.get("bu")));
                values.add(new SensorValue(
                        sensor, resolve("v", bases, record), Optional.of(time), unit, Optional.empty()));
            }
        }
        if (names.isEmpty()) {
            throw new FieldMissingException(route.field().orElse("a SenML name"), found);
        }
        checkArgument(
                names.size() == 1,
                "expected numbers under one SenML name: set the route's #FIELD to one of %s",
                listed(names));
        return values;
    }

    /** Only whole parts of a name match, so "temp" does not select "cpu_temp". */
    private boolean isSelected(String name, String withoutBase) {
        String wanted = route.field().orElse(name);
        int start = name.length() - wanted.length();
        return wanted.equals(withoutBase)
                || (name.endsWith(wanted)
                        && (start == 0 || SEPARATORS.matchesAnyOf(name.substring(start - 1, start + 1))));
    }

    private static BigDecimal resolve(String label, Map<String, String> bases, Map<String, String> record) {
        return number(bases.getOrDefault("b" + label, "0")).add(number(record.getOrDefault(label, "0")));
    }

    private static Instant after(Instant start, BigDecimal seconds) {
        return start.plusMillis(
                seconds.movePointRight(3).setScale(0, RoundingMode.FLOOR).longValueExact());
    }

    private static BigDecimal number(String text) {
        if (!NUMBER.matcher(text).matches()) {
            throw new IllegalArgumentException("expected a number, got " + SafeText.of(text));
        }
        return new BigDecimal(text);
    }
}
