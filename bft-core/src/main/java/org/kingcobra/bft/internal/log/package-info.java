/**
 * The durable state of a replica: its votes, decisions and checkpoints. They live on a
 * {@link org.kingcobra.bft.internal.log.Storage} that may tear, corrupt or lose writes, or be full. Only the classes
 * for real files do I/O. Rule numbers are those of docs/explanation/protocol.md. Open
 * {@link org.kingcobra.bft.internal.log.ReplicaLog} first.
 */
@NullMarked
package org.kingcobra.bft.internal.log;

import org.jspecify.annotations.NullMarked;
