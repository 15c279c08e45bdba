/**
 * Requests that take effect once under an id of the caller's choice. Replicas mount {@link IdempotencyService}, and
 * clients call {@link RequestIds}.
 *
 * <p>Stability: <b>stable</b>.
 */
@NullMarked
package org.kingcobra.bft.idempotency;

import org.jspecify.annotations.NullMarked;
