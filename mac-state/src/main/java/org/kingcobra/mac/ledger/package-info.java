/**
 * The records of a ledger's history as a verifier sees them: a hop, its kind, and the Merkle proof of a record.
 * Trails and the evidence of a double spend consist of these.
 *
 * <p>Stability: <b>low-level</b>. Any minor release may change it.
 */
@NullMarked
package org.kingcobra.mac.ledger;

import org.jspecify.annotations.NullMarked;
