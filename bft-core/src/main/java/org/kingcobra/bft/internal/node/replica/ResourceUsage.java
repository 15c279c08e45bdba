package org.kingcobra.bft.internal.node.replica;

/**
 * Counts the objects that clients and peers can cause a replica to keep in memory. The replica's settings bound each
 * count, so that an attacker cannot exhaust the heap. See rule 9 in {@code docs/internals/protocol.md}.
 *
 * @param pendingEnvelopes the envelopes in the pool
 * @param openSequences the sequences for which the replica keeps votes or batches
 * @param states the states of checkpoints that are not stable yet, and those that are kept for peers
 */
public record ResourceUsage(int pendingEnvelopes, int openSequences, int states) {}
