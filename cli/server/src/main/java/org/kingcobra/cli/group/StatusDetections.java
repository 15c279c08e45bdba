package org.kingcobra.cli.group;

import com.google.common.base.Ascii;
import com.google.common.base.CaseFormat;
import com.google.common.collect.Multimaps;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.idempotency.IdempotencyService.ShortWindow;
import org.kingcobra.bft.membership.ReplicaKey;
import org.kingcobra.bft.status.Conviction;
import org.kingcobra.bft.status.FaultRecord;
import org.kingcobra.bft.status.GroupStatus;
import org.kingcobra.bft.status.GroupStatus.MemberStatus;
import org.kingcobra.bft.status.PartyUsage;
import org.kingcobra.console.ServiceHealth;
import org.kingcobra.console.ServiceWarning;

/** Collects the detections for {@code status}, as lines and as JSON. No line mixes two kinds of evidence. */
final class StatusDetections {
    private static final int NAMES_SHOWN = 5;

    /** One entry of {@code --json} (docs/reference/client-commands.md). */
    record Detection(String kind, String subject, String name, String evidence, String reason) {}

    private final List<Detection> detections = new ArrayList<>();
    private final Consumer<String> lines;

    StatusDetections(Consumer<String> lines) {
        this.lines = lines;
    }

    List<Detection> all() {
        return List.copyOf(detections);
    }

    void addReplicas(FaultRecord record) {
        for (Conviction conviction : record.convictions()) {
            if (conviction.lift().isEmpty()) {
                lines.accept(ConvictionsCommand.summary(record, conviction) + ".");
                detections.add(new Detection(
                        "convicted_replica",
                        conviction.key().toHex(),
                        record.accused(conviction).name(),
                        "proof",
                        conviction.describeOffense()));
            }
        }
        record.advice().ifPresent(lines);
        for (FaultRecord.Entry replica : record.replicas()) {
            FaultRecord.Availability heard = replica.availability();
            if (heard.present() < heard.intervals()) {
                String name =
                        new ReplicaKey(replica.key(), replica.id(), replica.party(), /* isRetired= */ false).name();
                String reason = "the group has heard from " + name + " in " + heard.present()
                        + " of the last " + heard.intervals() + " intervals of "
                        + FaultRecord.Availability.INTERVAL_MINUTES + " minutes";
                lines.accept("Statistics: " + reason + ".");
                detections.add(new Detection("absent_replica", replica.key().toHex(), name, "statistics", reason));
            }
        }
    }

    /** Proof supersedes testimony, so convicted voters are left out. */
    void addTestimony(GroupStatus status, List<Integer> convicted) {
        for (MemberStatus accused : status.replicas()) {
            List<Integer> witnesses = status.replicas().stream()
                    .filter(witness -> witness.report()
                            .filter(own -> own.distrustedPeers().contains(accused.id()))
                            .isPresent())
                    .map(MemberStatus::id)
                    .toList();
            if (!witnesses.isEmpty() && !convicted.contains(accused.id())) {
                String name =
                        new ReplicaKey(accused.key(), accused.id(), accused.party(), /* isRetired= */ false).name();
                String reason = "replicas " + witnesses + " have seen " + name + " misbehave since their start";
                lines.accept("Testimony: " + reason + ". This is not proof. Their logs have the details.");
                detections.add(new Detection("distrusted_replica", accused.key().toHex(), name, "testimony", reason));
            }
        }
    }

    void addParty(PartyUsage usage, GroupStatus status) {
        lines.accept(PartyLines.of(usage, status));
        if (usage.isSuspended()) {
            detections.add(new Detection(
                    "suspended_party", usage.party(), usage.party(), "none", "a decision of the parties"));
        }
    }

    void addServices(ServiceHealth health) {
        health.warningsByKind().forEach((kind, warnings) -> {
            Multimaps.index(warnings, ServiceWarning::evidenceWord)
                    .asMap()
                    .values()
                    .forEach(alike -> lines.accept(line(health, List.copyOf(alike))));
            warnings.forEach(each -> detections.add(new Detection(
                    Ascii.toLowerCase(kind.name()), each.subject(), each.name(), each.evidenceWord(), each.reason())));
        });
        health.waiting().queues().stream()
                .filter(queue -> queue.backlog().depth() > 0 && queue.warning().isEmpty())
                .limit(NAMES_SHOWN)
                .forEach(queue ->
                        lines.accept("The queue " + queue.backlog().queue() + " has " + queue.contents() + "."));
    }

    /** An older shortage no longer says how long ids are remembered now. */
    void addIdWindow(Optional<ShortWindow> last, Instant now) {
        last.filter(window -> Duration.between(window.at(), now).compareTo(IdempotencyService.DEFAULT_RETENTION) < 0)
                .ifPresent(
                        window -> lines.accept(
                                "A client with little storage has forgotten request ids after "
                                        + window.age().toHours() + " hours instead of "
                                        + IdempotencyService.REMEMBERED.toDays()
                                        + " days. The ids of payments stay. Raise the storage limit or the client's allowance to lengthen that time."));
    }

    private static String line(ServiceHealth health, List<ServiceWarning> alike) {
        ServiceWarning first = alike.get(0);
        boolean accuses = first.evidence().isPresent();
        boolean showsReasons = accuses || first.kind().isOfWaitingWork();
        String beforeReason = accuses ? " for " : ": ";
        return (accuses ? CaseFormat.LOWER_CAMEL.to(CaseFormat.UPPER_CAMEL, first.evidenceWord()) + ": " : "")
                + health.headline(first.kind(), alike.size())
                + alike.stream()
                        .limit(NAMES_SHOWN)
                        .map(each -> each.name() + (showsReasons ? beforeReason + each.reason() : ""))
                        .collect(Collectors.joining(
                                ", ", " (", alike.size() > NAMES_SHOWN ? "; --json lists more). " : "). "))
                + health.advice(first.kind());
    }
}
