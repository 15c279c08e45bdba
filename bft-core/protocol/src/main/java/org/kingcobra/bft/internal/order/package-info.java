/**
 * The consensus protocol, which makes all correct replicas deliver the same batches of requests in the same order.
 *
 * <p>It implements BFT-SMaRt's Mod-SMaRt (Sousa and Bessani, EDCC 2012), with PBFT's pipelining and checkpoints, and
 * with signed votes. A <i>regency</i> is PBFT's view, and an <i>envelope</i> is a signed client request. Of n replicas,
 * f may be Byzantine, and Q = floor((n+f)/2) + 1 form a quorum. W is the number of consensus instances that may run
 * concurrently.
 *
 * <p>Start reading at {@link OrderingReplica}, which dispatches each event to one of these classes:
 *
 * <ul>
 *   <li>{@link RequestAdmission} validates client requests and queues them.
 *   <li>{@link Proposer} and {@link Voting} run the normal case: PROPOSE, WRITE and ACCEPT (PBFT's PRE-PREPARE,
 *       PREPARE and COMMIT).
 *   <li>{@link FailureDetector} and {@link LeaderChange} replace the leader (the view change).
 *   <li>{@link Checkpoints} certifies the state, so that the log can be truncated.
 *   <li>{@link Retransmission} recovers from lost messages.
 * </ul>
 *
 * <p>The protocol is a deterministic state machine without threads, clocks, randomness, I/O or logging, so the
 * simulator runs it unchanged. Comments state each rule as "On event, if condition: action", and cite the rule numbers
 * of {@code docs/internals/protocol.md}, section 13. This package is internal and may change in any release.
 */
@NullMarked
package org.kingcobra.bft.internal.order;

import org.jspecify.annotations.NullMarked;
