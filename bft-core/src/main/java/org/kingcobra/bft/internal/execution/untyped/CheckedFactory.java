package org.kingcobra.bft.internal.execution.untyped;

import com.google.common.collect.ImmutableSortedMap;
import java.util.Optional;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.storage.state.StateSpace;

/**
 * The factory of a mount, with what the determinism check has found out about it on this host.
 *
 * @param codeId the id of the service's code
 * @param arguments hashes of the plain values that the host hands to the service, by name
 * @param isAlone whether the replica runs without the rest of its group, and so must compare its arguments with theirs
 */
public record CheckedFactory(Mount original, String codeId, ImmutableSortedMap<String, Long> arguments, boolean isAlone)
        implements Mounts.ServiceFactory {
    /** Empty for a mount that has not been through the check. */
    public static Optional<CheckedFactory> of(Mount mount) {
        return mount.factory() instanceof CheckedFactory checked ? Optional.of(checked) : Optional.empty();
    }

    /** The original mount, with this factory. */
    public Mount mount() {
        return new Mount(
                original.tag(),
                original.name(),
                this,
                original.configuration(),
                original.oldestVersion(),
                original.newestVersion(),
                original.identicalCodeIds());
    }

    @Override
    public Service create(StateSpace space) {
        return Mounts.instantiate(original, space);
    }
}
