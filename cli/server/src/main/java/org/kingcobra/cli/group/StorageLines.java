package org.kingcobra.cli.group;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Streams;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.kingcobra.bft.model.Usage;
import org.kingcobra.bft.status.GroupStatus;
import org.kingcobra.bft.status.ReplicaMetrics;
import org.kingcobra.bft.status.ShareForecast;
import org.kingcobra.console.ShareSection;
import org.kingcobra.mac.Ledger;

/** The lines of {@code status} that say how full the services and the disks are. */
final class StorageLines {
    /** One client alone is refused at half of a capacity. */
    private static final int SERVICE_PERCENT = 40;

    private static final int DISK_PERCENT = 85;

    /** All histories fill at the same time, and then stop the group. */
    private static final int HISTORY_PERCENT = 80;

    private StorageLines() {}

    /** The shares are empty if they could not be read. */
    static List<String> of(GroupStatus status, List<ShareForecast> shares) {
        SortedMap<Integer, SortedMap<String, Usage>> byReplica = new TreeMap<>();
        status.replicas()
                .forEach(member -> member.report()
                        .map(GroupStatus.SelfReport::storage)
                        .filter(stores -> !stores.isEmpty())
                        .ifPresent(stores -> byReplica.put(member.id(), stores)));
        boolean hasLedger = status.replicas().stream()
                        .filter(GroupStatus.MemberStatus::votes)
                        .flatMap(voter -> voter.report().stream())
                        .filter(report -> report.services().stream()
                                .anyMatch(service -> service.name().equals(Ledger.NAME)))
                        .count()
                > status.size().f();
        boolean isForecast = !shares.isEmpty() && !shares.get(0).share().equals(ShareForecast.OPEN_GROUP);
        return Stream.concat(
                        of(byReplica, status::votes, isForecast).stream(),
                        new ShareSection(shares, hasLedger).lines().stream())
                .toList();
    }

    /**
     * A store counts if most voters report it, and then by the median. So a faulty replica cannot change the picture.
     *
     * @param isForecast whether the forecasts replace the advice on stores that only the group's limit binds
     */
    static List<String> of(
            SortedMap<Integer, SortedMap<String, Usage>> byReplica, Predicate<Integer> votes, boolean isForecast) {
        long voters = byReplica.keySet().stream().filter(votes).count();
        ListMultimap<String, Usage> reports =
                MultimapBuilder.treeKeys().arrayListValues().build();
        List<String> disks = new ArrayList<>();
        List<String> historyDisks = new ArrayList<>();
        List<String> advice = new ArrayList<>();
        byReplica.forEach((replicaId, stores) -> stores.forEach((name, usage) -> {
            if (name.equals(ReplicaMetrics.HISTORY_FILE_SYSTEM)) {
                historyDisks.add("replica " + replicaId + " " + describe(usage));
                if (usage.percent() >= HISTORY_PERCENT) {
                    advice.add("replica " + replicaId + ": its history disk is " + usage.percent()
                            + " % full, and the replica stops voting when it is full. Enlarge it, or set"
                            + " --history-max-size.");
                }
                return;
            } else if (!name.equals(ReplicaMetrics.FILE_SYSTEM)) {
                if (votes.test(replicaId)) {
                    reports.put(name, usage);
                }
                return;
            }
            disks.add("replica " + replicaId + " " + describe(usage));
            if (usage.percent() >= DISK_PERCENT) {
                advice.add("replica " + replicaId + ": its disk is " + usage.percent() + " % full. Enlarge it.");
            }
        }));
        List<Usage> wholes = reports.get(ReplicaMetrics.ALL_SERVICES);
        long forecastBytes = isForecast && !wholes.isEmpty() ? median(wholes).capacityBytes() : Long.MAX_VALUE;
        List<String> services = new ArrayList<>();
        reports.asMap().forEach((name, all) -> {
            Usage median = median(all);
            if (2L * all.size() > voters && (median.bytes() > 0 || name.equals(ReplicaMetrics.ALL_SERVICES))) {
                services.add(name + " " + describe(median));
                if (median.percent() >= SERVICE_PERCENT && median.capacityBytes() < forecastBytes) {
                    advice.add(name + ": " + median.percent()
                            + " % full, and a single client can use only about half of the capacity. See"
                            + " docs/explanation/performance.md.");
                }
            }
        });
        return Streams.concat(
                        line("stored: ", services),
                        line("disks: ", disks),
                        line("history disks: ", historyDisks),
                        advice.stream())
                .toList();
    }

    private static Usage median(Collection<Usage> all) {
        return all.stream()
                .sorted(Comparator.comparingLong(Usage::percent).thenComparingLong(Usage::bytes))
                .toList()
                .get(all.size() / 2);
    }

    private static Stream<String> line(String title, List<String> parts) {
        return parts.isEmpty() ? Stream.empty() : Stream.of(title + String.join(", ", parts));
    }

    private static String describe(Usage usage) {
        long mebibytes = usage.capacityBytes() >> 20;
        return usage.percent() + " % of " + (mebibytes >= 4 << 10 ? (mebibytes >> 10) + " GiB" : mebibytes + " MiB");
    }
}
