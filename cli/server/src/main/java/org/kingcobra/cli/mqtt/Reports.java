package org.kingcobra.cli.mqtt;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Lists;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Statuses;
import org.kingcobra.cli.JsonOutput;
import org.kingcobra.cli.JsonOutput.Raw;
import org.kingcobra.fusion.FusionResult;
import org.kingcobra.fusion.service.AlarmRaised;
import org.kingcobra.fusion.service.ClosedRound;
import org.kingcobra.fusion.service.FusedValue;
import org.kingcobra.fusion.service.FusionConfig;

/** The JSON messages that the bridge publishes. Numbers are in the channel's physical unit, and sensors have their names. */
final class Reports {
    private record RoundJson(
            Instant time,
            String outcome,
            @Nullable Raw value,
            @Nullable Raw lo,
            @Nullable Raw hi,
            @Nullable String unit,
            @Nullable Integer sensors,
            List<String> accused,
            List<String> alarmed,
            List<String> silent,
            @Nullable List<String> excluded,
            @Nullable Boolean tauOrWidthIsWrong,
            @Nullable Boolean detectionIsOff) {}

    private record AlarmJson(Instant time, List<String> sensors, String evidence, String premise) {}

    private Reports() {}

    /** @param config that of the round's epoch */
    static String fused(ClosedRound round, FusionConfig config) {
        FusedValue value = round.value().orElse(null);
        List<Integer> excluded = round.watch().excluded();
        FusionResult.Fused fused = round.result() instanceof FusionResult.Fused result ? result : null;
        return JsonOutput.of(new RoundJson(
                round.time(),
                round.result().outcome().name(),
                value == null ? null : plain(value.estimate()),
                value == null ? null : plain(value.lower()),
                value == null ? null : plain(value.upper()),
                value == null ? null : round.unit().name(),
                fused == null ? null : fused.present(),
                Lists.transform(
                        round.result().accused(),
                        one -> config.sensor(one.sensor()).name()),
                Lists.transform(
                        round.watch().alarmed(), one -> config.sensor(one).name()),
                Lists.transform(
                        round.watch().silent(), one -> config.sensor(one).name()),
                excluded.isEmpty()
                        ? null
                        : Lists.transform(excluded, one -> config.sensor(one).name()),
                round.watch().tauOrWidthIsWrong() ? true : null,
                round.watch().isDetectionOff() ? true : null));
    }

    static String alarm(AlarmRaised alarm) {
        return JsonOutput.of(
                new AlarmJson(alarm.time(), alarm.sensors(), "statistics", Statuses.render(alarm.premise())));
    }

    static String counts(Instant now, int waiting, Map<String, Long> counts) {
        return JsonOutput.of(ImmutableMap.builder()
                .put("time", now)
                .put("waiting", waiting)
                .putAll(counts)
                .buildOrThrow());
    }

    private static Raw plain(BigDecimal number) {
        return new Raw(number.toPlainString());
    }
}
