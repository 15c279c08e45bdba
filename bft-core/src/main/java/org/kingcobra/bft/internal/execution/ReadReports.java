package org.kingcobra.bft.internal.execution;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.governance.Configurations;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.internal.storage.state.WorkMeter;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.status.ReportedReplica;

/**
 * Keeps clients' reports of false reads as replicated state. No rule reads them, so a false report harms no replica. A
 * report displaces only an older one of the same replica, so no client can hide that a replica was reported.
 */
final class ReadReports {
    private static final Duration SHOWN_FOR = Duration.ofDays(1);

    /** It covers rewriting the longest list of reports. */
    private static final long REPORT_STEPS = 1 << 11;

    record Report(ClientId client, Instant time) {}

    /** @param reports the newest first */
    record Reports(List<Report> reports) {}

    private final Configurations configurations;
    private final WorkMeter work;
    private final ReplicatedMap<ClientId, Reports> byReplica;

    ReadReports(StateSpace space, Configurations configurations) {
        this.configurations = configurations;
        this.work = space.work();
        this.byReplica = space.map("read-reports", Codec.CLIENT, RecordCodec.of(Reports.class));
    }

    /** On a report of a member's key: keep it in place of the client's earlier one. */
    Reply report(Ordered command, ByteString key) {
        work.spend(REPORT_STEPS);
        Configuration newest = configurations.chain().newest();
        if (key.size() != ClientId.BYTES || newest.replicaIdOf(new ClientId(key)) < 0) {
            return Reply.refused(CoreStatus.ACCUSATION_REFUSED, CoreReason.ACCUSED_HAS_LEFT.with());
        }
        ClientId replica = new ClientId(key);
        Report latest = new Report(command.client(), timeOf(command.agreedTimeMicros()));
        Stream<Report> others = of(replica).filter(earlier -> !earlier.client.equals(latest.client));
        byReplica.put(
                replica,
                new Reports(Stream.concat(Stream.of(latest), others)
                        .limit(ReportedReplica.CLIENTS_MAX)
                        .toList()));
        List.copyOf(byReplica.view().keySet()).stream()
                .filter(former -> newest.replicaIdOf(former) < 0)
                .forEach(byReplica::remove);
        return Reply.DONE;
    }

    /** Any client may ask, but only an operator learns who has reported, and can revoke a false reporter. */
    ReportedReplica.Listing list(long nowMicros, boolean namesReporters) {
        Instant oldest = timeOf(nowMicros).minus(SHOWN_FOR);
        List<ReportedReplica> reported = new ArrayList<>();
        configurations.chain().newest().members().forEach((id, member) -> {
            List<Report> recent =
                    of(member.key()).filter(each -> each.time.isAfter(oldest)).toList();
            if (!recent.isEmpty()) {
                List<ClientId> reporters =
                        namesReporters ? recent.stream().map(Report::client).toList() : List.of();
                reported.add(new ReportedReplica(id, recent.size(), recent.getFirst().time, reporters));
            }
        });
        return new ReportedReplica.Listing(reported);
    }

    private Stream<Report> of(ClientId replica) {
        return byReplica.getOrDefault(replica, new Reports(List.of())).reports.stream();
    }

    private static Instant timeOf(long agreedMicros) {
        return Instant.EPOCH.plus(agreedMicros / 1_000, ChronoUnit.MILLIS);
    }
}
