/**
 * The ordering protocol: Mod-SMaRt (Sousa and Bessani, EDCC 2012) with pipelining, signed votes and checkpoints. Events
 * go in and effects come out. There are no threads, clocks, randomness, files, sockets or logging.
 *
 * <p>Open {@code OrderingReplica} first: it passes each event and message to its rule. A request goes through {@code
 * Admitting}, {@code Proposing} and {@code Voting}. {@code FailureDetector} and {@code LeaderChange} replace a leader.
 * {@code Checkpoints} cuts the log, and {@code Retransmission} repairs losses.
 *
 * <p>Each rule reads "On event, if condition: action". Rule numbers are those of docs/explanation/protocol.md, section 13.
 */
@NullMarked
package org.kingcobra.bft.internal.order;

import org.jspecify.annotations.NullMarked;
