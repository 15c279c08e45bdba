/**
 * Consumes a service's event stream reliably, for example to keep a database or a search index up to date.
 *
 * <p>Start with {@link EventFollower}, which returns each event once and in publication order. Store the
 * {@link EventPosition} of each {@link EventPage} in the same transaction as the events' effects. After a restart,
 * resume from that position to get exactly-once processing.
 *
 * <p>The service must be configured to retain its events. A follower that falls behind the retention gets a
 * {@link PositionLostException} instead of silently skipping events. See {@code docs/how-to/use-events.md}.
 */
@NullMarked
package org.kingcobra.bft.events;

import org.jspecify.annotations.NullMarked;
