package org.kingcobra.sim.internal.group;

import org.kingcobra.bft.GroupConfig;
import org.kingcobra.sim.internal.kernel.Keys;

/**
 * The source of a group that is set up from a {@code group.yaml}, and not from its seed.
 *
 * @param storableMebibytes the size of state that each replica announces it can hold
 */
public record GroupSetup(GroupConfig config, Keys keys, int storableMebibytes) {}
