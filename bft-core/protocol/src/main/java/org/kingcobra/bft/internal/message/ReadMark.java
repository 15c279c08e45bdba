package org.kingcobra.bft.internal.message;

/**
 * The progress that a replica reports with its answer to a fast read, which is a query that bypasses consensus. The
 * client compares the marks of a quorum to reject stale answers, which makes the read linearizable. See rule 15 in
 * {@code docs/internals/protocol.md}.
 *
 * @param membership the membership under which the replica answers
 * @param accepted the highest sequence for which it has sent an ACCEPT, or has executed
 * @param executed the last sequence whose effects the answer shows
 */
public record ReadMark(long membership, long accepted, long executed) {}
