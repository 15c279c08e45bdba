/**
 * Ed25519 signatures and key files for clients and replicas.
 *
 * <p>Cryptographic providers disagree about some malformed signatures, which an attacker could use to make replicas
 * diverge. Start with {@link Ed25519}, which applies the same strict validity rule on every provider. See rule 3 in
 * {@code docs/internals/protocol.md}.
 *
 * <p>{@link KeyFiles} reads and writes password-protected PKCS#12 files, and is the only class here that does I/O.
 * {@link SignatureCheck} lets the simulator substitute a faster scheme. To create a key pair, use
 * {@link org.kingcobra.bft.Identities}.
 */
@NullMarked
package org.kingcobra.bft.crypto;

import org.jspecify.annotations.NullMarked;
import org.kingcobra.bft.model.SignatureCheck;
