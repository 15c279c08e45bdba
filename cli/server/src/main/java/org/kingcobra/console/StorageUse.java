package org.kingcobra.console;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Streams;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.kingcobra.bft.model.Usage;
import org.kingcobra.bft.status.GroupStatus;
import org.kingcobra.bft.status.ReplicaMetrics;
import org.kingcobra.bft.status.ShareForecast;
import org.kingcobra.console.Finding.Kind;

/** How full the services and the disks are, by the replicas' reports: each store's median, the lines of {@code status}, and the findings. */
public record StorageUse(Map<String, Usage> stores, List<String> lines, List<Finding> findings) {
    /** One client alone is refused at half of a capacity. */
    private static final int SERVICE_PERCENT = 40;

    private static final int DISK_PERCENT = 85;

    /** All histories fill at the same time, and then stop the group. */
    private static final int HISTORY_PERCENT = 80;

    /** The shares are empty if they could not be read. */
    public static StorageUse of(GroupStatus status, List<ShareForecast> shares) {
        SortedMap<Integer, SortedMap<String, Usage>> byReplica = new TreeMap<>();
        status.replicas()
                .forEach(member -> member.report()
                        .map(GroupStatus.SelfReport::storage)
                        .filter(stores -> !stores.isEmpty())
                        .ifPresent(stores -> byReplica.put(member.id(), stores)));
        boolean isForecast = !shares.isEmpty() && !shares.getFirst().share().equals(ShareForecast.OPEN_GROUP);
        return of(byReplica, status::votes, isForecast);
    }

    /**
     * A store counts if most voters report it, and then by the median. So a faulty replica cannot change the picture.
     *
     * @param isForecast whether the forecasts replace the advice on stores that only the group's limit binds
     */
    static StorageUse of(
            SortedMap<Integer, SortedMap<String, Usage>> byReplica, Predicate<Integer> votes, boolean isForecast) {
        long voters = byReplica.keySet().stream().filter(votes).count();
        ListMultimap<String, Usage> reports =
                MultimapBuilder.treeKeys().arrayListValues().build();
        List<String> disks = new ArrayList<>();
        List<String> historyDisks = new ArrayList<>();
        List<Finding> found = new ArrayList<>();
        byReplica.forEach((replicaId, stores) -> stores.forEach((name, usage) -> {
            String replica = "replica " + replicaId;
            if (name.equals(ReplicaMetrics.HISTORY_FILE_SYSTEM)) {
                historyDisks.add(replica + " " + describe(usage));
                if (usage.percent() >= HISTORY_PERCENT) {
                    String reason =
                            replica + ": its history disk is " + usage.percent() + " % full, and the replica stops"
                                    + " voting when it is full. Enlarge it, or run 'kingcobra replica --history-max-size SIZE'.";
                    found.add(Finding.about(Kind.FILLING_DISK, replica, reason));
                }
            } else if (name.equals(ReplicaMetrics.FILE_SYSTEM)) {
                disks.add(replica + " " + describe(usage));
                if (usage.percent() >= DISK_PERCENT) {
                    String reason = replica + ": its disk is " + usage.percent() + " % full. Enlarge it.";
                    found.add(Finding.about(Kind.FILLING_DISK, replica, reason));
                }
            } else if (votes.test(replicaId)) {
                reports.put(name, usage);
            }
        }));
        List<Usage> wholes = reports.get(ReplicaMetrics.ALL_SERVICES);
        long forecastBytes = isForecast && !wholes.isEmpty() ? median(wholes).capacityBytes() : Long.MAX_VALUE;
        Map<String, Usage> medians = Maps.transformValues(
                Maps.filterValues(reports.asMap(), all -> 2L * all.size() > voters), StorageUse::median);
        List<String> services = new ArrayList<>();
        medians.forEach((name, median) -> {
            if (median.bytes() > 0 || name.equals(ReplicaMetrics.ALL_SERVICES)) {
                services.add(name + " " + describe(median));
                if (median.percent() >= SERVICE_PERCENT && median.capacityBytes() < forecastBytes) {
                    String reason =
                            name + ": " + median.percent() + " % full, and a single client can use only about half"
                                    + " of the capacity. See docs/how-to/size-a-group.md.";
                    found.add(Finding.about(Kind.FILLING_STORE, name, reason));
                }
            }
        });
        Stream<String> lines = Streams.concat(
                line("stored: ", services), line("disks: ", disks), line("history disks: ", historyDisks));
        return new StorageUse(medians, lines.toList(), found);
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
