/**
 * Defines the data that replicas exchange and log during consensus, and its serialization.
 *
 * <p>Start reading at {@link Message}, which lists the protocol's messages. Replicas sign a {@link Vote} for a
 * {@link Batch} of requests, and a quorum of matching votes forms a {@link Certificate}. {@link Membership} defines who
 * may vote, and {@link Evidence} proves that a voter is faulty. {@link MessageCodec} and {@link LogRecordCodec} convert
 * messages and log records to Protocol Buffers.
 *
 * <p>The values are immutable. The decoders handle untrusted input, and return an empty result for malformed bytes.
 * This package is internal and may change in any release.
 */
@NullMarked
package org.kingcobra.bft.internal.message;

import org.jspecify.annotations.NullMarked;
