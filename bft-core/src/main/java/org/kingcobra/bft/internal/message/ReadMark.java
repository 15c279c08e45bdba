package org.kingcobra.bft.internal.message;

/**
 * A replica's progress, which it sends with the answer to a fast read (rule 15).
 *
 * @param membership the membership under which the replica answers
 * @param accepted the highest sequence for which it has sent an ACCEPT, or has executed
 * @param executed the last sequence whose effects the answer shows
 */
public record ReadMark(long membership, long accepted, long executed) {}
