/**
 * Requests that take effect once under an id of the caller's choice. Replicas mount {@link IdempotencyService}, and
 * clients call {@link RequestIds}.
 */
@NullMarked
package org.kingcobra.bft.idempotency;

import org.jspecify.annotations.NullMarked;
