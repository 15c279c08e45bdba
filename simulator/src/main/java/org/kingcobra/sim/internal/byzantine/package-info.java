/**
 * Byzantine replicas. Each is a correct replica whose outgoing messages are dropped, altered or forged. Start with
 * {@link org.kingcobra.sim.internal.byzantine.ByzantineReplica}.
 */
@NullMarked
package org.kingcobra.sim.internal.byzantine;

import org.jspecify.annotations.NullMarked;
