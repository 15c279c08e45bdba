/**
 * The write-ahead log and the snapshots from which a replica recovers after a crash.
 *
 * <p>A replica that forgets a vote could contradict it, and so behave like a Byzantine replica. {@link ReplicaLog}
 * therefore stores votes, decisions and checkpoints, and {@link WriteBarrier} delays each message until its log record
 * is on disk. At startup, {@link Recovery} decides whether the log is complete. Start reading at {@link ReplicaLog},
 * and see {@code docs/internals/storage.md} for the design.
 *
 * <p>The log accesses files through {@link Storage}, and expects torn, corrupt or lost writes and full disks. Only the
 * classes for real files, such as {@link FileStorage}, do I/O. The rest is deterministic and also runs on simulated
 * disks. Comments cite the rule numbers of {@code docs/internals/protocol.md}. This package is internal and may
 * change in any release.
 */
@NullMarked
package org.kingcobra.bft.internal.storage.log;

import org.jspecify.annotations.NullMarked;
