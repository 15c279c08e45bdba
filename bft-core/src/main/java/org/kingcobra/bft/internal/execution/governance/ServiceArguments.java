package org.kingcobra.bft.internal.execution.governance;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimap;
import com.google.common.collect.MultimapBuilder;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kingcobra.bft.internal.util.wire.FingerprintProto;

/**
 * Hashes of the plain values that a host hands to a service without declaring them, such as a fee in a constructor argument.
 *
 * <p><b>Problem.</b> A replica with another value answers differently, and is convicted although it is correct. Unlike
 * a setting, such a value has no version, and its name depends on how the code is written.
 *
 * <p><b>Rule.</b> On the announcements of a quorum of voters whose newest version is the active one, if they all have a name
 * that is not recorded: record the median of their hashes. A replica with that newest version and another hash stops before
 * the next batch. A new version and a recovery begin without a record.
 *
 * <p><b>Safety.</b> The rule only stops replicas, and changes no answer. Correct voters are a majority of every quorum. So if they
 * share a value, the median is that value, and faulty voters can neither choose another one nor add a name.
 */
public record ServiceArguments(ImmutableSortedMap<String, Long> hashes) {
    public static final ServiceArguments NONE = new ServiceArguments(ImmutableSortedMap.of());

    /** This record, with each further name that a quorum has announced. */
    ServiceArguments withAgreed(List<ServiceArguments> announced, int quorum) {
        Multimap<String, Long> offers =
                MultimapBuilder.treeKeys().arrayListValues().build();
        announced.forEach(each -> each.hashes.forEach(offers::put));
        SortedMap<String, Long> recorded = new TreeMap<>(hashes);
        offers.asMap().forEach((name, all) -> {
            if (all.size() >= quorum) {
                recorded.putIfAbsent(name, all.stream().sorted().toList().get(all.size() / 2));
            }
        });
        return new ServiceArguments(ImmutableSortedMap.copyOfSorted(recorded));
    }

    /** The names that both have, with different values. */
    public Set<String> differingFrom(ServiceArguments other) {
        return Maps.difference(hashes, other.hashes).entriesDiffering().keySet();
    }

    List<FingerprintProto> encode() {
        return hashes.entrySet().stream()
                .map(each -> FingerprintProto.newBuilder()
                        .setName(each.getKey())
                        .setHash(each.getValue())
                        .build())
                .toList();
    }

    /** The last hash of a repeated name counts. */
    static ServiceArguments decode(List<FingerprintProto> fingerprints) {
        SortedMap<String, Long> hashes = new TreeMap<>();
        fingerprints.forEach(each -> hashes.put(each.getName(), each.getHash()));
        return new ServiceArguments(ImmutableSortedMap.copyOfSorted(hashes));
    }
}
