package org.kingcobra.cli.group;

import static java.util.stream.Collectors.joining;

import com.google.common.collect.Maps;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.status.GroupStatus;
import org.kingcobra.bft.status.ServiceStatus;

/**
 * The lines of {@code status} about services: the active version, each replica's versions, and the replicas that
 * delay an upgrade.
 */
final class ServiceLines {
    private ServiceLines() {}

    /** One line a service. Services whose only version is active at every replica that answered share a line. */
    static String of(GroupStatus status) {
        SortedMap<Integer, List<ServiceStatus>> byReplica = new TreeMap<>();
        status.replicas()
                .forEach(replicaId ->
                        replicaId.report().ifPresent(report -> byReplica.put(replicaId.id(), report.services())));
        return of(byReplica, status::votes);
    }

    /** One party may run many standbys, so only voters say which version is active, and who delays the next. */
    static String of(SortedMap<Integer, List<ServiceStatus>> byReplica, Predicate<Integer> votes) {
        List<Integer> answering = List.copyOf(
                Maps.filterValues(byReplica, services -> !services.isEmpty()).keySet());
        Map<String, Map<Integer, ServiceStatus>> byName = new TreeMap<>();
        byReplica.forEach((replicaId, services) -> services.forEach(service ->
                byName.computeIfAbsent(service.name(), _ -> new TreeMap<>()).put(replicaId, service)));
        List<String> settled = new ArrayList<>();
        List<String> lines = new ArrayList<>();
        byName.forEach((name, reports) -> {
            Map<Integer, ServiceStatus> ofVoters = Maps.filterKeys(reports, votes::test);
            int version = ofVoters.isEmpty() ? 0 : mostReported(ofVoters, ServiceStatus::activeVersion);
            boolean isSettled = reports.size() == answering.size()
                    && reports.values().stream()
                            .allMatch(each -> each.oldestVersion() == version
                                    && each.newestVersion() == version
                                    && each.activeVersion() == version);
            if (isSettled) {
                settled.add(name + " " + version);
            } else {
                lines.add("service " + name + ": " + active(ofVoters, version) + "; " + runnable(reports, answering)
                        + awaited(ofVoters, version));
            }
        });
        if (!settled.isEmpty()) {
            lines.add(0, "service versions, at every replica that answered: " + String.join(", ", settled));
        }
        return lines.stream().map(line -> SafeText.line(line) + "\n").collect(joining());
    }

    /** A lagging or faulty replica may report a different value than the others. */
    private static <T> T mostReported(Map<Integer, ServiceStatus> reports, Function<ServiceStatus, T> part) {
        List<T> parts = reports.values().stream().map(part).toList();
        return Collections.max(parts, Comparator.comparingInt(each -> Collections.frequency(parts, each)));
    }

    private static String active(Map<Integer, ServiceStatus> reports, int version) {
        return version == 0
                ? "not active yet"
                : "version " + version + " active since batch "
                        + mostReported(
                                Maps.filterValues(reports, each -> each.activeVersion() == version),
                                ServiceStatus::sinceSequence);
    }

    private static String runnable(Map<Integer, ServiceStatus> reports, List<Integer> answering) {
        return answering.stream()
                .map(replicaId -> replicaId + " runs "
                        + (reports.containsKey(replicaId) ? range(reports.get(replicaId)) : "none"))
                .collect(joining(", ", "replica ", ""));
    }

    private static String range(ServiceStatus service) {
        return service.oldestVersion()
                + (service.newestVersion() == service.oldestVersion() ? "" : "-" + service.newestVersion());
    }

    /** One part for each newer version, so that a faulty replica's claim hides no other. */
    private static String awaited(Map<Integer, ServiceStatus> reports, int version) {
        return reports.values().stream()
                .mapToInt(ServiceStatus::newestVersion)
                .filter(newest -> newest > version)
                .distinct()
                .sorted()
                .mapToObj(newest -> waitsFor(
                        newest,
                        mostReported(
                                Maps.filterValues(reports, each -> each.newestVersion() == newest),
                                ServiceStatus::awaitedVoters)))
                .collect(joining());
    }

    private static String waitsFor(int version, List<Integer> voters) {
        return voters.isEmpty()
                ? ""
                : "; version " + version + " waits for " + (voters.size() == 1 ? "replica " : "replicas ")
                        + voters.stream().map(String::valueOf).collect(joining(", ")) + " (upgrade "
                        + (voters.size() == 1 ? "it" : "them") + ", or see 'govern upgrade')";
    }
}
