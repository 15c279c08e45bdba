package org.kingcobra.cli.mqtt;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.google.common.collect.Lists;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.kingcobra.fusion.FusionResult;
import org.kingcobra.fusion.service.AlarmRaised;
import org.kingcobra.fusion.service.ChannelRules;
import org.kingcobra.fusion.service.ClosedRound;
import org.kingcobra.fusion.service.FusionConfig;

/** The JSON messages that the bridge publishes. Numbers are in the channel's physical unit, and sensors have their names. */
final class Reports {
    private static final JsonFactory JSON = new JsonFactory();

    private interface Fields {
        void write(JsonGenerator json) throws IOException;
    }

    private Reports() {}

    /** @param config that of the round's epoch */
    static String fused(ClosedRound round, FusionConfig config) {
        ChannelRules.Unit unit = config.rules().unit();
        return object(json -> {
            json.writeStringField("time", round.time().toString());
            json.writeStringField("outcome", round.result().outcome().name());
            if (round.result() instanceof FusionResult.Fused fused) {
                number(json, "value", unit.decimal(fused.estimate().value()));
                number(json, "lo", unit.decimal(fused.bounds().lo()));
                number(json, "hi", unit.decimal(fused.bounds().hi()));
                json.writeStringField("unit", unit.name());
                json.writeNumberField("sensors", fused.present());
            }
            names(
                    json,
                    "accused",
                    Lists.transform(
                            round.result().accused(),
                            one -> config.sensor(one.sensor()).name()));
            names(
                    json,
                    "alarmed",
                    Lists.transform(
                            round.watch().alarmed(), one -> config.sensor(one).name()));
            if (round.watch().tauOrWidthIsWrong()) {
                json.writeBooleanField("tauOrWidthIsWrong", true);
            }
        });
    }

    static String alarm(AlarmRaised alarm) {
        return object(json -> {
            json.writeStringField("time", alarm.time().toString());
            names(json, "sensors", alarm.sensors());
            json.writeStringField("evidence", "statistics");
            json.writeStringField("premise", alarm.premise());
        });
    }

    static String counts(Instant now, int waiting, Map<String, Long> counts) {
        return object(json -> {
            json.writeStringField("time", now.toString());
            json.writeNumberField("waiting", waiting);
            for (Map.Entry<String, Long> count : counts.entrySet()) {
                json.writeNumberField(count.getKey(), count.getValue().longValue());
            }
        });
    }

    private static void number(JsonGenerator json, String field, BigDecimal number) throws IOException {
        json.writeFieldName(field);
        json.writeNumber(number.toPlainString());
    }

    private static void names(JsonGenerator json, String field, List<String> names) throws IOException {
        json.writeFieldName(field);
        json.writeArray(names.toArray(String[]::new), 0, names.size());
    }

    private static String object(Fields fields) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(text)) {
            json.writeStartObject();
            fields.write(json);
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }
}
