/**
 * State transfer, by which a replica that lags far behind, has lost its disk or has diverged fetches a snapshot from
 * its peers.
 *
 * <p>Start reading at {@link StateTransfer}. {@link Download} fetches chunks from several peers in parallel, and
 * {@link SnapshotServer} serves them. Each chunk is verified against a {@link Manifest} that a quorum has signed, so a
 * faulty peer can delay a transfer but cannot corrupt it. The design follows Bessani et al., USENIX ATC 2013. See rule
 * 14 in {@code docs/internals/protocol.md}.
 *
 * <p>The code is deterministic: it uses no threads, clocks, randomness or I/O. This package is internal and may change
 * in any release.
 */
@NullMarked
package org.kingcobra.bft.internal.storage.transfer;

import org.jspecify.annotations.NullMarked;
