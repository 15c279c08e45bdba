/**
 * Queues the client requests that wait to be ordered, and schedules them fairly so that one busy client cannot starve
 * the others.
 *
 * <p>{@link RequestPool} is the entry point. It uses a {@link FairQueue}, and learns the cost of each executed request
 * from {@link EnvelopeWork}. {@code docs/internals/admission.md} explains the policy.
 *
 * <p>The code is deterministic and not thread-safe. It is independent of protocol messages, memberships and clocks.
 * This package is internal and may change in any release.
 */
@NullMarked
package org.kingcobra.bft.internal.pool;

import org.jspecify.annotations.NullMarked;
