package org.kingcobra.cli.demo;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import org.kingcobra.demo.Chapter;
import org.kingcobra.demo.CloudReport;
import org.kingcobra.demo.InvariantCheck;
import org.kingcobra.demo.Population;
import org.kingcobra.demo.Scorecard;
import org.kingcobra.demo.StrategyResult;

/** The demo's report for programs (docs/reference/cli.md). */
final class DemoJson {
    private static final String SCHEMA = "kingcobra.demo";
    private static final int SCHEMA_VERSION = 2;

    private final JsonGenerator json;

    private DemoJson(JsonGenerator json) {
        this.json = json;
    }

    static String of(Population population, CloudReport report, List<StrategyResult> strategies) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = new JsonFactory().createGenerator(text)) {
            new DemoJson(json).write(population, report, strategies);
        } catch (IOException e) {
            throw new AssertionError("a StringWriter cannot fail", e);
        }
        return text + "\n";
    }

    private void write(Population population, CloudReport report, List<StrategyResult> strategies) throws IOException {
        json.writeStartObject();
        json.writeStringField("schema", SCHEMA);
        json.writeNumberField("version", SCHEMA_VERSION);
        json.writeNumberField("seed", population.seed());
        json.writeStringField("engine", report.engine());
        json.writeNumberField("members", population.members().size());
        json.writeNumberField("corrupt", population.corrupt());
        json.writeNumberField("rounds", population.rounds());
        json.writeNumberField("falseProofs", report.score().falseProofs());
        json.writeNumberField("falseAlarms", report.score().falseAlarms());
        json.writeNumberField("falseAlarmBound", report.score().falseAlarmBound());
        json.writeNumberField("honestObservations", report.score().honestObservations());
        json.writeNumberField("named", report.score().named());
        json.writeArrayFieldStart("strategies");
        for (StrategyResult strategy : strategies) {
            write(strategy);
        }
        json.writeEndArray();
        json.writeArrayFieldStart("offences");
        for (Scorecard.Row row : report.score().offences()) {
            write(row);
        }
        json.writeEndArray();
        write(report.cases());
        json.writeArrayFieldStart("rivals");
        for (Map.Entry<String, Long> rival : report.rivalLosses().entrySet()) {
            json.writeStartObject();
            json.writeStringField("name", rival.getKey());
            json.writeNumberField("loss", rival.getValue());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeArrayFieldStart("story");
        for (Chapter chapter : report.story()) {
            json.writeString(chapter.title() + ": " + String.join(" ", chapter.lines()));
        }
        json.writeEndArray();
        json.writeArrayFieldStart("invariants");
        for (InvariantCheck check : report.invariants()) {
            write(check);
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    private void write(StrategyResult strategy) throws IOException {
        json.writeStartObject();
        json.writeStringField("name", strategy.name());
        json.writeStringField("summary", strategy.summary());
        json.writeNumberField("profit", strategy.profit());
        json.writeNumberField("honestProfit", strategy.honestProfit());
        json.writeNumberField("gainOverHonest", strategy.gainOverHonest());
        json.writeNumberField("wronged", strategy.wronged());
        json.writeEndObject();
    }

    private void write(Scorecard.Row row) throws IOException {
        json.writeStartObject();
        json.writeStringField("name", row.name());
        json.writeStringField("ground", DemoText.ground(row));
        json.writeNumberField("offenders", row.offenders());
        json.writeNumberField("caught", row.caught());
        write("precision", row.precision());
        write("recall", row.recall());
        write("medianDelayRounds", row.medianDelayRounds());
        write("longestDelayRounds", row.longestDelayRounds());
        json.writeEndObject();
    }

    private void write(CloudReport.Cases cases) throws IOException {
        json.writeObjectFieldStart("cases");
        json.writeNumberField("decided", cases.decided());
        json.writeNumberField("appealed", cases.appealed());
        json.writeNumberField("wrong", cases.wrong());
        json.writeNumberField("corruptArbiters", cases.corruptArbiters());
        json.writeNumberField("corruptVotes", cases.corruptVotes());
        json.writeEndObject();
    }

    private void write(InvariantCheck check) throws IOException {
        json.writeStartObject();
        json.writeStringField("name", check.name());
        json.writeBooleanField("holds", !check.isBroken());
        if (check.failure().isPresent()) {
            json.writeStringField("failure", check.failure().get());
        }
        json.writeEndObject();
    }

    private void write(String field, OptionalDouble value) throws IOException {
        json.writeObjectField(field, value.isPresent() ? Double.valueOf(value.getAsDouble()) : null);
    }

    private void write(String field, OptionalInt value) throws IOException {
        json.writeObjectField(field, value.isPresent() ? Integer.valueOf(value.getAsInt()) : null);
    }
}
