/**
 * The requests and replies that clients, replicas and offline verifiers share.
 *
 * <p>A client submits its operations in a signed {@link Envelope}, which {@link EnvelopeCheck} parses and authenticates.
 * The results of a batch form a {@link MerkleTree} (RFC 9162), whose root each replica signs. {@link SignedReplies}
 * checks one result against that signature, and a {@link CoseReceipt} (RFC 9942) proves it to a third party.
 *
 * <p>The code is deterministic, and depends on neither the executor nor storage. This package is internal and may change
 * in any release.
 */
@NullMarked
package org.kingcobra.bft.internal.request;

import org.jspecify.annotations.NullMarked;
