/**
 * Collections for replicated state, with rollback, incremental hashing and snapshots.
 *
 * <p>Applications use {@code org.kingcobra.bft.service}, which is built on this package. Inside the library, start
 * with {@link StateSpace}. It creates collections such as
 * {@link ReplicatedMap} and {@link ReplicatedCell}. A service must keep all its state in these collections.
 *
 * <p>A {@link Journal} records every change, so that a refused command can be rolled back. The state is divided into
 * {@link Page}s, so that a checkpoint hashes only the changed parts. {@link WorkMeter} limits the work of each command.
 *
 * <p>The collections are deterministic and not thread-safe. Use them only on the thread that executes the service.
 */
@NullMarked
package org.kingcobra.bft.internal.storage.state;

import org.jspecify.annotations.NullMarked;
