/**
 * Runs the replicas and clients of a distributed group, by connecting them to the transport in
 * {@link org.kingcobra.bft.internal.runtime.net}.
 *
 * <p>For the server side, start reading at {@link NetworkReplica}, which manages a replica's data folder, port and
 * lifecycle. For the client side, start at {@link ClientEndpoint}. {@link NetworkLauncher} implements the public API
 * with these classes, and {@link GroupFile} parses {@code group.yaml}.
 *
 * <p>The code uses threads, clocks, files and sockets. Protocol decisions belong in the deterministic packages, where
 * the simulator can test them. This package is internal and may change in any release.
 */
@NullMarked
package org.kingcobra.bft.internal.runtime.remote;

import org.jspecify.annotations.NullMarked;
