/**
 * Idempotency keys, which make it safe to repeat a command after the calling process has crashed.
 *
 * <p>A client's automatic retries are deduplicated only within one client instance. With this package, the caller
 * attaches a <i>request id</i> of its own choice, such as an order number. Any process with the same key can then
 * repeat the call. The command takes effect at most once, and repeats return the original outcome while the group
 * retains it.
 *
 * <p>Start with {@link RequestIds}, which clients call. The replicas must mount {@link IdempotencyService}.
 */
@NullMarked
package org.kingcobra.bft.idempotency;

import org.jspecify.annotations.NullMarked;
