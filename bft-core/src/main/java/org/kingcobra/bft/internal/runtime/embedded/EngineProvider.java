package org.kingcobra.bft.internal.runtime.embedded;

import java.util.List;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.runtime.Links;
import org.kingcobra.bft.internal.runtime.ReplicaHandle;

/** An ordering engine in a module of its own. {@link GroupLauncher} finds it through {@link java.util.ServiceLoader}. */
public interface EngineProvider {
    /** The name for {@link GroupOptions#withEngine}, such as {@code bftsmart}. */
    String name();

    /** Whether the engine's dependencies are on the class path. */
    boolean isAvailable();

    /**
     * Starts a group in memory, and returns when it can order commands.
     *
     * @param replicas by replica id
     * @param clientLinks the links through which the replicas answer their clients
     * @throws GroupStartException if the engine does not start. Nothing of it is left running
     */
    LocalGroup<?> start(List<ReplicaHandle.Self> replicas, List<Mount> mounts, GroupOptions options, Links clientLinks);
}
