package org.kingcobra.bft.internal.execution;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Comparators;
import com.google.common.collect.MapDifference;
import com.google.common.collect.Maps;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Service;
import org.kingcobra.bft.internal.typed.Dispatcher;
import org.kingcobra.bft.internal.typed.Dispatcher.Fingerprint;
import org.kingcobra.bft.internal.wire.FingerprintProto;

/**
 * The fingerprints of a typed service's declarations. The group records those of the version in force. So code whose records
 * have changed without a new version does not start, instead of answering differently later.
 *
 * @param fingerprints ascending by name, then by version; empty for a service that brings its own bytes
 */
record ServiceSchema(List<Fingerprint> fingerprints) {
    private static final int NAMED_MAX = 8;

    ServiceSchema {
        checkArgument(
                Comparators.isInStrictOrder(
                        fingerprints, Comparator.comparing(Fingerprint::name).thenComparingInt(Fingerprint::since)),
                "expected ascending fingerprints");
    }

    static ServiceSchema of(Service service) {
        return new ServiceSchema(service instanceof Dispatcher typed ? typed.schema() : List.of());
    }

    /** The schema of one version, without its history. */
    ServiceSchema at(int version) {
        return new ServiceSchema(hashes(version).entrySet().stream()
                .map(entry -> new Fingerprint(entry.getKey(), Mount.FIRST_VERSION, entry.getValue()))
                .toList());
    }

    boolean matches(ServiceSchema other, int version) {
        return hashes(version).equals(other.hashes(version));
    }

    /** How this replica's schema differs from the recorded one, and what to do about it. */
    String differenceFrom(ServiceSchema recorded, int version) {
        MapDifference<String, Long> difference = Maps.difference(hashes(version), recorded.hashes(version));
        String next = String.valueOf(version + 1);
        return Stream.of(
                        clause(
                                "adds",
                                difference.entriesOnlyOnLeft().keySet(),
                                "declare it after service.since(" + next + ")"),
                        clause(
                                "has other records in",
                                difference.entriesDiffering().keySet(),
                                "keep all names, types and positions, and add fields last with @Since(" + next + ")"),
                        clause("lacks", difference.entriesOnlyOnRight().keySet(), "declare it again"))
                .flatMap(Optional::stream)
                .collect(Collectors.joining(", and "));
    }

    private static Optional<String> clause(String verb, Set<String> names, String advice) {
        String listed = names.stream().limit(NAMED_MAX).collect(Collectors.joining(", "));
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        verb + " " + listed + (names.size() > NAMED_MAX ? " and more" : "") + " (" + advice + ")");
    }

    private SortedMap<String, Long> hashes(int version) {
        SortedMap<String, Long> hashes = new TreeMap<>();
        fingerprints.stream()
                .filter(each -> each.since() <= version)
                .forEach(each -> hashes.put(each.name(), each.hash()));
        return hashes;
    }

    List<FingerprintProto> encode() {
        return fingerprints.stream()
                .map(each -> FingerprintProto.newBuilder()
                        .setName(each.name())
                        .setSince(each.since())
                        .setHash(each.hash())
                        .build())
                .toList();
    }

    /** Throws {@link IllegalArgumentException} unless they ascend. */
    static ServiceSchema decode(List<FingerprintProto> fingerprints) {
        return new ServiceSchema(fingerprints.stream()
                .map(each -> new Fingerprint(each.getName(), each.getSince(), each.getHash()))
                .toList());
    }
}
