package org.kingcobra.console;

import com.google.common.collect.Iterables;
import com.google.common.collect.Multimaps;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kingcobra.bft.membership.ReplicaKey;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.EvidenceClass;
import org.kingcobra.bft.status.Conviction;
import org.kingcobra.bft.status.FaultRecord;
import org.kingcobra.bft.status.FaultRecord.Availability;
import org.kingcobra.bft.status.GroupStatus;
import org.kingcobra.bft.status.PartyUsage;
import org.kingcobra.bft.status.ReportedReplica;
import org.kingcobra.bft.status.Split;
import org.kingcobra.console.Finding.Kind;
import org.kingcobra.console.Finding.Owner;
import org.kingcobra.console.Finding.Scope;
import org.kingcobra.console.Finding.Severity;

/**
 * The one assessment of a group's health. {@code kingcobra status} and the console show its topics, and judge nothing themselves.
 *
 * <p>To add a finding, declare its {@link Kind}, and add it where its facts are: in {@link ReplicaFindings} for the replicas'
 * reports, in {@link #ofRecord} for the agreed record, or in {@link ServiceHealth}, whose findings are also metrics.
 */
public final class Assessment {
    private static final int NAMES_SHOWN = 5;

    /** The alert waits for an hour too, because each restart misses an interval. */
    private static final int ABSENT_INTERVALS_MIN = 60 / Availability.INTERVAL_MINUTES;

    /** The findings of one kind and one class of evidence. */
    public record Topic(
            Kind kind,
            Optional<EvidenceClass> evidence,
            Severity severity,
            String headline,
            String advice,
            List<Finding> findings) {
        /** A text that begins with the class of the evidence, if there is one. */
        String labeled(String text) {
            return evidence.map(each -> EvidenceStyle.of(each).title + ": ").orElse("") + text;
        }

        /** The lines of {@code status}. */
        public Stream<String> lines() {
            if (kind.scope() != Scope.SERVICES) {
                return findings.stream().map(each -> labeled(each.reason()));
            }
            String subjects = findings.stream()
                    .limit(NAMES_SHOWN)
                    .map(each -> each.name() + (evidence.isPresent() ? " for " : ": ") + each.reason())
                    .collect(Collectors.joining(
                            ", ",
                            " (",
                            findings.size() > NAMES_SHOWN ? "; 'kingcobra status --json' lists more). " : "). "));
            return Stream.of(labeled(headline + subjects + advice));
        }
    }

    private final ServiceHealth services;
    private final List<Finding> found = new ArrayList<>();
    private final Optional<GroupStatus> status;
    private final List<Integer> convicted;

    /** The problem says why the snapshot is missing or out of date, if it is. */
    public Assessment(ConsoleSnapshot snapshot, Optional<Finding> problem) {
        services = snapshot.health();
        status = snapshot.status();
        // Each side of such a split convicts the other, so neither record counts.
        Optional<FaultRecord> record = snapshot.replicas()
                .filter(_ -> status.flatMap(GroupStatus::split)
                        .filter(Split::isOfTheService)
                        .isEmpty());
        convicted = record.map(FaultRecord::convictedVoters).orElse(List.of());
        problem.ifPresent(found::add);
        if (problem.isEmpty() && snapshot.readAt().isEmpty()) {
            found.add(Finding.about(Kind.UNREAD_GROUP, "", "Convictions and warnings have not been read."));
        }
        status.ifPresentOrElse(
                reports -> {
                    found.addAll(new ReplicaFindings(reports, snapshot.history(), convicted).all());
                    found.addAll(StorageUse.of(reports, snapshot.shares()).findings());
                },
                () -> found.add(Finding.about(Kind.UNCHECKED_REPLICAS, "", "The replicas have not reported yet.")));
        record.ifPresent(this::ofRecord);
        snapshot.reported().stream()
                .filter(each -> !convicted.contains(each.replica()))
                .forEach(this::ofReports);
        snapshot.parties().map(PartyState::usage).ifPresent(this::ofParties);
        found.addAll(ShareSection.of(snapshot).findings());
        found.addAll(services.warnings());
    }

    private void ofRecord(FaultRecord record) {
        for (Conviction conviction : record.convictions().reversed()) {
            ReplicaKey accused = record.accused(conviction);
            String reason =
                    accused.name() + " " + conviction.describeOffense() + "; " + consequence(record, conviction) + ".";
            if (conviction.lift().isEmpty()) {
                found.add(Finding.against(Kind.CONVICTED_REPLICA, accused, EvidenceClass.PROOF, reason));
            }
        }
        String voters = ReplicaFindings.name(convicted);
        Optional<EvidenceClass> proof = Optional.of(EvidenceClass.PROOF);
        record.advice()
                .ifPresent(advice -> found.add(new Finding(
                        Kind.CONVICTED_VOTER, voters, voters, Owner.NAMED, proof, advice, Optional.empty())));
        for (FaultRecord.Entry entry : record.replicas()) {
            Availability heard = entry.availability();
            ReplicaKey replica = new ReplicaKey(entry.key(), entry.id(), entry.party(), /* isRetired= */ false);
            if (heard.intervals() - heard.present() >= ABSENT_INTERVALS_MIN) {
                String reason = "the group has heard from " + replica.name() + " in " + intervals(heard) + ".";
                found.add(Finding.against(Kind.ABSENT_REPLICA, replica, EvidenceClass.STATISTICAL, reason));
            }
        }
    }

