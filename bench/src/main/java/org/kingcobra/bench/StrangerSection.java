package org.kingcobra.bench;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.kingcobra.bench.EchoSection.EchoService;
import org.kingcobra.bench.StrangerFlood.Tactic;
import org.kingcobra.bench.kill.ProcessGroup;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.ClosedLoop;
import org.kingcobra.bench.measure.InterleavedRuns.Entrant;
import org.kingcobra.bench.measure.Load;
import org.kingcobra.bench.report.Figure;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.membership.ClientPolicy;
import org.kingcobra.bft.model.Identity;

/** Listed clients of four processes, in turns with and without a {@link StrangerFlood} at every replica. */
final class StrangerSection {
    private static final int CLIENTS = 8;
    private static final int WARMUP_WINDOWS = 15;
    private static final double KEPT_PERCENT_MIN = 70;

    private StrangerSection() {}

    static List<BenchRow> run(BenchRun benchRun) {
        try (ProcessGroup group = new ProcessGroup(ProcessSection.class, Durability.DURABLE)) {
            benchRun.report("starting four processes");
            var unused = group.startAll();
            GroupConfig config = group.config();
            GroupAuthority authority = new GroupAuthority(
                    group.client(config.identity(GroupConfig.AUTHORITY), ProcessSection.UNDER_FAULTS));
            authority.serve(ClientPolicy.LISTED);
            List<Client> clients = Stream.generate(() -> listed(group, authority))
                    .limit(CLIENTS)
                    .toList();
            benchRun.report("warming up the four processes");
            var unusedWindow = flooded(config, Tactic.REQUESTS, closedLoop(clients, CLIENTS))
                    .run(WARMUP_WINDOWS * benchRun.scale().pace().windowNanos());
            List<BenchRow> rows = new ArrayList<>();
            for (int count : List.of(1, CLIENTS)) {
                Load calm = closedLoop(clients, count);
                String title = "closed loop, " + count + " listed, ";
                rows.addAll(benchRun.contest(
                        new Entrant(
                                "listed-calm-" + count,
                                title + "undisturbed",
                                "operations",
                                ProcessSection.withoutCpu(calm)),
                        new Entrant(
                                "listed-flooded-" + count,
                                title + "a stranger floods every replica",
                                "operations",
                                ProcessSection.withoutCpu(flooded(config, Tactic.REQUESTS, calm)))));
            }
            rows.forEach(row -> row.ratios()
                    .forEach(ratio -> benchRun.note(Figure.of(
                                    row.name() + " against undisturbed",
                                    100 * ratio.times().median(),
                                    "%")
                            .atLeast(KEPT_PERCENT_MIN))));
            rows.addAll(underHandshakes(benchRun, config, closedLoop(clients, CLIENTS)));
            return rows;
        }
    }

    /** These rows have no target: the stranger's half of each handshake takes this machine's processors too. */
    private static List<BenchRow> underHandshakes(BenchRun benchRun, GroupConfig config, Load calm) {
        String title = "closed loop, " + CLIENTS + " listed, ";
        return benchRun.contest(
                new Entrant(
                        "listed-calm-handshakes", title + "undisturbed", "operations", ProcessSection.withoutCpu(calm)),
                new Entrant(
                        "listed-redialed-handshakes",
                        title + "a stranger redials every replica",
                        "operations",
                        ProcessSection.withoutCpu(flooded(config, Tactic.HANDSHAKES, calm))));
    }

    private static Client listed(ProcessGroup group, GroupAuthority authority) {
        Identity key = Identities.generate();
        authority.permit(key.id());
        return group.client(key, ProcessSection.UNDER_FAULTS);
    }

    private static Load closedLoop(List<Client> clients, int count) {
        return new ClosedLoop(
                count,
                client -> clients.get(client)
                        .execute(EchoService.TAG, ByteString.EMPTY)
                        .orThrow());
    }

    private static Load flooded(GroupConfig config, Tactic tactic, Load load) {
        return nanos -> {
            try (StrangerFlood flood = new StrangerFlood(config, tactic)) {
                flood.start();
                return load.run(nanos);
            }
        };
    }
}
