package org.kingcobra.bench.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.Spread;

/**
 * The three sentences that begin a report. A part that was not measured is left out.
 *
 * @param rate the row with 64 clients
 * @param latency the row with one client
 * @param pauseMillis after crashes of the leader
 * @param shareLeft of the rate beside a slow replica, from 0 to 1
 */
public record Summary(
        Optional<BenchRow> rate, Optional<BenchRow> latency, Optional<Spread> pauseMillis, Optional<Spread> shareLeft) {
    public List<String> sentences(int proposalDelayMillis) {
        List<String> sentences = new ArrayList<>();
        rate.ifPresent(row -> sentences.add("Four replicas on this machine, with TLS and fsync, answer "
                + TextTable.number(row.perSecond().median()) + " operations a second from 64 clients."));
        latency.ifPresent(row -> sentences.add(String.format(
                Locale.ROOT,
                "One client waits %.1f ms for an answer in the median, and %.1f ms at the 99th percentile.",
                row.latencyMillis(50).orElseThrow(),
                row.latencyMillis(99).orElseThrow())));
        List<String> costs = new ArrayList<>();
        pauseMillis.ifPresent(pause ->
                costs.add(String.format(Locale.ROOT, "crashed leader costs a pause of %,.0f ms", pause.median())));
        shareLeft.ifPresent(share -> costs.add(String.format(
                Locale.ROOT,
                "replica that proposes %d ms late leaves %.0f %% of the rate",
                proposalDelayMillis,
                100 * share.median())));
        if (!costs.isEmpty()) {
            sentences.add("A " + String.join(", and a ", costs) + ".");
        }
        return sentences;
    }
}
