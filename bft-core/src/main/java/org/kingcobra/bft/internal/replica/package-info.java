/**
 * A whole replica as one pure step: ordering, state transfer and execution, without threads, clocks, links and disks.
 * Simulations and production run the same code. Rule numbers are those of docs/explanation/protocol.md. Open {@link
 * org.kingcobra.bft.internal.replica.ReplicaNode} first.
 */
@NullMarked
package org.kingcobra.bft.internal.replica;

import org.jspecify.annotations.NullMarked;
