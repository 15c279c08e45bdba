package org.kingcobra.bench.report;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.BenchRow.PeerRatio;
import org.kingcobra.bench.measure.Spread;
import org.kingcobra.bench.measure.Window;

/** The report as one JSON object. docs/reference/benchmarks.md lists its fields. */
public final class JsonReport {
    public static final String SCHEMA = "kingcobra.bench";
    public static final int VERSION = 1;

    private static final JsonFactory JSON = new JsonFactory();

    private JsonReport() {}

    public static String of(Report report) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(text)) {
            json.writeStartObject();
            json.writeStringField("schema", SCHEMA);
            json.writeNumberField("version", VERSION);
            json.writeArrayFieldStart("summary");
            for (String sentence : report.summary()) {
                json.writeString(sentence);
            }
            json.writeEndArray();
            machine(json, report.machine());
            json.writeStringField("engine", report.engine());
            json.writeObjectFieldStart("pace");
            json.writeNumberField("windows", report.pace().windows());
            json.writeNumberField("windowMillis", report.pace().windowMillis());
            json.writeNumberField("warmupMillis", report.pace().warmupMillis());
            json.writeEndObject();
            json.writeArrayFieldStart("rows");
            for (BenchRow row : report.rows()) {
                row(json, report, row);
            }
            json.writeEndArray();
            json.writeArrayFieldStart("figures");
            for (Figure figure : report.figures()) {
                figure(json, figure);
            }
            json.writeEndArray();
            json.writeEndObject();
        } catch (IOException e) {
            throw new AssertionError("a StringWriter cannot fail", e);
        }
        return text.toString();
    }

    private static void figure(JsonGenerator json, Figure figure) throws IOException {
        json.writeStartObject();
        json.writeStringField("name", figure.name());
        json.writeNumberField("value", figure.value());
        json.writeStringField("unit", figure.unit());
        if (figure.target().isPresent()) {
            optional(json, figure.isUpperBound() ? "atMost" : "atLeast", figure.target());
            json.writeBooleanField("met", figure.isMet());
        }
        json.writeEndObject();
    }

    private static void machine(JsonGenerator json, Machine machine) throws IOException {
        json.writeObjectFieldStart("machine");
        json.writeStringField("processor", machine.processor());
        json.writeNumberField("cores", machine.cores());
        json.writeNumberField("memoryMebibytes", machine.memoryMebibytes());
        json.writeNumberField("heapMebibytes", machine.heapMebibytes());
        json.writeStringField("system", machine.system());
        json.writeStringField("java", machine.java());
        json.writeStringField("signatures", machine.signatures());
        json.writeNumberField("load", machine.load());
        json.writeEndObject();
    }

    private static void row(JsonGenerator json, Report report, BenchRow row) throws IOException {
        json.writeStartObject();
        json.writeStringField("name", row.name());
        json.writeStringField("title", row.title());
        json.writeStringField("unit", row.unit());
        if (!row.parameters().isEmpty()) {
            json.writeObjectFieldStart("parameters");
            for (Map.Entry<String, Integer> parameter : row.parameters().entrySet()) {
                json.writeNumberField(parameter.getKey(), parameter.getValue());
            }
            json.writeEndObject();
        }
        json.writeFieldName("perSecond");
        spread(json, row.perSecond());
        json.writeArrayFieldStart("windowsPerSecond");
        for (Window window : row.windows()) {
            json.writeNumber(window.perSecond());
        }
        json.writeEndArray();
        optional(json, "cpuMicros", row.cpuMicros());
        optional(json, "cpuMicrosWithoutCompiler", row.cpuMicrosWithoutCompiler());
        optional(json, "p50Millis", row.latencyMillis(50));
        optional(json, "p99Millis", row.latencyMillis(99));
        if (row.isAllocationMeasured()) {
            json.writeNumberField("bytesPerOperation", row.bytesPerOperation());
        }
        json.writeArrayFieldStart("ratios");
        for (PeerRatio ratio : row.ratios()) {
            json.writeStartObject();
            json.writeStringField("peer", ratio.peer());
            json.writeFieldName("times");
            spread(json, ratio.times());
            for (int percentile : List.of(50, 99)) {
                Optional<Spread> times = report.latencyRatio(row, ratio.peer(), percentile);
                if (times.isPresent()) {
                    json.writeFieldName("p" + percentile + "Times");
                    spread(json, times.get());
                }
            }
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    private static void optional(JsonGenerator json, String field, OptionalDouble value) throws IOException {
        if (value.isPresent()) {
            json.writeNumberField(field, value.getAsDouble());
        }
    }

    private static void spread(JsonGenerator json, Spread spread) throws IOException {
        json.writeStartObject();
        json.writeNumberField("median", spread.median());
        json.writeNumberField("min", spread.min());
        json.writeNumberField("max", spread.max());
        json.writeEndObject();
    }
}
