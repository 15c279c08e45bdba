/**
 * Archives every ordered batch, so that an auditor can verify and replay a group's history long after log compaction.
 *
 * <p>Start reading at {@link HistoryWriter}, which appends executed batches to the history folder, the replica's audit
 * archive. {@link HistoryUpkeep} compacts the files, applies the retention policy and fetches missing batches from
 * peers. {@link HistoryUpkeepThreads} runs that upkeep on background threads.
 *
 * <p>An audit has two stages. {@link CertifiedHistory} verifies the hashes and signatures, and {@link HistoryReplay}
 * re-executes the commands. See {@code docs/how-to/prove-and-audit.md}. This package is internal and may change in
 * any release.
 */
@NullMarked
package org.kingcobra.bft.internal.archive.history;

import org.jspecify.annotations.NullMarked;
