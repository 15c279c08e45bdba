/**
 * Circuit breakers for handlers that hang or exhaust the heap: the open breakers as replicated state, and the signed rulings that
 * open them. See docs/internals/protocol.md, "Circuit breakers".
 */
@NullMarked
package org.kingcobra.bft.internal.execution.breaker;

import org.jspecify.annotations.NullMarked;
