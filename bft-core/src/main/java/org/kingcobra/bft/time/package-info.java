/**
 * EventNet: Lamport clocks and vector clocks, which determine whether one event happened before another without
 * synchronized clocks.
 *
 * <p>Start with {@link CausalGraph}, an immutable graph of events and their causes. It computes an {@link EventStamp}
 * for each event, and a total order that respects causality. {@link EventNetService} is a replicated service that
 * computes such timestamps as clients record events, and {@link EventNetClient} reads them. All results are
 * deterministic. See {@code docs/how-to/order-events.md}.
 *
 * <p>This package is unrelated to the wall-clock time that a service obtains from
 * {@link org.kingcobra.bft.service.Invocation}.
 */
@NullMarked
@Namespace("eventnet")
package org.kingcobra.bft.time;

import org.jspecify.annotations.NullMarked;
import org.kingcobra.bft.schema.Namespace;
