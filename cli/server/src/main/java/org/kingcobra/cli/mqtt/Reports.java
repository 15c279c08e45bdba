package org.kingcobra.cli.mqtt;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.kingcobra.bft.Statuses;
import org.kingcobra.cli.JsonObject;
import org.kingcobra.cli.JsonOutput;
import org.kingcobra.cli.JsonOutput.Raw;
import org.kingcobra.fusion.FusionResult;
import org.kingcobra.fusion.service.AlarmRaised;
import org.kingcobra.fusion.service.ClosedRound;
import org.kingcobra.fusion.service.FusionConfig;

/** The JSON messages that the bridge publishes. Numbers are in the channel's physical unit, and sensors have their names. */
final class Reports {
    private record AlarmJson(Instant time, List<String> sensors, String evidence, String premise) {}

    private Reports() {}

    /** @param config that of the round's epoch */
    static String fused(ClosedRound round, FusionConfig config) {
        JsonObject json = new JsonObject()
                .with("time", round.time())
                .with("outcome", round.result().outcome().name());
        round.value()
                .ifPresent(value -> json.with("value", plain(value.estimate()))
                        .with("lo", plain(value.lower()))
                        .with("hi", plain(value.upper()))
                        .with("unit", round.unit().name()));
        if (round.result() instanceof FusionResult.Fused fused) {
            json.put("sensors", fused.present());
        }
        Function<Integer, String> name = sensor -> config.sensor(sensor).name();
        List<String> excluded = round.watch().excluded().stream().map(name).toList();
        return JsonOutput.of(json.withEach("accused", round.result().accused(), one -> name.apply(one.sensor()))
                .withEach("alarmed", round.watch().alarmed(), name)
                .withEach("silent", round.watch().silent(), name)
                .withPresent("excluded", Optional.of(excluded).filter(names -> !names.isEmpty()))
                .withPresent(
                        "tauOrWidthIsWrong",
                        Optional.of(true).filter(_ -> round.watch().tauOrWidthIsWrong()))
                .withPresent(
                        "detectionIsOff",
                        Optional.of(true).filter(_ -> round.watch().isDetectionOff())));
    }

    static String alarm(AlarmRaised alarm) {
        return JsonOutput.of(
                new AlarmJson(alarm.time(), alarm.sensors(), "statistics", Statuses.render(alarm.premise())));
    }

    static String counts(Instant now, int waiting, Map<String, Long> counts) {
        return JsonOutput.of(
                new JsonObject().with("time", now).with("waiting", waiting).withAll(counts));
    }

    private static Raw plain(BigDecimal number) {
        return new Raw(number.toPlainString());
    }
}
