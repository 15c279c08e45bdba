package org.kingcobra.bft.internal.engine;

import java.util.List;
import org.kingcobra.bft.EngineSettings;

/** Starts groups of an engine that is not the library's own; found through {@link java.util.ServiceLoader}. */
public interface EngineProvider {
    /** The engine's name, as printed and as chosen by, such as {@code bftsmart}. */
    String name();

    /**
     * Starts one ordering layer for each replica and returns when the group can order.
     *
     * @throws EngineStartException if it cannot, with everything that was started stopped again
     */
    OrderingEngine start(List<? extends OrderedReplica> replicas, EngineSettings settings) throws EngineStartException;
}
