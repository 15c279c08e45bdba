package org.kingcobra.bft.internal.execution.typed;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Sets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.execution.untyped.Mounts;

/** Checks that the services of a replica fit each other. */
public final class MountChecks {
    private MountChecks() {}

    /** A new instance of each typed service, by its name. */
    public static Map<String, Dispatcher> dryRun(List<Mount> mounts) {
        Map<String, Dispatcher> services = new LinkedHashMap<>();
        for (Mount mount : mounts) {
            if (Mounts.instantiate(mount) instanceof Dispatcher typed) {
                services.put(mount.name(), typed);
            }
        }
        return services;
    }

    /** No two services handle one request, and some service handles each required one. */
    public static void checkRequests(Map<String, Dispatcher> services) {
        Map<String, String> owners = new TreeMap<>();
        services.forEach((name, service) -> {
            for (String request : service.requestNames()) {
                String other = owners.put(request, name);
                checkArgument(
                        other == null,
                        "the services %s and %s both handle a request named %s: rename one, or give it a @Namespace",
                        other,
                        name,
                        request);
            }
        });
        services.forEach((name, service) -> {
            for (String request : service.requiredRequests()) {
                checkArgument(
                        owners.containsKey(request),
                        "the service %s requires %s, but no service handles it: mount that service. A group gets the standard ones from kingcobra init --standard-services",
                        name,
                        request);
            }
        });
    }

    /**
     * Detects misspelled settings by checking that some service reads each one. Names without a dot belong to the
     * built-in services, such as the ledger, and are not checked.
     *
     * @param mounts the group's services
     * @param settings the values, by setting name
     * @throws IllegalArgumentException if a setting is not read by any service
     */
    public static void checkSettings(List<Mount> mounts, Map<String, String> settings) {
        Set<String> unread = new TreeSet<>(Sets.filter(settings.keySet(), name -> name.contains(".")));
        if (!unread.isEmpty()) {
            for (Mount mount : mounts) {
                unread.removeAll(Mounts.instantiate(mount).settingsRead());
            }
        }
        checkArgument(
                unread.isEmpty(),
                "no service reads the setting %s: correct the name where you set it, such as in kingcobra init --set, or mount its service with --service or Services.mount(factory, settings)",
                String.join(", ", unread));
    }
}
