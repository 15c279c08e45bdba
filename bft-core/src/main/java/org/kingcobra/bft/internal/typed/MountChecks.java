package org.kingcobra.bft.internal.typed;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.state.Journal;
import org.kingcobra.bft.state.StateSpace;

/** Checks that the services of a replica fit each other. */
public final class MountChecks {
    private MountChecks() {}

    /** A new instance of each typed service, by its name. */
    public static Map<String, Dispatcher> dryRun(List<Mount> mounts) {
        Map<String, Dispatcher> services = new LinkedHashMap<>();
        for (Mount mount : mounts) {
            if (mount.factory().apply(new StateSpace(mount.name(), new Journal())) instanceof Dispatcher typed) {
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
}
