/**
 * Byzantine replicas: behaviours that compose, grouped by conversation, and twins that share a key. Knows
 * the protocol's messages and holds one replica's key; nothing else of a group. Pure; open
 * {@link org.kingcobra.sim.internal.byzantine.ByzantineReplica} first.
 */
@NullMarked
package org.kingcobra.sim.byzantine;

import org.jspecify.annotations.NullMarked;
