/**
 * The ordering protocol, Mod-SMaRt (Sousa and Bessani, EDCC 2012) with pipelining, signed votes and checkpoints: events in,
 * effects out, nothing else. No threads, clocks, chance, files or sockets, and no logging. Open
 * {@link org.kingcobra.bft.internal.order.OrderingReplica} first: it gives each event to whom it concerns, each message to the handler that is
 * named after it, and then looks what may be done. Rule numbers in comments, here and in the packages beside it, are those of
 * docs/PROTOCOL.md, section 13.
 *
 * <p>From PROPOSE to delivery a batch takes five files, to be read in this order: {@code ProposeHandler} keeps what the leader
 * proposes; {@code Voting} votes for it; {@code CastHandler} takes the votes of others; {@code VoteBox} finds a quorum among them, on
 * which {@code Voting} accepts and decides; {@code Delivery} hands out what is decided.
 */
@NullMarked
package org.kingcobra.bft.internal.order;

import org.jspecify.annotations.NullMarked;
