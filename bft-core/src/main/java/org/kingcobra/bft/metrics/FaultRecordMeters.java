package org.kingcobra.bft.metrics;

import com.google.common.base.Ascii;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.kingcobra.bft.status.Conviction;
import org.kingcobra.bft.status.FaultRecord;

/** The gauges that name convicted and absent replicas. A series ends with its entry, so the {@link FaultRecord} bounds their number. */
final class FaultRecordMeters {
    private final MultiGauge convictions;
    private final MultiGauge absences;

    FaultRecordMeters(MeterRegistry registry, Tags tags) {
        convictions = MultiGauge.builder("kingcobra.conviction.timestamp.seconds")
                .description(
                        "The agreed time of each conviction that is not lifted. The role is voter, learner, standby or "
                                + "removed")
                .tags(tags)
                .register(registry);
        absences = MultiGauge.builder("kingcobra.absent.seconds")
                .description(
                        "Time within the last day in which the group has not heard from a replica, in steps of five "
                                + "minutes")
                .tags(tags)
                .register(registry);
    }

    synchronized void update(FaultRecord record) {
        Map<Tags, Long> times = new LinkedHashMap<>();
        for (Conviction conviction : record.convictions()) {
            String role = record.replicas().stream()
                    .filter(each -> each.key().equals(conviction.key()))
                    .map(each -> Ascii.toLowerCase(each.role().name()))
                    .findFirst()
                    .orElse("removed");
            if (conviction.lift().isEmpty()) {
                times.put(
                        tagsOf(conviction.replica(), conviction.party())
                                .and(
                                        "offense",
                                        Ascii.toLowerCase(conviction.offense().name()),
                                        "role",
                                        role),
                        conviction.time().getEpochSecond());
            }
        }
        replaceRows(convictions, times);
        replaceRows(
                absences,
                record.replicas().stream()
                        .collect(Collectors.toMap(
                                each -> tagsOf(each.id(), each.party()), FaultRecordMeters::absentSeconds)));
    }

    private static long absentSeconds(FaultRecord.Entry replica) {
        long intervals = (long) replica.availability().intervals()
                - replica.availability().present();
        return TimeUnit.MINUTES.toSeconds(intervals * FaultRecord.Availability.INTERVAL_MINUTES);
    }

    private static Tags tagsOf(int peer, String party) {
        return Tags.of("peer", Integer.toString(peer), "party", party);
    }

    private static void replaceRows(MultiGauge gauge, Map<Tags, Long> values) {
        List<MultiGauge.Row<?>> rows = new ArrayList<>();
        values.forEach((tags, value) -> rows.add(MultiGauge.Row.of(tags, value)));
        gauge.register(rows, /* overwrite= */ true);
    }
}
