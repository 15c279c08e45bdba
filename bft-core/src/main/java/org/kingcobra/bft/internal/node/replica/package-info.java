/**
 * Combines consensus, the write-ahead log, execution and state transfer into one complete replica.
 *
 * <p>Start reading at {@link ReplicaNode}, which connects the parts of a replica. {@link Boot} restores a replica from
 * its disk, and {@link Startup} decides how a replica on the network joins its group. {@link PendingReads} and
 * {@link ReplyRouter} serve clients.
 *
 * <p>The classes are deterministic state machines without threads, clocks, sockets or files. A host, called the
 * <i>shell</i>, supplies those through {@link ReplicaIo}, so production and the simulator run the same code. Comments
 * cite the rule numbers of {@code docs/internals/protocol.md}. This package is internal and may change in any
 * release.
 */
@NullMarked
package org.kingcobra.bft.internal.node.replica;

import org.jspecify.annotations.NullMarked;
