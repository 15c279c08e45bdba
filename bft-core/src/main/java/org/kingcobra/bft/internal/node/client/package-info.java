/**
 * The client side of the replication protocol, which obtains a correct answer although up to f replicas are faulty.
 *
 * <p>Start reading at {@link ClientCore}, which batches operations into signed requests and retransmits them.
 * {@link ReplyCollector} waits for f+1 matching replies, and {@link FastRead} performs linearizable reads without
 * consensus. See {@code docs/internals/clients.md}.
 *
 * <p>The code has no threads, clocks or sockets. The {@code runtime} package supplies them in production, and the
 * simulator runs the same classes in virtual time. This package is internal and may change in any release.
 */
@NullMarked
package org.kingcobra.bft.internal.node.client;

import org.jspecify.annotations.NullMarked;