    /** Any client can report any replica, so this is only a notice. */
    private void ofReports(ReportedReplica reports) {
        String name = "replica " + reports.replica();
        String reason = name + " was reported for false reads by " + Html.count(reports.clients(), "client")
                + ", last at " + reports.last() + ". That is no proof: check its code and its data.";
        if (!reports.reporters().isEmpty()) {
            reason += reports.reporters().stream()
                    .limit(NAMES_SHOWN)
                    .map(ClientId::toHex)
                    .collect(Collectors.joining(
                            ", ", " The latest reports are from ", ". If a report is false, revoke that client."));
        }
        Optional<EvidenceClass> testimony = Optional.of(EvidenceClass.TESTIMONY);
        found.add(new Finding(Kind.REPORTED_REPLICA, name, name, Owner.OTHER, testimony, reason, Optional.empty()));
    }

    static String intervals(Availability heard) {
        return heard.present() + " of " + Html.count(heard.intervals(), "interval") + " of "
                + Availability.INTERVAL_MINUTES + " min";
    }

    /** The present role of a replica whose conviction stands. */
    public static String consequence(FaultRecord record, Conviction conviction) {
        Optional<String> replaced = conviction.replacedBy().map(id -> "replaced by standby " + id);
        return record.replicas().stream()
                .filter(entry -> entry.key().equals(conviction.key()))
                .findFirst()
                .map(entry -> entry.isSkipped() ? "skipped as leader" : "still a member")
                .orElse(replaced.orElse("no longer a member"));
    }

    private void ofParties(List<PartyUsage> parties) {
        if (parties.isEmpty()) {
            String reason =
                    "Only a party's own key or viewer sees suspended parties and full shares: choose one with --as.";
            found.add(Finding.about(Kind.HIDDEN_PARTIES, "", reason));
        }
        for (PartyUsage party : Iterables.filter(parties, PartyUsage::isSuspended)) {
            String reason = "The parties have suspended " + party.party()
                    + ", so the group refuses its clients. To end that, run 'kingcobra govern suspend --lift "
                    + party.party() + "'.";
            found.add(Finding.about(Kind.SUSPENDED_PARTY, party.party(), reason));
        }
    }

    /** The worst comes first. It is empty only if the group is known to be healthy. */
    public List<Topic> topics() {
        Map<?, Collection<Finding>> groups = Multimaps.index(found, each -> Map.entry(each.kind(), each.evidence()))
                .asMap();
        return groups.values().stream()
                .map(alike -> topic(List.copyOf(alike)))
                .sorted(Comparator.comparing(Topic::severity)
                        .thenComparing(Topic::kind)
                        .thenComparing(topic -> topic.evidence.orElse(EvidenceClass.TESTIMONY)))
                .toList();
    }

    /** Anybody can cause a finding about an unnamed owner's subject, so that is only a notice. */
    private Topic topic(List<Finding> alike) {
        Kind kind = alike.getFirst().kind();
        boolean isNotice = services.isExpected(kind) || alike.stream().allMatch(each -> each.owner() == Owner.OTHER);
        String headline = kind.headline
                .replaceAll("(\\w+)\\|(\\w+)", alike.size() == 1 ? "$1" : "$2")
                .replace("#", services.count(kind, alike.size()))
                .replace("@", alike.stream().map(Finding::name).distinct().collect(Collectors.joining(" and ")));
        Severity severity = isNotice ? Severity.INFO : kind.severity;
        return new Topic(kind, alike.getFirst().evidence(), severity, headline, services.advice(kind), alike);
    }

    public boolean hasOutage() {
        return found.stream().anyMatch(each -> each.kind().scope() == Scope.OUTAGE);
    }

    public List<Integer> convictedVoters() {
        return convicted;
    }

    /** It is negative if too few voters are ready, and empty before their reports. A convicted or unreachable voter counts as a fault. */
    public Optional<Long> faultsStillTolerated() {
        return status.map(reports -> {
            long tolerated = reports.faultsStillTolerated();
            long readyButUnsound = reports.replicas().stream()
                    .filter(each -> each.isReady() && each.votes())
                    .filter(voter -> convicted.contains(voter.id()) || reports.isUnreachable(voter.id()))
                    .count();
            return tolerated < 0 ? tolerated : Math.max(0, tolerated - readyButUnsound);
        });
    }
}
