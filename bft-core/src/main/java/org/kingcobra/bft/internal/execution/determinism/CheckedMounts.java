package org.kingcobra.bft.internal.execution.determinism;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.MapMaker;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.determinism.CheckedCode;
import org.kingcobra.bft.internal.determinism.Declarations;
import org.kingcobra.bft.internal.determinism.DeterminismCheck;
import org.kingcobra.bft.internal.determinism.ServiceCode;
import org.kingcobra.bft.internal.execution.machine.DatabaseMachine;
import org.kingcobra.bft.internal.execution.typed.Dispatcher;
import org.kingcobra.bft.internal.execution.untyped.CheckedFactory;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.execution.untyped.StateMachineService;
import org.kingcobra.bft.internal.util.ServiceAdapter;

/** Runs the {@link DeterminismCheck} on each mount once, and remembers its findings. */
public final class CheckedMounts {
    /** By the identity of the factory. */
    private static final Map<Object, CheckedCode> PASSED =
            new MapMaker().weakKeys().makeMap();

    private CheckedMounts() {}

    /**
     * Makes an instance of a service, and checks the code that it reaches. It logs a warning about code that it cannot read.
     *
     * @throws IllegalArgumentException with the place and the replacement of each unsafe call
     */
    public static void run(Mount mount) {
        PASSED.put(mount.factory(), checkAndClose(mount, Mounts.instantiate(mount)));
    }

    /** A state machine may hold a lock that the replica's own instance needs next. */
    private static CheckedCode checkAndClose(Mount mount, Object service) {
        try {
            return check(mount.name(), service);
        } finally {
            if (service instanceof StateMachineService adapter) {
                adapter.machine().close();
            }
        }
    }

    /**
     * As {@link #run(Mount)} for each service of a replica, except the standard ones and those that have passed.
     *
     * @param isAlone see {@link CheckedFactory}
     * @return the mounts to run, each with a {@link CheckedFactory}
     */
    public static List<Mount> beforeStart(List<Mount> mounts, boolean isAlone) {
        return mounts.stream().map(mount -> checked(mount, isAlone)).toList();
    }

    private static Mount checked(Mount mount, boolean isAlone) {
        SortedMap<String, Long> arguments = new TreeMap<>(passed(mount).argumentsAndDefaults());
        Mount original = CheckedFactory.of(mount).map(CheckedFactory::original).orElse(mount);
        if (isAlone && original.factory() instanceof Mount.DatabaseFactory database) {
            arguments.putAll(DatabaseArguments.of(original, database));
        }
        return new CheckedFactory(mount, codeOf(mount).id(), ImmutableSortedMap.copyOfSorted(arguments), isAlone)
                .mount();
    }

    /** Checks a service as {@link #beforeStart} does, and returns its code. A standard service has no application code. */
    public static ServiceCode codeOf(Mount mount) {
        return new ServiceCode(
                mount.name(), mount.newestVersion(), passed(mount).hashes());
    }

    private static CheckedCode passed(Mount given) {
        Mount mount = CheckedFactory.of(given).map(CheckedFactory::original).orElse(given);
        if (!PASSED.containsKey(mount.factory()) && !DeterminismCheck.isStandard(mount.factory())) {
            Object service = Mounts.instantiate(mount);
            boolean isStandard = service instanceof Dispatcher typed && DeterminismCheck.isStandard(typed.factory());
            PASSED.put(mount.factory(), isStandard ? CheckedCode.STANDARD : checkAndClose(mount, service));
        }
        return PASSED.getOrDefault(mount.factory(), CheckedCode.STANDARD);
    }

    private static CheckedCode check(String name, Object service) {
        return switch (service) {
            case StateMachineService(DatabaseMachine database) ->
                DeterminismCheck.ofDatabase(
                        name, database.factory().type(), database.factory().machines());
            case Dispatcher typed ->
                DeterminismCheck.ofTypedService(name, typed.implementation(), declarationsOf(typed));
            case ServiceAdapter adapter -> DeterminismCheck.ofObject(name, adapter.implementation());
            default -> DeterminismCheck.ofObject(name, service);
        };
    }

    private static Declarations declarationsOf(Dispatcher typed) {
        Map<String, String> constraints = new HashMap<>();
        typed.constraints().forEach(each -> constraints.putAll(each.textByClass()));
        return new Declarations(
                typed.factory(), typed.getClass(), typed::defineAgain, typed.newestVersion(), constraints);
    }
}
