/**
 * Implements backup and restore, for disaster recovery after a group has lost its quorum.
 *
 * <p>Start reading at {@link BackupTaker}, which copies a running group's state into a {@link BackupFile}.
 * {@link StoredGroup} reads a state from backups and replicas' data folders, and {@link Successor} creates a new
 * group from that state. See {@code docs/how-to/recover.md}.
 *
 * <p>No single replica or file is trusted: all state is verified against a quorum's signatures. This package is
 * internal and may change in any release.
 */
@NullMarked
package org.kingcobra.bft.internal.archive.backup;

import org.jspecify.annotations.NullMarked;
