/**
 * Keys, signatures and the one rule by which a signature is valid on every provider (docs/explanation/protocol.md, rule 3). Only
 * {@code KeyFiles} accesses files. Open {@link org.kingcobra.bft.crypto.Ed25519} first.
 */
@NullMarked
package org.kingcobra.bft.crypto;

import org.jspecify.annotations.NullMarked;
