package org.kingcobra.cli.group;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kingcobra.bft.internal.util.Release;
import org.kingcobra.bft.status.GroupStatus;

/** The line of {@code status} about the release of KingCobra. */
final class ReleaseLines {
    private ReleaseLines() {}

    /** It is empty if no replica has answered. */
    static String of(GroupStatus status) {
        SortedMap<Integer, List<Integer>> byRelease = new TreeMap<>();
        status.replicas()
                .forEach(replica -> replica.report()
                        .ifPresent(report -> byRelease
                                .computeIfAbsent(report.release(), _ -> new ArrayList<>())
                                .add(replica.id())));
        return switch (byRelease.size()) {
            case 0 -> "";
            case 1 -> Release.describe(byRelease.firstKey()) + ", at every replica that answered\n";
            default ->
                byRelease.entrySet().stream()
                        .map(each -> Release.describe(each.getKey()) + " at replicas " + each.getValue())
                        .collect(joining(
                                "; ",
                                "",
                                ". Replicas of different releases do not connect: see " + Release.PAGE + "\n"));
        };
    }
}
