package org.kingcobra.cli.mqtt;

import static com.google.common.base.Preconditions.checkArgument;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.google.common.base.CharMatcher;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.fusion.service.SensorValue;

/** Reads the values in a device's message: a plain number, a JSON object, or a SenML pack in JSON (RFC 8428). */
final class Payloads {
    static final int BYTES_MAX = 16 << 10;

    /** Its bounds keep all arithmetic short. */
    private static final Pattern NUMBER =
            Pattern.compile("[+-]?(\\d{1,40}(\\.\\d{0,60})?|\\.\\d{1,60})([eE][+-]?0?\\d{1,2})?");

    /** A smaller SenML time is relative to now. */
    private static final BigDecimal ABSOLUTE_SECONDS_MIN = BigDecimal.valueOf(1L << 28);

    private static final CharMatcher SEPARATORS = CharMatcher.anyOf(":/.");

    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(8)
                    .maxNameLength(128)
                    .build())
            .build();

    private final String sensor;
    private final Optional<String> field;
    private final Instant arrival;

    /** @param field as in {@link Route} */
    Payloads(String sensor, Optional<String> field, Instant arrival) {
        this.sensor = sensor;
        this.field = field;
        this.arrival = arrival;
    }

    /** At least one value, each with a time. Throws an {@link IllegalArgumentException} with the reason otherwise. */
    List<SensorValue> read(ByteBuffer payload) {
        checkArgument(
                payload.remaining() <= BYTES_MAX, "expected at most %s bytes, got %s", BYTES_MAX, payload.remaining());
        String text =
                StandardCharsets.UTF_8.decode(payload).toString().trim(); // C programs often send their final NUL.
        if (!text.startsWith("{") && !text.startsWith("[")) {
            return List.of(SensorValue.of(sensor, number(text)).at(arrival));
        }
        try (JsonParser json = JSON.createParser(text)) {
            List<SensorValue> values =
                    json.nextToken() == JsonToken.START_ARRAY ? senml(json) : List.of(object(fields(json)));
            checkArgument(json.nextToken() == null, "expected nothing after the JSON value");
            return values;
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("expected JSON: " + e.getOriginalMessage(), e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (DateTimeException | ArithmeticException e) {
            throw new IllegalArgumentException(
                    "expected a time in seconds since 1970, or in ISO 8601 with an offset", e);
        }
    }

    /** The scalars of an object as text, by their paths. */
    private static Map<String, String> fields(JsonParser json) throws IOException {
        checkArgument(json.currentToken() == JsonToken.START_OBJECT, "expected a SenML record in the array");
        Map<String, String> fields = new TreeMap<>();
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String name = json.currentName();
            switch (json.nextToken()) {
                case START_OBJECT -> fields(json).forEach((inner, text) -> fields.put(name + "." + inner, text));
                case START_ARRAY, VALUE_NULL -> json.skipChildren();
                default -> fields.put(name, json.getText());
            }
        }
        return fields;
    }

    private SensorValue object(Map<String, String> fields) {
        String name = field.orElse("value");
        String value = fields.get(name);
        if (value == null) {
            throw new IllegalArgumentException(
                    "expected the field " + name + ": name another with #FIELD in --mqtt-channel");
        }
        Optional<Instant> time = Optional.ofNullable(fields.get("time"))
                .map(text -> NUMBER.matcher(text).matches()
                        ? after(Instant.EPOCH, number(text))
                        : OffsetDateTime.parse(text).toInstant());
        Optional<ByteString> signature = Optional.ofNullable(fields.get("signature"))
                .map(text -> ByteString.copyFrom(Base64.getDecoder().decode(text)));
        checkArgument(signature.isEmpty() || time.isPresent(), "expected the signed time beside the signature");
        return new SensorValue(
                sensor,
                number(value),
                Optional.of(time.orElse(arrival)),
                Optional.ofNullable(fields.get("unit")),
                signature);
    }

    /** A base field holds until a later record has it again. */
    private List<SensorValue> senml(JsonParser json) throws IOException {
        Map<String, String> bases = new TreeMap<>();
        Set<String> names = new TreeSet<>();
        List<SensorValue> values = new ArrayList<>();
        while (json.nextToken() != JsonToken.END_ARRAY) {
            Map<String, String> record = fields(json);
            checkArgument(
                    record.keySet().stream().noneMatch(label -> label.endsWith("_")),
                    "a SenML field that must be understood is unknown");
            checkArgument(
                    number(record.getOrDefault("bver", "10")).compareTo(BigDecimal.TEN) <= 0,
                    "expected SenML up to version 10");
            bases.putAll(Maps.filterKeys(record, label -> label.startsWith("b")));
            String name = bases.getOrDefault("bn", "") + record.getOrDefault("n", "");
            if (record.containsKey("v") && isSelected(name, record.getOrDefault("n", ""))) {
                names.add(name);
                BigDecimal seconds = resolve("t", bases, record);
                Instant time = after(seconds.compareTo(ABSOLUTE_SECONDS_MIN) < 0 ? arrival : Instant.EPOCH, seconds);
                Optional<String> unit =
                        Optional.ofNullable(record.get("u")).or(() -> Optional.ofNullable(bases.get("bu")));
                values.add(new SensorValue(
                        sensor, resolve("v", bases, record), Optional.of(time), unit, Optional.empty()));
            }
        }
        checkArgument(
                names.size() == 1,
                "expected numbers under one SenML name, got %s names: choose one with #FIELD in --mqtt-channel",
                names.size());
        return values;
    }

    /** Only whole parts of a name match, so "temp" does not select "cpu_temp". */
    private boolean isSelected(String name, String withoutBase) {
        String wanted = field.orElse(name);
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
