/**
 * The records of a ledger's history as a verifier sees them: a hop, its kind, and the Merkle proof of a record.
 * Trails and the evidence of a double spend consist of these.
 */
@NullMarked
package org.kingcobra.mac.ledger;

import org.jspecify.annotations.NullMarked;
