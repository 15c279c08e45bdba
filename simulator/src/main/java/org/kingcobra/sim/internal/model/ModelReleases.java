package org.kingcobra.sim.internal.model;

import java.util.List;
import java.util.function.LongFunction;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.util.wire.ServiceProto;

/**
 * The releases of KingCobra that a group can run.
 *
 * @param first the release that has created the group
 * @param standardServices the services that switch with the group, as a release announces them
 */
public record ModelReleases(int first, LongFunction<List<ServiceProto>> standardServices) {
    /** Those of a new group without standard services. */
    public static final ModelReleases PLAIN = new ModelReleases(Release.NUMBER, release -> List.of());
}
