/**
 * The compact data structures in which the ledger stores millions of coins and their history.
 *
 * <p>Start reading at {@link RecordLog}, an append-only log with Merkle inclusion proofs. {@link HopHistory} uses it to
 * record every transfer. {@link Coins} stores each coin's current holder, and {@link Participants} stores the holders'
 * keys and balances.
 *
 * <p>The structures are deterministic replicated state. The rules about who may spend a coin are in
 * {@link org.kingcobra.mac}. This package is internal and may change in any release.
 */
@NullMarked
package org.kingcobra.mac.internal.ledger;

import org.jspecify.annotations.NullMarked;
