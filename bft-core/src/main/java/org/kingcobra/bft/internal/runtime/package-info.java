/**
 * Runs the deterministic replica and client with real threads, clocks and files, in embedded and distributed groups
 * alike.
 *
 * <p>Start reading at {@link RunningReplica}, whose {@link ReplicaLoop} takes inputs from an {@link Inbox} and passes them to the
 * replica's state machine. {@link GroupClient} guards the client's state machine with a lock, and adds futures and
 * timeouts. Application callbacks run on separate {@link ClientWorkers} threads, so a blocked callback cannot stall the
 * client.
 *
 * <p>Protocol decisions belong in the deterministic packages, where the simulator can test them. This package is
 * internal and may change in any release.
 */
@NullMarked
package org.kingcobra.bft.internal.runtime;

import org.jspecify.annotations.NullMarked;
