/**
 * The basic types that all other packages share: identities, hashes, quorum sizes and limits.
 *
 * <p>Most applications use only {@link Identity}, which is a signing key pair, and {@link ClientId}, which is its
 * public key. {@link Digest} is a SHA-256 hash. {@link Genesis} describes a group's initial replicas and determines the
 * group's id. {@link GroupSize} computes the fault bound and the quorum size, and {@link Limits} lists the protocol's
 * fixed limits.
 *
 * <p>The code is deterministic, and depends on no other package of the API.
 */
@NullMarked
package org.kingcobra.bft.model;

import org.jspecify.annotations.NullMarked;
