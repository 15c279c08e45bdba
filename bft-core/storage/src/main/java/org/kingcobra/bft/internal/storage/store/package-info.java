/**
 * The storage engine for replicated maps that may be larger than the heap.
 *
 * <p>Each key range is a log-structured merge (LSM) tree (O'Neil et al., 1996): an in-memory write buffer above
 * immutable sorted runs on disk. Start reading at {@link RunMap}, and continue with {@link Compaction}, which flushes
 * buffers and merges runs.
 *
 * <p>Replicas compare their states by page digests, so they must produce identical pages. Compaction therefore runs
 * deterministically between batches, as in TigerBeetle, and not on a background thread. See
 * {@code docs/internals/storage.md}. This package is internal and may change in any release.
 */
@NullMarked
package org.kingcobra.bft.internal.storage.store;

import org.jspecify.annotations.NullMarked;
