package org.kingcobra.sim.workload;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;

import java.util.Collections;
import java.util.List;
import java.util.ServiceLoader;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kingcobra.sim.random.RandomStream;

/** The workloads that the class path lists in {@code META-INF/services}. The simulator itself has none. */
public final class Workloads {
    private static final String ADVICE =
            ": pass your workload itself, or list its class in META-INF/services/" + Workload.class.getName();
    private static final SortedMap<String, Workload> BY_NAME = load();
    private static final List<String> LOTS = BY_NAME.values().stream()
            .flatMap(workload -> Collections.nCopies(workload.lots(), workload.name()).stream())
            .toList();

    private Workloads() {}

    private static SortedMap<String, Workload> load() {
        TreeMap<String, Workload> found = new TreeMap<>();
        for (Workload workload : ServiceLoader.load(Workload.class, Workloads.class.getClassLoader())) {
            Workload known = found.putIfAbsent(workload.name(), workload);
            checkArgument(known == null, "two workloads are named %s", workload.name());
        }
        return found;
    }

    /** The names, in alphabetical order. */
    public static List<String> names() {
        return List.copyOf(BY_NAME.keySet());
    }

    /** Whether a workload has this name. Only its own test can run any other. */
    public static boolean isKnown(String name) {
        return BY_NAME.containsKey(name);
    }

    /** Randomly selects the name of a workload, by the workloads' weights. */
    public static String draw(RandomStream random) {
        checkArgument(!LOTS.isEmpty(), "no workload can be selected at random%s", ADVICE);
        return random.pick(LOTS);
    }

    /**
     * The workload of this name, in its default size.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static Workload named(String name) {
        checkArgument(!BY_NAME.isEmpty(), "no workload is named '%s'%s", name, ADVICE);
        checkArgument(isKnown(name), "expected one of %s, got '%s'", names(), name);
        return requireNonNull(BY_NAME.get(name));
    }
}
