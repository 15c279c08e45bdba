package org.kingcobra.bft.internal.replica;

/**
 * The memory that others can make a replica use. Its settings bound each count (rule 9).
 *
 * @param pendingEnvelopes the envelopes in the pool
 * @param openSequences the sequences for which the replica keeps votes or batches
 * @param states the states of checkpoints that are not stable yet, and those that are kept for peers
 */
public record ResourceUsage(int pendingEnvelopes, int openSequences, int states) {}
