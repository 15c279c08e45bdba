/**
 * Verifies signed statements offline, so that a third party can check a group's answers without trusting any single
 * replica.
 *
 * <ul>
 *   <li>{@link ProofFile} reads and verifies a receipt (a signed answer), or evidence that a replica is faulty.
 *       {@link Proven} states what the file proves. Start here.
 *   <li>{@link OfflineVerifier} checks an individual signed command or reply. It is deterministic, so services may call
 *       it too.
 *   <li>{@link ForkAudit} reads replicas' data folders to identify the faulty replicas after a fork, in which quorums
 *       decided conflicting batches.
 * </ul>
 *
 * <p>The checks are designed for untrusted input, and require no connection to the group. See
 * {@code docs/how-to/prove-and-audit.md}.
 */
@NullMarked
package org.kingcobra.bft.verify;

import org.jspecify.annotations.NullMarked;
