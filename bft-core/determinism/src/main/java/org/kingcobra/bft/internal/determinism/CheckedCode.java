package org.kingcobra.bft.internal.determinism;

import com.google.common.collect.ImmutableSortedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The findings about a service that has passed the check. */
public final class CheckedCode {
    /** A standard service has no application code. */
    public static final CheckedCode STANDARD =
            new CheckedCode(ImmutableSortedMap.of(), ImmutableSortedMap.of(), Set.of());

    private final SortedMap<String, Long> hashes;
    private final SortedMap<String, Long> arguments;
    private final Set<HostDefault> defaults;

    CheckedCode(SortedMap<String, Long> hashes, SortedMap<String, Long> arguments, Set<HostDefault> defaults) {
        this.hashes = hashes;
        this.arguments = arguments;
        this.defaults = defaults;
    }

    /** The hashes of its code, as {@link ServiceCode} describes them. */
    public SortedMap<String, Long> hashes() {
        return hashes;
    }

    /** Hashes of the plain values that it was handed, and of the present host defaults on which it depends, by name. */
    public ImmutableSortedMap<String, Long> argumentsAndDefaults() {
        SortedMap<String, Long> all = new TreeMap<>(arguments);
        defaults.forEach(each -> all.put(each.description(), each.hash()));
        return ImmutableSortedMap.copyOfSorted(all);
    }
}
