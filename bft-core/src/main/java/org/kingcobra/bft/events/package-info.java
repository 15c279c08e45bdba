/**
 * Follows the events that a typed service retains, from any position within its retention (docs/how-to/follow-events.md).
 * Start with {@link org.kingcobra.bft.events.EventFollower}.
 */
@NullMarked
package org.kingcobra.bft.events;

import org.jspecify.annotations.NullMarked;
